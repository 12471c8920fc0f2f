using System.Runtime.CompilerServices;
using Clarion.Api.Gateways;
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

    private readonly HttpRule[] rules;

    /// <param name="rules">The rules, oldest route first.</param>
    public PathTable(HttpRule[] rules)
    {
        this.rules = rules;
        var candidates = rules.SelectMany(rule => CandidatesByRule.GetValue(rule, CreateCandidates)).ToList();
        exact = BuildLookup(candidates.Where(candidate => candidate.IsExact), path => path);
        regexCandidates =
        [
            .. SortByPrecedence(candidates.Where(candidate => candidate.IsRegex))
                .OrderByDescending(candidate => candidate.Path.Length),
        ];
        prefixes = BuildLookup(
            candidates.Where(candidate => !candidate.IsExact && !candidate.IsRegex), path => path.TrimEnd('/'));
    }

    /// <summary>Returns whether the table was built from the given rules.</summary>
    public bool HasSameRules(IEnumerable<HttpRule> otherRules) => rules.SequenceEqual(otherRules);

    /// <summary>Returns the rule that matches a request, or null if there is none.</summary>
    public HttpRule? Find(IRoutableRequest request)
    {
        var path = request.Path;
        if (exact.TryGetValue(path, out var candidates) && FindFirstMatch(candidates, request) is { } exactRule)
            return exactRule;
        if (FindFirstMatch(regexCandidates, request) is { } regexRule)
            return regexRule;
        while (true)
        {
            if (prefixes.TryGetValue(path, out candidates) && FindFirstMatch(candidates, request) is { } prefixRule)
                return prefixRule;
            if (path.LastIndexOf('/') is not (>= 0 and var end))
                return null;
            path = path[..end];
        }
    }

    private static Candidate[] CreateCandidates(HttpRule rule) =>
        [.. rule.Matches.Select(match => new Candidate(rule, match))];

    private static HttpRule? FindFirstMatch(Candidate[] candidates, IRoutableRequest request)
    {
        foreach (var candidate in candidates)
        {
            if (candidate.Matches(request))
                return candidate.Rule;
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

        public string? LastSegment => Match.Path?.Type == HttpRule.LastElement ? Match.Path.Value : null;

        public bool IsExact => Match.Path?.Type == "Exact";

        public bool IsRegex => Match.Path?.Type == StringMatcher.RegularExpression;

        public bool Matches(IRoutableRequest request)
        {
            if (Match.Method is { } method && method != request.Method)
                return false;
            if (Rule.IsGrpc && !request.IsGrpc)
                return false;
            if (LastSegment is { } lastSegment
                && !request.Path[(request.Path.LastIndexOf('/') + 1)..].SequenceEqual(lastSegment))
                return false;
            foreach (var (name, value) in headers)
            {
                if (request.GetHeader(name) is not { } actual || !value.Matches(actual))
                    return false;
            }

            foreach (var (name, value) in parameters)
            {
                if (request.GetQueryParameter(name) is not { } actual || !value.Matches(actual))
                    return false;
            }

            return !IsRegex || path.Matches(request.Path);
        }

        private static (string Name, StringMatcher Value)[] CreateMatchers(IReadOnlyList<HttpValueMatch>? matches) =>
            [.. (matches ?? []).Select(match => (match.Name, new StringMatcher(match.Type, match.Value)))];
    }
}
