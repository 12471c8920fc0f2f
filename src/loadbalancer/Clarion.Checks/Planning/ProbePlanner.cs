using Clarion.Checks.Probes;

namespace Clarion.Checks.Planning;

/// <summary>
/// Chooses the nodes and interfaces from which an IP is probed. Each method returns the alternatives in order of
/// preference, and the caller tries the next one only if a result is inconclusive.
/// </summary>
public sealed class ProbePlanner(CheckTarget target, IReadOnlyList<CheckNode> nodes)
{
    /// <summary>The maximum number of routers that are probed for one IP. It covers two redundant pairs.</summary>
    private const int MaxRouters = 4;

    /// <summary>Whether any node has an interface in the IP's subnet.</summary>
    public bool IsOnNodeSubnet => nodes.Any(node => node.Interfaces.Any(link => link.IsOnLink(target.Address)));

    /// <summary>
    /// Returns the origins for ARP or NDP, on nodes other than the owner. If any node is on the IP's subnet, clients
    /// are there too, so no other network qualifies. Otherwise, the owner's networks are used.
    /// </summary>
    public IReadOnlyList<ProbeOrigin> GetNeighborOrigins()
    {
        var origins = GetOrigins(node => !target.Owners.Any(owner => owner.Node == node));
        if (IsOnNodeSubnet)
            return [.. origins.Where(origin => origin.Interface.IsOnLink(target.Address))];

        var ownerLinks = target.Owners
            .SelectMany(owner => GetInterfaces(owner.Node).Where(link => owner.Interfaces.Contains(link.Name)))
            .ToList();
        return [.. origins.Where(origin => ownerLinks.Exists(link => MayShareLink(origin.Interface, link)))];
    }

    /// <summary>Returns the paths to a MAC address of the owner, starting from the origin that resolved it.</summary>
    public IReadOnlyList<ProbePath> GetOwnerPaths(ProbeOrigin resolver, string owner, MacAddress mac) =>
    [
        .. GetNeighborOrigins()
            .Where(origin => origin == resolver || origin.Interface.SharesSubnetWith(resolver.Interface))
            .OrderByDescending(origin => origin == resolver)
            .Select(origin => new ProbePath(origin, new NextHop.AnnouncingNode(mac), $"node {owner}")),
    ];

    /// <summary>
    /// Returns the paths to a node that advertises the IP over BGP. They lead to the interface on which the router's
    /// traffic arrives: the interface with the route's next hop, or else the interface that faces the peer.
    /// </summary>
    public IReadOnlyList<ProbePath> GetBgpNodePaths(string node)
    {
        var announcements = target.BgpAnnouncements.Where(announcement => announcement.Node == node).ToList();
        var links = GetInterfaces(node);
        var routedLinks = links.Where(link => announcements.Exists(route => route.NextHop is { } hop && link.Has(hop)))
            .Concat(links.Where(link => announcements.Exists(route => route.Peer is { } peer && link.IsOnLink(peer))))
            .Concat(links.Where(link => !link.Gateways.IsEmpty));
        if (routedLinks.FirstOrDefault() is not { } routedLink)
            return [];
        return
        [
            .. GetOrigins(other => other != node).Where(origin => origin.Interface.SharesSubnetWith(routedLink))
                .Select(origin => new ProbePath(origin, new NextHop.AnnouncingNode(routedLink.Mac), $"node {node}")),
        ];
    }

    /// <summary>
    /// Returns the paths for each router: the BGP peers that share a subnet with an origin, or else a gateway. A node
    /// that announces the IP is not an origin, because the router could send the SYN back to that node.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<ProbePath>> GetRouterPaths()
    {
        var origins = GetOrigins(node => !target.IsAnnouncedBy(node));
        var peers = target.BgpAnnouncements.Select(announcement => announcement.Peer).OfType<IpAddress>().Distinct();
        var peerPaths = peers.Order()
            .Select(peer => origins.Where(origin => origin.Interface.IsOnLink(peer))
                .Select(origin => CreateRouterPath(origin, peer)).ToList())
            .Where(paths => paths.Count > 0)
            .Take(MaxRouters)
            .ToList();
        if (peerPaths.Count > 0)
            return peerPaths;

        var gatewayPaths = origins.SelectMany(origin => origin.Interface.Gateways
            .Where(gateway => gateway.Family == target.Address.Family && !IsNodeAddress(gateway))
            .Select(gateway => CreateRouterPath(origin, gateway))).ToList();
        return gatewayPaths.Count > 0 ? [gatewayPaths] : [];
    }

