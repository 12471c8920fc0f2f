namespace Clarion.Routing.Patterns;

/// <summary>Matches a whole value against several valid regular expressions.</summary>
public sealed class PatternList(IEnumerable<string> patterns)
{
    private readonly StringMatcher[] matchers =
        [.. patterns.Select(pattern => new StringMatcher(StringMatcher.RegularExpression, pattern))];

    /// <returns>Whether any expression matches. The result is false if the meter is exhausted.</returns>
    public bool Matches(string value, MatchMeter meter)
    {
        foreach (var matcher in matchers)
        {
            if (matcher.MatchesField(value, meter))
                return true;
        }

        return false;
    }
}
