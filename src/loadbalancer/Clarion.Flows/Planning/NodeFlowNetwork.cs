namespace Clarion.Flows.Planning;

/// <summary>Describes a node's network connectivity in one IP family.</summary>
/// <param name="Subnet">The subnet of the node's address. Nodes outside it are reached through VXLAN tunnels.</param>
/// <param name="Peers">The addresses of all nodes that may forward packets to this node.</param>
/// <param name="Uplinks">
/// The interfaces that receive packets from clients and other nodes. The flow rules ignore packets from pods.
/// </param>
public sealed record NodeFlowNetwork(
    NodeName Name,
    IpAddress Address,
    Prefix Subnet,
    IReadOnlyList<IpAddress> Peers,
    IReadOnlyList<InterfaceIndex> Uplinks)
{
    /// <summary>The UDP port of the VXLAN tunnels, one above the default gossip port.</summary>
    public const ushort TunnelPort = 7947;

    private const int EthernetMtu = 1500;

    /// <summary>The lowest MTU that IPv6 allows (RFC 8200, section 5).</summary>
    private const int MinIPv6Mtu = 1280;

    /// <summary>The bytes that a tunnel over IPv6 adds: the IPv6, UDP, VXLAN and Ethernet headers.</summary>
    private const int TunnelOverhead = 70;

    /// <summary>The bytes of the IP and TCP headers, without options.</summary>
    private const int IPv4SegmentOverhead = 40, IPv6SegmentOverhead = 60;

    /// <summary>
    /// Whether the node's address is on an Ethernet interface. A layer 3 link, such as WireGuard, selects the peer by
    /// the destination IP, so it cannot carry a client's packet to a given node without a tunnel.
    /// </summary>
    public bool IsEthernet { get; init; } = true;

    /// <summary>The MTU of the interface that has the node's address, in bytes.</summary>
    public int Mtu { get; init; } = EthernetMtu;

    /// <summary>The highest MTU of the <see cref="Uplinks"/>, in bytes.</summary>
    public int ClientMtu { get; init; } = EthernetMtu;

    /// <summary>The probe results by carrier address.</summary>
    public IReadOnlyDictionary<IpAddress, PathStatus> Paths { get; init; } = new Dictionary<IpAddress, PathStatus>();

    /// <summary>
    /// The MTU of the tunnel interfaces in bytes. The kernel fragments outer IPv4 packets but not outer IPv6 packets.
    /// IPv6 therefore needs a low MTU, which clients learn through path MTU discovery.
    /// </summary>
    public int TunnelMtu => Address.Family == IpFamily.IPv4 ? 9000 : UnfragmentedTunnelBytes;

    /// <summary>The TCP MSS with which a segment of either IP family fits a tunnel without fragmentation.</summary>
    public ushort TunnelMss => (ushort)(UnfragmentedTunnelBytes - IPv6SegmentOverhead);

    /// <summary>The size in bytes of an IP packet that holds a segment of <see cref="TunnelMss"/>.</summary>
    public int TunnelSegmentBytes =>
        TunnelMss + (Address.Family == IpFamily.IPv4 ? IPv4SegmentOverhead : IPv6SegmentOverhead);

    /// <summary>
    /// The tunnel interface for each address from <see cref="GetTunnelEndpoints"/>. Empty until the tunnels are
    /// created.
    /// </summary>
    public IReadOnlyDictionary<IpAddress, InterfaceIndex> Tunnels { get; init; } =
        new Dictionary<IpAddress, InterfaceIndex>();

    /// <summary>
    /// The Linux bridge that has the node's address, or <c>null</c> if the address is not on a bridge.
    /// </summary>
    public Bridge? Bridge { get; init; }

    /// <summary>Jumbo frames are not relied on, because the routers between subnets often lack them.</summary>
    private int UnfragmentedTunnelBytes => Math.Max(MinIPv6Mtu, Math.Min(Mtu, EthernetMtu) - TunnelOverhead);

    /// <summary>
    /// Returns the next hop inside a tunnel. Each tunnel has a single remote end, so all tunnels can use the same
    /// link-local address.
    /// </summary>
    public static IpAddress GetTunnelNextHop(IpFamily family) =>
        IpAddress.ParseOrThrow(family == IpFamily.IPv4 ? "169.254.79.47" : "fe80::7947");

    /// <summary>Returns the status of the path to a carrier. This node has no entry, and needs no probe.</summary>
    public PathStatus GetPath(IpAddress carrier) =>
        Paths.GetValueOrDefault(carrier, new PathStatus(PathState.Verified));

    /// <summary>Returns whether packets for another node must go through a tunnel.</summary>
    public bool NeedsTunnel(IpAddress peer) => peer != Address && !(IsEthernet && Subnet.Contains(peer));

    /// <summary>Returns the ports in this IP family of the plans that are active on this node.</summary>
    public IEnumerable<(FlowPlan Plan, PlannedPort Planned)> GetPorts(IEnumerable<FlowPlan> plans) =>
        plans.Where(plan => plan.IsActiveOn(Name))
            .SelectMany(plan => plan.Ports, (plan, planned) => (Plan: plan, Planned: planned))
            .Where(entry => entry.Planned.Port.Address.Family == Address.Family);

    /// <summary>Returns each carrier of those ports once, except this node.</summary>
    public IEnumerable<Carrier> GetOtherCarriers(IEnumerable<FlowPlan> plans) =>
        GetPorts(plans).SelectMany(entry => entry.Planned.Slots.Carriers)
            .Where(carrier => carrier.Node != Name).DistinctBy(carrier => carrier.Address);

    /// <summary>
    /// Returns the addresses that need a tunnel interface: this node's own address (for receiving) and the addresses of
    /// the carriers that need a tunnel. The list is empty if there are no carriers or if no peer needs a tunnel.
    /// </summary>
    public IReadOnlyList<IpAddress> GetTunnelEndpoints(IReadOnlyList<FlowPlan> plans)
    {
        if (!GetPorts(plans).Any() || !Peers.Any(NeedsTunnel))
            return [];

        return [Address, .. GetOtherCarriers(plans).Select(carrier => carrier.Address).Where(NeedsTunnel)];
    }
}

/// <summary>A Linux bridge interface and its MAC address.</summary>
public sealed record Bridge(InterfaceIndex Interface, MacAddress Mac);
