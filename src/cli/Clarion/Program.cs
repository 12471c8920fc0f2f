using System.Runtime.Versioning;
using Clarion.Components;
using Clarion.Linux.Processes;

namespace Clarion;

internal static class Program
{
    private static Task<int> Main(string[] args)
    {
        var invocation = Invocation.CreateForCurrentProcess();
        var parsed = CommandTree.Create(invocation).Parse(args);
        // clarion-node runs the speaker and the VIP agent with less memory (decision 0107).
        var path = Path.Combine(AppContext.BaseDirectory, "clarion-node");
        if (OperatingSystem.IsLinux() && StartsSpeakerOrVipAgent(parsed) && File.Exists(path))
            return Task.FromResult(invocation.Fail(ReplaceProcess(path, args), ExitCode.ProblemFound));

        return CommandLineApp.RunAsync(parsed, invocation, CancellationToken.None);
    }

    /// <summary>Returns false for help and usage errors, whose text depends on the complete command tree.</summary>
    private static bool StartsSpeakerOrVipAgent(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        return command is SpeakerCommand or VipCommand && parsed.Action == command.Action;
    }

    /// <summary>Keeps <c>clarion</c> as argv[0], so that <c>ps</c> shows the command that the user ran.</summary>
    /// <returns>The error. The method does not return if it succeeds.</returns>
    [SupportedOSPlatform("linux")]
    private static string ReplaceProcess(string path, string[] args) =>
        CurrentProcess.Replace(path, [Environment.ProcessPath!, .. args]);
}
