using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>The inputs that are the same for all interpretations of one request.</summary>
/// <param name="Hosts">The path tables of the request's listener.</param>
internal readonly record struct MatchContext(
    CanonicalRequest Request, HostTable<PathTable> Hosts, MatchMeter Meter, TenantFilter Tenants)
{
    /// <summary>Whether a query parameter matches only if all its values do, and not just the first.</summary>
    public bool SkipsContradictedMatches { get; init; }

    /// <summary>The rules to pass over, or null.</summary>
    public HashSet<HttpRule>? SkippedRules { get; init; }

    private bool SkipsGrpcRules { get; init; }

    private bool SkipsScopedRules { get; init; }

    /// <summary>Returns whether a rule takes part in the search. No other rule may use steps of the meter.</summary>
    public bool Includes(HttpRule rule) => Tenants.Admits(rule.Route) && SkippedRules?.Contains(rule) != true
        && !(SkipsGrpcRules && rule.IsGrpc) && !(SkipsScopedRules && rule.IsScoped);

    /// <summary>Returns whether a route gets a path if no rule <see cref="HttpRule.IsScoped"/>.</summary>
    public bool IsInScope(RouteId route, ReadOnlySpan<char> path) =>
        (this with { SkipsScopedRules = true }).Search(path).Match?.Rule.Route == route;

    /// <summary>Searches the tables from the most specific hostname to the least specific.</summary>
    /// <param name="path">The canonical path, or an interpretation of the client's path.</param>
    public PathSearchResult Search(ReadOnlySpan<char> path)
    {
        var canBeNearMiss = false;
        var position = -1;
        while (Hosts.FindNext(Request.Host, ref position, Meter) is { } table)
        {
            canBeNearMiss |= table.NearMisses is not null;
            if (table.FindMatch(this, path) is not { } match)
                continue;

            // The proxy does not translate gRPC-Web, and only some gRPC servers accept it, so an HTTPRoute comes first.
            if (match.Rule.IsGrpc && Request.IsGrpcWeb
                && table.FindMatch(this with { SkipsGrpcRules = true }, path) is { } httpMatch)
                return new PathSearchResult(httpMatch, table, canBeNearMiss, position, match.Rule);
            return new PathSearchResult(match, table, canBeNearMiss, position);
        }

        return new PathSearchResult(null, null, canBeNearMiss, position);
    }
}

/// <summary>The match for a path and its table. Both are null if no rule matches.</summary>
/// <param name="CanBeNearMiss">Whether one of the searched tables has <see cref="NearMisses"/>.</param>
/// <param name="HostPosition">The state with which <see cref="HostTable{T}.FindNext"/> returns the next table.</param>
/// <param name="SkippedGrpcRule">The rule that a gRPC-Web call would have selected as gRPC, or null.</param>
internal readonly record struct PathSearchResult(
    CompiledMatch? Match, PathTable? Table, bool CanBeNearMiss, int HostPosition, HttpRule? SkippedGrpcRule = null);
