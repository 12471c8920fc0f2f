using System.CommandLine.Parsing;

namespace Clarion.CommandLine;

/// <summary>Produces the error messages for an invalid command line.</summary>
internal static class UsageErrors
{
    /// <summary>Returns the error messages for a parsed command line, or an empty list if it is valid.</summary>
    public static IReadOnlyList<string> Describe(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        if (!command.TreatUnmatchedTokensAsErrors)
            return [];

        // Report only the first unknown word, because it usually causes the remaining errors.
        var firstUnmatched = parsed.UnmatchedTokens.Count > 0 ? parsed.UnmatchedTokens[0] : null;
        if (firstUnmatched == "help")
            return ["Unknown command \"help\". Use the option --help instead."];
        var hasSubcommands = CommandText.GetVisibleSubcommands(command).Count > 0;
        if (hasSubcommands && firstUnmatched is not null && !LooksLikeOption(firstUnmatched))
            return [DescribeUnknownCommand(command, firstUnmatched)];
        if (FindUnknownOption(parsed) is { } option)
            return [DescribeUnknownOption(command, option)];
        if (firstUnmatched is not null)
            return [$"Unexpected argument \"{firstUnmatched}\"."];
        return [.. parsed.Errors.Select(DescribeParseError).Distinct()];
    }

    private static bool LooksLikeOption(string word) => word.Length > 1 && word[0] == '-';

    /// <summary>
    /// Finds the first unknown option. The parser accepts an unknown option as the value of a positional argument, so
    /// these values are checked as well. Words after <c>--</c> are never options.
    /// </summary>
    private static string? FindUnknownOption(ParseResult parsed)
    {
        var candidates = parsed.CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(argument => argument.Tokens, (_, token) => token.Value)
            .Concat(parsed.UnmatchedTokens)
            .ToHashSet(StringComparer.Ordinal);
        return parsed.Tokens
            .TakeWhile(token => token.Type != TokenType.DoubleDash)
            .Select(token => token.Value)
            .FirstOrDefault(word => LooksLikeOption(word) && candidates.Contains(word));
    }

    private static string DescribeUnknownCommand(Command parent, string name)
    {
        var names = CommandText.GetVisibleSubcommands(parent).Select(command => command.Name);
        return AppendSuggestion($"Unknown command \"{name}\".", SpellingSuggestions.FindClosestMatch(name, names));
    }

    private static string DescribeUnknownOption(Command command, string word)
    {
        var name = word.Split('=')[0];
        var names = CommandText.GetVisibleOptions(command).Select(option => option.Name).ToList();
        if (name is "-n" or "--namespace" && names.Contains(ClusterOptions.NamespaceOptionName))
        {
            return $"Option {name} does not apply to this command. To select the namespace in which Clarion is "
                + $"installed, use {ClusterOptions.NamespaceOptionName}.";
        }

        // Compare without the dashes. They would make a short name look longer and so allow too many typos.
        var closest = SpellingSuggestions.FindClosestMatch(
            name.TrimStart('-'), names.Select(optionName => optionName.TrimStart('-')));
        return AppendSuggestion($"Unknown option \"{name}\".", closest is null ? null : $"--{closest}");
    }

    private static string AppendSuggestion(string message, string? suggestion) =>
        suggestion is null ? message : $"{message} Did you mean \"{suggestion}\"?";

    /// <summary>Replaces the parser's messages about missing input. Other messages are kept.</summary>
    private static string DescribeParseError(ParseError error) => error.SymbolResult switch
    {
        CommandResult { Command: RootCommand } => "Missing command.",
        CommandResult { Command: { Action: null } group } =>
            $"Missing command. Use one of: {string.Join(", ", group.Subcommands.Select(command => command.Name))}.",
        OptionResult { Implicit: false, Tokens.Count: 0 } result => DescribeMissingValue(result),
        ArgumentResult { Parent: OptionResult { Implicit: false, Tokens.Count: 0 } result } =>
            DescribeMissingValue(result),
        ArgumentResult { Parent: CommandResult, Tokens.Count: 0 } result =>
            $"Missing argument {CommandText.GetPlaceholder(result.Argument)}.",
        _ => error.Message,
    };

    private static string DescribeMissingValue(OptionResult result) => $"Option {result.Option.Name} requires a value.";
}
