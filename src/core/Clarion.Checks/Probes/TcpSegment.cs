using System.Buffers.Binary;
using Clarion.Neighbors.Frames;

namespace Clarion.Checks.Probes;

/// <summary>A TCP segment without options or data, with its IP addresses (RFC 9293, section 3.1).</summary>
public readonly record struct TcpSegment(
    IpAddress Source,
    ushort SourcePort,
    IpAddress Destination,
    ushort DestinationPort,
    uint Sequence,
    uint Acknowledgment,
    TcpControlBits Flags)
{
    private const int HeaderLength = 20;

    /// <summary>The part of the header that every ICMP error quotes: the ports and the sequence number.</summary>
    private const int QuotedLength = 8;

    private const ushort IPv4EtherType = 0x0800;
    private const ushort Window = 1024;

    /// <summary>Parses the payload of an IP packet. The checksum is not verified, because offloads omit it.</summary>
    public static bool TryRead(IpPacket packet, out TcpSegment segment)
    {
        if (!TryReadQuoted(packet, out segment) || packet.Payload.Length < HeaderLength)
            return false;
        segment = segment with
        {
            Acknowledgment = BinaryPrimitives.ReadUInt32BigEndian(packet.Payload[8..]),
            Flags = (TcpControlBits)packet.Payload[13],
        };
        return true;
    }

    /// <summary>Parses the ports and the sequence number of a packet that an ICMP error quotes (RFC 792).</summary>
    public static bool TryReadQuoted(IpPacket packet, out TcpSegment segment)
    {
        segment = default;
        var header = packet.Payload;
        if (packet.Protocol != IpPacket.Tcp || header.Length < QuotedLength)
            return false;
        segment = new TcpSegment(
            packet.Source, BinaryPrimitives.ReadUInt16BigEndian(header),
            packet.Destination, BinaryPrimitives.ReadUInt16BigEndian(header[2..]),
            BinaryPrimitives.ReadUInt32BigEndian(header[4..]), Acknowledgment: 0, TcpControlBits.None);
        return true;
    }

    /// <summary>Writes the segment with its Ethernet and IP headers, and returns the frame length in bytes.</summary>
    public int WriteFrame(MacAddress sourceMac, MacAddress destinationMac, Span<byte> frame)
    {
        var etherType = Source.Family == IpFamily.IPv4 ? IPv4EtherType : EthernetHeader.IPv6EtherType;
        new EthernetHeader(destinationMac, sourceMac, etherType).Write(frame);
        var offset = EthernetHeader.Length
            + IpPacket.WriteHeader(Source, Destination, IpPacket.Tcp, HeaderLength, frame[EthernetHeader.Length..]);
        var header = frame.Slice(offset, HeaderLength);
        header.Clear();
        BinaryPrimitives.WriteUInt16BigEndian(header, SourcePort);
        BinaryPrimitives.WriteUInt16BigEndian(header[2..], DestinationPort);
        BinaryPrimitives.WriteUInt32BigEndian(header[4..], Sequence);
        BinaryPrimitives.WriteUInt32BigEndian(header[8..], Acknowledgment);
        header[12] = HeaderLength / 4 << 4;
        header[13] = (byte)Flags;
        BinaryPrimitives.WriteUInt16BigEndian(header[14..], Window);

        // The checksum covers a pseudo-header of the addresses, the protocol and the length. In both IP versions, the
        // addresses directly precede the TCP header.
        var addressesAndHeader = frame[(offset - (2 * Source.ByteCount))..(offset + HeaderLength)];
        BinaryPrimitives.WriteUInt16BigEndian(
            header[16..], IpPacket.ComputeChecksum(addressesAndHeader, IpPacket.Tcp + HeaderLength));
        return offset + HeaderLength;
    }
}

/// <summary>The TCP control bits that the probes use (RFC 9293, section 3.1).</summary>
[Flags]
public enum TcpControlBits
{
    None = 0,
    Syn = 0x02,
    Rst = 0x04,
    Ack = 0x10,
}
