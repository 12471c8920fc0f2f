namespace Clarion.Bgp.Routes;

/// <summary>An address of one of the node's interfaces.</summary>
/// <param name="Subnet">The directly connected subnet. On a point-to-point link, this is the remote address.</param>
public sealed record LocalAddress(string Interface, IpAddress Address, Prefix Subnet)
{
    /// <summary>Whether the address is deprecated, temporary (RFC 8981) or tentative (RFC 4862).</summary>
    public bool IsTransient { get; init; }

    /// <summary>Whether this is an IPv4 address that was added to a subnet in which the interface had one.</summary>
    public bool IsSecondary { get; init; }

    /// <summary>Whether the address has a limited lifetime, as addresses from DHCP and SLAAC do.</summary>
    public bool IsLeased { get; init; }

    /// <summary>Whether the address is a /32 or /128 without a connected subnet.</summary>
    internal bool IsHostOnly => Subnet == Prefix.Create(Address, Address.BitCount);
}

/// <summary>
/// Chooses among a node's addresses for the source address, the next hop and the BGP Identifier. It avoids addresses
/// that can expire or move to another node, such as the virtual IPs of keepalived and kube-vip.
/// </summary>
/// <param name="addresses">The addresses of the node's interfaces, in the kernel's order.</param>
/// <param name="internalIps">The InternalIP entries of the Node's <c>status.addresses</c>.</param>
public sealed class LocalAddresses(ImmutableArray<LocalAddress> addresses, ImmutableArray<IpAddress> internalIps)
{
    /// <summary>Returns whether an address is assigned to one of the node's interfaces.</summary>
    public bool Contains(IpAddress address) => addresses.Any(entry => entry.Address == address);

    /// <summary>Returns whether an address is assigned to this node but is transient or floating.</summary>
    public bool IsUnstable(IpAddress address) =>
        Contains(address) && !addresses.Any(entry => entry.Address == address && IsStable(entry));

    /// <summary>
    /// Returns whether an address is in a subnet of the interface that has a session's local address.
    /// </summary>
    public bool IsOnLink(IpAddress address, IpAddress sessionAddress) => address.IsLinkLocal
        || GetLink(sessionAddress).Any(entry => entry.Subnet.Contains(address));

    /// <summary>
    /// Returns the best stable address of a family on an interface: the InternalIP, then the current choice, then the
    /// first one. Returns null if the interface has none.
    /// </summary>
    /// <param name="current">The address in use. It is kept because an address that is added later may float.</param>
    public IpAddress? SelectOnInterface(string interfaceName, IpFamily family, IpAddress? current) => SelectBest(
        addresses.Where(entry => entry.Interface == interfaceName && entry.Address.Family == family), current);

    /// <summary>
    /// Returns the source address for a session with a peer. This is the kernel's choice unless that address is
    /// unstable, because routers are configured with the source address.
    /// </summary>
    public IpAddress SelectSource(IpAddress kernelChoice, IpAddress peer) =>
        IsUnstable(kernelChoice) ? SelectEquivalent(kernelChoice, peer) : kernelChoice;

    /// <summary>
    /// Returns the source address that an interface provides for a session with a peer, or null if it has none.
    /// </summary>
    public IpAddress? SelectSource(string interfaceName, IpAddress peer)
    {
        var first = addresses.FirstOrDefault(
            entry => entry.Interface == interfaceName && entry.Address.Family == peer.Family && IsGlobal(entry));
        return first is null ? null : SelectSource(first.Address, peer);
    }

    /// <summary>Returns the default next hop for routes of a family, or null if the node has no suitable one.</summary>
    /// <param name="sessionAddress">The local address of the session.</param>
    /// <param name="current">The next hop that is in use, or null.</param>
    public IpAddress? SelectNextHop(IpFamily family, IpAddress sessionAddress, IpAddress peer, IpAddress? current)
    {
        // The session's address is the only one that a multihop peer is known to reach.
        var isPeerOnLink = IsOnLink(peer, sessionAddress);
        if (family == sessionAddress.Family)
            return isPeerOnLink ? SelectEquivalent(sessionAddress, peer) : sessionAddress;
        var link = GetLink(sessionAddress).Where(entry => entry.Address.Family == family).ToList();
        // A multihop peer resolves the next hop through its routing table, so the interface does not matter.
        var routed = addresses.Where(
            entry => !isPeerOnLink && entry.Address.Family == family && internalIps.Contains(entry.Address));
        // An address that looks unstable is better than no route.
        return SelectBest(link, current) ?? SelectBest(routed, current) ?? link.Find(IsGlobal)?.Address;
    }

    /// <summary>
    /// Returns the best address that the peer reaches in the same way as the given one, or the given address if there
    /// is no better one.
    /// </summary>
    private IpAddress SelectEquivalent(IpAddress address, IpAddress peer)
    {
        if (address.IsLinkLocal || address.IsLoopback)
            return address;
        var link = GetLink(address).Where(entry => entry.Address.Family == address.Family).ToList();
        var peerOrSelf = link.Exists(entry => entry.Subnet.Contains(peer)) ? peer : address;
        var subnets = link.Select(entry => entry.Subnet).Where(subnet => subnet.Contains(peerOrSelf)).ToList();
        var inSameSubnet = link.Where(entry => subnets.Exists(subnet => subnet.Contains(entry.Address)));
        return SelectBest(inSameSubnet, address) ?? (IsUnstable(address) ? SelectBest(link, null) : null) ?? address;
    }

    private IpAddress? SelectBest(IEnumerable<LocalAddress> candidates, IpAddress? current) => candidates
        .Where(entry => IsGlobal(entry) && IsStable(entry))
        .OrderByDescending(entry => internalIps.Contains(entry.Address))
        .ThenByDescending(entry => entry.Address == current)
        .FirstOrDefault()?.Address;

    private IEnumerable<LocalAddress> GetLink(IpAddress address)
    {
        // Every interface may have the same link-local address, and kube-proxy copies addresses to kube-ipvs0. The
        // first entry belongs to the oldest interface.
        var interfaceName = addresses.FirstOrDefault(entry => entry.Address == address)?.Interface;
        return addresses.Where(entry => entry.Interface == interfaceName);
    }

    private bool IsStable(LocalAddress entry) => !entry.IsTransient && !IsFloating(entry);

    /// <summary>
    /// Recognizes virtual IPs, which are added to a working interface as a /32, a /128 or a secondary address. A
    /// host-only address is ordinary if it comes from DHCP or if its interface has no subnet, as on a loopback.
    /// </summary>
    private bool IsFloating(LocalAddress entry)
    {
        var isInternalIp = internalIps.Contains(entry.Address);
        if (!entry.IsHostOnly)
            return entry.IsSecondary && !isInternalIp;
        if (entry.IsLeased)
            return false;
        // The kubelet can pick a virtual IP as the InternalIP. That IP is then in the subnet of the real address.
        return addresses.Any(other => other.Interface == entry.Interface && IsGlobal(other) && !other.IsHostOnly
            && (!isInternalIp || other.Subnet.Contains(entry.Address)));
    }

    private static bool IsGlobal(LocalAddress entry) => entry.Address is { IsUnicast: true, IsLinkLocal: false };
}
