namespace Clarion.Bgp.Messages;

/// <summary>
/// The capabilities that a BGP speaker advertises in its OPEN message (RFC 5492). Unknown capabilities are ignored.
/// </summary>
internal sealed record Capabilities
{
    /// <summary>The empty set, which is sent to peers that do not support capability advertisement.</summary>
    public static readonly Capabilities None = new();

    /// <summary>The supported families that the speaker lists in Multiprotocol capabilities (RFC 4760).</summary>
    public ImmutableArray<IpFamily> Families { get; init; } = [];

    /// <summary>Whether the speaker sent any Multiprotocol capability, even for an unsupported family.</summary>
    public bool SupportsMultiprotocol { get; init; }

    /// <summary>
    /// The families that the speaker accepts. Without a Multiprotocol capability, that is IPv4 only (RFC 4760).
    /// </summary>
    public ImmutableArray<IpFamily> EffectiveFamilies => SupportsMultiprotocol ? Families : [IpFamily.IPv4];

    /// <summary>
    /// The four-octet AS number (RFC 6793), or null if the speaker supports only two-octet AS numbers.
    /// </summary>
    public Asn? FourOctetAsn { get; init; }

    /// <summary>Whether the speaker resends its routes on request (Route Refresh, RFC 2918).</summary>
    public bool SupportsRouteRefresh { get; init; }

    /// <summary>
    /// Whether the speaker marks the beginning and end of a route refresh (Enhanced Route Refresh, RFC 7313).
    /// </summary>
    public bool SupportsEnhancedRouteRefresh { get; init; }

    /// <summary>Whether the speaker accepts messages longer than 4,096 bytes (Extended Message, RFC 8654).</summary>
    public bool SupportsExtendedMessages { get; init; }

    /// <summary>Whether the speaker accepts IPv4 routes with an IPv6 next hop (Extended Next Hop, RFC 8950).</summary>
    public bool SupportsExtendedNextHop { get; init; }

    /// <summary>
    /// The Graceful Restart capability (RFC 4724), or null if the speaker discards routes when a session ends.
    /// </summary>
    public GracefulRestart? GracefulRestart { get; init; }

    /// <summary>
    /// Parses one Capabilities optional parameter and adds its contents to the capabilities parsed so far.
    /// </summary>
    public static Capabilities Read(ReadOnlySpan<byte> parameter, Capabilities capabilities)
    {
        var reader = new WireReader(parameter);
        while (!reader.IsEmpty)
        {
            var code = (CapabilityCode)reader.ReadByte();
            var value = reader.ReadBytes(reader.ReadByte());
            // Ignore a truncated capability, like an unknown one.
            if (!reader.IsTruncated)
                capabilities = capabilities.WithCapability(code, new WireReader(value));
        }

        return capabilities;
    }

    /// <summary>Writes all capabilities as the value of a single optional parameter.</summary>
    public void Write(ref BgpWriter writer)
    {
        foreach (var family in Families)
        {
            WriteHeader(ref writer, CapabilityCode.Multiprotocol, 4);
            writer.WriteUInt16(family.ToAfi());
            writer.WriteUInt16(AddressFamilies.Unicast);
        }

        if (SupportsExtendedNextHop)
        {
            WriteHeader(ref writer, CapabilityCode.ExtendedNextHop, 6);
            writer.WriteUInt16(IpFamily.IPv4.ToAfi());
            writer.WriteUInt16(AddressFamilies.Unicast);
            writer.WriteUInt16(IpFamily.IPv6.ToAfi());
        }

        if (SupportsRouteRefresh)
            WriteHeader(ref writer, CapabilityCode.RouteRefresh, 0);
        if (SupportsEnhancedRouteRefresh)
            WriteHeader(ref writer, CapabilityCode.EnhancedRouteRefresh, 0);
        if (SupportsExtendedMessages)
            WriteHeader(ref writer, CapabilityCode.ExtendedMessage, 0);
        if (FourOctetAsn is { } asn)
        {
            WriteHeader(ref writer, CapabilityCode.FourOctetAsn, 4);
            writer.WriteUInt32(asn.Value);
        }

        GracefulRestart?.Write(ref writer);
    }

