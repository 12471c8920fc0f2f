using System.CommandLine.Help;

namespace Clarion.CommandLine;

/// <summary>Describes the command tree for help, the man page and shell completion.</summary>
internal static class CommandText
{
    /// <summary>Returns the full name of a command, such as <c>clarion bgp sessions</c>.</summary>
    public static string GetPath(Command command, string programName) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent
            ? $"{GetPath(parent, programName)} {command.Name}"
            : programName;

    /// <summary>Returns the synopsis of a command, such as <c>clarion validate FILE... [OPTIONS]</c>.</summary>
    public static string GetUsage(Command command, string programName)
    {
        var words = new List<string> { GetPath(command, programName) };
        if (GetVisibleSubcommands(command).Count > 0)
            words.Add(command.Action is null || command is RootCommand ? "COMMAND" : "[COMMAND]");
        words.AddRange(command.Arguments.Where(argument => !argument.Hidden).Select(FormatArgumentUsage));
        words.Add("[OPTIONS]");
        return string.Join(' ', words);
    }

    public static IReadOnlyList<Command> GetVisibleSubcommands(Command command) =>
        [.. command.Subcommands.Where(subcommand => !subcommand.Hidden)];

    /// <summary>Returns the visible options of a command, including inherited ones, with --help last.</summary>
    public static IEnumerable<Option> GetVisibleOptions(Command command) =>
        command.Options.Concat(GetInheritedOptions(command))
            .Where(option => !option.Hidden)
            .Distinct()
            .OrderBy(option => option is HelpOption or VersionOption);

    public static IReadOnlyList<(string Name, string Description)> DescribeSubcommands(Command command) =>
        [.. GetVisibleSubcommands(command).Select(subcommand => (subcommand.Name, subcommand.Description ?? ""))];

    public static IReadOnlyList<(string Name, string Description)> DescribeArguments(Command command) =>
        [.. command.Arguments.Where(argument => !argument.Hidden)
            .Select(argument => (GetPlaceholder(argument), argument.Description ?? ""))];

    public static IReadOnlyList<(string Name, string Description)> DescribeOptions(Command command) =>
        [.. GetVisibleOptions(command).Select(option => (FormatOptionUsage(option), option.Description ?? ""))];

    /// <summary>Returns whether an option must be followed by a value.</summary>
    public static bool TakesValue(Option option) =>
        option.ValueType != typeof(bool) && option is not (HelpOption or VersionOption);

    /// <summary>Returns the name that stands for an argument in help, such as <c>NODE</c>.</summary>
    public static string GetPlaceholder(Argument argument) => argument.HelpName ?? argument.Name.ToUpperInvariant();

    private static IEnumerable<Option> GetInheritedOptions(Command command) =>
        command.Parents.OfType<Command>().SelectMany(
            parent => parent.Options.Where(option => option.Recursive).Concat(GetInheritedOptions(parent)));

    private static string FormatOptionUsage(Option option)
    {
        if (option is HelpOption)
            return "-h, --help";

        var aliases = option.Aliases.Where(alias => alias.StartsWith('-'));
        var names = string.Join(", ", aliases.Append(option.Name).Distinct().OrderBy(name => name.Length));
        return TakesValue(option) ? $"{names} {option.HelpName ?? "VALUE"}" : names;
    }

    private static string FormatArgumentUsage(Argument argument)
    {
        var usage = GetPlaceholder(argument);
        if (argument.Arity.MaximumNumberOfValues > 1)
            usage += "...";
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{usage}]" : usage;
    }
}
