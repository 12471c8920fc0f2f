using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Clarion.Testing.Kubernetes;

/// <summary>
/// A background process that cannot outlive the tests. A wrapper shell kills the process when the shell's standard
/// input closes. That happens no matter how the test process exits. The output goes to a file.
/// </summary>
internal sealed partial class ServerProcess : IAsyncDisposable
{
    private const string WrapperScript =
        "log=$1; shift; \"$@\" >>\"$log\" 2>&1 & echo $!; cat >/dev/null; kill -9 $! 2>/dev/null; wait";

    private const int SigKill = 9;
    private const int SigTerm = 15;
    private const int SigStop = 19;
    private const int SigContinue = 18;

    private readonly Process wrapper;
    private readonly int processId;

    private ServerProcess(Process wrapper, int processId)
    {
        this.wrapper = wrapper;
        this.processId = processId;
    }

    /// <summary>Starts a process.</summary>
    /// <param name="program">The path of the executable.</param>
    /// <param name="logFile">The file that the output is appended to.</param>
    /// <param name="arguments">The command-line arguments.</param>
    public static ServerProcess Start(string program, string logFile, IEnumerable<string> arguments)
    {
        var startInfo = new ProcessStartInfo("sh")
        {
            WorkingDirectory = Path.GetDirectoryName(logFile)!,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        foreach (var argument in (string[])["-c", WrapperScript, "guard", logFile, program, .. arguments])
            startInfo.ArgumentList.Add(argument);
        var wrapper = Process.Start(startInfo)!;
        return new ServerProcess(wrapper, int.Parse(wrapper.StandardOutput.ReadLine()!, CultureInfo.InvariantCulture));
    }

    /// <summary>Sends SIGKILL and waits until the process has exited.</summary>
    public async Task KillAsync()
    {
        _ = Kill(processId, SigKill);
        wrapper.StandardInput.Close();
        await wrapper.WaitForExitAsync();
    }

    /// <summary>Sends SIGTERM without waiting for the process to exit.</summary>
    public void Terminate() => _ = Kill(processId, SigTerm);

    /// <summary>Suspends the process with SIGSTOP to simulate a frozen machine.</summary>
    public void Freeze() => _ = Kill(processId, SigStop);

    /// <summary>Resumes the process with SIGCONT.</summary>
    public void Thaw() => _ = Kill(processId, SigContinue);

    public async ValueTask DisposeAsync()
    {
        if (!wrapper.HasExited)
            await KillAsync();
        wrapper.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int processId, int signal);
}
