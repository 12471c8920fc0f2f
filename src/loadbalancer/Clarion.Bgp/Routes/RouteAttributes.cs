namespace Clarion.Bgp.Routes;

/// <summary>
/// The path attributes of an advertised route. Routers use ECMP (equal-cost multipath) only across routes with
/// equivalent attributes, so all nodes must advertise the same values. ORIGIN is therefore always IGP.
/// </summary>
/// <param name="NextHop">The next hop. An IPv4 route may have an IPv6 next hop (RFC 8950).</param>
public sealed record RouteAttributes(IpAddress NextHop)
{
    /// <summary>
    /// The AS_PATH as a single AS_SEQUENCE of at most 255 entries, nearest AS first. It is empty for iBGP peers.
    /// </summary>
    public ValueArray<Asn> AsPath { get; init; } = [];

    /// <summary>The MULTI_EXIT_DISC attribute. Routers prefer lower values.</summary>
    public uint? Med { get; init; }

    /// <summary>The LOCAL_PREF attribute, which is sent only to iBGP peers. Routers prefer higher values.</summary>
    public uint? LocalPref { get; init; }

    /// <summary>The standard communities (RFC 1997), sorted.</summary>
    public ValueArray<StandardCommunity> Communities { get; init; } = [];

    /// <summary>The extended communities (RFC 4360), sorted.</summary>
    public ValueArray<ulong> ExtendedCommunities { get; init; } = [];

    /// <summary>The large communities (RFC 8092), sorted.</summary>
    public ValueArray<LargeCommunity> LargeCommunities { get; init; } = [];

    /// <summary>Whether the attributes fit in an UPDATE message. Routes with larger attributes are not sent.</summary>
    public bool FitsInMessage => Update.UpdateWriter.FitsInMessage(this);

    /// <summary>
    /// Creates a link bandwidth extended community, which routers use for weighted ECMP
    /// (draft-ietf-idr-link-bandwidth).
    /// </summary>
    /// <param name="gigabitsPerSecond">
    /// The bandwidth in gigabits per second. Only the ratio between next hops matters.
    /// </param>
    public static ulong CreateLinkBandwidthCommunity(Asn asn, int gigabitsPerSecond)
    {
        var bytesPerSecond = gigabitsPerSecond * 125e6f;
        return (0x4004ul << 48) | ((ulong)asn.TwoOctetValue << 32) | BitConverter.SingleToUInt32Bits(bytesPerSecond);
    }

    /// <summary>
    /// Returns the gigabits per second in a link bandwidth community, or null for another extended community.
    /// </summary>
    public static long? ReadLinkBandwidth(ulong community) => community >> 48 == 0x4004
        ? (long)Math.Round(BitConverter.UInt32BitsToSingle((uint)community) / 125e6)
        : null;
}
