using System.Runtime.Versioning;
using Clarion.Linux.Processes;

namespace Clarion;

internal static class Program
{
    private static Task<int> Main(string[] args)
    {
        var invocation = Invocation.CreateForCurrentProcess();
        if (SpeakerExecutable.IsCurrent)
        {
            var root = SpeakerExecutable.CreateRoot(invocation);
            return CommandLineApp.RunAsync(root, args, invocation, CancellationToken.None);
        }

        if (OperatingSystem.IsLinux() && args is ["speaker", ..] && SpeakerExecutable.FindPath() is { } path)
            return Task.FromResult(invocation.Fail(ReplaceProcess(path, args), ExitCode.ProblemFound));

        return CommandLineApp.RunAsync(args, invocation, CancellationToken.None);
    }

    /// <returns>The error. The method does not return if it succeeds.</returns>
    [SupportedOSPlatform("linux")]
    private static string ReplaceProcess(string path, string[] args) =>
        CurrentProcess.Replace(path, [Environment.ProcessPath!, .. args]);
}
