using System.Buffers.Binary;
using Clarion.Neighbors.Frames;

namespace Clarion.Neighbors.Ndp;

/// <summary>
/// A Neighbor Solicitation or Neighbor Advertisement, including its Ethernet and IPv6 headers (RFC 4861, sections 4.3
/// and 4.4).
/// </summary>
/// <param name="Source">
/// The IPv6 source. It is the unspecified address in duplicate address detection (RFC 4862, section 5.4.2).
/// </param>
/// <param name="Destination">
/// The IPv6 destination. A solicitation goes to the target or its solicited-node multicast address. An advertisement
/// goes to the requester or to all nodes.
/// </param>
/// <param name="Target">The address that is being resolved or advertised.</param>
/// <param name="LinkLayer">
/// The link-layer address option. It is <c>null</c> in duplicate address detection and in some unicast solicitations.
/// </param>
/// <param name="Flags">The flags of an advertisement. A solicitation has none.</param>
public readonly record struct NdpFrame(
    NdpType Type,
    MacAddress EthernetDestination,
    MacAddress EthernetSource,
    IpAddress Source,
    IpAddress Destination,
    IpAddress Target,
    MacAddress? LinkLayer,
    NdpFlags Flags)
{
    /// <summary>
    /// The size in bytes of the largest frame that <see cref="Write"/> produces. Every advertisement that Clarion sends
    /// has this size.
    /// </summary>
    public const int MaxLength = OptionsOffset + 8;

    private const int IpHeaderOffset = EthernetHeader.Length;
    private const int AddressesOffset = IpHeaderOffset + 8;
    private const int IcmpOffset = IpHeaderOffset + 40;
    private const int TargetOffset = IcmpOffset + 8;
    private const int OptionsOffset = IcmpOffset + 24;
    private const byte IcmpV6 = 58;
    private const byte HopLimit = 255;

    /// <summary>Whether the solicitation is for duplicate address detection rather than address resolution.</summary>
    public bool IsProbe => Source.Value == UInt128.Zero;

    /// <summary>
    /// Parses a frame and validates it as RFC 4861, section 7.1, requires. Unknown options are skipped.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> frame, NdpType type, out NdpFrame message, out DropReason reason)
    {
        message = default;
        reason = ValidateHeaders(frame, type, out var length);
        if (reason != DropReason.None)
            return false;
        frame = frame[..length];
        if (!TryReadLinkLayer(frame[OptionsOffset..], type, out var linkLayer))
        {
            reason = DropReason.MalformedOption;
            return false;
        }

        message = new NdpFrame(
            type,
            MacAddress.FromBytes(frame),
            MacAddress.FromBytes(frame[MacAddress.ByteCount..]),
            IpAddress.FromBytes(frame.Slice(AddressesOffset, 16)),
            IpAddress.FromBytes(frame.Slice(AddressesOffset + 16, 16)),
            IpAddress.FromBytes(frame[TargetOffset..OptionsOffset]),
            linkLayer,
            type == NdpType.Advertisement ? (NdpFlags)frame[IcmpOffset + 4] & NdpFlags.All : NdpFlags.None);
        reason = message.ValidateAddresses();
        if (reason == DropReason.None && ComputeChecksum(frame) != 0)
            reason = DropReason.WrongChecksum;
        return reason == DropReason.None;
    }

    /// <summary>Writes the frame and returns its length in bytes, at most <see cref="MaxLength"/>.</summary>
    public int Write(Span<byte> frame)
    {
        frame = frame[..(LinkLayer is null ? OptionsOffset : MaxLength)];
        frame.Clear();
        new EthernetHeader(EthernetDestination, EthernetSource, EthernetHeader.IPv6EtherType).Write(frame);
        frame[IpHeaderOffset] = 6 << 4;
        BinaryPrimitives.WriteUInt16BigEndian(frame[(IpHeaderOffset + 4)..], (ushort)(frame.Length - IcmpOffset));
        frame[IpHeaderOffset + 6] = IcmpV6;
        frame[IpHeaderOffset + 7] = HopLimit;
        Source.WriteBytes(frame[AddressesOffset..]);
        Destination.WriteBytes(frame[(AddressesOffset + 16)..]);
        frame[IcmpOffset] = (byte)Type;
        frame[IcmpOffset + 4] = (byte)Flags;
        Target.WriteBytes(frame[TargetOffset..]);
        if (LinkLayer is { } mac)
        {
            frame[OptionsOffset] = GetLinkLayerOptionType(Type);
            frame[OptionsOffset + 1] = 1;
            mac.WriteBytes(frame[(OptionsOffset + 2)..]);
        }

        BinaryPrimitives.WriteUInt16BigEndian(frame[(IcmpOffset + 2)..], ComputeChecksum(frame));
        return frame.Length;
    }

    /// <param name="length">
    /// The frame length without padding. It is valid only if the result is <see cref="DropReason.None"/>.
    /// </param>
    private static DropReason ValidateHeaders(ReadOnlySpan<byte> frame, NdpType type, out int length)
    {
        length = 0;
        if (!EthernetHeader.TryRead(frame, out var ethernet))
            return DropReason.Truncated;
        if (ethernet.EtherType != EthernetHeader.IPv6EtherType)
            return DropReason.WrongEtherType;
        if (frame.Length < IcmpOffset)
            return DropReason.Truncated;
        if (frame[IpHeaderOffset] >> 4 != 6 || frame[IpHeaderOffset + 6] != IcmpV6)
            return DropReason.NotIcmpV6;
        if (frame[IpHeaderOffset + 7] != HopLimit)
            return DropReason.HopLimitNot255;
        length = IcmpOffset + BinaryPrimitives.ReadUInt16BigEndian(frame[(IpHeaderOffset + 4)..]);
        if (length == IcmpOffset || length > frame.Length)
            return DropReason.Truncated;
        if (frame[IcmpOffset] != (byte)type)
            return DropReason.WrongIcmpType;
        if (length < OptionsOffset)
            return DropReason.Truncated;
        if (frame[IcmpOffset + 1] != 0)
            return DropReason.CodeNotZero;
        return frame[TargetOffset] == 0xff ? DropReason.TargetIsMulticast : DropReason.None;
    }

    /// <summary>
    /// Reads the link-layer address option. Returns <c>false</c> if any option is malformed, in which case the whole
    /// message must be discarded.
    /// </summary>
    private static bool TryReadLinkLayer(ReadOnlySpan<byte> options, NdpType type, out MacAddress? address)
    {
        address = null;
        while (!options.IsEmpty)
        {
            var length = options.Length < 2 ? 0 : options[1] * 8;
            var isLinkLayerOption = options[0] == GetLinkLayerOptionType(type);
            if (length == 0 || length > options.Length || (isLinkLayerOption && length != 8))
                return false;
            if (isLinkLayerOption)
                address = MacAddress.FromBytes(options[2..]);
            options = options[length..];
        }

        return true;
    }

    private DropReason ValidateAddresses()
    {
        if (Type == NdpType.Advertisement)
        {
            return (Flags & NdpFlags.Solicited) != 0 && Ipv6Multicast.IsMulticast(Destination)
                ? DropReason.SolicitedToGroup
                : DropReason.None;
        }

        var group = Ipv6Multicast.GetSolicitedNodeAddress(Target);
        if (IsProbe && (LinkLayer is not null || Destination != group))
            return DropReason.MalformedProbe;
        return Destination != group && Destination != Target ? DropReason.DestinationNotTarget : DropReason.None;
    }

    /// <summary>
    /// Returns the option type for the source (1) or target (2) link-layer address (RFC 4861, section 4.6.1).
    /// </summary>
    private static byte GetLinkLayerOptionType(NdpType type) => type == NdpType.Solicitation ? (byte)1 : (byte)2;

    /// <summary>
    /// Computes the ICMPv6 checksum, including the pseudo-header (RFC 4443, section 2.3, and RFC 8200, section 8.1). If
    /// the checksum field is zero, the result is the value to write. If the field is already correct, the result is 0.
    /// </summary>
    internal static ushort ComputeChecksum(ReadOnlySpan<byte> frame)
    {
        var sum = (uint)(frame.Length - IcmpOffset) + IcmpV6;
        var remaining = frame[AddressesOffset..];
        while (!remaining.IsEmpty)
        {
            sum += remaining.Length > 1 ? BinaryPrimitives.ReadUInt16BigEndian(remaining) : (uint)remaining[0] << 8;
            remaining = remaining[Math.Min(2, remaining.Length)..];
        }
        while (sum >> 16 != 0)
            sum = (sum & 0xffff) + (sum >> 16);
        return (ushort)~sum;
    }
}

/// <summary>The ICMPv6 message types that Neighbor Discovery uses for address resolution.</summary>
public enum NdpType
{
    Solicitation = 135,
    Advertisement = 136,
}

/// <summary>The Router, Solicited and Override flags of a Neighbor Advertisement (RFC 4861, section 4.4).</summary>
[Flags]
public enum NdpFlags
{
    None = 0,
    Override = 0x20,
    Solicited = 0x40,
    Router = 0x80,
    All = Override | Solicited | Router,
}
