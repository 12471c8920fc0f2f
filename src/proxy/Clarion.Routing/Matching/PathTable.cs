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
    private static readonly ConditionalWeakTable<HttpRule, CompiledMatch[]> MatchesByRule = [];

    private readonly SegmentIndex exact;
    private readonly CompiledMatch[] expressions;
    private readonly CompiledMatch[] stringPrefixes;
    private readonly SegmentIndex segmentPrefixes;

    /// <summary>The table of each <see cref="HttpRule.Location"/>, or null if the rules have none.</summary>
    private readonly PathTable? locations;

    /// <param name="rules">The rules, oldest route first.</param>
    public PathTable(HttpRule[] rules)
        : this(rules, GetMatches(rules))
    {
        var matches = GetMatches(rules);
        NearMisses = NearMisses.Create(matches);

        // The rules of one path have the same location. A rule with a compiled expression can share it.
        var located = matches.Where(match => match.Rule.Location is not null).OrderBy(match => match.IsIndexed)
            .DistinctBy(match => match.Rule.Location).Select(CompileLocation).ToList();
        locations = located.Count > 0 ? new PathTable(rules, located) : null;
    }

    private PathTable(HttpRule[] rules, List<CompiledMatch> matches)
    {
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
        meter.ExhaustingRoute ??= Rules.FirstOrDefault()?.Route;
        return null;
    }

    /// <summary>
    /// Returns whether ingress-nginx would apply an access control that the selected match lacks. An expression that
    /// covers the selected path itself counts only for the owner against a guest, because a guest could otherwise
    /// block the paths of other namespaces. A guest can already claim all other requests with a longer path.
    /// </summary>
    public bool AvoidsProtectedLocation(in MatchContext context, ReadOnlySpan<char> path, CompiledMatch selected)
    {
        if (locations?.FindMatch(context, path) is not { } location || location.Rule.Route == selected.Rule.Route
            || !NearMisses.AvoidsControls(selected.Rule, location.Rule, context))
            return false;
        var overrulesGuest = location.Rule.Location!.IsOfOwner && selected.Rule.Location?.IsOfOwner != true;
        return overrulesGuest || location.IsIndexed
            || !location.Matches(context.Request, selected.LiteralPath, context.Meter);
    }

    private static CompiledMatch CompileLocation(CompiledMatch match)
    {
        var location = match.Rule.Location!;
        var rule = match.Rule with { PrefixPrecedence = location.Precedence };
        return new CompiledMatch(rule, new HttpRouteMatch(location.Match), match);
    }

    private static List<CompiledMatch> GetMatches(HttpRule[] rules) =>
        [.. rules.SelectMany(rule => MatchesByRule.GetValue(rule, Compile))];

    private static CompiledMatch[] Compile(HttpRule rule) =>
        [.. rule.Matches.Select(match => new CompiledMatch(rule, match))];

    private static CompiledMatch? FindFirst(
        ReadOnlySpan<CompiledMatch> matches, in MatchContext context, ReadOnlySpan<char> path)
    {
        var request = context.Request;
        var meter = context.Meter;
        foreach (var match in matches)
        {
            if (context.Tenants.Admits(match.Rule.Route) && match.Matches(request, path, meter)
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
