using Clarion.Lab;
using Clarion.Lab.Display;
using Clarion.Lab.Pages;

namespace Clarion.LabCli;

/// <summary>
/// Implements <c>clarion lab</c>, which starts a lab, and registers the subcommands that control a running lab.
/// </summary>
internal sealed class LabCommand : DocumentedCommand
{
    private readonly Invocation invocation;

    /// <summary>The name of the lab. All subcommands accept the option, before or after the subcommand name.</summary>
    private readonly Setting<string> name = new(
        "--name", null,
        $"Name of the lab: 1 to {LabOptions.MaxNameLength} lowercase letters and digits. Labs with different names "
        + $"can run at the same time. Default: {LabOptions.DefaultName}.",
        LabOptions.DefaultName, ParseLabName)
    {
        HelpName = "NAME",
        Recursive = true,
    };

    private readonly Setting<int> nodes = new(
        "--nodes", null,
        $"Number of nodes, from {LabOptions.MinNodes} to {LabOptions.MaxNodes}. Default: 3.",
        3, OptionParsers.CreateIntegerParser(LabOptions.MinNodes, LabOptions.MaxNodes))
    {
        HelpName = "NUMBER",
    };

    private readonly Setting<bool> once = new(
        "--once", null, "Exit after the tour, even in an interactive terminal.", false, OptionParsers.ParseFlag);

    private readonly Setting<bool> stay = new(
        "--stay", null,
        "Skip the tour and keep running until you quit, press Ctrl-C or run \"clarion lab down\".",
        false, OptionParsers.ParseFlag);

    private readonly Setting<string> record = new(
        "--record", null,
        "Directory in which to save the logs of all processes and the lab's event log.",
        "", OptionParsers.ParseText)
    {
        HelpName = "DIRECTORY",
    };

    private readonly Setting<bool> noInstall = new(
        "--no-install", null, "Do not install missing Debian packages.", false, OptionParsers.ParseFlag);

    public LabCommand(Invocation invocation)
        : base(
            "lab",
            "Run a local cluster in network namespaces to try Clarion and measure failover.",
            "clarion lab",
            "clarion lab --once --record ./logs",
            "clarion lab --stay --name second --nodes 5",
            "clarion lab crash n2 --name second")
    {
        this.invocation = invocation;
        Details =
        [
            "Without a command, the lab starts and runs a guided tour with measurements. In an interactive terminal, "
            + "it then keeps running and lets you inject failures from the keyboard. Otherwise it exits. The "
            + "commands control a running lab.",
            "The lab requires root only if the system does not allow user namespaces. It cleans up its resources "
            + "regardless of how it stops.",
            "The exit code is 1 if a step of the tour failed, and 3 if the lab to control is not running.",
        ];
        new LabControlCommands(invocation, name).AddTo(this);
        Add(CreateWebServerCommand());
        foreach (var option in new Option[] { name, nodes, once, stay, record, noInstall })
            Add(option);
        Validators.Add(result =>
        {
            if (result.GetValue(once) && result.GetValue(stay))
                result.AddError($"Options {once.Name} and {stay.Name} cannot be combined. Choose one.");
        });
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parseResult, CancellationToken cancellationToken)
    {
        var terminal = invocation.Terminal;
        var time = invocation.Time;
        var error = await LabTools.CheckPrerequisitesAsync(!parseResult.GetValue(noInstall), terminal.Error.WriteLine);
        if (error is not null)
            return invocation.Fail(error, ExitCode.UsageError);
        if (!Environment.IsPrivilegedProcess)
            return await new Elevation(invocation, [.. parseResult.Tokens.Select(token => token.Value)]).RestartAsync();
        // Measure from here rather than from process start. This process began as the ./clarion script, which may have
        // spent minutes on a build before it called exec.
        var startedAt = Instant.Now(time);
        using var shutdown = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var hangup = LabTerminal.RegisterHangupHandler(shutdown.Cancel);
        var console = new LabConsole(terminal.Output, terminal.Error)
        {
            GetTerminalSize = terminal.IsTerminal ? () => (Console.WindowWidth, Console.WindowHeight) : null,
            // Read keys even if the terminal cannot redraw lines.
            Keys = terminal.CanPrompt && !Console.IsOutputRedirected && !parseResult.GetValue(once)
                ? LabTerminal.ReadKeys()
                : null,
        };
        var recordDirectory = parseResult.GetRequiredValue(record);
        var options = new LabOptions(
            parseResult.GetRequiredValue(name), parseResult.GetValue(nodes),
            recordDirectory.Length > 0 ? recordDirectory : null)
        {
            KeepsRunning = parseResult.GetValue(stay),
        };
        var session = new LabSession(options, console, time, startedAt);
        return await session.RunAsync(shutdown.Token) ? ExitCode.Success : ExitCode.ProblemFound;
    }

    /// <summary>Creates the hidden command that runs the backend web server of a lab node.</summary>
    private Command CreateWebServerCommand()
    {
        var node = new Argument<string>("NODE");
        var command = new Command("web", "Run the backend web server of a lab node.") { node };
        command.Hidden = true;
        command.SetAction((parseResult, cancellationToken) =>
            new WebServer(parseResult.GetRequiredValue(node), invocation.Time).RunAsync(cancellationToken));
        return command;
    }

    private static string ParseLabName(string text) => LabOptions.IsValidName(text)
        ? text
        : throw new FormatException($"Use 1 to {LabOptions.MaxNameLength} lowercase letters and digits.");
}
