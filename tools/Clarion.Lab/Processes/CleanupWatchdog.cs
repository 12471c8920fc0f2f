using System.Diagnostics;
using Clarion.Lab.Networks;

namespace Clarion.Lab.Processes;

/// <summary>
/// A watchdog process that removes the leftovers if the lab exits without cleaning up, for example after SIGKILL or a
/// crash. It runs in a separate session, so neither Ctrl-C nor closing the terminal stops it.
/// </summary>
internal sealed class CleanupWatchdog : IDisposable
{
    // The script waits on standard input. If it reads a line, the lab has cleaned up. If it reaches EOF first, the lab
    // exited without cleaning up, and the script runs the cleanup command.
    private const string Script = "cd / && exec >/dev/null 2>&1; read -r line || exec \"$@\"";

    private readonly Process process;

    private CleanupWatchdog(Process process) => this.process = process;

    /// <summary>Starts the watchdog, which cleans up with the hidden command <c>lab sweep</c>.</summary>
    /// <exception cref="LabException">The watchdog cannot be started.</exception>
    public static CleanupWatchdog Start(string name) => new(Tool.Start(
        ["setsid", "sh", "-c", Script, "clarion-lab-watchdog", Executables.Lab, "lab", "sweep", "--name", name]));

    /// <summary>Signals that cleanup is complete and waits for the watchdog to exit.</summary>
    public async Task ReleaseAsync()
    {
        try
        {
            await process.StandardInput.WriteLineAsync();
            await process.StandardInput.FlushAsync();
        }
        catch (IOException)
        {
            // The watchdog has already been killed.
        }

        await process.WaitForExitAsync();
    }

    public void Dispose() => process.Dispose();
}
