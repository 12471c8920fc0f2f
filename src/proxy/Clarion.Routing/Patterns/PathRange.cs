namespace Clarion.Routing.Patterns;

/// <summary>All request paths with the same start. Like the expressions of a host, a range ignores case.</summary>
/// <param name="EndsSegment">Whether a slash or the end of the path must follow the start.</param>
internal sealed record PathRange(string Start, bool EndsSegment)
{
    /// <summary>The parenthesis can open before the literal text ends, as in <c>/(api/.*)</c>.</summary>
    private static readonly string[] Wildcards = ["(.*)?", ".*?)", ".*)", ".+)", ".*", ".+"];

    private static readonly string[] SegmentEnds = ["(/|$)", "($|/)", "(/.*|$)", "($|/.*)", "(/.*)?$"];

    private static readonly string[] OptionalSlashes = ["(/.*)?", "(/)?", "(/?)", "/?", "/*"];

    private static readonly PathRange All = new("/", EndsSegment: false);

    /// <summary>Returns the paths with a start. An empty start stands for all paths.</summary>
    public static PathRange Create(string start, bool endsSegment) =>
        start.Length == 0 ? All : new PathRange(start, endsSegment);

    /// <summary>
    /// Reads an expression that consists of literal text and an optional catch-all, such as <c>/app(/|$)(.*)</c>.
    /// </summary>
    /// <returns>The range, or null for any other expression.</returns>
    public static PathRange? Parse(string pattern)
    {
        var text = pattern.Replace("(?:", "(", StringComparison.Ordinal);
        if (RemoveEnd(text, SegmentEnds) is null)
            text = RemoveEnd(text.TrimEnd('$'), Wildcards)?.TrimEnd('(') ?? text;
        var segments = RemoveEnd(text, SegmentEnds);

        // Without other operators, parentheses only capture.
        var start = string.Concat(Unescape(segments ?? RemoveEnd(text, OptionalSlashes) ?? text).Split('(', ')'));
        return RegexPrefixes.IsSimple(start) ? Create(start, endsSegment: segments is not null) : null;
    }

    /// <summary>Returns a range that contains every path that an expression matches.</summary>
    public static PathRange Enclose(string pattern) =>
        pattern is [.. var literal, '$'] && RegexPrefixes.IsSimple(literal)
            ? Create(literal, endsSegment: true)
            : Create(RegexPrefixes.GetLiteralPrefix(pattern), endsSegment: false);

    public bool Contains(PathRange other)
    {
        if (!other.Start.StartsWith(Start, StringComparison.OrdinalIgnoreCase))
            return false;
        var endsSegment = other.Start.Length > Start.Length ? other.Start[Start.Length] == '/' : other.EndsSegment;
        return endsSegment || !EndsSegment;
    }

    /// <summary>Returns the value of a <see cref="MatchTypes.RegexPrefix"/> match for the range.</summary>
    public string ToPattern(bool ignoresCase)
    {
        var flags = ignoresCase || this == All ? "" : "(?-i)";
        return flags + Start.Replace(".", @"\.", StringComparison.Ordinal) + (EndsSegment ? SegmentEnds[0] : "");
    }

    private static string? RemoveEnd(string text, string[] ends) =>
        Array.Find(ends, end => text.EndsWith(end, StringComparison.Ordinal)) is { } found
            ? text[..^found.Length]
            : null;

    private static string Unescape(string text) => text.Replace(@"\.", ".", StringComparison.Ordinal)
        .Replace(@"\-", "-", StringComparison.Ordinal).Replace(@"\/", "/", StringComparison.Ordinal);
}
