using Clarion.Bgp.Messages;

namespace Clarion.Bgp.Update;

/// <summary>
/// A parsed and validated UPDATE message (RFC 4271, section 6.3, and RFC 7606). Parsing allocates only for an error
/// that resets the session.
/// </summary>
internal ref struct ReceivedUpdate
{
    private ulong seenAttributes;

    /// <summary>The handling required by the most severe error in the message.</summary>
    public ErrorHandling Handling { get; private set; }

    /// <summary>The NOTIFICATION to send if the session must be reset; otherwise, null.</summary>
    public Notification? Error { get; private set; }

    /// <summary>The Withdrawn Routes field, which holds IPv4 prefixes in NLRI encoding.</summary>
    public ReadOnlySpan<byte> Withdrawn { get; private set; }

    /// <summary>The NLRI field, which holds the IPv4 prefixes that are reachable through NEXT_HOP.</summary>
    public ReadOnlySpan<byte> Nlri { get; private set; }

    /// <summary>The value of NEXT_HOP, or an empty span if the attribute is absent.</summary>
    public ReadOnlySpan<byte> NextHop { get; private set; }

    /// <summary>The value of MP_REACH_NLRI, or an empty span if the attribute is absent.</summary>
    public ReadOnlySpan<byte> MpReach { get; private set; }

    /// <summary>The value of MP_UNREACH_NLRI, or an empty span if the attribute is absent.</summary>
    public ReadOnlySpan<byte> MpUnreach { get; private set; }

    /// <summary>The encoded path attributes.</summary>
    public ReadOnlySpan<byte> Attributes { get; private set; }

    /// <summary>
    /// The number of IPv4 and IPv6 routes that the message advertises, or 0 if they are treated as withdrawn.
    /// </summary>
    public int AdvertisedRouteCount { get; private set; }

    /// <summary>
    /// The address family if this message is an End-of-RIB marker (RFC 4724, section 2); otherwise, null.
    /// </summary>
    public readonly IpFamily? EndOfRib
    {
        get
        {
            if (!Withdrawn.IsEmpty || !Nlri.IsEmpty || Handling != ErrorHandling.None)
                return null;
            if (Attributes.IsEmpty)
                return IpFamily.IPv4;
            var hasOnlyEmptyMpUnreach = MpUnreach.Length == 3 && seenAttributes == ToBit(AttributeType.MpUnreach);
            return hasOnlyEmptyMpUnreach ? GetFamily(MpUnreach) : null;
        }
    }

    /// <summary>
    /// Parses an UPDATE message. Errors are reported in <see cref="Handling"/> and <see cref="Error"/>.
    /// </summary>
    /// <param name="body">The message without its header.</param>
    /// <param name="isInternal">Whether the peer is in the local AS (iBGP).</param>
    /// <param name="hasFourOctetAsn">Whether the session uses four-octet AS numbers.</param>
    public static ReceivedUpdate Read(ReadOnlySpan<byte> body, bool isInternal, bool hasFourOctetAsn)
    {
        var update = default(ReceivedUpdate);
        var reader = new WireReader(body);
        update.Withdrawn = reader.ReadBytes(reader.ReadUInt16());
        update.Attributes = reader.ReadBytes(reader.ReadUInt16());
        if (reader.IsTruncated)
            return update.RequireSessionReset(NotificationCode.MalformedAttributeList);
        update.Nlri = reader.Remaining;
        update.ReadAttributes(isInternal, hasFourOctetAsn);
        if (update.Error is not null)
            return update;
        if (CountPrefixes(update.Withdrawn, IpFamily.IPv4) is null
            || CountPrefixes(GetPrefixes(update.MpUnreach, 3), GetFamily(update.MpUnreach)) is null
            || CountPrefixes(update.Nlri, IpFamily.IPv4) is not { } nlriCount
            || CountPrefixes(GetMpReachPrefixes(update.MpReach), GetFamily(update.MpReach)) is not { } mpReachCount)
            return update.RequireSessionReset(NotificationCode.InvalidNetworkField);
        if (update.IsMissingMandatoryAttribute(isInternal))
            update.EscalateHandling(ErrorHandling.TreatAsWithdraw);
        if (update.Handling < ErrorHandling.TreatAsWithdraw)
            update.AdvertisedRouteCount = nlriCount + mpReachCount;
        // If a malformed message has no visible prefixes, they may be inside the malformed part, where they cannot be
        // treated as withdrawn (RFC 7606, section 5.2).
        else if (update.Nlri.IsEmpty && GetMpReachPrefixes(update.MpReach).IsEmpty)
            return update.RequireSessionReset(NotificationCode.MalformedAttributeList);
        return update;
    }

    /// <summary>
    /// Calls the visitor with each prefix and its next hop. The next hop is null if the route is withdrawn or treated
    /// as withdrawn.
    /// </summary>
    public readonly void ForEachRoute(Action<Prefix, IpAddress?> visit)
    {
        VisitPrefixes(Withdrawn, IpFamily.IPv4, null, visit);
        VisitPrefixes(GetPrefixes(MpUnreach, 3), GetFamily(MpUnreach), null, visit);
        var isUsable = Handling < ErrorHandling.TreatAsWithdraw;
        VisitPrefixes(Nlri, IpFamily.IPv4, isUsable ? ReadNextHop(NextHop) : null, visit);
        VisitPrefixes(GetMpReachPrefixes(MpReach), GetFamily(MpReach),
            isUsable && !MpReach.IsEmpty ? ReadNextHop(MpReach.Slice(4, MpReach[3])) : null, visit);
    }

    /// <summary>
    /// Reads one attribute and returns its value (RFC 4271, section 4.3). The caller must check the reader for
    /// truncation.
    /// </summary>
    internal static ReadOnlySpan<byte> ReadAttribute(
        scoped ref WireReader reader, out AttributeFlags flags, out AttributeType type)
    {
        flags = (AttributeFlags)reader.ReadByte();
        type = (AttributeType)reader.ReadByte();
        return reader.ReadBytes((flags & AttributeFlags.ExtendedLength) != 0 ? reader.ReadUInt16() : reader.ReadByte());
    }

    private void ReadAttributes(bool isInternal, bool hasFourOctetAsn)
    {
        var reader = new WireReader(Attributes);
        while (!reader.IsEmpty)
        {
            var remaining = reader.Remaining;
            var value = ReadAttribute(ref reader, out var flags, out var type);
            // The NLRI field can still be located after a truncated attribute (RFC 7606, section 4).
            if (reader.IsTruncated)
            {
                EscalateHandling(ErrorHandling.TreatAsWithdraw);
                return;
            }

            if (ProcessAttribute(flags, type, value, isInternal, hasFourOctetAsn) is { } error)
            {
                RequireSessionReset(error, remaining[..^reader.Length]);
                return;
            }
        }
    }

    /// <returns>The error code if the session must be reset; otherwise, null.</returns>
    private NotificationCode? ProcessAttribute(
        AttributeFlags flags, AttributeType type, ReadOnlySpan<byte> value, bool isInternal, bool hasFourOctetAsn)
    {
        if (AttributeRules.IsUnknownWellKnown(flags, type))
            return NotificationCode.UnrecognizedWellKnownAttribute;
        // A repeated attribute is ignored, unless it is a multiprotocol attribute (RFC 7606, section 3, item g).
        if ((seenAttributes & ToBit(type)) != 0)
            return type is AttributeType.MpReach or AttributeType.MpUnreach
                ? NotificationCode.MalformedAttributeList : null;
        seenAttributes |= ToBit(type);
        var handling = AttributeRules.Validate(flags, type, value, isInternal, hasFourOctetAsn);
        if (handling == ErrorHandling.SessionReset)
            return NotificationCode.OptionalAttributeError;
        EscalateHandling(handling);
        if (type == AttributeType.NextHop)
            NextHop = value;
        else if (type == AttributeType.MpReach)
            MpReach = value;
        else if (type == AttributeType.MpUnreach)
            MpUnreach = value;
        return null;
    }

    /// <summary>
    /// Returns whether the message advertises routes without a mandatory attribute (RFC 7606, section 3, item d).
    /// </summary>
    private readonly bool IsMissingMandatoryAttribute(bool isInternal)
    {
        var required = Nlri.IsEmpty && MpReach.IsEmpty ? 0 : ToBit(AttributeType.Origin) | ToBit(AttributeType.AsPath);
        if (!Nlri.IsEmpty)
            required |= ToBit(AttributeType.NextHop);
        if (required != 0 && isInternal)
            required |= ToBit(AttributeType.LocalPref);
        return (seenAttributes & required) != required;
    }

    private void EscalateHandling(ErrorHandling handling) => Handling = handling > Handling ? handling : Handling;

    private ReceivedUpdate RequireSessionReset(NotificationCode code, ReadOnlySpan<byte> data = default)
    {
        Handling = ErrorHandling.SessionReset;
        Error = new Notification(code) { Data = [.. data] };
        return this;
    }

    /// <summary>
    /// Returns the bit that represents an attribute type in <see cref="seenAttributes"/>, or 0 for types above 63,
    /// which are all unknown.
    /// </summary>
    private static ulong ToBit(AttributeType type) => (byte)type < 64 ? 1ul << (byte)type : 0;

    private static IpFamily? GetFamily(ReadOnlySpan<byte> value)
    {
        var reader = new WireReader(value);
        return AddressFamilies.Find(reader.ReadUInt16(), reader.ReadByte());
    }

    private static ReadOnlySpan<byte> GetPrefixes(ReadOnlySpan<byte> value, int start) =>
        value.Length > start ? value[start..] : default;

    /// <summary>
    /// Returns the NLRI of an MP_REACH_NLRI attribute, which follows the next hop and a reserved byte.
    /// </summary>
    private static ReadOnlySpan<byte> GetMpReachPrefixes(ReadOnlySpan<byte> value) =>
        value.IsEmpty ? default : GetPrefixes(value, 5 + value[3]);

    /// <summary>
    /// Counts NLRI-encoded prefixes. Each one is a length in bits followed by as many bytes as that length requires
    /// (RFC 7606, section 5.3).
    /// </summary>
    /// <returns>
    /// The number of prefixes, 0 for an unsupported family, or null if a prefix is truncated or longer than an address.
    /// </returns>
    private static int? CountPrefixes(ReadOnlySpan<byte> prefixes, IpFamily? family)
    {
        if (family is null)
            return 0;
        var maxPrefixLength = family == IpFamily.IPv4 ? 32 : 128;
        var count = 0;
        for (var offset = 0; offset < prefixes.Length; count++)
        {
            int length = prefixes[offset];
            offset += 1 + ((length + 7) / 8);
            if (length > maxPrefixLength || offset > prefixes.Length)
                return null;
        }

        return count;
    }

    /// <summary>
    /// Reads a next hop and ignores the link-local address that may follow an IPv6 address (RFC 2545, section 3).
    /// </summary>
    private static IpAddress? ReadNextHop(ReadOnlySpan<byte> value) => value.Length switch
    {
        4 => IpAddress.FromBytes(value),
        16 or 32 => IpAddress.FromBytes(value[..16]),
        _ => null,
    };

    private static void VisitPrefixes(
        ReadOnlySpan<byte> prefixes, IpFamily? family, IpAddress? nextHop, Action<Prefix, IpAddress?> visit)
    {
        Span<byte> address = stackalloc byte[family == IpFamily.IPv4 ? 4 : 16];
        while (family is not null && !prefixes.IsEmpty)
        {
            var size = (prefixes[0] + 7) / 8;
            address.Clear();
            prefixes.Slice(1, size).CopyTo(address);
            visit(Prefix.Create(IpAddress.FromBytes(address), prefixes[0]), nextHop);
            prefixes = prefixes[(1 + size)..];
        }
    }
}
