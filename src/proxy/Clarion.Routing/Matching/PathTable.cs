using System.Runtime.CompilerServices;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Matches requests against the rules of one hostname (<c>spec.rules[].matches</c> of HTTPRoute and GRPCRoute). Exact
/// paths take precedence, then regular expressions, then prefixes. Longer expressions and prefixes are tried first.
/// </summary>
internal sealed class PathTable
{
    /// <summary>The compiled matches of each rule. All tables that contain a rule share them.</summary>
    private static readonly ConditionalWeakTable<HttpRule, CompiledMatch[]> MatchesByRule = [];

    private readonly SegmentIndex exact;
    private readonly CompiledMatch[] expressions;
    private readonly CompiledMatch[] stringPrefixes;
    private readonly SegmentIndex segmentPrefixes;

    /// <summary>The matches for which <see cref="CanHide"/> is true, or null if there are none.</summary>
    private readonly HashSet<CompiledMatch>? hiding;

    /// <param name="rules">The rules, oldest route first.</param>
    public PathTable(HttpRule[] rules)
    {
        var matches = rules.SelectMany(GetMatches).ToList();
        CanProtect = Array.Exists(rules, RuleProtections.CanDiffer);
        hiding = CanProtect && rules.Length > 1 ? FindHiding(matches) : null;
        NearMisses = NearMisses.Create(matches);
        Rules = rules;
        exact = new SegmentIndex(Sort(PathMatchKind.Exact), match => match.Path, StringComparer.Ordinal);
        expressions = [.. Sort(PathMatchKind.Regex).OrderByDescending(match => match.Length)];

        // Different expressions can have the same length, so the order of the rules decides and not their headers.
        stringPrefixes = [.. Filter(PathMatchKind.StringPrefix).OrderByDescending(match => match.Length)];
        segmentPrefixes = new SegmentIndex(
            Sort(PathMatchKind.SegmentPrefix), match => match.Path, StringComparer.Ordinal);

        IEnumerable<CompiledMatch> Filter(PathMatchKind kind) => matches.Where(match => match.Kind == kind);

        // The sort is stable, so ties keep the order of the rules.
        IEnumerable<CompiledMatch> Sort(PathMatchKind kind) =>
            Filter(kind).OrderByDescending(match => match.Specificity);
    }

    /// <summary>The rules that the table was built from, oldest route first.</summary>
    public HttpRule[] Rules { get; }

    /// <summary>The matches that may be protected, or null if there are none.</summary>
    public NearMisses? NearMisses { get; }

    /// <summary>Whether any rule may have more access controls than its listener.</summary>
    public bool CanProtect { get; }

    public static CompiledMatch[] GetMatches(HttpRule rule) => MatchesByRule.GetValue(rule, Compile);

    /// <summary>Returns false if a <see cref="HiddenRuleSearch"/> behind a match finds nothing in this table.</summary>
    public bool CanHide(CompiledMatch match) => hiding?.Contains(match) == true;

    /// <summary>Returns all matches for a request that pass a filter, in the order of their precedence.</summary>
    public List<CompiledMatch> FindAll(
        in MatchContext context, ReadOnlySpan<char> path, Predicate<CompiledMatch> filter)
    {
        var found = new List<CompiledMatch>();
        AddAll(exact.Find(path, context.Meter), context, path);
        AddAll(expressions, context, path);
        var position = 0;
        while (segmentPrefixes.FindNext(path, ref position, context.Meter) is { } matches)
            AddAll(matches, context, path);
        AddAll(stringPrefixes, context, path);
        return [.. found.OrderByDescending(match => match.PathRank)];

        void AddAll(ReadOnlySpan<CompiledMatch> matches, in MatchContext context, ReadOnlySpan<char> path)
        {
            foreach (var match in matches)
            {
                if (context.Includes(match.Rule) && filter(match)
                    && match.Matches(context.Request, path, context.Meter))
                    found.Add(match);
            }
        }
    }

    /// <param name="path">The canonical path, or an interpretation of the client's path.</param>
    /// <returns>The match with the highest precedence, or null if there is none or the meter is exhausted.</returns>
    public CompiledMatch? FindMatch(in MatchContext context, ReadOnlySpan<char> path)
    {
        var meter = context.Meter;
        var match = FindFirst(exact.Find(path, meter), context, path)
            ?? FindFirst(expressions, context, path)
            ?? FindPrefix(context, path);
        if (!meter.IsExhausted)
            return match;
        meter.ExhaustingRoute ??= Array.Find(Rules, context.Includes)?.Route;
        return null;
    }

    private static CompiledMatch[] Compile(HttpRule rule) =>
        [.. rule.Matches.Select(match => new CompiledMatch(rule, match))];

    /// <summary>Finds the matches that share their stem, and the catch-alls that precede a path below them.</summary>
    private static HashSet<CompiledMatch>? FindHiding(List<CompiledMatch> matches)
    {
        // In this order, the stems that start with a stem directly follow it.
        var groups = matches.GroupBy(match => match.Scope.Stem, StringComparer.OrdinalIgnoreCase)
            .OrderBy(group => group.Key, StringComparer.OrdinalIgnoreCase).ToArray();
        var lowestRanks = Array.ConvertAll(groups, group => group.Min(match => match.PathRank));
        var result = new HashSet<CompiledMatch>();
        foreach (var (index, group) in groups.Index())
        {
            var first = group.First().Rule;
            if (group.Any(match => !ReferenceEquals(match.Rule, first))
                && group.Any(match => RuleProtections.CanDiffer(match.Rule)))
            {
                result.UnionWith(group);
                continue;
            }

            var end = index + 1;
            while (end < groups.Length && groups[end].Key.StartsWith(group.Key, StringComparison.OrdinalIgnoreCase))
                end++;
            if (end == index + 1)
                continue;
            var lowest = lowestRanks.Take((index + 1)..end).Min();
            result.UnionWith(group.Where(match => match.Scope.IsCatchAll && match.PathRank.CompareTo(lowest) >= 0));
        }

        return result.Count > 0 ? result : null;
    }

    private static CompiledMatch? FindFirst(
        ReadOnlySpan<CompiledMatch> matches, in MatchContext context, ReadOnlySpan<char> path)
    {
        var request = context.Request;
        var meter = context.Meter;
        foreach (var match in matches)
        {
            if (!context.Includes(match.Rule))
                continue;
            if (match.Matches(request, path, meter)
                && (!match.Rule.IsScoped || context.IsInScope(match.Rule.Route, path))
                && !(context.SkipsContradictedMatches && match.IsContradicted(request, meter)))
                return match;
            if (meter.IsExhausted)
            {
                meter.ExhaustingRoute ??= match.Rule.Route;
                break;
            }
        }

        return null;
    }

    private CompiledMatch? FindPrefix(in MatchContext context, ReadOnlySpan<char> path)
    {
        var stringMatch = FindFirst(stringPrefixes, context, path);
        var minLength = stringMatch?.Length ?? 0;
        var position = 0;
        while (segmentPrefixes.FindNext(path, ref position, context.Meter) is { } matches
            && matches[0].Length >= minLength)
        {
            if (FindFirst(matches, context, path) is { } segmentMatch)
                return segmentMatch;
        }

        return stringMatch;
    }
}