    internal static void WriteHeader(ref BgpWriter writer, CapabilityCode code, int length)
    {
        writer.WriteByte((byte)code);
        writer.WriteByte((byte)length);
    }

    private Capabilities WithCapability(CapabilityCode code, WireReader value) => (code, value.Length) switch
    {
        (CapabilityCode.Multiprotocol, 4) => WithFamily(value.ReadUInt16(), value.ReadUInt16()),
        (CapabilityCode.RouteRefresh, _) => this with { SupportsRouteRefresh = true },
        (CapabilityCode.ExtendedNextHop, _) => this with { SupportsExtendedNextHop = ListsIpv6NextHopForIpv4(value) },
        (CapabilityCode.ExtendedMessage, _) => this with { SupportsExtendedMessages = true },
        (CapabilityCode.GracefulRestart, >= 2) => this with { GracefulRestart = GracefulRestart.Read(value) },
        (CapabilityCode.FourOctetAsn, 4) => this with { FourOctetAsn = new Asn(value.ReadUInt32()) },
        (CapabilityCode.EnhancedRouteRefresh, _) => this with { SupportsEnhancedRouteRefresh = true },
        _ => this,
    };

    private Capabilities WithFamily(ushort afi, ushort safi)
    {
        var families = Families;
        if (AddressFamilies.Find(afi, (byte)safi) is { } family && !families.Contains(family))
            families = families.Add(family);
        return this with { SupportsMultiprotocol = true, Families = families };
    }

    private static bool ListsIpv6NextHopForIpv4(WireReader value)
    {
        while (value.Length >= 6)
        {
            var family = AddressFamilies.Find(value.ReadUInt16(), (byte)value.ReadUInt16());
            var nextHopAfi = value.ReadUInt16();
            if (family == IpFamily.IPv4 && nextHopAfi == IpFamily.IPv6.ToAfi())
                return true;
        }

        return false;
    }
}

/// <summary>The Graceful Restart capability (RFC 4724, section 3).</summary>
/// <param name="IsRestarting">
/// The Restart State bit: the speaker has restarted and is about to resend its routes.
/// </param>
/// <param name="RestartTimeSeconds">
/// How long the peer retains the speaker's routes during a restart, from 0 to 4095.
/// </param>
internal sealed record GracefulRestart(bool IsRestarting, int RestartTimeSeconds)
{
    private const int RestartingBit = 0x8000;
    private const byte ForwardingBit = 0x80;

    /// <summary>
    /// The families that the peer should keep routes for during a restart. This is safe because the kernel keeps
    /// forwarding. If the list is empty, the speaker acts only as a helper, which retains the routes of restarting
    /// peers.
    /// </summary>
    public ValueArray<IpFamily> Families { get; init; } = [];

    public static GracefulRestart Read(WireReader value)
    {
        var flagsAndTime = value.ReadUInt16();
        ImmutableArray<IpFamily> families = [];
        while (value.Length >= 4)
        {
            if (AddressFamilies.Find(value.ReadUInt16(), value.ReadByte()) is { } family && !families.Contains(family))
                families = families.Add(family);
            // Skip the flags of the family.
            value.ReadByte();
        }

        return new GracefulRestart((flagsAndTime & RestartingBit) != 0, flagsAndTime & 0xfff) { Families = families };
    }

    public void Write(ref BgpWriter writer)
    {
        Capabilities.WriteHeader(ref writer, CapabilityCode.GracefulRestart, 2 + (4 * Families.Length));
        writer.WriteUInt16(RestartTimeSeconds | (IsRestarting ? RestartingBit : 0));
        foreach (var family in Families)
        {
            writer.WriteUInt16(family.ToAfi());
            writer.WriteByte(AddressFamilies.Unicast);
            writer.WriteByte(ForwardingBit);
        }
    }
}

/// <summary>The capability codes assigned by IANA.</summary>
internal enum CapabilityCode : byte
{
    Multiprotocol = 1,
    RouteRefresh = 2,
    ExtendedNextHop = 5,
    ExtendedMessage = 6,
    GracefulRestart = 64,
    FourOctetAsn = 65,
    EnhancedRouteRefresh = 70,
}
