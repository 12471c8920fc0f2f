using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Bgp;

/// <summary>
/// The BGP routes that one node advertises. Every eligible node advertises a Service, and routers balance traffic
/// across the nodes with equal-cost multipath (ECMP) routing.
/// </summary>
public sealed class NodeRoutes
{
    private static readonly IReadOnlyDictionary<Prefix, RoutePolicy> NoRoutes =
        ImmutableDictionary<Prefix, RoutePolicy>.Empty;

    private readonly Dictionary<string, Dictionary<Prefix, RoutePolicy>> routes = new(StringComparer.Ordinal);
    private readonly Dictionary<ServiceName, ImmutableArray<string>> services = [];
    private readonly ImmutableArray<(PeerDefinition Peer, ImmutableArray<string> Names)> sessions;
    private bool isGracefulShutdown;

    private NodeRoutes(ImmutableArray<(PeerDefinition Peer, ImmutableArray<string> Names)> sessions) =>
        this.sessions = sessions;

    public static NodeRoutes None { get; } = new([]);

    /// <summary>The BGP peers that the node maintains a session with.</summary>
    public IEnumerable<PeerDefinition> Peers => sessions.Select(session => session.Peer);

    /// <summary>
    /// The peers that select the node but have no session, because a Node annotation that they require is missing or
    /// invalid. The error is a lowercase clause with a fix.
    /// </summary>
    public ImmutableArray<(PeerDefinition Peer, Diagnostic Error)> UnresolvedPeers { get; private init; } = [];

    /// <summary>The sorted names of the peers that receive each advertised Service's routes.</summary>
    public IReadOnlyDictionary<ServiceName, ImmutableArray<string>> Services => services;

    /// <summary>All routes, each with the name of the peer that it is advertised to.</summary>
    public IEnumerable<(string Peer, Prefix Prefix, RoutePolicy Policy)> All =>
        from peer in routes
        from route in peer.Value
        select (peer.Key, route.Key, route.Value);

    /// <summary>Returns the routes to advertise to a peer.</summary>
    public IReadOnlyDictionary<Prefix, RoutePolicy> GetRoutes(string peer) =>
        routes.GetValueOrDefault(peer) ?? NoRoutes;

    /// <summary>Computes a node's routes from a cluster snapshot.</summary>
    /// <param name="name">The name of the node.</param>
    /// <param name="isGracefulShutdown">
    /// Whether the node is being drained. Its routes are then marked for graceful shutdown (RFC 8326), so that routers
    /// switch to other nodes without packet loss.
    /// </param>
    /// <param name="excludedServices">The Services to omit.</param>
    public static NodeRoutes Compute(
        ClusterState cluster, NodeName name, bool isGracefulShutdown = false,
        params IReadOnlyCollection<ServiceName> excludedServices)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        if (!cluster.Nodes.TryGetValue(name, out var node))
            return None;
        if (isGracefulShutdown)
            node = node with { IsExcluded = false, IsCordoned = false };
        var peers = new List<PeerDefinition>();
        var unresolvedPeers = ImmutableArray.CreateBuilder<(PeerDefinition Peer, Diagnostic Error)>();
        foreach (var peer in cluster.Configuration.Peers.Where(peer => peer.SelectsNode(node.Labels)))
        {
            if (peer.ResolveForNode(node.Annotations, out var error) is { } resolved)
                peers.Add(resolved);
            else
                unresolvedPeers.Add((peer, error!));
        }

        var result = new NodeRoutes(GetSessions(peers))
        {
            UnresolvedPeers = unresolvedPeers.DrainToImmutable(),
            isGracefulShutdown = isGracefulShutdown,
        };
        if (result.sessions.IsEmpty)
            return result;
        foreach (var service in cluster.Services.Values)
        {
            if (!excludedServices.Contains(service.Name)
                && BgpEligibility.Compute(cluster, service, out _) is { } eligibility
                && eligibility.FindIneligibilityReason(node) is null)
                result.AddServiceRoutes(cluster, eligibility, node);
        }

