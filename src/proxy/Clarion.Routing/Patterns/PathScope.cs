namespace Clarion.Routing.Patterns;

/// <summary>The part of a site that a path match is about.</summary>
/// <param name="Stem">The text with which every matching path starts, without a final slash.</param>
/// <param name="IsCatchAll">Whether the match takes all paths below the stem, as a prefix and <c>/a/.*</c> do.</param>
internal sealed record PathScope(string Stem, bool IsCatchAll)
{
    private static readonly string[] IgnoredStarts = ["(?i)", "(?-i)", "(?s)", "^"];

    private static readonly string[] AnyMethod = ["/(?:.*)", "/(?:.+)"];

    /// <param name="type">The type of the match. Null means <c>PathPrefix</c>.</param>
    /// <param name="path">The canonical path or expression.</param>
    /// <param name="isGrpc">Whether an expression has the form <c>/(?:SERVICE)/(?:METHOD)</c>.</param>
    public static PathScope Create(string? type, string path, bool isGrpc = false)
    {
        if (type is not (StringMatcher.RegularExpression or MatchTypes.RegexPrefix))
            return new PathScope(path.TrimEnd('/'), IsCatchAll: type != "Exact");
        var pattern = isGrpc ? RemoveAnyMethod(path) : path;
        foreach (var start in IgnoredStarts)
            pattern = pattern.StartsWith(start, StringComparison.Ordinal) ? pattern[start.Length..] : pattern;
        if (PathRange.Parse(pattern.EndsWith(".*?", StringComparison.Ordinal) ? pattern[..^1] : pattern) is { } range)
            return new PathScope(range.Start.TrimEnd('/'), type == MatchTypes.RegexPrefix || HasOpenEnd(pattern));
        return new PathScope(RegexPrefixes.GetLiteralPrefix(pattern).TrimEnd('/'), IsCatchAll: false);
    }

    /// <summary>Returns whether this is a catch-all at or above another scope.</summary>
    public bool Contains(PathScope other) =>
        IsCatchAll && other.Stem.StartsWith(Stem, StringComparison.OrdinalIgnoreCase);

    private static bool HasOpenEnd(string pattern) =>
        pattern.AsSpan().TrimEnd("$)?|") is [.., '.', '*' or '+'];

    /// <summary>The path of a gRPC call has two segments, so a wildcard for one of them takes all paths.</summary>
    private static string RemoveAnyMethod(string pattern)
    {
        var text = pattern.Replace("[^/]+", ".+", StringComparison.Ordinal);
        var method = Array.Find(AnyMethod, end => text.EndsWith(end, StringComparison.Ordinal));
        return method is not null && HasOpenEnd(text[..^method.Length]) ? text[..^method.Length] : text;
    }
}
