using System.Diagnostics;
using Clarion.Lab.Networks;
using Clarion.Linux.Processes;

namespace Clarion.Lab.Processes;

/// <summary>A process on a lab machine, with a log file. Disposing it stops the process.</summary>
internal sealed class LabProcess : IAsyncDisposable
{
    /// <summary>The number of log lines in an error message.</summary>
    private const int LogTailLines = 10;

    /// <summary>The time between SIGTERM and SIGKILL. It is longer than a component needs to shut down.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(3);

    private readonly Process process;
    private readonly string logPath;
    private bool isStopRequested;

    private LabProcess(Process process, string logPath)
    {
        this.process = process;
        this.logPath = logPath;
    }

    public bool HasExited => process.HasExited;

    /// <summary>
    /// An error message with the last log lines if the process exited unexpectedly, or <c>null</c> otherwise.
    /// </summary>
    public string? Failure => HasExited && !isStopRequested
        ? $"{Path.GetFileNameWithoutExtension(logPath)} exited unexpectedly with {process.ExitCode}. "
            + $"Last lines of its log:\n{LogTail}"
        : null;

    public string LogTail =>
        File.Exists(logPath) ? string.Join('\n', File.ReadLines(logPath).TakeLast(LogTailLines)) : "(nothing)";

    /// <summary>
    /// Starts a process. The wrappers (<c>sh</c> and <c>ip</c>) use exec, so the command keeps the same process ID.
    /// </summary>
    /// <param name="logPath">The path of the log file. Its name identifies the process in error messages.</param>
    /// <exception cref="LabException">The process cannot be started.</exception>
    public static LabProcess Start(Machine machine, string logPath, IEnumerable<string> command) =>
        new LabProcess(
            Tool.Start(["sh", "-c", "exec \"$@\" >>\"$0\" 2>&1", logPath, .. machine.WrapCommand(command)]), logPath);

    /// <summary>Sends SIGTERM, and kills the process if it does not exit in time.</summary>
    public async ValueTask DisposeAsync()
    {
        isStopRequested = true;
        if (!HasExited)
        {
            ProcessSignal.Terminate(process.Id);
            using var timeoutSource = new CancellationTokenSource(ShutdownTimeout);
            await process.WaitForExitAsync(timeoutSource.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await KillAsync();
        }

        process.Dispose();
    }

    /// <summary>Kills the process with SIGKILL.</summary>
    public Task KillAsync()
    {
        isStopRequested = true;
        process.Kill();
        return process.WaitForExitAsync();
    }

    /// <summary>Pauses the process with SIGSTOP. It stops responding, but its connections stay open.</summary>
    /// <exception cref="LabException">The process has exited unexpectedly.</exception>
    public void Pause()
    {
        // The ID of a process that has exited may have been reused.
        if (Failure is { } failure)
            throw new LabException(failure);
        ProcessSignal.Pause(process.Id);
    }

    public void Resume()
    {
        if (!HasExited)
            ProcessSignal.Resume(process.Id);
    }
}
