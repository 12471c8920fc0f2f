using System.Text;
using Clarion.Api.Gateways;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>One match of a rule, with its path in canonical form. An instance is immutable.</summary>
internal sealed class CompiledMatch
{
    private readonly string? method;
    private readonly StringMatcher pathMatcher;
    private readonly (string Name, StringMatcher Value)[] headers;
    private readonly (string Name, StringMatcher Value)[] parameters;

    /// <summary>The last segment of a <see cref="MatchTypes.LastElement"/> match with its slash, or empty.</summary>
    private readonly string suffix = "";

    private readonly HttpRouteMatch source;
    private readonly bool isPattern;

    /// <summary>The letters, digits and separators with which each match of an expression starts, or empty.</summary>
    private readonly string patternStart = "";

    public CompiledMatch(HttpRule rule, HttpRouteMatch match)
    {
        Rule = rule;
        source = match;
        method = match.Method?.ToUpperInvariant();
        headers = CreateMatchers(match.Headers);
        parameters = CreateMatchers(match.QueryParams);
        var type = match.Path?.Type;
        Kind = type switch
        {
            "Exact" => PathMatchKind.Exact,
            StringMatcher.RegularExpression or StringMatcher.StartsWith => PathMatchKind.Regex,
            MatchTypes.StringPrefix or MatchTypes.RegexPrefix => PathMatchKind.StringPrefix,
            _ => PathMatchKind.SegmentPrefix,
        };
        isPattern = type is StringMatcher.RegularExpression or MatchTypes.RegexPrefix;
        var value = match.Path?.Value ?? "/";
        Path = isPattern ? PathPatterns.Canonicalize(value) : PathEncoding.Canonicalize(value);
        if (type == MatchTypes.LastElement)
        {
            suffix = $"/{Path}";
            Path = "";
        }

        if (Kind == PathMatchKind.SegmentPrefix)
            Path = Path.TrimEnd('/');
        pathMatcher = new StringMatcher(type, Path);
        if (isPattern)
        {
            // A near miss can lack the final slash.
            patternStart = string.Concat(RegexPrefixes.GetLiteralPrefix(Path).TakeWhile(
                character => char.IsAsciiLetterOrDigit(character) || character is '/' or '-' or '_')).TrimEnd('/');
        }

        FoldedPath = isPattern || PathSteps.IsPlain(Path) ? Path : PathSteps.Fold(Path.ToCharArray()).ToString();
        if (IsIndexed)
            FoldedPath = FoldedPath.TrimEnd('/');
        Length = Kind switch
        {
            // A guard's prefix stands in for an expression of any length.
            PathMatchKind.Regex => isPattern ? value.Length : int.MaxValue,
            PathMatchKind.StringPrefix => rule.PrefixPrecedence ?? Path.Length,
            _ => Path.Length,
        };
    }

    public HttpRule Rule { get; }

    public PathMatchKind Kind { get; }

    /// <summary>The canonical path or expression. A segment prefix has no trailing slash.</summary>
    public string Path { get; }

    /// <summary>The path without the details that lenient backends ignore (<see cref="NearMisses"/>).</summary>
    public string FoldedPath { get; }

    /// <summary>The length with which the path competes for precedence.</summary>
    public int Length { get; }

    /// <summary>Whether a <see cref="SegmentIndex"/> compares the path, so that this class does not.</summary>
    public bool IsIndexed => Kind is PathMatchKind.Exact or PathMatchKind.SegmentPrefix;

    /// <summary>The segments that the rule spells out. They are empty for an expression.</summary>
    public ReadOnlySpan<char> LiteralSegments => Kind switch
    {
        _ when isPattern => [],
        PathMatchKind.Exact => Path,
        _ => Path.AsSpan().TrimEnd('/'),
    };

    /// <summary>The precedence among matches with the same path. The greatest value wins.</summary>
    public (bool WinsTies, bool IsGrpc, int SuffixLength, bool HasMethod, int HeaderCount, int ParameterCount)
        Specificity =>
        (Rule.WinsTies, Rule.IsGrpc, suffix.Length, method is not null, headers.Length, parameters.Length);

    /// <summary>The precedence of the path within one table. The greatest value wins.</summary>
    public (bool IsExact, bool IsRegex, int Length) PathRank =>
        (Kind == PathMatchKind.Exact, Kind == PathMatchKind.Regex, Length);

    public bool IsPattern => isPattern;

    public PathScope Scope => field ??= PathScope.Create(source.Path?.Type, Path, Rule.IsGrpc);

    public RuleServices Services => field ??= new RuleServices(Rule);

