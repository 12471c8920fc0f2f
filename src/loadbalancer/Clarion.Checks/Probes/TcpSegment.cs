using System.Buffers.Binary;
using Clarion.Neighbors.Frames;

namespace Clarion.Checks.Probes;

/// <summary>The header of a TCP segment, with its IP addresses (RFC 9293, section 3.1).</summary>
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

    private const byte EndOfOptions = 0;
    private const byte NoOperation = 1;
    private const byte MssOption = 2;
    private const byte MssOptionLength = 4;

    /// <summary>The maximum segment size option of a received segment in bytes, or null. It is never written.</summary>
    public ushort? Mss { get; init; }

    /// <summary>The even number of zero bytes that are written as the segment's data.</summary>
    public int PaddingBytes { get; init; }

    /// <summary>Returns the length in bytes of the IP and TCP headers without options.</summary>
    public static int GetOverhead(IpFamily family) => IpPacket.GetHeaderLength(family) + HeaderLength;

    /// <summary>Parses the payload of an IP packet. The checksum is not verified, because offloads omit it.</summary>
    public static bool TryRead(IpPacket packet, out TcpSegment segment)
    {
        if (!TryReadQuoted(packet, out segment) || packet.Payload.Length < HeaderLength)
            return false;
        segment = segment with
        {
            Acknowledgment = BinaryPrimitives.ReadUInt32BigEndian(packet.Payload[8..]),
            Flags = (TcpControlBits)packet.Payload[13],
            Mss = ReadMss(packet.Payload),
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
        return EthernetHeader.Length + WritePacket(frame[EthernetHeader.Length..]);
    }

    /// <summary>Writes the segment with its IP header, and returns the packet length in bytes.</summary>
    public int WritePacket(Span<byte> packet)
    {
        var length = HeaderLength + PaddingBytes;
        var offset = IpPacket.WriteHeader(Source, Destination, IpPacket.Tcp, length, packet);
        packet.Slice(offset, length).Clear();
        var header = packet.Slice(offset, HeaderLength);
        BinaryPrimitives.WriteUInt16BigEndian(header, SourcePort);
        BinaryPrimitives.WriteUInt16BigEndian(header[2..], DestinationPort);
        BinaryPrimitives.WriteUInt32BigEndian(header[4..], Sequence);
        BinaryPrimitives.WriteUInt32BigEndian(header[8..], Acknowledgment);
        header[12] = HeaderLength / 4 << 4;
        header[13] = (byte)Flags;
        BinaryPrimitives.WriteUInt16BigEndian(header[14..], Window);

        // The checksum covers a pseudo-header of the addresses, the protocol and the length. In both IP versions, the
        // addresses directly precede the TCP header. The padding adds nothing to the sum.
        var addressesAndHeader = packet[(offset - (2 * Source.ByteCount))..(offset + HeaderLength)];
        BinaryPrimitives.WriteUInt16BigEndian(
            header[16..], IpPacket.ComputeChecksum(addressesAndHeader, (uint)(IpPacket.Tcp + length)));
        return offset + length;
    }

    private static ushort? ReadMss(ReadOnlySpan<byte> segment)
    {
        var headerLength = Math.Clamp((segment[12] >> 4) * 4, HeaderLength, segment.Length);
        var options = segment[HeaderLength..headerLength];
        while (options.Length >= MssOptionLength && options[0] != EndOfOptions)
        {
            if (options is [MssOption, MssOptionLength, ..])
                return BinaryPrimitives.ReadUInt16BigEndian(options[2..]);
            var optionLength = options[0] == NoOperation ? 1 : options[1];
            options = options[Math.Clamp(optionLength, 1, options.Length)..];
        }

        return null;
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
