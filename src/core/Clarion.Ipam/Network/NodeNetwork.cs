using Clarion.Model.Hosts;

namespace Clarion.Ipam.Network;

/// <summary>The facts from the report of one node's speaker that matter for allocation.</summary>
public sealed record NodeNetwork
{
    /// <summary>The facts of a node without a report.</summary>
    public static readonly NodeNetwork Unknown = new();

    /// <summary>
    /// Gets the gateways of the node's routes. They are never assigned, because kube-proxy would capture the nodes'
    /// own traffic to the gateway. A Service keeps one that clients may already be using, unless another host has it.
    /// </summary>
    public ImmutableArray<HostAddress> Gateways { get; init; } = [];

    /// <summary>
    /// Gets the node's addresses that have a subnet, and the network, broadcast and subnet-router anycast addresses of
    /// those subnets. They are never assigned, but a Service keeps one that clients may already be using.
    /// </summary>
    public ImmutableArray<HostAddress> SubnetAddresses { get; init; } = [];

    /// <summary>
    /// Gets the node's /32 and /128 addresses. They are never chosen automatically. A Service can still request or
    /// regain one, because some proxies and load balancers add the addresses of Services to an interface.
    /// </summary>
    public ImmutableArray<IpAddress> SingleAddresses { get; init; } = [];

    /// <summary>Gets the addresses that the node announces, over layer 2 or BGP.</summary>
    public ImmutableArray<IpRange> Announced { get; init; } = [];

    /// <summary>
    /// Gets the load balancer IPs for which a host outside the cluster replies. Proxy ARP routers do not count.
    /// </summary>
    public ImmutableArray<IpAddress> Conflicts { get; init; } = [];
}
