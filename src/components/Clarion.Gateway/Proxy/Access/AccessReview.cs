using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Clarion.Gateway.Proxy.Connections;
using Clarion.Gateway.Proxy.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy.Access;

/// <summary>
/// Checks open connections and requests in flight against a new snapshot, and ends those that it does not allow. New
/// requests need no review, because each request is checked against the snapshot that is active when it starts.
/// </summary>
/// <remarks>
/// A request in flight can be a WebSocket or an event stream that lasts for days. It is aborted if its listener is
/// gone, its client is outside the route's source ranges, the proxy that named its client is no longer trusted, or an
/// authorization server now applies that has not allowed it. The other streams of an HTTP/2 connection continue.
/// </remarks>
internal sealed class AccessReview(ServedSnapshot snapshot)
{
    private readonly Dictionary<GatewayListener, ILookup<string, HttpRule>> rulesByListener =
        new(ReferenceEqualityComparer.Instance);

    /// <summary>The JSON of settings, by reference. Records that contain lists cannot be compared directly.</summary>
    private readonly Dictionary<object, string> serialized = new(ReferenceEqualityComparer.Instance);

    public void Run(IEnumerable<ClientConnection> connections)
    {
        var review = ReviewRequest;
        foreach (var connection in connections)
        {
            if (connection.Grant?.IsValid(snapshot) == false)
                connection.Close(CloseReason.AccessRevoked);
            else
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
        if (grant.IsValid(getSnapshot()))
            return true;
        connection.Close(CloseReason.AccessRevoked);
        return false;
    }

    /// <summary>Returns whether the snapshot allows a request that an older snapshot has allowed.</summary>
    public bool IsAllowed(Exchange exchange)
    {
        if (exchange.Listener is not { } oldListener || exchange.Snapshot == snapshot)
            return true;
        if (snapshot.FindPort(exchange.Downstream.ProxyPort) is not var (port, table)
            || table.FindListener(RoutableRequest.GetHostname(exchange.Host)) is not { Streams: null } listener)
            return false;
        var peer = exchange.Downstream.Peer;
        if (exchange.Client != peer && !SourceRanges.IsAllowed(port.TrustedProxies ?? [], peer.Value))
            return false;
        if (!IsSubset(listener.AuthServers, oldListener.AuthServers))
            return false;
        // A request outlives its route, so that replacing a route does not interrupt traffic.
        if (exchange.Rule is not { } oldRule || FindSuccessor(listener, oldRule) is not { } rule)
            return true;
        return SourceRanges.IsAllowed(rule.AllowedSources, exchange.Client.Value)
            && IsSubset(GetAuthServers(rule, exchange.Backend), GetAuthServers(oldRule, exchange.Backend));
    }

    private static IEnumerable<AuthServer> GetAuthServers(HttpRule rule, string? backendName) => rule.Backends
        .Where(backend => backend.Name == backendName)
        .SelectMany(backend => backend.AuthServers ?? [])
        .Concat(rule.AuthServers ?? []);

    private void ReviewRequest(Exchange exchange)
    {
        if (IsAllowed(exchange))
            return;
        exchange.Reason = LocalReplyReason.AccessRevoked;
        exchange.Context.Abort();
    }

    /// <summary>Finds the current version of a rule by its matches, or by its position if they have changed.</summary>
    private HttpRule? FindSuccessor(GatewayListener listener, HttpRule oldRule)
    {
        if (!rulesByListener.TryGetValue(listener, out var rulesByRoute))
        {
            rulesByRoute = listener.Rules.ToLookup(rule => rule.Route, StringComparer.Ordinal);
            rulesByListener[listener] = rulesByRoute;
        }

        var rules = rulesByRoute[oldRule.Route].Where(rule => rule.IsGrpc == oldRule.IsGrpc).ToList();
        return rules.Find(rule => ReferenceEquals(rule, oldRule))
            ?? rules.Find(rule => SerializeMatches(rule) == SerializeMatches(oldRule))
            ?? rules.Find(rule => rule.Index == oldRule.Index)
            ?? rules.FirstOrDefault();
    }

    private bool IsSubset(IEnumerable<AuthServer>? required, IEnumerable<AuthServer>? passed) =>
        required is null || !required.Select(Serialize).Except((passed ?? []).Select(Serialize)).Any();

    private string SerializeMatches(HttpRule rule) =>
        Serialize(rule.Matches, SnapshotJson.Default.IReadOnlyListHttpRouteMatch);

    private string Serialize(AuthServer server) => Serialize(server, SnapshotJson.Default.AuthServer);

    private string Serialize<T>(T value, JsonTypeInfo<T> type)
        where T : class
    {
        if (!serialized.TryGetValue(value, out var json))
        {
            json = JsonSerializer.Serialize(value, type);
            serialized[value] = json;
        }

        return json;
    }
}
