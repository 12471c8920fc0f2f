using System.Text.Json;
using Clarion.Api.Gateways;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Matching;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Addresses;
using Clarion.Routing.Distribution;
using Clarion.Routing.Matching;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Checks open connections and requests in flight against a new snapshot, and ends those that it does not allow. The
/// snapshot is already active, so a request that arrives before the review calls <see cref="ReviewConnection"/> itself.
/// </summary>
/// <remarks>
/// A request in flight can be a WebSocket or an event stream that lasts for days. It is aborted if its listener is
/// gone or replaced by a guard, a policy denies its client or its credentials, the proxy that named its client is no
/// longer trusted, or an authorization server now applies that has not allowed it. An upgraded request is also
/// aborted if a direct response now applies or its protocol is no longer allowed. The other streams of an HTTP/2
/// connection continue.
/// </remarks>
internal sealed class AccessReview(ServedSnapshot snapshot)
{
    /// <summary>The JSON of matches, by reference. Records that contain lists cannot be compared directly.</summary>
    private readonly Dictionary<object, string> serialized = new(ReferenceEqualityComparer.Instance);

    public void Run(IEnumerable<ClientConnection> connections)
    {
        Action<IRequestInFlight> review = request => ReviewRequest((Exchange)request);
        foreach (var connection in connections)
        {
            if (connection.Grant is not null && ReviewConnection(connection, snapshot))
                connection.VisitRequests(review);
        }
    }

    /// <summary>
    /// Records why a connection is allowed. The connection is closed if the configuration has changed in the meantime,
    /// because the review of that change could not see the grant.
    /// </summary>
    /// <returns>True if the connection is still allowed.</returns>
    public static bool TryGrant(ClientConnection connection, ConnectionGrant grant, Func<ServedSnapshot> getSnapshot)
    {
        connection.Grant = grant;
        Interlocked.MemoryBarrier();
        return ReviewConnection(connection, getSnapshot());
    }

    /// <summary>Checks a connection's grant against a snapshot, and closes the connection if it is invalid.</summary>
    /// <returns>True if the connection is still allowed.</returns>
    public static bool ReviewConnection(ClientConnection connection, ServedSnapshot current)
    {
        if (connection.Grant!.IsValid(current))
        {
            connection.ReviewedGeneration = current.Generation;
            return true;
        }

        connection.Close(CloseReason.AccessRevoked);
        return false;
    }

    /// <summary>
    /// Returns whether the snapshot allows a request that an older snapshot has allowed. The cost depends on the size
    /// of the request's route, so the loop must not call this method.
    /// </summary>
    public bool IsAllowed(Exchange exchange)
    {
        if (!exchange.IsRouted || exchange.Route.Snapshot == snapshot)
            return true;
        var old = exchange.Route;
        if (snapshot.FindPort(exchange.Downstream.ProxyPort) is not var (port, table)
            || table.FindListener(exchange.RoutableRequest.Host) is not { Streams: null } listener
            || listener.IsGuard)
            return false;
        var grant = exchange.Downstream.Connection.Grant!;
        if (!grant.SatisfiesListener(port, table, listener, old.Listener.ClientValidation))
            return false;
        var peer = exchange.Downstream.Peer;
        if (exchange.Client != peer && port.ClientIPHeader != old.Port.ClientIPHeader)
            return false;
        if (exchange.Client != peer && !SourceRanges.IsAllowed(port.TrustedProxies ?? [], peer.Value))
            return false;
        if (!IsSubset(listener.AuthServers, old.Listener.AuthServers))
            return false;
        var route = new RequestRoute(snapshot, port, table, listener, exchange.Rule)
        {
            Hidden = FindHiddenRules(exchange, table),
        };
        return route.Rule is null ? IsAllowedByPolicies(exchange, route, null) : IsAllowedByRoute(exchange, route);
    }

