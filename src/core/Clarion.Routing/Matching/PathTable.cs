using System.Runtime.CompilerServices;
using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Matches requests against the rules of one hostname (<c>spec.rules[].matches</c> of HTTPRoute and GRPCRoute). Exact
/// paths take precedence, then regular expressions, then prefixes. Longer expressions and prefixes are tried first.
/// </summary>
internal sealed class PathTable
{
    /// <summary>The compiled matches of each rule. All tables that contain a rule share them.</summary>
    private static readonly ConditionalWeakTable<HttpRule, Candidate[]> CandidatesByRule = [];

    private readonly Dictionary<string, Candidate[]>.AlternateLookup<ReadOnlySpan<char>> exact;

    private readonly Candidate[] regexCandidates;

    /// <summary>
    /// The prefix matches, keyed without a trailing slash because prefixes match whole path segments.
    /// </summary>
    private readonly Dictionary<string, Candidate[]>.AlternateLookup<ReadOnlySpan<char>> prefixes;

    private readonly int maxPrefixLength;

    /// <summary>
    /// The <see cref="MatchTypes.StringPrefix"/> and <see cref="MatchTypes.RegexPrefix"/> matches, longest first.
    /// </summary>
    private readonly Candidate[] stringPrefixes;

    /// <param name="rules">The rules, oldest route first.</param>
    public PathTable(HttpRule[] rules)
    {
        Rules = rules;
        var candidates = rules.SelectMany(rule => CandidatesByRule.GetValue(rule, CreateCandidates)).ToList();
        exact = BuildLookup(candidates.Where(candidate => candidate.IsExact), path => path);
        regexCandidates =
        [
            .. SortByPrecedence(candidates.Where(candidate => candidate.IsRegex))
                .OrderByDescending(candidate => candidate.RegexPrecedence),
        ];
        stringPrefixes =
        [
            // Different expressions can have the same length, so the order of the rules decides and not their headers.
            .. candidates.Where(candidate => candidate.IsStringPrefix)
                .OrderByDescending(candidate => candidate.PrefixLength),
        ];
        prefixes = BuildLookup(
            candidates.Where(candidate => !candidate.IsExact && !candidate.IsRegex && !candidate.IsStringPrefix),
            path => path.TrimEnd('/'));
        maxPrefixLength = prefixes.Dictionary.Keys.Select(prefix => prefix.Length).DefaultIfEmpty().Max();
    }

    /// <summary>The rules that the table was built from, oldest route first.</summary>
    public HttpRule[] Rules { get; }

    /// <summary>Returns the rule that matches a request, or null if there is none or the meter is exhausted.</summary>
    public HttpRule? Find(IRoutableRequest request, MatchMeter? meter)
    {
        var path = request.Path;
        if (exact.TryGetValue(path, out var candidates)
            && FindFirstMatch(candidates, request, path, meter) is { } exactMatch)
            return exactMatch.Rule;
        if (FindFirstMatch(regexCandidates, request, path, meter) is { } regexMatch)
            return regexMatch.Rule;
        var stringMatch = stringPrefixes.Length == 0 ? null : FindFirstMatch(stringPrefixes, request, path, meter);
        var minLength = stringMatch?.PrefixLength ?? 0;

        // Longer prefixes cannot match. Hashing them all would take quadratic time for a path with many segments.
        var end = path.Length <= maxPrefixLength ? path.Length : path[..(maxPrefixLength + 1)].LastIndexOf('/');
        for (; end >= minLength; end = path[..end].LastIndexOf('/'))
        {
            if (prefixes.TryGetValue(path[..end], out candidates)
                && FindFirstMatch(candidates, request, path, meter) is { } prefixMatch)
                return prefixMatch.Rule;
        }

        return meter?.IsExhausted == true ? null : stringMatch?.Rule;
    }

    private static Candidate[] CreateCandidates(HttpRule rule) =>
        [.. rule.Matches.Select(match => new Candidate(rule, match))];

