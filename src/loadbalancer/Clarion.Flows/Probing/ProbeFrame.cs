using System.Buffers.Binary;
using Clarion.Flows.Planning;

namespace Clarion.Flows.Probing;

/// <summary>
/// Writes and reads the Ethernet frames in which the speaker exchanges probes with its nftables rules on the loopback
/// interface. A probe looks like a client's packet: it has a foreign source and a load balancer IP as its destination.
/// </summary>
public static class ProbeFrame
{
    /// <summary>The size of the largest probe in bytes, which is that of a jumbo frame's IP packet.</summary>
    public const int MaxPacketBytes = 9000;

    /// <summary>The buffer size in bytes that fits any frame.</summary>
    public const int MaxLength = EthernetHeaderLength + MaxPacketBytes;

    /// <summary>The UDP source and destination port: that of the Discard protocol (RFC 863).</summary>
    public const ushort Port = 9;

    /// <summary>The length of a UDP header in bytes.</summary>
    public const int UdpHeaderLength = 8;

    private const int EthernetHeaderLength = 14;
    private const int IPv4HeaderLength = 20;
    private const int IPv6HeaderLength = 40;

    /// <summary>A low TTL, so that a probe that reaches a node without flow rules soon expires.</summary>
    private const byte Ttl = 3;

    /// <summary>Documentation addresses (RFC 5737 and RFC 3849) that represent a client.</summary>
    private static readonly IpAddress IPv4Client = IpAddress.ParseOrThrow("192.0.2.1");

    private static readonly IpAddress IPv6Client = IpAddress.ParseOrThrow("2001:db8::1");

    /// <summary>Returns the EtherType of an IP family.</summary>
    public static ushort GetEtherType(IpFamily family) => family == IpFamily.IPv4 ? (ushort)0x0800 : (ushort)0x86dd;

    /// <summary>Returns the offset of the UDP payload in a frame, in bytes.</summary>
    public static int GetPayloadOffset(IpFamily family) =>
        EthernetHeaderLength + (family == IpFamily.IPv4 ? IPv4HeaderLength : IPv6HeaderLength) + UdpHeaderLength;

    /// <summary>Writes a frame into a buffer of <see cref="MaxLength"/> bytes, and returns its length.</summary>
    public static int Write(OutgoingProbe probe, IpAddress loadBalancerIp, ProbeKeys keys, Span<byte> buffer)
    {
        var family = loadBalancerIp.Family;
        var payloadOffset = GetPayloadOffset(family);
        var length = Math.Clamp(EthernetHeaderLength + probe.Bytes, payloadOffset + ProbeMessage.Length, MaxLength);
        var frame = buffer[..length];
        frame.Clear();
        BinaryPrimitives.WriteUInt16BigEndian(frame[12..], GetEtherType(family));
        probe.Message.Write(frame[payloadOffset..], keys);

        var packet = frame[EthernetHeaderLength..];
        var addresses = family == IpFamily.IPv4
            ? WriteIPv4Header(packet, loadBalancerIp, probe.Message)
            : WriteIPv6Header(packet, loadBalancerIp);
        var udp = frame[(payloadOffset - UdpHeaderLength)..];
        BinaryPrimitives.WriteUInt16BigEndian(udp, Port);
        BinaryPrimitives.WriteUInt16BigEndian(udp[2..], Port);
        BinaryPrimitives.WriteUInt16BigEndian(udp[4..], (ushort)udp.Length);
        var checksum = Fold(Sum(addresses) + (int)IpProtocol.Udp + udp.Length + Sum(udp));
        // A checksum of 0 is sent as all ones (RFC 768).
        BinaryPrimitives.WriteUInt16BigEndian(udp[6..], checksum == 0 ? ushort.MaxValue : checksum);
        return length;
    }

    /// <summary>Parses an untrusted frame, which may be truncated after the message.</summary>
    public static bool TryRead(ReadOnlySpan<byte> frame, IpFamily family, ProbeKeys keys, out ProbeMessage message) =>
        ProbeMessage.TryRead(frame[Math.Min(frame.Length, GetPayloadOffset(family))..], family, keys, out message);

    /// <returns>The source and destination address fields.</returns>
    private static Span<byte> WriteIPv4Header(Span<byte> packet, IpAddress destination, ProbeMessage message)
    {
        const byte DontFragment = 0x40;
        packet[0] = 0x45;
        BinaryPrimitives.WriteUInt16BigEndian(packet[2..], (ushort)packet.Length);
        BinaryPrimitives.WriteUInt16BigEndian(packet[4..], (ushort)message.Nonce);
        packet[6] = message.Kind == ProbeKind.Fragmentable ? (byte)0 : DontFragment;
        packet[8] = Ttl;
        packet[9] = (byte)IpProtocol.Udp;
        IPv4Client.WriteBytes(packet[12..]);
        destination.WriteBytes(packet[16..]);
        BinaryPrimitives.WriteUInt16BigEndian(packet[10..], Fold(Sum(packet[..IPv4HeaderLength])));
        return packet[12..IPv4HeaderLength];
    }

    /// <returns>The source and destination address fields.</returns>
    private static Span<byte> WriteIPv6Header(Span<byte> packet, IpAddress destination)
    {
        packet[0] = 0x60;
        BinaryPrimitives.WriteUInt16BigEndian(packet[4..], (ushort)(packet.Length - IPv6HeaderLength));
        packet[6] = (byte)IpProtocol.Udp;
        packet[7] = Ttl;
        IPv6Client.WriteBytes(packet[8..]);
        destination.WriteBytes(packet[24..]);
        return packet[8..IPv6HeaderLength];
    }

    /// <summary>Adds up 16-bit words for the Internet checksum (RFC 1071).</summary>
    private static int Sum(ReadOnlySpan<byte> bytes)
    {
        var sum = 0;
        for (var i = 0; i < bytes.Length; i++)
            sum += i % 2 == 0 ? bytes[i] << 8 : bytes[i];
        return sum;
    }

    private static ushort Fold(int sum)
    {
        while (sum > ushort.MaxValue)
            sum = (sum & ushort.MaxValue) + (sum >> 16);
        return (ushort)~sum;
    }
}
