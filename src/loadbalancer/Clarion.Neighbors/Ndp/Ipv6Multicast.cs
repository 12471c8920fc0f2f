namespace Clarion.Neighbors.Ndp;

/// <summary>The IPv6 multicast addresses that Neighbor Discovery uses, and their Ethernet mapping.</summary>
public static class Ipv6Multicast
{
    /// <summary>The link-local all-nodes address ff02::1 (RFC 4291, section 2.7.1).</summary>
    public static readonly IpAddress AllNodes = new(IpFamily.IPv6, new UInt128(0xff02_0000_0000_0000, 1));

    private static readonly UInt128 SolicitedNodePrefix = new(0xff02_0000_0000_0000, 0x0000_0001_ff00_0000);

    /// <summary>
    /// Returns the solicited-node multicast address: the prefix ff02::1:ff00:0/104 followed by the low 24 bits of the
    /// address (RFC 4291, section 2.7.1).
    /// </summary>
    public static IpAddress GetSolicitedNodeAddress(IpAddress address) =>
        new IpAddress(IpFamily.IPv6, SolicitedNodePrefix | (address.Value & 0xff_ffff));

    public static bool IsMulticast(IpAddress address) =>
        address.Family == IpFamily.IPv6 && address.Value >> 120 == 0xff;

    /// <summary>
    /// Returns the MAC address of a multicast group: 33:33 followed by the low 32 bits of the group address (RFC 2464,
    /// section 7).
    /// </summary>
    public static MacAddress ToMacAddress(IpAddress group) =>
        new MacAddress(0x3333_0000_0000 | (ulong)(group.Value & 0xffff_ffff));
}