    /// <summary>
    /// Returns whether this match is identical to another, or a catch-all that is no more specific. A request that both
    /// match is then meant for the other match as well, and this one is no deliberate exception from it.
    /// </summary>
    /// <param name="hasNarrowerHost">Whether this match has a more specific hostname than the other.</param>
    public bool Hides(CompiledMatch other, bool hasNarrowerHost = false)
    {
        var hasSamePath = Kind == other.Kind && isPattern == other.isPattern && Path == other.Path;
        if (!hasSamePath && !Scope.Contains(other.Scope))
            return false;

        // The conditions of an Ingress's rule only select its canary.
        return other.Scope.Stem.Length > Scope.Stem.Length
            || (!hasNarrowerHost && (Rule.Route.IsIngress || HasNoFurtherConditionsThan(other)));
    }

    /// <summary>Returns whether no request has the method, the headers and the parameters of both matches.</summary>
    public bool Excludes(CompiledMatch other) =>
        (method is not null && other.method is not null && method != other.method)
        || Conflict(source.Headers, other.source.Headers, StringComparer.OrdinalIgnoreCase)
        || Conflict(source.QueryParams, other.source.QueryParams, StringComparer.Ordinal);

    /// <summary>Compares only the path, without an index.</summary>
    public bool MatchesPath(string path, MatchMeter meter) => meter.TryExamine(path.Length) && Kind switch
    {
        PathMatchKind.Exact => path == Path,
        PathMatchKind.SegmentPrefix =>
            PathSteps.StartsWithSegments(path, Path) && path.EndsWith(suffix, StringComparison.Ordinal),
        _ => pathMatcher.Matches(path, meter),
    };

    /// <param name="path">The canonical path, or an interpretation of the client's path.</param>
    public bool Matches(CanonicalRequest request, ReadOnlySpan<char> path, MatchMeter meter)
    {
        if (!meter.TryExamine(suffix.Length + patternStart.Length) || LacksPatternStart(path)
            || (method is not null && method != request.Method) || !path.EndsWith(suffix)
            || !MatchesHeaders(request, meter))
            return false;
        foreach (var (name, value) in parameters)
        {
            if (!meter.TrySpend(1 + request.Query.Length)
                || !value.MatchesField(request.GetQueryParameter(name), meter))
                return false;
        }

        return IsIndexed || pathMatcher.Matches(path, meter);
    }

    /// <summary>Returns whether a request does not match, but a lenient backend would treat it as a match.</summary>
    /// <param name="folded">The result of <see cref="PathSteps.Fold"/> for the path.</param>
    public bool IsNearMiss(
        CanonicalRequest request, ReadOnlySpan<char> path, ReadOnlySpan<char> folded, MatchMeter meter)
    {
        var hasMethod = method is null || method == request.Method || (method, request.Method) is ("GET", "HEAD");
        if (!meter.TryExamine(Path.Length + suffix.Length) || !hasMethod
            || !MatchesHeaders(request, meter, isLenient: true) || !MatchesPathLeniently(request, path, folded, meter))
            return false;
        foreach (var (name, value) in parameters)
        {
            if (!HasValue(request.Query, name, value, isMatch: true, meter))
                return false;
        }

        return Kind switch
        {
            PathMatchKind.Exact when !path.SequenceEqual(Path) => true,
            PathMatchKind.SegmentPrefix when !PathSteps.StartsWithSegments(path, Path) => true,
            _ => !Matches(request, path, meter),
        };
    }

    /// <summary>Returns whether a matching request repeats a parameter with a value that does not match.</summary>
    public bool IsContradicted(CanonicalRequest request, MatchMeter meter)
    {
        foreach (var (name, value) in parameters)
        {
            if (HasValue(request.Query, name, value, isMatch: false, meter))
                return true;
        }

        return false;
    }

    private static (string Name, StringMatcher Value)[] CreateMatchers(IReadOnlyList<HttpValueMatch>? matches) =>
        [.. (matches ?? []).Select(match => (match.Name, new StringMatcher(match.Type, match.Value)))];

    private static bool IsExact(HttpValueMatch match) => match.Type is null or "Exact";

    private static bool Conflict(
        IReadOnlyList<HttpValueMatch>? left, IReadOnlyList<HttpValueMatch>? right, StringComparer names) =>
        left is not null && right is not null && left.Where(IsExact).Any(first => right.Where(IsExact).Any(
            second => names.Equals(first.Name, second.Name) && first.Value != second.Value));

    private static bool IsSubset(
        IReadOnlyList<HttpValueMatch>? part, IReadOnlyList<HttpValueMatch>? whole, StringComparer names) =>
        part is null || part.All(first => (whole ?? []).Any(second =>
            names.Equals(first.Name, second.Name) && first.Value == second.Value && IsExact(first) == IsExact(second)));

