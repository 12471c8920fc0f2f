namespace Clarion.Checks.Probes;

/// <summary>An ICMP or ICMPv6 error that was caused by a TCP segment (RFC 792 and RFC 4443).</summary>
/// <param name="Sender">The host or router that sent the error.</param>
/// <param name="Quoted">The addresses, ports and sequence number of the segment that caused the error.</param>
public readonly record struct IcmpError(IpAddress Sender, IcmpErrorKind Kind, TcpSegment Quoted)
{
    private const int HeaderLength = 8;

    /// <summary>Parses a Destination Unreachable, Packet Too Big or Time Exceeded message, but no Redirect.</summary>
    public static bool TryRead(IpPacket packet, out IcmpError error)
    {
        error = default;
        if (packet.Payload.Length < HeaderLength
            || GetKind(packet.Protocol, type: packet.Payload[0], code: packet.Payload[1]) is not { } kind
            || !IpPacket.TryRead(packet.Payload[HeaderLength..], out var quotedPacket)
            || !TcpSegment.TryReadQuoted(quotedPacket, out var quoted))
            return false;
        error = new IcmpError(packet.Source, kind, quoted);
        return true;
    }

    private static IcmpErrorKind? GetKind(byte protocol, byte type, byte code) => (protocol, type, code) switch
    {
        (IpPacket.Icmp, 3, 0 or 6) or (IpPacket.IcmpV6, 1, 0) => IcmpErrorKind.NetworkUnreachable,
        (IpPacket.Icmp, 3, 1 or 7) or (IpPacket.IcmpV6, 1, 3) => IcmpErrorKind.HostUnreachable,
        (IpPacket.Icmp, 3, 3) or (IpPacket.IcmpV6, 1, 4) => IcmpErrorKind.PortUnreachable,
        (IpPacket.Icmp, 3, 4) or (IpPacket.IcmpV6, 2, _) => IcmpErrorKind.PacketTooBig,
        (IpPacket.Icmp, 3, _) or (IpPacket.IcmpV6, 1, _) => IcmpErrorKind.Prohibited,
        (IpPacket.Icmp, 11, _) or (IpPacket.IcmpV6, 3, _) => IcmpErrorKind.TimeExceeded,
        _ => null,
    };
}

/// <summary>The meaning of an ICMP error's type and code, which is the same for both IP families.</summary>
public enum IcmpErrorKind
{
    NetworkUnreachable,
    HostUnreachable,
    PortUnreachable,

    /// <summary>Any other Destination Unreachable code. In practice, a filter has rejected the packet.</summary>
    Prohibited,

    TimeExceeded,

    /// <summary>Fragmentation Needed (RFC 1191) or Packet Too Big (RFC 8201).</summary>
    PacketTooBig,
}