        return result;
    }

    /// <summary>
    /// Groups BGPPeers that describe the same session. The oldest object defines the session's settings.
    /// </summary>
    private static ImmutableArray<(PeerDefinition Peer, ImmutableArray<string> Names)> GetSessions(
        IEnumerable<PeerDefinition> peers) =>
    [
        .. peers.GroupBy(peer => peer.ConnectionKey)
            .Select(duplicates => (duplicates.First(), duplicates.Select(peer => peer.Name).ToImmutableArray())),
    ];

    private void AddServiceRoutes(ClusterState cluster, NodeEligibility<BgpRule> eligibility, NodeFacts node)
    {
        // With externalTrafficPolicy Local, the number of local endpoints can weight the route.
        int? endpointCount = eligibility.Service.TrafficPolicy == ExternalTrafficPolicy.Cluster ? null
            : cluster.Endpoints[eligibility.Service.Name].Values.Sum(slice => slice.GetReadyCount(node.Name));
        var rules = eligibility.Rules.RemoveAll(rule => !rule.SelectsNode(node.Labels));
        var peerNames = ImmutableArray.CreateBuilder<string>();
        foreach (var (peer, names) in sessions)
        {
            var addresses = eligibility.Service.Addresses.ToImmutableArray()
                .RemoveAll(address => !peer.CarriesFamily(address.Family));
            var peerRules = rules.RemoveAll(rule => !names.Any(rule.SelectsPeer));
            foreach (var address in addresses)
                AddAddressRoutes(cluster.Configuration, peer.Name, address, peerRules, endpointCount);
            if (!addresses.IsEmpty && !peerRules.IsEmpty)
                peerNames.AddRange(names);
        }

        if (peerNames.Count == 0)
            return;
        peerNames.Sort(StringComparer.Ordinal);
        services[eligibility.Service.Name] = peerNames.DrainToImmutable();
    }

    /// <summary>Adds the routes that the advertisements specify for one address and one peer.</summary>
    /// <param name="endpointCount">
    /// The number of ready endpoints on this node, or null for externalTrafficPolicy Cluster.
    /// </param>
    private void AddAddressRoutes(
        Configuration configuration, string peer, IpAddress address, ImmutableArray<BgpRule> rules, int? endpointCount)
    {
        // Nodes without a local endpoint advertise the same aggregate for other Services, and would drop this
        // Service's traffic. The host route wins by longest prefix match. An advertisement that specifies the host
        // route itself determines its attributes, so communities that are meant for the aggregate do not leak to it.
        var hostPrefix = Prefix.Create(address, address.BitCount);
        var needsHostRoute = endpointCount is not null
            && !rules.Any(rule => GetAdvertisedPrefix(configuration, rule, address) == hostPrefix);
        foreach (var rule in rules)
        {
            var policy = RoutePolicy.FromRule(rule, endpointCount);
            if (isGracefulShutdown)
                policy = policy.ForGracefulShutdown;
            var prefix = GetAdvertisedPrefix(configuration, rule, address);
            // The weight describes one Service, so it must not skew the traffic of the others in the aggregate.
            AddRoute(peer, prefix, prefix == hostPrefix ? policy : policy with { Weight = null });
            if (needsHostRoute)
                AddRoute(peer, hostPrefix, policy);
        }
    }

    /// <summary>
    /// Returns the aggregated prefix for an address. Falls back to a host route if the aggregate is not contained in a
    /// single pool range, because it could then cover addresses that Clarion does not own.
    /// </summary>
    private static Prefix GetAdvertisedPrefix(Configuration configuration, BgpRule rule, IpAddress address)
    {
        var prefix = Prefix.Create(address, rule.GetAggregationLength(address.Family));
        if (prefix.Length == address.BitCount)
            return prefix;
        var isWithinPoolRange = configuration.Pools.Any(
            pool => pool.Ranges.Any(range => range.Contains(prefix.Network) && range.Contains(prefix.Last)));
        return isWithinPoolRange ? prefix : Prefix.Create(address, address.BitCount);
    }

    private void AddRoute(string peer, Prefix prefix, RoutePolicy policy)
    {
        if (!routes.TryGetValue(peer, out var peerRoutes))
        {
            peerRoutes = [];
            routes[peer] = peerRoutes;
        }

        peerRoutes[prefix] = peerRoutes.TryGetValue(prefix, out var existing) ? existing.Merge(policy) : policy;
    }
}
