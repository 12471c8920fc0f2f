using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// The rules for one host, by path: exact ones, then regular expressions, then prefixes, the long ones first
/// (<c>spec.rules[].matches</c> of HTTPRoute and GRPCRoute).
/// </summary>
internal sealed class PathTable
{
    private readonly Dictionary<string, Candidate[]>.AlternateLookup<ReadOnlySpan<char>> exact;

    private readonly Candidate[] expressions;

    /// <summary>Without the slash at their end: elements are compared whole.</summary>
    private readonly Dictionary<string, Candidate[]>.AlternateLookup<ReadOnlySpan<char>> prefixes;

    private readonly HttpRule[] rules;

    /// <param name="rules">The older first.</param>
    public PathTable(HttpRule[] rules)
    {
        this.rules = rules;
        var all = rules.SelectMany(rule => rule.Matches, (rule, match) => new Candidate(rule, match)).ToList();
        exact = TableOf(all.Where(candidate => candidate.IsExact), path => path);
        expressions =
            [.. Sort(all.Where(candidate => candidate.IsExpression)).OrderByDescending(one => one.Path.Length)];
        prefixes = TableOf(
            all.Where(candidate => !candidate.IsExact && !candidate.IsExpression), path => path.TrimEnd('/'));
    }

    /// <summary>Whether it was made of these rules.</summary>
    public bool IsOf(IEnumerable<HttpRule> others) => rules.SequenceEqual(others);

    /// <summary>The rule that a request goes by; null: there is none.</summary>
    public HttpRule? Find(IRequestFacts request)
    {
        var path = request.Path;
        if (exact.TryGetValue(path, out var candidates) && Find(candidates, request) is { } first)
            return first;
        if (Find(expressions, request) is { } expressed)
            return expressed;
        while (true)
        {
            if (prefixes.TryGetValue(path, out candidates) && Find(candidates, request) is { } found)
                return found;
            if (path.LastIndexOf('/') is not (>= 0 and var end))
                return null;
            path = path[..end];
        }
    }

    private static HttpRule? Find(Candidate[] candidates, IRequestFacts request)
    {
        foreach (var candidate in candidates)
        {
            if (candidate.Matches(request))
                return candidate.Rule;
        }

        return null;
    }

    private static Dictionary<string, Candidate[]>.AlternateLookup<ReadOnlySpan<char>> TableOf(
        IEnumerable<Candidate> candidates, Func<string, string> keyOf) => candidates
        .GroupBy(candidate => keyOf(candidate.Path), StringComparer.Ordinal)
        .ToDictionary(same => same.Key, same => Sort(same).ToArray(), StringComparer.Ordinal)
        .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Of matches with the same path those that ask for more come first; else the order stays.</summary>
    private static IEnumerable<Candidate> Sort(IEnumerable<Candidate> same) => same
        .OrderByDescending(one => one.Rule.IsGrpc)
        .ThenByDescending(one => one.LastElement?.Length ?? 0)
        .ThenByDescending(one => one.Match.Method is not null)
        .ThenByDescending(one => one.Match.Headers?.Count ?? 0)
        .ThenByDescending(one => one.Match.QueryParams?.Count ?? 0);

    private sealed record Candidate(HttpRule Rule, HttpRouteMatch Match)
    {
        private readonly StringMatcher path = new(Match.Path?.Type, Match.Path?.Value ?? "/");
        private readonly (string Name, StringMatcher Value)[] headers = Read(Match.Headers);
        private readonly (string Name, StringMatcher Value)[] parameters = Read(Match.QueryParams);

        public string Path => LastElement is null ? Match.Path?.Value ?? "/" : "/";

        public string? LastElement => Match.Path?.Type == HttpRule.LastElement ? Match.Path.Value : null;

        public bool IsExact => Match.Path?.Type == "Exact";

        public bool IsExpression => Match.Path?.Type == StringMatcher.RegularExpression;

        public bool Matches(IRequestFacts request)
        {
            if (Match.Method is { } method && method != request.Method)
                return false;
            if (Rule.IsGrpc && !request.IsGrpc)
                return false;
            if (LastElement is { } last && !request.Path[(request.Path.LastIndexOf('/') + 1)..].SequenceEqual(last))
                return false;
            foreach (var (name, value) in headers)
            {
                if (request.Header(name) is not { } actual || !value.Matches(actual))
                    return false;
            }

            foreach (var (name, value) in parameters)
            {
                if (request.Query(name) is not { } actual || !value.Matches(actual))
                    return false;
            }

            return !IsExpression || path.Matches(request.Path);
        }

        private static (string Name, StringMatcher Value)[] Read(IReadOnlyList<HttpValueMatch>? matches) =>
            [.. (matches ?? []).Select(match => (match.Name, new StringMatcher(match.Type, match.Value)))];
    }
}