    private static bool IsSubset(IEnumerable<AuthServer>? required, IEnumerable<AuthServer>? passed) =>
        Protection.CreateForServers(passed).Covers(Protection.CreateForServers(required));

    private static List<HttpRule> FindRouteRules(RouteTable table, Exchange exchange, HttpRule rule) =>
    [
        .. table.FindRouteRules(exchange.RoutableRequest.Host, rule.Route)
            .Where(other => other.IsGrpc == rule.IsGrpc),
    ];

    /// <summary>
    /// Returns false if a match cannot apply to a path. Regular expressions are not evaluated, and neither are the
    /// other conditions, because filters may have changed the request's headers.
    /// </summary>
    private static bool CanMatchPath(HttpRouteMatch match, ReadOnlySpan<char> path)
    {
        if (match.Path is not { Type: null or "Exact" or "PathPrefix", Value: { } value })
            return true;
        var canonical = PathEncoding.Canonicalize(value);
        return match.Path.Type == "Exact"
            ? path.SequenceEqual(canonical)
            : PathSteps.StartsWithSegments(path, canonical.AsSpan().TrimEnd('/'));
    }

    private static IEnumerable<AuthServer> GetAuthServers(HttpRule rule, BackendId? backendName) => rule.Backends
        .Where(backend => backend.Name == backendName)
        .SelectMany(backend => backend.AuthServers ?? [])
        .Concat(rule.AuthServers ?? []);

    /// <summary>
    /// Returns the policies that were attached to the whole route after a request started. All rules have them now, and
    /// no rule had them before.
    /// </summary>
    private static IEnumerable<string> FindRoutePolicies(Exchange exchange, HttpRule oldRule, List<HttpRule> rules) =>
        (rules[0].Policies ?? [])
            .Where(name => rules.TrueForAll(rule => rule.Policies?.Contains(name) == true))
            .Except(FindRouteRules(exchange.Route.Table, exchange, oldRule).SelectMany(rule => rule.Policies ?? []));

    /// <summary>Finds the other rules of a request's Service whose access controls now apply to its path.</summary>
    private HiddenRules? FindHiddenRules(Exchange exchange, RouteTable table)
    {
        var old = exchange.Route;
        if (old.Rule is not { } rule
            || (table == old.Table && ReferenceEquals(snapshot.Policies, old.Snapshot.Policies)))
            return old.Hidden;

        // The route that takes over from a removed route is the subject of IsAllowedByReplacement.
        var includesWinner =
            old.Hidden is not null || table.FindRouteRules(exchange.RoutableRequest.Host, rule.Route).Any();
        var meter = new MatchMeter(RuleSelector.MaxInlineSteps);
        var hidden = table.FindHidden(new OriginalRequest(exchange), rule, includesWinner, snapshot.Policies, meter);
        return meter.IsExhausted ? old.Hidden : hidden;
    }

    private void ReviewRequest(Exchange exchange)
    {
        if (!IsAllowed(exchange))
            exchange.Abort(Failure.AccessRevoked);
    }

    /// <summary>
    /// Checks a request against the current version of its route. A request outlives its rule and its route, so that
    /// replacing them does not interrupt traffic. <see cref="UnroutedTraffic"/> limits that time.
    /// </summary>
    /// <param name="route">The current port and listener, and the rule that the request started with.</param>
    private bool IsAllowedByRoute(Exchange exchange, RequestRoute route)
    {
        var oldRule = route.Rule!;
        var rules = FindRouteRules(route.Table, exchange, oldRule);
        if (rules.Count == 0)
        {
            return IsAllowedByPolicies(exchange, route, GetRemainingPolicies(oldRule))
                && IsAllowedByReplacement(exchange, route);
        }

        if (rules.Exists(rule => ReferenceEquals(rule, oldRule)))
            return IsAllowedByPolicies(exchange, route, oldRule.Policies);
        var successors = FindSuccessors(exchange, oldRule, rules).ToList();
        var ruleServers = successors.SelectMany(rule => GetAuthServers(rule, exchange.Backend?.Name));
        List<string> policies = successors.Count > 0
            ? [.. successors.SelectMany(rule => rule.Policies ?? [])]
            : [.. GetRemainingPolicies(oldRule), .. FindRoutePolicies(exchange, oldRule, rules)];
        return IsAllowedByPolicies(exchange, route, policies)
            && IsSubset(ruleServers, GetAuthServers(oldRule, exchange.Backend?.Name));
    }

