using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Bgp;

/// <summary>
/// Builds <see cref="NodeRoutes"/> one Service at a time. An instance is valid for one configuration and one state of
/// the node.
/// </summary>
internal sealed class NodeRouteTable
{
    private readonly NodeFacts? localNode;
    private readonly bool isGracefulShutdown;
    private readonly ImmutableArray<(PeerDefinition Peer, ImmutableArray<string> Names)> sessions = [];
    private readonly Dictionary<ServiceName, ServiceRoutes> routesByService = [];

    /// <summary>How often each route is requested. Services can share an address or an aggregate.</summary>
    private readonly Dictionary<PlannedRoute, int> requestCounts = [];

    /// <summary>The keys of <see cref="requestCounts"/>, by prefix.</summary>
    private readonly Dictionary<Prefix, List<PlannedRoute>> routesByPrefix = [];

    /// <summary>Creates a table without routes. See <see cref="NodeRoutes.Compute"/> for the parameters.</summary>
    public NodeRouteTable(ClusterState cluster, NodeName name, bool isGracefulShutdown)
    {
        if (!cluster.Nodes.TryGetValue(name, out var node))
            return;
        this.isGracefulShutdown = isGracefulShutdown;
        localNode = isGracefulShutdown ? node with { IsExcluded = false, IsCordoned = false } : node;
        var peers = new List<PeerDefinition>();
        var unresolvedPeers = ImmutableArray.CreateBuilder<(PeerDefinition Peer, Diagnostic Error)>();
        foreach (var peer in cluster.Configuration.Peers.Where(peer => peer.SelectsNode(node.Labels)))
        {
            if (peer.ResolveForNode(node.Annotations, out var error) is { } resolved)
                peers.Add(resolved);
            else
                unresolvedPeers.Add((peer, error!));
        }

        sessions = GetSessions(peers);
        Current = new NodeRoutes
        {
            Peers = [.. sessions.Select(session => session.Peer)],
            UnresolvedPeers = unresolvedPeers.DrainToImmutable(),
        };
    }

    /// <summary>The routes of all Services. It is the same instance until the routes of a Service change.</summary>
    public NodeRoutes Current { get; private set; } = NodeRoutes.None;

    /// <summary>Returns the routes that the node may advertise for a Service, or null if there are none.</summary>
    public ServiceRoutes? ComputeRoutes(ClusterState cluster, ServiceName name)
    {
        if (localNode is null || sessions.IsEmpty || !cluster.Services.TryGetValue(name, out var service))
            return null;
        var eligibility = BgpEligibility.Compute(cluster, service, out _);
        if (eligibility is null || eligibility.FindIneligibilityReason(localNode) is not null)
            return null;
        return ComputeRoutes(cluster, eligibility, localNode);
    }

    /// <summary>Replaces the routes of a Service. Null removes them.</summary>
    public void Set(ServiceName name, ServiceRoutes? routes)
    {
        var previous = routesByService.GetValueOrDefault(name);
        if (previous == routes)
            return;
        foreach (var route in previous?.Routes ?? [])
            CountRequest(route, -1);
        if (routes is null)
        {
            routesByService.Remove(name);
            Current = Current with { Services = Current.Services.Remove(name) };
            return;
        }

        foreach (var route in routes.Routes)
            CountRequest(route, 1);
        routesByService[name] = routes;
        Current = Current with { Services = Current.Services.SetItem(name, routes.Peers) };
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

    private ServiceRoutes? ComputeRoutes(ClusterState cluster, NodeEligibility<BgpRule> eligibility, NodeFacts node)
    {
        // With externalTrafficPolicy Local, the number of local endpoints can weight the route.
        int? endpointCount = eligibility.Service.TrafficPolicy == ExternalTrafficPolicy.Cluster ? null
            : cluster.Endpoints[eligibility.Service.Name].Values.Sum(slice => slice.GetReadyCount(node.Name));
        var rules = eligibility.Rules.RemoveAll(rule => !rule.SelectsNode(node.Labels));
        var routes = new List<PlannedRoute>();
        var peerNames = ImmutableArray.CreateBuilder<string>();
        foreach (var (peer, names) in sessions)
        {
            var addresses = eligibility.Service.Addresses.ToImmutableArray()
                .RemoveAll(address => !peer.CarriesFamily(address.Family));
            var peerRules = rules.RemoveAll(rule => !names.Any(rule.SelectsPeer));
            foreach (var address in addresses)
                routes.AddRange(GetAddressRoutes(cluster.Configuration, peer.Name, address, peerRules, endpointCount));
            if (!addresses.IsEmpty && !peerRules.IsEmpty)
                peerNames.AddRange(names);
        }

        if (peerNames.Count == 0)
            return null;
        peerNames.Sort(StringComparer.Ordinal);
        return new ServiceRoutes(peerNames.DrainToImmutable(), [.. routes]);
    }

    /// <summary>Returns the routes that the advertisements specify for one address and one peer.</summary>
    /// <param name="endpointCount">
    /// The number of ready endpoints on this node, or null for externalTrafficPolicy Cluster.
    /// </param>
    private IEnumerable<PlannedRoute> GetAddressRoutes(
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
            yield return new PlannedRoute(peer, prefix, prefix == hostPrefix ? policy : policy with { Weight = null });
            if (needsHostRoute)
                yield return new PlannedRoute(peer, hostPrefix, policy);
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

    /// <summary>Adds or removes one request for a route, and merges the policies that remain for its prefix.</summary>
    private void CountRequest(PlannedRoute route, int change)
    {
        requestCounts.Remove(route, out var count);
        var requested = routesByPrefix.Remove(route.Prefix, out var existing) ? existing : [];
        requested.Remove(route);
        if (count + change > 0)
        {
            requestCounts[route] = count + change;
            requested.Add(route);
        }

        if (requested.Count > 0)
            routesByPrefix[route.Prefix] = requested;

        RoutePolicy? merged = null;
        foreach (var other in requested.Where(other => other.Peer == route.Peer))
            merged = merged?.Merge(other.Policy) ?? other.Policy;
        var routes = Current.GetRoutes(route.Peer);
        routes = merged is null ? routes.Remove(route.Prefix) : routes.SetItem(route.Prefix, merged);
        Current = Current with { RoutesByPeer = Current.RoutesByPeer.SetItem(route.Peer, routes) };
    }
}

/// <summary>The routes of one Service, and the sorted names of the BGPPeers that receive them.</summary>
internal sealed record ServiceRoutes(ValueArray<string> Peers, ValueArray<PlannedRoute> Routes);

/// <summary>A route that one advertisement requests for one peer.</summary>
internal sealed record PlannedRoute(string Peer, Prefix Prefix, RoutePolicy Policy);
