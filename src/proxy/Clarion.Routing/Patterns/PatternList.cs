namespace Clarion.Routing.Patterns;

/// <summary>
/// Matches a whole value against many valid regular expressions. An expression runs only if the value contains one of
/// its keywords, because a text search is much cheaper.
/// </summary>
public sealed class PatternList(IEnumerable<string> patterns)
{
    private readonly (Pattern Pattern, string[] Keywords)[] entries = [.. patterns.Select(Compile)];

    /// <returns>Whether any expression matches. The result is false if the meter is exhausted.</returns>
    public bool Matches(ReadOnlySpan<char> value, MatchMeter meter)
    {
        foreach (var (pattern, keywords) in entries)
        {
            if (ContainsAny(value, keywords, meter) && pattern.Matches(value, meter))
                return true;
        }

        return false;
    }

    private static bool ContainsAny(ReadOnlySpan<char> value, string[] keywords, MatchMeter meter)
    {
        foreach (var keyword in keywords)
        {
            if (meter.TryExamine(value.Length) && value.Contains(keyword, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }

    private static (Pattern, string[]) Compile(string text)
    {
        var (parsed, error) = PatternParser.Parse(text);
        if (parsed is null)
            throw new ArgumentException($"The regular expression {text} {error}.");
        return (new Pattern(parsed), GetKeywords(parsed.Rest));
    }

    /// <summary>Returns texts of which every match contains at least one. A text can be empty.</summary>
    private static string[] GetKeywords(PatternNode node) => node switch
    {
        PatternNode.Alternation alternation => [.. alternation.Choices.SelectMany(GetKeywords)],
        PatternNode.Sequence sequence => sequence.Items.Select(GetKeywords).Append([GetFirstLiteral(sequence)])
            .MaxBy(keywords => keywords.Min(keyword => keyword.Length))!,
        _ => [""],
    };

    private static string GetFirstLiteral(PatternNode.Sequence sequence) => string.Concat(sequence.Items
        .SkipWhile(item => item is not PatternNode.Literal).TakeWhile(item => item is PatternNode.Literal)
        .Cast<PatternNode.Literal>().Select(literal => literal.Value));
}