    /// <summary>
    /// Returns the nodes that get full-size echo requests from a path's origin, by address: the announcing node and the
    /// nodes of the endpoints. A SYN-ACK is always small, so only an echo reply shows that a node can send large
    /// packets. A path through a router has no such nodes.
    /// </summary>
    public IReadOnlyDictionary<IpAddress, string> GetEchoTargets(ProbePath path)
    {
        var targets = new Dictionary<IpAddress, string>();
        if (path.NextHop is not NextHop.AnnouncingNode nextHop)
            return targets;
        var announcer = FindNode(nextHop.Mac);
        var candidates = nodes.Where(node => node.Name == announcer || target.HasEndpointOn(node.Name))
            .Where(node => node.Name != path.Origin.Node.Name && !node.NodeAddresses.IsEmpty)
            .OrderByDescending(node => node.Name == announcer)
            .Take(TcpProbeRequest.MaxEchoTargets);
        foreach (var node in candidates)
        {
            var address = node.NodeAddresses.OrderByDescending(path.Origin.Interface.IsOnLink)
                .ThenByDescending(candidate => candidate.Family == target.Address.Family)
                .First();
            targets[address] = node.Name;
        }

        return targets;
    }

    /// <summary>
    /// Returns the addresses of the first announcing node that a client can ping to test the MTU. They have the IP's
    /// family, and addresses in the IP's subnet come first.
    /// </summary>
    public IReadOnlyList<IpAddress> GetAnnouncerAddresses()
    {
        if (nodes.FirstOrDefault(candidate => target.IsAnnouncedBy(candidate.Name)) is not { } node)
            return [];
        return
        [
            .. node.Interfaces.SelectMany(link => link.Addresses).Where(local => local.HasNeighbor(target.Address))
                .Select(local => local.Address)
                .Concat(node.NodeAddresses.Where(address => address.Family == target.Address.Family)),
        ];
    }

    /// <summary>Returns the name of the node that has a MAC address, or null if no node has reported it.</summary>
    public string? FindNode(MacAddress mac) => nodes.FirstOrDefault(
        node => node.Interfaces.Any(link => link.Mac == mac) || node.MemberMacs.Contains(mac))?.Name;

    /// <summary>Returns whether a node has the IP on an interface because it is a floating IP.</summary>
    public bool HasFloatingIp(string node) =>
        !target.LeftoverNodes.Contains(node) && GetInterfaces(node).Any(link => link.Has(target.Address));

    private static ProbePath CreateRouterPath(ProbeOrigin origin, IpAddress router) =>
        new ProbePath(origin, new NextHop.Router(router), $"router {router}");

    /// <summary>Interfaces without an address cannot be matched by subnet, so they are matched by name.</summary>
    private static bool MayShareLink(CheckInterface first, CheckInterface second) => first.SharesSubnetWith(second)
        || (first.Name == second.Name && first.Addresses.All(local => local.Address.IsLinkLocal));

    /// <summary>Returns whether a gateway is another node, as in the routes to that node's pods.</summary>
    private bool IsNodeAddress(IpAddress address) =>
        nodes.Any(node => node.Interfaces.Any(link => link.Has(address)));

    private ImmutableArray<CheckInterface> GetInterfaces(string node) =>
        nodes.FirstOrDefault(candidate => candidate.Name == node)?.Interfaces ?? [];

    /// <summary>
    /// Returns the interfaces of the eligible nodes. Nodes without an endpoint come first: if a SYN is forwarded to the
    /// probing node without masquerading, that node drops it because of its source address. Ties are broken by a hash,
    /// which spreads the probes for many IPs across the speakers.
    /// </summary>
    private List<ProbeOrigin> GetOrigins(Func<string, bool> isEligible) =>
    [
        .. nodes.Where(node => node.CanProbe && isEligible(node.Name))
            .SelectMany(node => node.Interfaces.Select(link => new ProbeOrigin(node, link)))
            .OrderBy(origin => origin.FindSource(target) is null)
            .ThenBy(origin => target.HasEndpointOn(origin.Node.Name))
            .ThenBy(origin => StableHash.Compute($"{origin.Node.Name} {target.Address}")),
    ];
}
