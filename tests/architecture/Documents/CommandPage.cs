using System.CommandLine;
using System.CommandLine.Help;
using System.Text;
using System.Text.RegularExpressions;
using Clarion.CommandLine;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Renders docs/reference/cli.md from the command definitions.</summary>
internal static class CommandPage
{
    /// <summary>An option that this many commands have is described before all commands.</summary>
    private const int CommonOptionUses = 10;

    private const string CommonOptions = "Common options";

    public static string Render()
    {
        var commands = GetSubcommands(CommandTree.CreateDefault(), "clarion").ToList();
        var commonOptions = commands.SelectMany(entry => GetOptionRows(entry.Command)).CountBy(row => row)
            .Where(uses => uses.Value >= CommonOptionUses).Select(uses => uses.Key).ToList();
        var page = new StringBuilder($"## {CommonOptions}\n\n{FormatOptions(commonOptions)}");
        var headings = commonOptions.ToDictionary(option => option, _ => CommonOptions);
        foreach (var (path, command) in commands)
        {
            AppendDescription(page, path, command);
            AppendOptions(page, path, command, headings);
            AppendExamples(page, path, command);
        }

        return page.ToString();
    }

    private static IEnumerable<(string Path, Command Command)> GetSubcommands(Command parent, string parentPath)
    {
        foreach (var command in parent.Subcommands.Where(command => !command.Hidden))
        {
            var path = $"{parentPath} {command.Name}";
            yield return (path, command);
            foreach (var nested in GetSubcommands(command, path))
                yield return nested;
        }
    }

    private static void AppendDescription(StringBuilder page, string path, Command command)
    {
        var documented = command as DocumentedCommand;
        var arguments = command.Arguments.Where(argument => !argument.Hidden).ToList();
        var usage = new List<string> { path };
        if (command.Subcommands.Any(subcommand => !subcommand.Hidden))
            usage.Add("COMMAND");
        usage.AddRange(arguments.Select(FormatArgument));
        usage.Add("[OPTIONS]");

        page.Append($"## {path}\n\n{Describe(command)}\n\n```text\n{string.Join(' ', usage)}\n```\n\n");
        foreach (var paragraph in documented?.Details ?? [])
            page.Append($"{GeneratedPage.Escape(paragraph)}\n\n");
        page.Append(GeneratedPage.FormatTable(
            ["Argument", "Description"],
            arguments.Select(argument => new[] { $"`{FormatArgument(argument)}`", Describe(argument) })));
    }

    /// <summary>Describes the options that are new, and links to the earlier descriptions of the others.</summary>
    /// <param name="headings">The heading under which each option is described. The new options are added.</param>
    private static void AppendOptions(
        StringBuilder page, string path, Command command, Dictionary<OptionRow, string> headings)
    {
        var options = GetOptionRows(command).ToList();
        var newOptions = options.Except(headings.Keys).ToList();
        page.Append(FormatOptions(newOptions));
        foreach (var described in options.Except(newOptions).GroupBy(option => headings[option]))
        {
            var heading = described.Key;
            var title = heading == CommonOptions ? heading : $"As in `{heading}`";
            var anchor = heading.ToLowerInvariant().Replace(' ', '-');
            page.Append($"[{title}](#{anchor}): {string.Join(", ", described.Select(row => $"`{row.Name}`"))}\n\n");
        }

        newOptions.ForEach(option => headings.Add(option, path));
    }

    /// <summary>Appends the examples that show more than the command's name and an output option.</summary>
    private static void AppendExamples(StringBuilder page, string path, Command command)
    {
        var examples = ((command as DocumentedCommand)?.Examples ?? [])
            .Where(example => !Regex.IsMatch(example, $@"^{path}( -w| -o \w+)?$")).ToList();
        if (examples.Count > 0)
            page.Append($"Examples:\n\n```sh\n{string.Join('\n', examples)}\n```\n\n");
    }

    private static string FormatOptions(IEnumerable<OptionRow> options) => GeneratedPage.FormatTable(
        ["Option", "Description"], options.Select(option => new[] { $"`{option.Usage}`", option.Description }));

    private static IEnumerable<OptionRow> GetOptionRows(Command command) =>
        GetOptions(command).Select(option => new OptionRow(option.Name, FormatOption(option), Describe(option)));

    private static IEnumerable<Option> GetOptions(Command command)
    {
        var inherited = command.Parents.OfType<Command>().SelectMany(parent => parent.Options)
            .Where(option => option.Recursive);
        return command.Options.Concat(inherited).Where(option => !option.Hidden && option is not HelpOption).Distinct();
    }

    private static string FormatArgument(Argument argument)
    {
        var name = argument.HelpName ?? argument.Name.ToUpperInvariant();
        if (argument.Arity.MaximumNumberOfValues > 1)
            name += "...";
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string FormatOption(Option option)
    {
        var aliases = option.Aliases.OrderBy(alias => alias.Length);
        var names = string.Join(", ", aliases.Append(option.Name).Distinct());
        return option.ValueType == typeof(bool) ? names : $"{names} {option.HelpName ?? "VALUE"}";
    }

    private static string Describe(Symbol symbol) => GeneratedPage.Escape(symbol.Description ?? "");

    private sealed record OptionRow(string Name, string Usage, string Description);
}
