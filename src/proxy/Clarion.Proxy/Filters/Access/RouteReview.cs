using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Decides whether a snapshot still has a rule for a request in flight or for a relayed connection.</summary>
/// <remarks>
/// The traffic is served if its rule is unchanged, or if the rule that matches it now is a successor: a rule of the
/// same route, a rule with the same backend, or a rule of a newer route in the same namespace. Any other match, such as
/// a default backend, leads to another application.
/// </remarks>
internal static class RouteReview
{
    /// <summary>Checks a request that has been forwarded. The loop must not call this method.</summary>
    public static bool IsServed(Exchange exchange, ServedSnapshot snapshot)
    {
        var oldRule = exchange.Rule!;
        var host = exchange.RoutableRequest.Host;
        if (snapshot.FindPort(exchange.Downstream.ProxyPort) is not (_, var table))
            return false;
        var oldTable = exchange.Route.Table;
        if (table == oldTable || table.FindRouteRules(host, oldRule.Route).Any(rule => ReferenceEquals(rule, oldRule)))
            return true;

        var meter = new MatchMeter(RuleSelector.MaxInlineSteps);
        if (table.Find(new OriginalRequest(exchange), meter) is not { } match)
            return meter.IsExhausted && table.FindRouteRules(host, oldRule.Route).Any();
        // A host of an Ingress has its own listener, which hides the catch-all listener until the host is deleted.
        var isNewRoute = !oldTable.FindRouteRules(host, match.Route).Any()
            && !oldTable.FindRouteRules(table.FindListener(host)!.Hostname, match.Route).Any();
        return IsSuccessor(oldRule.Route, exchange.Backend!.Name, match.Route, match.Backends, isNewRoute);
    }

    /// <summary>Checks a TCP or TLS connection.</summary>
    public static bool IsServed(ConnectionGrant grant, RelayRoute old, ServedSnapshot snapshot)
    {
        var (host, route) = grant.Stream!.Value;
        if (snapshot.FindPort(grant.ProxyPort) is not (_, var table))
            return false;
        if (ReferenceEquals(table.FindRouteStream(host, route), old.Rule))
            return true;
        if (table.FindStream(host) is not { } match)
            return false;
        var isNewRoute = old.Table.FindRouteStream(host, match.Route)?.Route != match.Route;
        return IsSuccessor(route, old.Backend, match.Route, match.Backends, isNewRoute);
    }

    private static bool IsSuccessor(
        RouteId oldRoute, BackendId oldBackend, RouteId route, IReadOnlyList<WeightedBackend> backends, bool isNewRoute)
    {
        // A rule without backends only redirects or rejects.
        if (backends.Count == 0)
            return false;
        var isReplacement = isNewRoute && route.Namespace.SequenceEqual(oldRoute.Namespace);
        return route == oldRoute || isReplacement || backends.Any(backend => backend.Name == oldBackend);
    }
}
