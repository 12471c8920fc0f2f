using System.Runtime.CompilerServices;

namespace Clarion.Routing.Patterns;

/// <summary>Matches a value exactly, or against a regular expression that must match the whole value.</summary>
/// <param name="type">The Gateway API match type. Null means <c>Exact</c>.</param>
internal readonly struct StringMatcher(string? type, string value)
{
    public const string RegularExpression = "RegularExpression";

    /// <summary>
    /// An internal match type for every value that starts with the given text. It stands in for an expression that is
    /// not compiled because its route exceeds a limit.
    /// </summary>
    public const string StartsWith = "StartsWith";

    /// <summary>Caches each compiled expression for as long as its pattern string is alive.</summary>
    private static readonly ConditionalWeakTable<string, Pattern> PatternCache = [];

    private readonly Pattern? expression = type switch
    {
        RegularExpression => PatternCache.GetValue(value, Compile),
        MatchTypes.RegexPrefix when !RegexPrefixes.IsSimple(value) =>
            Compile(RegexPrefixes.ToWholePathPattern(value)),
        _ => null,
    };

    private readonly bool isRegexPrefix = type == MatchTypes.RegexPrefix;
    private readonly bool isPrefix = type is StartsWith or MatchTypes.StringPrefix;

    /// <summary>
    /// Returns why a regular expression is unusable, as a clause such as "is invalid: ...", or null if it is usable.
    /// The expression is not compiled.
    /// </summary>
    public static string? ValidatePattern(string pattern) => PatternParser.Parse(pattern).Error;

    /// <summary>Matches the value of a header or query parameter, and charges the meter for looking it up.</summary>
    public bool MatchesField(string? actual, MatchMeter meter) =>
        actual is not null && meter.TryExamine(actual.Length) && Matches(actual, meter);

    /// <param name="ignoresCase">Whether it is enough that an expression matches the value in another case.</param>
    /// <returns>Whether the value matches. The result is false if the meter is exhausted.</returns>
    public bool Matches(ReadOnlySpan<char> actual, MatchMeter? meter, bool ignoresCase = false)
    {
        if (expression is not null)
            return expression.Matches(actual, meter, ignoresCase);
        if (isRegexPrefix)
            return RegexPrefixes.MatchesSimple(value, actual, meter);
        var length = actual.CommonPrefixLength(value);
        return meter?.TryExamine(length) != false && length == value.Length && (isPrefix || length == actual.Length);
    }

    private static Pattern Compile(string text)
    {
        var (pattern, error) = PatternParser.Parse(text);
        return new Pattern(pattern ?? throw new ArgumentException($"The regular expression {text} {error}."));
    }
}
