using Clarion.Api.Gateways;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses.Parsing;

/// <summary>
/// A path of an Ingress as a regular expression. It is parsed and compiled on first use, and the results are kept for
/// as long as that version of the Ingress.
/// </summary>
internal sealed class PathExpression(string text)
{
    /// <summary>The number of characters that one step compares.</summary>
    private const int CharactersPerStep = 16;

    private (string Pattern, StringMatcher Matcher)? compiled;

    public string Text => text;

    /// <inheritdoc cref="RegexPrefixes.IsSimple"/>
    public bool IsSimple { get; } = RegexPrefixes.IsSimple(text);

    /// <inheritdoc cref="RegexPrefixes.GetLiteralPrefix"/>
    public string LiteralPrefix => field ??= RegexPrefixes.GetLiteralPrefix(text);

    /// <summary>The longest text that needs no compilation, and matches every path that the expression does.</summary>
    public string SimplePrefix => IsSimple ? text : LiteralPrefix;

    /// <summary>The result of parsing the expression as a proxy does.</summary>
    public ParsedExpression Parsed => field ??= StringMatcher.ValidatePattern(text) is { } error
        ? new ParsedExpression(text.Length, 0, error)
        : ParsedExpression.Parse(RegexPrefixes.ToWholePathPattern(text));

    /// <summary>The reason why the expression is unusable, as a clause such as "is invalid: ...", or null.</summary>
    public string? Error => IsSimple ? null : Parsed.Error;

    /// <summary>Compares a path with a match. The result is false if the meter is exhausted.</summary>
    /// <param name="match">A match for this path. An expression can be its literal start or gain a slash.</param>
    public bool Matches(HttpPathMatch match, string path, MatchMeter meter)
    {
        var value = match.Value!;
        if (!meter.TrySpend(2 + (Math.Min(value.Length, path.Length) / CharactersPerStep)))
            return false;
        if (match.Type == "PathPrefix")
            return PathSteps.StartsWithSegments(path, value.AsSpan().TrimEnd('/'));
        if (match.Type != MatchTypes.RegexPrefix)
            return match.Type == "Exact" ? path == value : path.StartsWith(value, StringComparison.Ordinal);
        if (IsSimple || value.Length < text.Length)
            return RegexPrefixes.MatchesSimple(value, path, meter);
        if (!RegexPrefixes.MatchesSimple(LiteralPrefix, path, meter))
            return false;
        if (compiled?.Pattern != value)
            compiled = (value, new StringMatcher(MatchTypes.RegexPrefix, value));
        return compiled.Value.Matcher.Matches(path, meter);
    }
}