    /// <summary>Checks a request against the current policies of its port, its listener and its rule.</summary>
    private bool IsAllowedByPolicies(Exchange exchange, RequestRoute route, IReadOnlyList<string>? rulePolicies)
    {
        var current = HiddenRules.AddTo(
            snapshot.GetPolicy(route.Port, route.Listener, rulePolicies, exchange.Route.IsForSolver), route.Hidden);
        if (current.Policies.IsEmpty)
            return true;
        var original = (exchange.Route with { Rule = route.Rule }).GetPolicy();
        var filterServers = route.Rule is { } rule ? GetAuthServers(rule, exchange.Backend?.Name) : [];
        return current.AllowsClient(exchange.Client.Value)
            && PolicyReview.IsAuthenticated(exchange, original, filterServers, current, route.Port)
            && PolicyReview.AllowsUpgrade(exchange.Upgrade, original, current);
    }

    /// <summary>Returns the policies of a removed rule that still exist. They still apply to its requests.</summary>
    private List<string> GetRemainingPolicies(HttpRule oldRule) =>
        [.. (oldRule.Policies ?? []).Where(snapshot.HasPolicy)];

    /// <summary>
    /// Checks a request of a removed route against the route that now serves its path, if that route is newer than the
    /// request. Otherwise, renaming a route would exempt its clients from stricter access controls.
    /// </summary>
    private bool IsAllowedByReplacement(Exchange exchange, RequestRoute route)
    {
        var oldRule = route.Rule!;

        // The headers are left out, because filters may have changed them.
        var routed = exchange.RoutableRequest;
        var request = new CanonicalRequest(routed.Method, exchange.Host, routed.Target)
        {
            IsGrpc = oldRule.IsGrpc,
        };
        var meter = new MatchMeter(RuleSelector.MaxInlineSteps);
        if (route.Table.Find(request, meter) is not { } replacement)
            return !meter.IsExhausted;
        if (FindRouteRules(exchange.Route.Table, exchange, replacement).Count > 0)
            return true;
        var backend = exchange.Backend?.Name;
        return IsAllowedByPolicies(exchange, route, replacement.Policies)
            && IsSubset(GetAuthServers(replacement, backend), GetAuthServers(oldRule, backend));
    }

    /// <summary>
    /// Finds the current version of a rule by its matches. If no rule has these matches, the rule was edited or
    /// removed, and its successors are the rules with new matches that can apply to the request's path. The position of
    /// a rule does not identify it, because removing a rule moves the following rules.
    /// </summary>
    private IEnumerable<HttpRule> FindSuccessors(Exchange exchange, HttpRule oldRule, List<HttpRule> rules)
    {
        if (rules.Find(rule => SerializeMatches(rule) == SerializeMatches(oldRule)) is { } successor)
            return [successor];
        var oldMatches = FindRouteRules(exchange.Route.Table, exchange, oldRule).Select(SerializeMatches).ToHashSet();
        return rules.Where(rule => !oldMatches.Contains(SerializeMatches(rule))
            && rule.Matches.Any(match => CanMatchPath(match, exchange.RoutableRequest.Path)));
    }

    private string SerializeMatches(HttpRule rule)
    {
        if (!serialized.TryGetValue(rule.Matches, out var json))
        {
            json = JsonSerializer.Serialize(rule.Matches, SnapshotJson.Default.IReadOnlyListHttpRouteMatch);
            serialized[rule.Matches] = json;
        }

        return json;
    }
}