    /// <summary>Returns whether matching has the given result for any value of a parameter, in any case.</summary>
    private static bool HasValue(
        ReadOnlySpan<char> query, string name, StringMatcher value, bool isMatch, MatchMeter meter)
    {
        meter.TrySpend(1 + query.Length);
        while (!meter.IsExhausted
            && CanonicalRequest.ReadQueryParameter(ref query, name, StringComparison.OrdinalIgnoreCase) is { } actual)
        {
            if (value.MatchesField(actual, meter) == isMatch)
                return true;
        }

        return false;
    }

    /// <summary>Covers backends that read only one value of a repeated header.</summary>
    private static bool MatchesAnyElement(ReadOnlySpan<char> list, StringMatcher value, MatchMeter meter)
    {
        if (!list.Contains(','))
            return false;
        foreach (var element in list.Split(','))
        {
            if (!meter.TrySpend(1))
                return false;
            if (value.Matches(list[element].Trim(), meter))
                return true;
        }

        return false;
    }

    private bool HasNoFurtherConditionsThan(CompiledMatch other) =>
        (method is null || method == other.method) && (!Rule.IsGrpc || other.Rule.IsGrpc)
        && (suffix.Length == 0 || suffix == other.suffix)
        && IsSubset(source.Headers, other.source.Headers, StringComparer.OrdinalIgnoreCase)
        && IsSubset(source.QueryParams, other.source.QueryParams, StringComparer.Ordinal);

    /// <summary>Rules out most expressions of a host without running them. Other letters can fold to ASCII.</summary>
    private bool LacksPatternStart(ReadOnlySpan<char> path)
    {
        var start = path[..Math.Min(path.Length, patternStart.Length)];
        return !Ascii.EqualsIgnoreCase(start, patternStart) && Ascii.IsValid(start);
    }

    private bool MatchesHeaders(CanonicalRequest request, MatchMeter meter, bool isLenient = false)
    {
        if (Rule.IsGrpc && !request.IsGrpc)
            return false;
        foreach (var (name, value) in headers)
        {
            if (!meter.TryExamine(name.Length) || request.GetHeader(name) is not { } actual)
                return false;
            if (!value.MatchesField(actual, meter) && !(isLenient && MatchesAnyElement(actual, value, meter)))
                return false;
        }

        return true;
    }

    private bool MatchesPathLeniently(
        CanonicalRequest request, ReadOnlySpan<char> path, ReadOnlySpan<char> folded, MatchMeter meter)
    {
        if (isPattern)
        {
            if (request.IsPlain)
                return !LacksPatternStart(path) && MatchesPatternLeniently(path, meter);
            return MatchesDecodedOrEncoded(path, meter)
                || (!folded.SequenceEqual(path) && MatchesDecodedOrEncoded(folded, meter));
        }

        var trimmed = folded.TrimEnd('/');
        return Kind switch
        {
            PathMatchKind.Exact => trimmed.Length == FoldedPath.Length,
            PathMatchKind.SegmentPrefix => trimmed.EndsWith(suffix, StringComparison.OrdinalIgnoreCase),
            _ => folded.StartsWith(FoldedPath, StringComparison.OrdinalIgnoreCase)
                || trimmed.Equals(FoldedPath.AsSpan().TrimEnd('/'), StringComparison.OrdinalIgnoreCase),
        };
    }

    /// <summary>An expression such as <c>/private/\S+</c> may be meant for the encoded path or for bytes.</summary>
    private bool MatchesDecodedOrEncoded(ReadOnlySpan<char> path, MatchMeter meter)
    {
        if (MatchesPatternLeniently(path, meter))
            return true;
        if (!meter.TrySpend(path.Length))
            return false;

        // In PCRE, "$" also matches before a final line feed.
        if (PathEncoding.DecodeUnusualBytes(path) is { } bytes && (MatchesPatternLeniently(bytes, meter)
            || (bytes is [.. var line, '\n'] && MatchesPatternLeniently(line, meter))))
            return true;
        var encoded = PathEncoding.Encode(path.ToString());
        return encoded.Length > path.Length && meter.TrySpend(encoded.Length)
            && MatchesPatternLeniently(encoded, meter);
    }

    /// <summary>Matches the expression in any case, and both with and without a trailing slash.</summary>
    private bool MatchesPatternLeniently(ReadOnlySpan<char> path, MatchMeter meter)
    {
        if (pathMatcher.Matches(path, meter, ignoresCase: true))
            return true;
        return meter.TryExamine(path.Length) && pathMatcher.Matches(
            path.EndsWith('/') ? path.TrimEnd('/') : string.Concat(path, "/"), meter, ignoresCase: true);
    }
}

/// <summary>The groups of path match types that <see cref="PathTable"/> searches separately.</summary>
internal enum PathMatchKind
{
    Exact,
    Regex,

    /// <summary>A <see cref="MatchTypes.StringPrefix"/> or <see cref="MatchTypes.RegexPrefix"/> match.</summary>
    StringPrefix,
    SegmentPrefix,
}
