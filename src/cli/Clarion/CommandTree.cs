using Clarion.Commands.Bgp;
using Clarion.Commands.Check;
using Clarion.Commands.Components;
using Clarion.Commands.Dashboard;
using Clarion.Commands.Diag;
using Clarion.Commands.Drain;
using Clarion.Commands.Explain;
using Clarion.Commands.Gateways;
using Clarion.Commands.Help;
using Clarion.Commands.Layer2;
using Clarion.Commands.Logs;
using Clarion.Commands.Migrate;
using Clarion.Commands.Migrate.Verify;
using Clarion.Commands.Summaries;
using Clarion.Commands.Validate;
using Clarion.Commands.Vips;
using Clarion.Components;

namespace Clarion;

/// <summary>Builds the tree of all commands of <c>clarion</c>.</summary>
internal static class CommandTree
{
    public static RootCommand CreateDefault() => Create(Invocation.CreateForCurrentProcess());

    public static RootCommand Create(Invocation invocation)
    {
        var root = new GroupedRootCommand("Clarion, a network load balancer for bare-metal Kubernetes clusters.");
        root.AddGroup(
            "Inspect",
            StatusCommand.Create(invocation),
            new DashboardCommand(invocation),
            ServicesCommand.Create(invocation),
            PoolsCommand.Create(invocation),
            NodesCommand.Create(invocation),
            WarningsCommand.Create(invocation),
            ExplainCommand.Create(invocation),
            CheckCommand.Create(invocation),
            new LogsCommand(invocation),
            Layer2Command.Create(invocation),
            BgpCommand.Create(invocation),
            GatewayCommand.Create(invocation));
        root.AddGroup(
            "Operate",
            DrainCommand.Create(invocation),
            DrainCommand.CreateUndrain(invocation),
            new ValidateCommand(invocation),
            new DiagCommand(invocation));
        root.AddGroup("Migrate", new MigrateCommand(invocation) { new VerifyCommand(invocation) });
        root.AddGroup(
            "Components", new ControllerCommand(), new SpeakerCommand(), new GatewayControllerCommand(),
            new GatewayProxyCommand(),
            new VipCommand(
                invocation, new VipManifestCommand(invocation), new VipStatusCommand(invocation),
                new VipForgetCommand(invocation)));
        root.AddGroup("Other", CreateVersionCommand(invocation), CompletionCommand.Create(invocation));

        // Hidden commands.
        root.Add(CompletionCommand.CreateCandidatesCommand(invocation));
        root.Add(ManualPage.CreateCommand(invocation));
        root.Add(ReadyCommand.Create(invocation));
        root.Add(LabPlaceholder.Create("api-server", invocation));
        root.Add(LabPlaceholder.Create("lab", invocation));

        HelpPageAction.AttachTo(root, invocation);
        return root;
    }

    private static DocumentedCommand CreateVersionCommand(Invocation invocation)
    {
        var command = new DocumentedCommand("version", "Print the version of this executable.", "clarion version")
        {
            Details =
            [
                "This command does not contact a cluster. To see the versions of the controller and the speakers, run "
                + "\"clarion status\".",
            ],
        };
        command.SetAction(_ => invocation.Terminal.Output.WriteLine($"{Invocation.ExecutableName} {Logging.Version}"));
        return command;
    }
}
