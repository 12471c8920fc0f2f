using Clarion.Lab;
using Clarion.Lab.Control;

namespace Clarion.LabCli;

/// <summary>Implements the <c>clarion lab</c> subcommands that control a running lab or clean up after one.</summary>
/// <param name="labName">The <c>--name</c> option, which selects the lab.</param>
internal sealed class LabControlCommands(Invocation invocation, Setting<string> labName)
{
    private static string SudoHint =>
        ControlClient.MayRootLabExist ? ". If you started the lab with sudo, use sudo for this command too" : "";

    public void AddTo(Command command)
    {
        command.Add(CreateNodeCommand("crash", "Power off a node."));
        command.Add(CreateNodeCommand("cut", "Unplug a node's network cable."));
        command.Add(CreateNodeCommand("restart", "Restart a node's speaker."));
        command.Add(CreateNodeCommand("drain", "Drain a node for maintenance."));
        var optionalNode = new Argument<string>("node")
        {
            Arity = ArgumentArity.ZeroOrOne,
            Description = "Node name. Default: all nodes.",
        };
        command.Add(ForwardToLab(
            new DocumentedCommand("restore", "Restore one node or all nodes.", "clarion lab restore n2"),
            optionalNode));
        command.Add(ForwardToLab(
            new DocumentedCommand("add", "Add a Service and wait for its load balancer IP.", "clarion lab add"), null));
        command.Add(ForwardToLab(
            new DocumentedCommand("status", "Show the current state of the lab.", "clarion lab status"), null));
        command.Add(CreateDownCommand());
        command.Add(CreateSweepCommand());
    }

    private DocumentedCommand CreateNodeCommand(string name, string summary) => ForwardToLab(
        new DocumentedCommand(name, summary, $"clarion lab {name} n2"),
        new Argument<string>("node") { Description = "Node name, such as n1." });

    private DocumentedCommand ForwardToLab(DocumentedCommand command, Argument<string>? node)
    {
        if (node is not null)
            command.Add(node);
        command.SetAction((parseResult, cancellationToken) => SendAsync(
            parseResult.GetRequiredValue(labName),
            $"{command.Name} {(node is null ? "" : parseResult.GetValue(node))}".TrimEnd(),
            cancellationToken));
        return command;
    }

    private async Task<int> SendAsync(string name, string line, CancellationToken cancellationToken)
    {
        if (await ControlClient.SendAsync(name, line, cancellationToken) is not { } reply)
        {
            return invocation.Fail(
                $"Lab \"{name}\" is not running. Start it with \"clarion lab --name {name}\", or select another lab "
                    + $"with --name{SudoHint}.",
                ExitCode.Unreachable);
        }
        if (!reply.IsSuccess)
            return invocation.Fail(reply.Text, ExitCode.ProblemFound);
        await invocation.Terminal.Output.WriteLineAsync(reply.Text, CancellationToken.None);
        return ExitCode.Success;
    }

    private DocumentedCommand CreateDownCommand()
    {
        var command = new DocumentedCommand("down", "Stop a lab, or clean up after a killed one.", "clarion lab down");
        command.SetAction((parseResult, cancellationToken) =>
            RunAndReportErrorsAsync(async () =>
            {
                var name = parseResult.GetRequiredValue(labName);
                var existed = await ControlClient.DownAsync(name, invocation.Time, cancellationToken);
                await invocation.Terminal.Output.WriteLineAsync(
                    existed ? $"Lab \"{name}\" stopped." : $"Lab \"{name}\" does not exist{SudoHint}.");
            }));
        return command;
    }

    /// <summary>Creates the hidden command that cleans up after a lab whose process was killed.</summary>
    private Command CreateSweepCommand()
    {
        var command = new Command("sweep", "Remove the resources of a stopped lab.") { Hidden = true };
        command.SetAction(
            (parseResult, _) =>
                RunAndReportErrorsAsync(() => Leftovers.TryRemoveAsync(parseResult.GetRequiredValue(labName))));
        return command;
    }

    private async Task<int> RunAndReportErrorsAsync(Func<Task> action)
    {
        try
        {
            await action();
            return ExitCode.Success;
        }
        catch (Exception exception) when (exception is LabException or IOException or UnauthorizedAccessException)
        {
            return invocation.Fail(exception.Message, ExitCode.ProblemFound);
        }
    }
}
