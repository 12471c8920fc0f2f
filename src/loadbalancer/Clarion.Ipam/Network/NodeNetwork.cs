using Clarion.Model.Hosts;

namespace Clarion.Ipam.Network;

/// <summary>The facts from the report of one node's speaker that matter for allocation.</summary>
public sealed record NodeNetwork
{
    /// <summary>The facts of a node without a report.</summary>
    public static readonly NodeNetwork Unknown = new();

    /// <summary>Gets the node's gateways, its interface addresses and the addresses that its subnets reserve.</summary>
    public ImmutableArray<HostAddress> Hosts { get; init; } = [];

    /// <summary>Gets the addresses that the node announces, over layer 2 or BGP.</summary>
    public ImmutableArray<IpRange> Announced { get; init; } = [];

    /// <summary>
    /// Gets the load balancer IPs for which a host outside the cluster replies. Proxy ARP routers do not count.
    /// </summary>
    public ImmutableArray<IpAddress> Conflicts { get; init; } = [];
}
