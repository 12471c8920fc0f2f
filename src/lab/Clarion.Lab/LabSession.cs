using Clarion.Lab.Control;
using Clarion.Lab.Display;
using Clarion.Lab.Networks;
using Clarion.Lab.Processes;
using Clarion.Lab.Recording;
using Clarion.Lab.Tour;

namespace Clarion.Lab;

/// <summary><c>clarion lab</c>: builds a lab, shows it, and leaves nothing behind.</summary>
public sealed class LabSession(LabOptions options, LabConsole console, TimeProvider time, Instant begin)
{
    private static readonly TimeSpan ShowInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>What a lab of the same name that ends, or was killed just now, takes to be gone.</summary>
    private static readonly TimeSpan GoneLimit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);

    private readonly Screen screen = new(console);

    /// <param name="cancellationToken">Ends it; it is cleaned up all the same.</param>
    /// <returns>Whether everything was as it must be.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await AcquireFolderAsync(cancellationToken) is { } folder)
                return await RunAsync(folder, cancellationToken);
            screen.Complain($"a lab named '{options.Name}' is already running. Use another --name, or stop that one: "
                + $"{options.CommandFor("down")}");
        }
        catch (OperationCanceledException)
        {
            // Before anything was made.
        }
        catch (Exception exception) when (exception is LabException or IOException or UnauthorizedAccessException)
        {
            screen.Complain(exception.Message);
        }

        return false;
    }

    /// <returns>Null: a lab of the name runs.</returns>
    private async Task<LabFolder?> AcquireFolderAsync(CancellationToken cancellationToken)
    {
        var limit = Instant.Now(time) + GoneLimit;
        while (true)
        {
            if (LabFolder.TryTake(options.Name, options.Record) is { } folder)
                return folder;
            if (await ControlClient.SendAsync(options.Name, "status", cancellationToken) is not null
                || Instant.Now(time) > limit)
                return null;
            await Task.Delay(LookInterval, time, cancellationToken);
        }
    }

    private async Task<bool> RunAsync(LabFolder folder, CancellationToken cancellationToken)
    {
        LabKeeper? keeper = null;
        try
        {
            using (folder)
            {
                keeper = LabKeeper.Start(options.Name);
                var isWell = await TryRunAsync(folder, cancellationToken);
                LabFolder.Remove(options.Name);
                // While nobody else can have a lab of this name.
                if (!CleanUpIsComplete())
                    return false;
                await keeper.ReleaseAsync();
                return isWell;
            }
        }
        finally
        {
            // Where it was not released, it removes what is left, and finds the lock free.
            keeper?.Dispose();
        }
    }

    private async Task<bool> TryRunAsync(LabFolder folder, CancellationToken cancellationToken)
    {
        try
        {
            var left = await LabNetwork.SweepAsync(options.Name);
            if (left > 0)
                screen.Print($"removed {left} namespaces left behind by an earlier lab with this name");
            return await ShowAsync(folder, cancellationToken);
        }
        catch (Exception exception)
            when (exception is OperationCanceledException || cancellationToken.IsCancellationRequested)
        {
            // Ctrl-C ends also what the lab runs just then, and that is no problem of its own.
            screen.Print("  interrupted");
        }
        catch (LabException exception)
        {
            screen.Complain(exception.Message);
        }

        return false;
    }

    private async Task<bool> ShowAsync(LabFolder folder, CancellationToken cancellationToken)
    {
        screen.Print($"clarion lab '{options.Name}'");
        foreach (var line in LabView.Drawing(options).Append(""))
            screen.Print(line);
        using var events = new EventLog(folder.Events, time);
        using var log = new StandInLog(events);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var lab = new RunningLab(options, folder, events, log, time, begin);
        var view = new LabView(lab);
        using var commands = new LabCommands(lab, view, end.Cancel);
        await using var server = commands.Listen(LabFolder.SocketOf(options.Name));
        var interactive = new Interactive(lab, commands, screen, console);
        using var shown = new CancellationTokenSource();
        var showing = KeepShownAsync(() => ["", .. view.Lines(), .. interactive.Keys], shown.Token);
        try
        {
            var isMet = await TourAsync(lab, interactive, end);
            // Ctrl-C is one of the ways to end a lab that stays.
            if (console.Keys is not null || options.Stays)
                await interactive.RunAsync(folder.Kubeconfig, end.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // A lab that stays is there to be used, not to be judged.
            return isMet || options.Stays;
        }
        finally
        {
            await shown.CancelAsync();
            await showing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            screen.Show(["", "  cleaning up ..."]);
        }
    }

    private async Task<bool> TourAsync(RunningLab lab, Interactive interactive, CancellationTokenSource end)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(end.Token);
        var quitting = interactive.AwaitQuitAsync(end.Cancel, over.Token);
        try
        {
            await lab.StartAsync(end.Token);
            return await new GuidedTour(lab, screen).RunAsync(end.Token);
        }
        finally
        {
            await over.CancelAsync();
            await quitting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Keeps the lines that change up to date; on a terminal only.</summary>
    private async Task KeepShownAsync(Func<IReadOnlyList<string>> lines, CancellationToken cancellationToken)
    {
        while (screen.IsTerminal)
        {
            screen.Show(lines());
            await Task.Delay(ShowInterval, time, cancellationToken);
        }
    }

    private bool CleanUpIsComplete()
    {
        var left = Leftovers.Find(options.Name);
        screen.Print(left.Count == 0
            ? "  ok    cleanup complete: no namespaces, processes or files left"
            : $"  FAIL  cleanup: left behind {string.Join(", ", left)}");
        return left.Count == 0;
    }
}
