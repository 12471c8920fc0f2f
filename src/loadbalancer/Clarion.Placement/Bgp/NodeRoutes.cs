using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Bgp;

/// <summary>
/// The BGP routes that one node advertises. Every eligible node advertises a Service, and routers balance traffic
/// across the nodes with equal-cost multipath (ECMP) routing.
/// </summary>
public sealed record NodeRoutes
{
    public static NodeRoutes None { get; } = new();

    /// <summary>The BGP peers that the node maintains a session with.</summary>
    public IEnumerable<PeerDefinition> Peers { get; internal init; } = [];

    /// <summary>
    /// The peers that select the node but have no session, because a Node annotation that they require is missing or
    /// invalid. The error is a lowercase clause with a fix.
    /// </summary>
    public ImmutableArray<(PeerDefinition Peer, Diagnostic Error)> UnresolvedPeers { get; internal init; } = [];

    /// <summary>The sorted names of the peers that receive each advertised Service's routes.</summary>
    public SnapshotDictionary<ServiceName, ValueArray<string>> Services { get; internal init; } =
        SnapshotDictionary<ServiceName, ValueArray<string>>.Empty;

    internal SnapshotDictionary<string, SnapshotDictionary<Prefix, RoutePolicy>> RoutesByPeer { get; init; } =
        SnapshotDictionary<string, SnapshotDictionary<Prefix, RoutePolicy>>.Empty;

    /// <summary>All routes, each with the name of the peer that it is advertised to.</summary>
    public IEnumerable<(string Peer, Prefix Prefix, RoutePolicy Policy)> All =>
        from peer in RoutesByPeer
        from route in peer.Value
        select (peer.Key, route.Key, route.Value);

    /// <summary>Returns the routes to advertise to a peer.</summary>
    public SnapshotDictionary<Prefix, RoutePolicy> GetRoutes(string peer) =>
        RoutesByPeer.GetValueOrDefault(peer, SnapshotDictionary<Prefix, RoutePolicy>.Empty);

    /// <summary>Computes a node's routes from a cluster snapshot.</summary>
    /// <param name="name">The name of the node.</param>
    /// <param name="isGracefulShutdown">
    /// Whether the node is being drained. Its routes are then marked for graceful shutdown (RFC 8326), so that routers
    /// switch to other nodes without packet loss.
    /// </param>
    public static NodeRoutes Compute(ClusterState cluster, NodeName name, bool isGracefulShutdown = false)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var table = new NodeRouteTable(cluster, name, isGracefulShutdown);
        foreach (var service in cluster.Services.Keys)
            table.Set(service, table.ComputeRoutes(cluster, service));
        return table.Current;
    }
}
