namespace Clarion.Checks.Planning;

/// <summary>A node whose speaker has reported its interfaces.</summary>
/// <param name="NodeAddresses">The addresses in the Node's <c>status.addresses</c>.</param>
public sealed record CheckNode(
    string Name, ImmutableArray<IpAddress> NodeAddresses, ImmutableArray<CheckInterface> Interfaces)
{
    /// <summary>Whether a speaker is running on the node, so that the node can send probes.</summary>
    public bool CanProbe { get; init; } = true;

    /// <summary>The MAC addresses of the members of the node's bonds.</summary>
    public ImmutableArray<MacAddress> MemberMacs { get; init; } = [];
}

/// <summary>An Ethernet interface that has a carrier.</summary>
/// <param name="Gateways">The gateways of the node's routes through this interface.</param>
public sealed record CheckInterface(
    string Name, MacAddress Mac, ImmutableArray<SubnetAddress> Addresses, ImmutableArray<IpAddress> Gateways)
{
    /// <summary>Returns whether an address is in one of the interface's subnets.</summary>
    public bool IsOnLink(IpAddress address) => Addresses.Any(local => local.HasNeighbor(address));

    /// <summary>
    /// Returns whether an interface of another node is on the same subnet. Bridges such as docker0 have the same
    /// address on every node, and are not connected to each other.
    /// </summary>
    public bool SharesSubnetWith(CheckInterface other) =>
        other.Addresses.Any(remote => IsOnLink(remote.Address) && !Has(remote.Address));

    /// <summary>Returns whether an address is assigned to the interface.</summary>
    public bool Has(IpAddress address) => Addresses.Any(local => local.Address == address);
}

/// <summary>An address of an interface, with its subnet.</summary>
public readonly record struct SubnetAddress(IpAddress Address, Prefix Subnet)
{
    /// <summary>
    /// Returns whether another address is in the subnet. The link-local prefix does not count, because every link has
    /// it.
    /// </summary>
    public bool HasNeighbor(IpAddress other) => other != Address && !Address.IsLinkLocal && Subnet.Contains(other);
}
