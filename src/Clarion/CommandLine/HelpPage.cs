using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Clarion.CommandLine;

/// <summary>What <c>--help</c> prints; the man page is made of the same.</summary>
internal sealed class HelpPage(Invocation invocation) : SynchronousCommandLineAction
{
    /// <summary>For a terminal whose width nobody knows, and where there is none.</summary>
    private const int UsualWidth = 100;

    /// <summary>Replaces the library's help for all commands below the root.</summary>
    public static void AttachTo(RootCommand root, Invocation invocation) =>
        root.Options.OfType<HelpOption>().Single().Action = new HelpPage(invocation);

    public override int Invoke(ParseResult parseResult)
    {
        var command = parseResult.CommandResult.Command;
        var verb = command as Verb;
        var document = new Document(
        [
            Sentences(null, [command.Description ?? ""]),
            .. (verb?.Details ?? []).Select(paragraph => Sentences(null, [paragraph])),
            Sentences("Usage", [CommandText.UsageOf(command, invocation.ProgramName)]),
            Sentences("Examples", (verb?.Examples ?? []).Select(InOurName)),
            Names("Verbs", CommandText.VerbsOf(command)),
            Names("Arguments", CommandText.ArgumentsOf(command)),
            Names("Options", CommandText.OptionsOf(command)),
        ]);
        var terminal = invocation.Terminal;
        var width = terminal.IsTerminal ? terminal.Width ?? UsualWidth : UsualWidth;
        terminal.Output.Write(DocumentWriter.Write(document, OutputForm.Table, terminal with { Width = width }));
        return ExitCode.Fine;
    }

    private string InOurName(string example) =>
        example.Replace(Invocation.OwnName + " ", invocation.ProgramName + " ", StringComparison.Ordinal);

    private static TextSection Sentences(string? title, IEnumerable<string> lines) =>
        new("", [.. lines.Where(line => line.Length > 0).Select(line => (Cell)line)]) { Title = title };

    private static TableSection Names(string title, IEnumerable<(string Name, string Meaning)> entries) => new(
        "",
        [new("", "name"), new("", "meaning")],
        [.. entries.Select(entry => new Cell[] { entry.Name, entry.Meaning })])
    {
        Title = title,
    };
}
