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

        if (args is ["speaker", ..] && SpeakerExecutable.FindPath() is { } path)
        {
            var error = CurrentProcess.Replace(path, [Environment.ProcessPath!, .. args]);
            return Task.FromResult(invocation.Fail(error, ExitCode.ProblemFound));
        }

        return CommandLineApp.RunAsync(args, invocation, CancellationToken.None);
    }
}
