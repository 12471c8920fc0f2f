namespace Clarion.Bgp.Messages;

/// <summary>
/// Maps the supported IP families to and from AFI and SAFI numbers (RFC 4760). Other families are ignored.
/// </summary>
internal static class AddressFamilies
{
    /// <summary>The unicast SAFI, which is the only supported one.</summary>
    public const byte Unicast = 1;

    public static ushort ToAfi(this IpFamily family) => family == IpFamily.IPv4 ? (ushort)1 : (ushort)2;

    /// <returns>The IP family, or null if the AFI or SAFI is not supported.</returns>
    public static IpFamily? Find(ushort afi, byte safi) => (afi, safi) switch
    {
        (1, Unicast) => IpFamily.IPv4,
        (2, Unicast) => IpFamily.IPv6,
        _ => null,
    };
}
