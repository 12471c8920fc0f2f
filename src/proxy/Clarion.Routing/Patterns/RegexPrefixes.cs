using System.Buffers;
using System.Text;

namespace Clarion.Routing.Patterns;

/// <summary>Implements the match type <see cref="MatchTypes.RegexPrefix"/>.</summary>
internal static class RegexPrefixes
{
    private const string OperatorCharacters = @"\^$*+?()[]{}|";

    private static readonly SearchValues<char> Operators = SearchValues.Create(OperatorCharacters);
    private static readonly SearchValues<char> OperatorsAndDot = SearchValues.Create(OperatorCharacters + ".");

    /// <summary>Returns whether an expression has no operator except for dots, so that it is not compiled.</summary>
    public static bool IsSimple(string pattern) => !pattern.AsSpan().ContainsAny(Operators);

    /// <summary>
    /// Returns the equivalent expression that matches a whole path. ingress-nginx only puts <c>^</c> in front of an
    /// expression, so the second alternative of <c>/a|/b</c> matches anywhere in the path.
    /// </summary>
    public static string ToWholePathPattern(string pattern) =>
        IsAlternation(pattern) ? $"(?s:.*)(?i:^{pattern})(?s:.*)" : $"(?i:{pattern})(?s:.*)";

    /// <summary>Converts a valid expression that can match any part of a path, as that of a location does.</summary>
    public static string FromSearchPattern(string pattern, bool ignoresCase)
    {
        var isAnchored = pattern is ['^', '/', ..] && !IsAlternation(pattern);
        var prefix = isAnchored ? pattern[1..] : $"(?s:.*)(?:{pattern})";
        return ignoresCase ? prefix : $"(?-i){prefix}";
    }

    /// <inheritdoc cref="StringMatcher.ValidatePattern"/>
    public static string? Validate(string pattern) => IsSimple(pattern)
        ? null
        : StringMatcher.ValidatePattern(pattern) ?? StringMatcher.ValidatePattern(ToWholePathPattern(pattern));

    /// <summary>Matches an expression for which <see cref="IsSimple"/> is true.</summary>
    public static bool MatchesSimple(string pattern, ReadOnlySpan<char> path, MatchMeter? meter = null)
    {
        if (path.Length < pattern.Length)
            return false;
        var length = 0;
        while (length < pattern.Length && Accepts(pattern[length], path[length]))
            length++;
        return meter?.TrySpend(length) != false && length == pattern.Length;

        static bool Accepts(char expected, char actual) =>
            expected == '.' || char.ToUpperInvariant(expected) == char.ToUpperInvariant(actual);
    }

    /// <summary>Returns text with which every matching path starts, ignoring case. It can be empty.</summary>
    public static string GetLiteralPrefix(string pattern)
    {
        var end = pattern.AsSpan().IndexOfAny(OperatorsAndDot);
        if (end < 0)
            return pattern;
        if (IsAlternation(pattern))
            return "";

        // A repetition can also follow text that matches nothing, such as (?i) or \Q\E.
        var canRepeatLast = pattern.AsSpan(end) is ['?' or '*' or '{', ..] or ['\\', 'Q', ..] or ['(', '?', ..];
        Rune.DecodeLastFromUtf16(pattern.AsSpan(0, end), out _, out var lastLength);
        return pattern[..(canRepeatLast ? end - lastLength : end)];
    }

    private static bool IsAlternation(string pattern) => pattern.Contains('|', StringComparison.Ordinal)
        && PatternParser.ParseTree(pattern, maxCaptures: 0).Root is PatternNode.Alternation;
}
