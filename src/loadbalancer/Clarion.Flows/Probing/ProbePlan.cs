using Clarion.Flows.Planning;

namespace Clarion.Flows.Probing;

/// <summary>Describes which paths a node probes in one IP family, and whose probes it acknowledges.</summary>
/// <param name="Address">The node's InternalIP.</param>
/// <param name="LoadBalancerIp">The destination of the probes: any IP of a Service with stable flows.</param>
/// <param name="Peers">The addresses of all nodes that may forward packets to this node.</param>
/// <param name="DatagramPods">
/// Some of the node's pods that receive IPv4 datagrams. The MTU of the routes to them is the node's pod MTU.
/// </param>
public sealed record ProbePlan(
    IpAddress Address, IpAddress LoadBalancerIp, IReadOnlySet<IpAddress> Peers, IReadOnlyList<ProbeTarget> Targets,
    IReadOnlyList<IpAddress> DatagramPods)
{
    /// <summary>The maximum number of <see cref="DatagramPods"/>. A node's pods nearly always share one MTU.</summary>
    private const int MaxDatagramPods = 8;

    /// <summary>
    /// The source address of each <see cref="ProbeKind.Reply"/>: the IP of a Service with pods on this node. It is
    /// <c>null</c> if there is none, or if replies to clients may leave through another interface than acks do.
    /// </summary>
    public IpAddress? ReplySource { get; init; }

    /// <summary>
    /// The peers that get a <see cref="ProbeKind.Reply"/>, which are those on the same link. A firewall between subnets
    /// may allow only node addresses to reach a node, although it allows replies to clients.
    /// </summary>
    public IReadOnlySet<IpAddress> ReplyPeers { get; init; } = new HashSet<IpAddress>();

    /// <summary>Creates the plan, or returns <c>null</c> if the node has no flow rules in the IP family.</summary>
    public static ProbePlan? Create(
        NodeFlowNetwork node, IEnumerable<FlowPlan> plans, IReadOnlyList<ProbeTarget> targets)
    {
        var ports = node.GetPorts(plans).Select(entry => entry.Planned.Port).ToList();
        if (ports.Count == 0)
            return null;

        var pods = ports.Where(port => port is { Protocol: IpProtocol.Udp, Address.Family: IpFamily.IPv4 })
            .SelectMany(port => port.Endpoints)
            .Where(endpoint => endpoint.Node == node.Name && endpoint.IsReady)
            .Select(endpoint => endpoint.Address).OfType<IpAddress>().Distinct().Take(MaxDatagramPods);
        var localPort = ports.Find(port => port.Endpoints.Any(endpoint => endpoint.Node == node.Name));
        return new ProbePlan(node.Address, ports[0].Address, node.Peers.ToHashSet(), targets, [.. pods])
        {
            ReplySource = node.Uplinks.Count == 1 ? localPort?.Address : null,
            ReplyPeers = node.Peers.Where(peer => !node.NeedsTunnel(peer)).ToHashSet(),
        };
    }
}

/// <summary>A carrier whose path is probed. All sizes are those of IP packets, in bytes.</summary>
/// <param name="InitialStatus">The status until the first probe result, such as that of the previous speaker.</param>
/// <param name="SegmentBytes">The size of the largest TCP segment that is forwarded to the carrier.</param>
/// <param name="DatagramBytes">The size of the largest datagram that is forwarded without being fragmented.</param>
/// <param name="ClientMtu">The size of the largest packet that clients can send to this node.</param>
public sealed record ProbeTarget(
    IpAddress Address, PathStatus InitialStatus, int SegmentBytes, int DatagramBytes, int ClientMtu)
{
    /// <summary>Whether the carrier's speaker pod is ready. Otherwise, missing acks are expected.</summary>
    public bool HasReadySpeaker { get; init; } = true;

    /// <summary>Creates a target with the packet sizes that the node's rules can forward to it.</summary>
    /// <param name="routeMtu">The MTU of the kernel's route to the carrier.</param>
    public static ProbeTarget Create(NodeFlowNetwork node, IpAddress address, int routeMtu)
    {
        var clientMtu = Math.Min(node.ClientMtu, ProbeFrame.MaxPacketBytes);
        var isTunneled = node.NeedsTunnel(address);
        var datagramBytes = Math.Min(clientMtu, isTunneled ? node.TunnelMtu : routeMtu);
        var segmentBytes = isTunneled ? Math.Min(datagramBytes, node.TunnelSegmentBytes) : datagramBytes;
        return new ProbeTarget(address, node.GetPath(address), segmentBytes, datagramBytes, clientMtu);
    }
}
