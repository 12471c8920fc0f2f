using Clarion.Lab.Control;
using Clarion.Lab.Display;
using Clarion.Lab.Networks;
using Clarion.Lab.Processes;
using Clarion.Lab.Recording;
using Clarion.Lab.Tour;

namespace Clarion.Lab;

/// <summary>
/// Implements <c>clarion lab</c>: builds a lab, runs the tour, shows the status and removes everything afterward.
/// </summary>
public sealed class LabSession(LabOptions options, LabConsole console, TimeProvider time, Instant startedAt)
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long to wait for a previous lab with the same name to finish cleaning up.</summary>
    private static readonly TimeSpan PreviousLabTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Screen screen = new(console);

    /// <summary>Runs the lab.</summary>
    /// <param name="cancellationToken">Stops the lab. Cleanup still runs.</param>
    /// <returns>Whether the tour and the cleanup succeeded.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await AcquireFolderAsync(cancellationToken) is { } folder)
                return await RunAsync(folder, cancellationToken);
            screen.PrintError($"Lab \"{options.Name}\" is already running. Use another --name, or stop it: "
                + $"{options.FormatCommand("down")}");
        }
        catch (OperationCanceledException)
        {
            // Canceled before anything was created.
        }
        catch (Exception exception) when (exception is LabException or IOException or UnauthorizedAccessException)
        {
            screen.PrintError(exception.Message);
        }

        return false;
    }

    /// <returns>The folder, or <c>null</c> if a lab with this name is running.</returns>
    private async Task<LabFolder?> AcquireFolderAsync(CancellationToken cancellationToken)
    {
        var deadline = Instant.Now(time) + PreviousLabTimeout;
        while (true)
        {
            if (LabFolder.TryAcquire(options.Name, options.RecordDirectory) is { } folder)
                return folder;
            if (await ControlClient.SendAsync(options.Name, "status", cancellationToken) is not null
                || Instant.Now(time) > deadline)
                return null;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private async Task<bool> RunAsync(LabFolder folder, CancellationToken cancellationToken)
    {
        CleanupWatchdog? watchdog = null;
        try
        {
            using (folder)
            {
                watchdog = CleanupWatchdog.Start(options.Name);
                var isSuccess = await TryRunAsync(folder, cancellationToken);
                LabFolder.Remove(options.Name);
                // Check while the lock is still held, so that a new lab with this name cannot look like a leftover.
                if (!VerifyCleanup())
                    return false;
                await watchdog.ReleaseAsync();
                return isSuccess;
            }
        }
        finally
        {
            // Unless it was released, the watchdog now removes the leftovers. The lock is free at this point.
            watchdog?.Dispose();
        }
    }

    private async Task<bool> TryRunAsync(LabFolder folder, CancellationToken cancellationToken)
    {
        try
        {
            var removedCount = await LabNetwork.RemoveNamespacesAsync(options.Name);
            if (removedCount > 0)
                screen.Print($"removed {removedCount} namespaces left behind by an earlier lab with this name");
            return await RunLabAsync(folder, cancellationToken);
        }
        catch (Exception exception)
            when (exception is OperationCanceledException || cancellationToken.IsCancellationRequested)
        {
            // Ctrl-C also kills the commands that the lab is running, so their failures are not errors.
            screen.Print("  interrupted");
        }
        catch (LabException exception)
        {
            screen.PrintError(exception.Message);
        }

        return false;
    }

    private async Task<bool> RunLabAsync(LabFolder folder, CancellationToken cancellationToken)
    {
        screen.Print($"clarion lab '{options.Name}'");
        foreach (var line in LabView.GetNetworkDiagram(options).Append(""))
            screen.Print(line);
        using var events = new EventLog(folder.EventLogPath, time);
        using var log = new LabLogger(events);
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var lab = new RunningLab(options, folder, events, log, time, startedAt);
        var view = new LabView(lab);
        using var commands = new LabCommands(lab, view, stopSource.Cancel);
        await using var server = commands.Listen(LabFolder.GetSocketPath(options.Name));
        var interactiveConsole = new InteractiveConsole(lab, commands, screen, console);
        using var refreshSource = new CancellationTokenSource();
        var refreshTask = RefreshStatusAsync(
            () => ["", .. view.GetStatusLines(), .. interactiveConsole.HelpLines], refreshSource.Token);
        try
        {
            var hasPassed = await RunTourAsync(lab, interactiveConsole, stopSource);
            // Cancellation is not an error here, because Ctrl-C is a normal way to stop an interactive lab.
            if (console.Keys is not null || options.KeepsRunning)
                await interactiveConsole.RunAsync(folder.KubeconfigPath, stopSource.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // With --stay, the results of the tour do not affect the exit code.
            return hasPassed || options.KeepsRunning;
        }
        finally
        {
            await refreshSource.CancelAsync();
            await refreshTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            screen.ShowStatus(["", "  cleaning up ..."]);
        }
    }

    private async Task<bool> RunTourAsync(
        RunningLab lab, InteractiveConsole interactiveConsole, CancellationTokenSource stopSource)
    {
        using var tourSource = CancellationTokenSource.CreateLinkedTokenSource(stopSource.Token);
        var quitKeyTask = interactiveConsole.WaitForQuitKeyAsync(stopSource.Cancel, tourSource.Token);
        try
        {
            await lab.StartAsync(stopSource.Token);
            return await new GuidedTour(lab, screen).RunAsync(stopSource.Token);
        }
        finally
        {
            await tourSource.CancelAsync();
            await quitKeyTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Redraws the status area periodically. Returns immediately if the output is not a terminal.</summary>
    private async Task RefreshStatusAsync(Func<IReadOnlyList<string>> getLines, CancellationToken cancellationToken)
    {
        while (screen.IsTerminal)
        {
            screen.ShowStatus(getLines());
            await Task.Delay(RefreshInterval, time, cancellationToken);
        }
    }

    private bool VerifyCleanup()
    {
        var leftovers = Leftovers.Find(options.Name);
        screen.Print(leftovers.Count == 0
            ? "  ok    cleanup complete: no namespaces, processes or files left"
            : $"  FAIL  cleanup: left behind {string.Join(", ", leftovers)}");
        return leftovers.Count == 0;
    }
}