    private static Candidate? FindFirstMatch(
        Candidate[] candidates, IRoutableRequest request, ReadOnlySpan<char> path, MatchMeter? meter)
    {
        foreach (var candidate in candidates)
        {
            // Once a candidate is undecided, no later candidate may win.
            if (meter?.IsExhausted == true)
                return null;
            var isMatch = candidate.Matches(request, path, meter);
            if (meter?.TrySpend(1) == false)
                meter.ExhaustingRoute = candidate.Rule.Route;
            else if (isMatch)
                return candidate;
        }

        return null;
    }

    private static Dictionary<string, Candidate[]>.AlternateLookup<ReadOnlySpan<char>> BuildLookup(
        IEnumerable<Candidate> candidates, Func<string, string> getKey) => candidates
        .GroupBy(candidate => getKey(candidate.Path), StringComparer.Ordinal)
        .ToDictionary(matches => matches.Key, matches => SortByPrecedence(matches).ToArray(), StringComparer.Ordinal)
        .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Sorts more specific matches first. The sort is stable, so ties keep the order of the rules.</summary>
    private static IEnumerable<Candidate> SortByPrecedence(IEnumerable<Candidate> matches) => matches
        .OrderByDescending(match => match.Rule.IsGrpc)
        .ThenByDescending(match => match.LastSegment?.Length ?? 0)
        .ThenByDescending(match => match.Match.Method is not null)
        .ThenByDescending(match => match.Match.Headers?.Count ?? 0)
        .ThenByDescending(match => match.Match.QueryParams?.Count ?? 0);

    private sealed record Candidate(HttpRule Rule, HttpRouteMatch Match)
    {
        private readonly StringMatcher path = new(Match.Path?.Type, Match.Path?.Value ?? "/");
        private readonly (string Name, StringMatcher Value)[] headers = CreateMatchers(Match.Headers);
        private readonly (string Name, StringMatcher Value)[] parameters = CreateMatchers(Match.QueryParams);

        public string Path => LastSegment is null ? Match.Path?.Value ?? "/" : "/";

        public string? LastSegment => Match.Path?.Type == MatchTypes.LastElement ? Match.Path.Value : null;

        public bool IsExact => Match.Path?.Type == "Exact";

        public bool IsRegex { get; } = Match.Path?.Type is StringMatcher.RegularExpression or StringMatcher.StartsWith;

        public bool IsStringPrefix { get; } = Match.Path?.Type is MatchTypes.StringPrefix or MatchTypes.RegexPrefix;

        public int PrefixLength => Rule.PrefixPrecedence ?? Path.Length;

        /// <summary>The rank among expressions. A guard's prefix stands in for an expression of any length.</summary>
        public int RegexPrecedence => Match.Path?.Type == StringMatcher.StartsWith ? int.MaxValue : Path.Length;

        public bool Matches(IRoutableRequest request, ReadOnlySpan<char> requestPath, MatchMeter? meter)
        {
            if (Match.Method is { } method && method != request.Method)
                return false;
            if (Rule.IsGrpc && !request.IsGrpc)
                return false;
            if (LastSegment is { } lastSegment && !EndsWithSegment(requestPath, lastSegment))
                return false;
            foreach (var (name, value) in headers)
            {
                if (!value.MatchesField(request.GetHeader(name), meter))
                    return false;
            }

            foreach (var (name, value) in parameters)
            {
                if (meter?.TrySpend(request.QueryLength) == false)
                    return false;
                if (!value.MatchesField(request.GetQueryParameter(name), meter))
                    return false;
            }

            return !(IsRegex || IsStringPrefix) || path.Matches(requestPath, meter);
        }

        private static bool EndsWithSegment(ReadOnlySpan<char> requestPath, string segment) =>
            requestPath.EndsWith(segment, StringComparison.Ordinal) && requestPath[..^segment.Length].EndsWith('/');

        private static (string Name, StringMatcher Value)[] CreateMatchers(IReadOnlyList<HttpValueMatch>? matches) =>
            [.. (matches ?? []).Select(match => (match.Name, new StringMatcher(match.Type, match.Value)))];
    }
}
