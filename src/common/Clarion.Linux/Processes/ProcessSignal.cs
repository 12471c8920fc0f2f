using Clarion.Linux.Interop;

namespace Clarion.Linux.Processes;

/// <summary>
/// Sends POSIX signals to processes (signal(7)). Errors are ignored, for example if the process has already exited.
/// </summary>
public static class ProcessSignal
{
    public static void Terminate(int processId) => _ = LibC.Kill(processId, LibC.SIGTERM);

    public static void Kill(int processId) => _ = LibC.Kill(processId, LibC.SIGKILL);

    /// <summary>Suspends a process with SIGSTOP. Its connections stay open, but it does not respond.</summary>
    public static void Pause(int processId) => _ = LibC.Kill(processId, LibC.SIGSTOP);

    public static void Resume(int processId) => _ = LibC.Kill(processId, LibC.SIGCONT);
}
