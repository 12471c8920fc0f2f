using System.Buffers.Binary;
using Clarion.Neighbors.Frames;

namespace Clarion.Neighbors.Arp;

/// <summary>An ARP packet for IPv4 over Ethernet, including its Ethernet header (RFC 826).</summary>
/// <param name="Destination">The Ethernet destination address.</param>
/// <param name="Source">The Ethernet source address.</param>
/// <param name="Operation">The opcode (<c>ar$op</c>).</param>
/// <param name="SenderMac">The sender hardware address (<c>ar$sha</c>).</param>
/// <param name="SenderIp">
/// The sender protocol address (<c>ar$spa</c>). It is 0.0.0.0 in an ARP probe (RFC 5227, section 2.1.1).
/// </param>
/// <param name="TargetMac">The target hardware address (<c>ar$tha</c>). It has no meaning in a request.</param>
/// <param name="TargetIp">The target protocol address (<c>ar$tpa</c>).</param>
public readonly record struct ArpFrame(
    MacAddress Destination,
    MacAddress Source,
    ArpOperation Operation,
    MacAddress SenderMac,
    IpAddress SenderIp,
    MacAddress TargetMac,
    IpAddress TargetIp)
{
    /// <summary>The frame length in bytes, without Ethernet padding.</summary>
    public const int Length = EthernetHeader.Length + 28;

    private const ushort HardwareEthernet = 1;
    private const ushort ProtocolIPv4 = 0x0800;

    /// <summary>Creates a broadcast ARP request.</summary>
    /// <param name="mac">The MAC address of the sender.</param>
    /// <param name="ip">The IP address of the sender.</param>
    /// <param name="target">The IP address to resolve.</param>
    public static ArpFrame CreateRequest(MacAddress mac, IpAddress ip, IpAddress target) =>
        new ArpFrame(MacAddress.Broadcast, mac, ArpOperation.Request, mac, ip, TargetMac: default, target);

    /// <summary>
    /// Parses a frame and ignores any trailing padding. Returns <c>false</c> and a reason if the frame is not ARP for
    /// IPv4 over Ethernet.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> frame, out ArpFrame arp, out DropReason reason)
    {
        arp = default;
        reason = Validate(frame, out var ethernet);
        if (reason != DropReason.None)
            return false;
        var body = frame[EthernetHeader.Length..Length];
        arp = new ArpFrame(
            ethernet.Destination,
            ethernet.Source,
            (ArpOperation)BinaryPrimitives.ReadUInt16BigEndian(body[6..]),
            MacAddress.FromBytes(body[8..]),
            IpAddress.FromBytes(body[14..18]),
            MacAddress.FromBytes(body[18..]),
            IpAddress.FromBytes(body[24..28]));
        return true;
    }

    /// <summary>
    /// Writes the frame and returns the number of bytes written, which is always <see cref="Length"/>.
    /// </summary>
    public int Write(Span<byte> frame)
    {
        new EthernetHeader(Destination, Source, EthernetHeader.ArpEtherType).Write(frame);
        var body = frame[EthernetHeader.Length..Length];
        BinaryPrimitives.WriteUInt16BigEndian(body, HardwareEthernet);
        BinaryPrimitives.WriteUInt16BigEndian(body[2..], ProtocolIPv4);
        body[4] = MacAddress.ByteCount;
        body[5] = 4;
        BinaryPrimitives.WriteUInt16BigEndian(body[6..], (ushort)Operation);
        SenderMac.WriteBytes(body[8..]);
        SenderIp.WriteBytes(body[14..]);
        TargetMac.WriteBytes(body[18..]);
        TargetIp.WriteBytes(body[24..]);
        return Length;
    }

    private static DropReason Validate(ReadOnlySpan<byte> frame, out EthernetHeader ethernet)
    {
        if (!EthernetHeader.TryRead(frame, out ethernet))
            return DropReason.Truncated;
        if (ethernet.EtherType != EthernetHeader.ArpEtherType)
            return DropReason.WrongEtherType;
        if (frame.Length < Length)
            return DropReason.Truncated;
        var body = frame[EthernetHeader.Length..];
        var isIpv4OverEthernet = BinaryPrimitives.ReadUInt16BigEndian(body) == HardwareEthernet
            && BinaryPrimitives.ReadUInt16BigEndian(body[2..]) == ProtocolIPv4
            && body[4] == MacAddress.ByteCount
            && body[5] == 4;
        return isIpv4OverEthernet ? DropReason.None : DropReason.NotIpv4OverEthernet;
    }
}

/// <summary>The ARP opcode (<c>ar$op</c> in RFC 826). Parsing preserves unknown values.</summary>
public enum ArpOperation
{
    Request = 1,
    Reply = 2,
}
