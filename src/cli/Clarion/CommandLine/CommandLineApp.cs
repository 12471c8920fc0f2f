using Clarion.Commands;
using Clarion.Commands.Bgp;
using Clarion.Commands.Check;
using Clarion.Commands.Dashboard;
using Clarion.Commands.Diag;
using Clarion.Commands.Explain;
using Clarion.Commands.Gateways;
using Clarion.Commands.Layer2;
using Clarion.Commands.Migrate;
using Clarion.Commands.Migrate.Verify;
using Clarion.Commands.Plan;
using Clarion.Commands.Validate;
using Clarion.Proxy;

namespace Clarion.CommandLine;

/// <summary>
/// The entry point of the CLI. It builds the command tree, parses the arguments, runs the selected command and maps
/// exceptions to exit codes.
/// </summary>
internal static class CommandLineApp
{
    /// <summary>The errno value EPIPE, which <see cref="IOException"/> reports as its HResult.</summary>
    private const int BrokenPipeErrno = 32;

    /// <summary>
    /// How long a command has to stop after SIGTERM. This is less than the 10 s after which the kubelet sends SIGKILL
    /// (terminationGracePeriodSeconds). A component normally stops much faster.
    /// </summary>
    private static readonly TimeSpan TerminationTimeout = TimeSpan.FromSeconds(8);

    /// <summary>Creates the command tree for the current process.</summary>
    public static RootCommand CreateDefaultRoot() => CreateRoot(Invocation.CreateForCurrentProcess());

    /// <summary>Parses the arguments and runs the selected command.</summary>
    /// <param name="args">The command-line arguments, without the name of the executable.</param>
    /// <param name="cancellationToken">Stops the command as SIGINT does.</param>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static Task<int> RunAsync(string[] args, Invocation invocation, CancellationToken cancellationToken) =>
        RunAsync(CreateRoot(invocation), args, invocation, cancellationToken);

    /// <summary>Parses the arguments for the given command tree and runs the selected command.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(
        RootCommand root, string[] args, Invocation invocation, CancellationToken cancellationToken)
    {
        var parsed = root.Parse(args);
        var errors = parsed.Action is HelpPageAction ? [] : UsageErrors.Describe(parsed);
        if (errors.Count == 0)
            return await InvokeAsync(parsed, invocation, cancellationToken);

        foreach (var error in errors)
            invocation.Fail(error, ExitCode.UsageError);
        var path = CommandText.GetPath(parsed.CommandResult.Command, invocation.ProgramName);
        await invocation.Terminal.Error.WriteLineAsync($"Run \"{path} --help\" for usage.");
        return ExitCode.UsageError;
    }

    private static GroupedRootCommand CreateRoot(Invocation invocation)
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
            Layer2Command.Create(invocation),
            BgpCommand.Create(invocation),
            GatewayCommand.Create(invocation));
        root.AddGroup(
            "Operate",
            DrainCommand.Create(invocation),
            DrainCommand.CreateUndrain(invocation),
            PlanCommand.Create(invocation),
            new ValidateCommand(invocation),
            new DiagCommand(invocation));
        root.AddGroup("Migrate", new MigrateCommand(invocation) { new VerifyCommand(invocation) });
        root.AddGroup(
            "Components", new ControllerCommand(), new SpeakerCommand(), new GatewayControllerCommand(),
            new GatewayProxyCommand(), new VipCommand(invocation));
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

    private static async Task<int> InvokeAsync(
        ParseResult parsed, Invocation invocation, CancellationToken cancellationToken)
    {
        var command = parsed.CommandResult.Command;
        var isComponent = command is ComponentCommand or GatewayProxyCommand or VipCommand;
        if (!OperatingSystem.IsLinux() && isComponent && parsed.Action is not HelpPageAction)
            return invocation.Fail($"Command \"{command.Name}\" needs Linux. Run it on a node.", ExitCode.UsageError);

        var isProxy = command is GatewayProxyCommand;
        var configuration = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = isProxy ? GatewayProxy.TerminationTimeout : TerminationTimeout,
            Output = invocation.Terminal.Output,
            Error = invocation.Terminal.Error,
        };
        try
        {
            return await parsed.InvokeAsync(configuration, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return ExitCode.Interrupted;
        }
        catch (IOException exception) when (exception.HResult == BrokenPipeErrno)
        {
            // The reader closed the pipe on purpose, as `head` does.
            return ExitCode.Success;
        }
        catch (IOException exception)
        {
            return invocation.Fail($"Cannot write the output: {exception.Message}", ExitCode.ProblemFound);
        }
        catch (Exception exception)
        {
            await invocation.Terminal.Error.WriteLineAsync(
                $"{Invocation.ExecutableName}: Internal error. Report this bug with these details: {exception}");
            return ExitCode.ProblemFound;
        }
    }
}
