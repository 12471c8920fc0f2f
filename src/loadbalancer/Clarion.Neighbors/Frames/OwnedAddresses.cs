namespace Clarion.Neighbors.Frames;

/// <summary>The immutable set of addresses that one interface answers ARP and NDP requests for.</summary>
/// <param name="mac">
/// The MAC address of the interface. It is the source of each reply and the address that the reply advertises.
/// </param>
/// <param name="contains">Returns whether the set has an IPv4 or IPv6 address. It must not allocate.</param>
public sealed class OwnedAddresses(MacAddress mac, Func<IpAddress, bool> contains)
{
    /// <summary>Creates a set from a copy of the addresses.</summary>
    public OwnedAddresses(MacAddress mac, IEnumerable<IpAddress> addresses)
        : this(mac, addresses.ToHashSet().Contains)
    {
    }

    public MacAddress Mac => mac;

    public bool Contains(IpAddress address) => contains(address);
}
