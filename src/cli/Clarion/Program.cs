using System.Runtime.Versioning;
using Clarion.Commands.Components;
using Clarion.Components;
using Clarion.Linux.Processes;

namespace Clarion;

internal static class Program
{
    private static Task<int> Main(string[] args)
    {
        var invocation = Invocation.CreateForCurrentProcess();
        var parsed = CommandTree.Create(invocation).Parse(args);
        if (OperatingSystem.IsLinux() && FindComponentExecutable(parsed) is { } path)
            return Task.FromResult(invocation.Fail(ReplaceProcess(path, args), ExitCode.ProblemFound));

        return CommandLineApp.RunAsync(parsed, invocation, CancellationToken.None);
    }

    /// <summary>Finds the executable that runs the selected component with less memory (decision 0107).</summary>
    /// <returns>The path, or null if this executable must run the command.</returns>
    private static string? FindComponentExecutable(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var name = command switch
        {
            SpeakerCommand or VipCommand => "clarion-node",
            GatewayProxyCommand => "clarion-proxy",
            _ => null,
        };

        // The text of help and of usage errors depends on the complete command tree.
        if (name is null || parsed.Action != command.Action)
            return null;
        var path = Path.Combine(AppContext.BaseDirectory, name);
        return File.Exists(path) ? path : null;
    }

    /// <summary>Keeps <c>clarion</c> as argv[0], so that <c>ps</c> shows the command that the user ran.</summary>
    /// <returns>The error. The method does not return if it succeeds.</returns>
    [SupportedOSPlatform("linux")]
    private static string ReplaceProcess(string path, string[] args) =>
        CurrentProcess.Replace(path, [Environment.ProcessPath!, .. args]);
}
