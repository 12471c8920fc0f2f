using System.Diagnostics;
using Clarion.Lab.Networks;
using Clarion.Linux.Processes;

namespace Clarion.Lab.Processes;

/// <summary>A process on a machine of the lab, with a log file. Disposing ends the process.</summary>
internal sealed class LabProcess : IAsyncDisposable
{
    /// <summary>As much of a log as a person reads at once.</summary>
    private const int LastLines = 10;

    /// <summary>More than a role needs to end.</summary>
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(3);

    private readonly Process process;
    private readonly string log;
    private bool isToEnd;

    private LabProcess(Process process, string log) => (this.process, this.log) = (process, log);

    public bool HasExited => process.HasExited;

    /// <summary>Why it is not there, with the end of its log; null: it runs, or was told to end.</summary>
    public string? Problem => HasExited && !isToEnd
        ? $"{Path.GetFileNameWithoutExtension(log)} exited unexpectedly with {process.ExitCode}; "
            + $"the end of its log:\n{LogEnd}"
        : null;

    public string LogEnd =>
        File.Exists(log) ? string.Join('\n', File.ReadLines(log).TakeLast(LastLines)) : "(nothing)";

    /// <summary>Starts it. The processes before it (sh, ip) become it, so its id stays.</summary>
    /// <param name="log">Its log, named after it.</param>
    /// <exception cref="LabException">It cannot be started.</exception>
    public static LabProcess Start(Machine machine, string log, IEnumerable<string> command) =>
        new(Tool.Start(["sh", "-c", "exec \"$@\" >>\"$0\" 2>&1", log, .. machine.Words(command)]), log);

    /// <summary>Asks it to end, and ends it when it does not.</summary>
    public async ValueTask DisposeAsync()
    {
        isToEnd = true;
        if (!HasExited)
        {
            ProcessSignal.Terminate(process.Id);
            using var limit = new CancellationTokenSource(EndLimit);
            await process.WaitForExitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await KillAsync();
        }

        process.Dispose();
    }

    /// <summary>Ends it without warning.</summary>
    public Task KillAsync()
    {
        isToEnd = true;
        process.Kill();
        return process.WaitForExitAsync();
    }

    /// <summary>Stops it where it is: nobody gets an answer, and no connection is closed.</summary>
    /// <exception cref="LabException">It has ended.</exception>
    public void Pause()
    {
        // The id of a process that has ended may be another one's by now.
        if (Problem is { } problem)
            throw new LabException(problem);
        ProcessSignal.Pause(process.Id);
    }

    public void Resume()
    {
        if (!HasExited)
            ProcessSignal.Resume(process.Id);
    }
}
