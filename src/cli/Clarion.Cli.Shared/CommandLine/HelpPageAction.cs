using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Clarion.Output;

namespace Clarion.CommandLine;

/// <summary>Prints the output of <c>--help</c>. The man page is generated from the same text.</summary>
internal sealed class HelpPageAction(Invocation invocation) : SynchronousCommandLineAction
{
    /// <summary>The line width in columns if the output is not a terminal or its width is unknown.</summary>
    private const int DefaultWidth = 100;

    /// <summary>Replaces System.CommandLine's built-in help for the root command and all subcommands.</summary>
    public static void AttachTo(RootCommand root, Invocation invocation)
    {
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpPageAction(invocation);
        help.Description = "Show help for this command.";
        root.Options.OfType<VersionOption>().Single().Description = "Print the version number.";
    }

    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command;
        var details = (command as DocumentedCommand)?.Details ?? [];
        var examples = (command as DocumentedCommand)?.Examples ?? [];
        var document = new Document(
        [
            CreateText(null, [command.Description ?? ""]),
            .. details.Select(paragraph => CreateText(null, [paragraph])),
            CreateText("Usage", [CommandText.GetUsage(command, invocation.ProgramName)]),
            CreateText("Examples", examples.Select(SubstituteProgramName)),
            .. CreateCommandTables(command),
            CreateTable("Arguments", CommandText.DescribeArguments(command)),
            CreateTable("Options", CommandText.DescribeOptions(command)),
            CreateText(null, [GetFooter(command)]),
        ]);

        var terminal = invocation.Terminal;
        var width = terminal.IsTerminal ? terminal.Width ?? DefaultWidth : DefaultWidth;
        terminal.Output.Write(DocumentWriter.Write(document, OutputFormat.Table, terminal with { Width = width }));
        return ExitCode.Success;
    }

    private static IEnumerable<TableSection> CreateCommandTables(Command command)
    {
        if (command is not GroupedRootCommand root)
            return [CreateTable("Commands", CommandText.DescribeSubcommands(command))];

        // Padding the names to the same width aligns the descriptions across the groups.
        var width = CommandText.GetVisibleSubcommands(root).Max(subcommand => subcommand.Name.Length);
        return root.Groups.Select(group => CreateTable(
            group.Title, group.Commands.Select(member => (member.Name.PadRight(width), member.Description ?? ""))));
    }

    private static TextSection CreateText(string? title, IEnumerable<string> lines) =>
        new TextSection("", [.. lines.Where(line => line.Length > 0).Select(line => (Cell)line)]) { Title = title };

    private static TableSection CreateTable(string title, IEnumerable<(string Name, string Description)> entries) =>
        new TableSection(
            "",
            [new Column("", "name"), new Column("", "description")],
            [.. entries.Select(entry => new Cell[] { entry.Name, entry.Description })])
        {
            Title = title,
        };

    private string GetFooter(Command command)
    {
        if (CommandText.GetVisibleSubcommands(command).Count == 0)
            return "";
        return $"Run \"{CommandText.GetPath(command, invocation.ProgramName)} COMMAND --help\" for details.";
    }

    /// <summary>Rewrites an example to use <c>kubectl clarion</c> if the executable runs as a kubectl plugin.</summary>
    private string SubstituteProgramName(string example) =>
        example.Replace(Invocation.ExecutableName + " ", invocation.ProgramName + " ", StringComparison.Ordinal);
}
