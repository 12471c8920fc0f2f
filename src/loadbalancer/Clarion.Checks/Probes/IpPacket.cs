using System.Buffers.Binary;

namespace Clarion.Checks.Probes;

/// <summary>An IPv4 packet (RFC 791), or an IPv6 packet without extension headers (RFC 8200).</summary>
public readonly ref struct IpPacket
{
    public const byte Icmp = 1;
    public const byte Tcp = 6;
    public const byte IcmpV6 = 58;

    private const int IPv4HeaderLength = 20;
    private const int IPv6HeaderLength = 40;
    private const byte HopLimit = 64;
    private const ushort DoNotFragment = 0x4000;
    private const ushort FragmentOffsetMask = 0x1fff;

    private IpPacket(ReadOnlySpan<byte> addresses, byte protocol, ReadOnlySpan<byte> payload)
    {
        Source = IpAddress.FromBytes(addresses[..(addresses.Length / 2)]);
        Destination = IpAddress.FromBytes(addresses[(addresses.Length / 2)..]);
        Protocol = protocol;
        Payload = payload;
    }

    public IpAddress Source { get; }

    public IpAddress Destination { get; }

    /// <summary>The IPv4 protocol or the IPv6 next header.</summary>
    public byte Protocol { get; }

    /// <summary>The bytes after the header. The payload is incomplete if an ICMP error quotes the packet.</summary>
    public ReadOnlySpan<byte> Payload { get; }

    /// <summary>Parses a packet that starts at its IP header. Fragments other than the first are rejected.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out IpPacket packet)
    {
        packet = default;
        if (bytes.Length >= IPv6HeaderLength && bytes[0] >> 4 == 6)
        {
            packet = new IpPacket(bytes[8..IPv6HeaderLength], bytes[6], bytes[IPv6HeaderLength..]);
            return true;
        }

        if (bytes.Length < IPv4HeaderLength || bytes[0] >> 4 != 4)
            return false;
        var headerLength = (bytes[0] & 0x0f) * 4;
        var isLaterFragment = (BinaryPrimitives.ReadUInt16BigEndian(bytes[6..]) & FragmentOffsetMask) != 0;
        if (headerLength < IPv4HeaderLength || headerLength > bytes.Length || isLaterFragment)
            return false;
        packet = new IpPacket(bytes[12..IPv4HeaderLength], bytes[9], bytes[headerLength..]);
        return true;
    }

    /// <summary>Returns the length in bytes of a header without options or extension headers.</summary>
    public static int GetHeaderLength(IpFamily family) => family == IpFamily.IPv4 ? IPv4HeaderLength : IPv6HeaderLength;

    /// <summary>Writes the header of a packet and returns the header's length in bytes.</summary>
    public static int WriteHeader(
        IpAddress source, IpAddress destination, byte protocol, int payloadLength, Span<byte> bytes)
    {
        var header = bytes[..GetHeaderLength(source.Family)];
        header.Clear();
        source.WriteBytes(header[^(2 * source.ByteCount)..]);
        destination.WriteBytes(header[^source.ByteCount..]);
        if (source.Family == IpFamily.IPv4)
        {
            header[0] = (4 << 4) | (IPv4HeaderLength / 4);
            BinaryPrimitives.WriteUInt16BigEndian(header[2..], (ushort)(IPv4HeaderLength + payloadLength));
            BinaryPrimitives.WriteUInt16BigEndian(header[6..], DoNotFragment);
            header[8] = HopLimit;
            header[9] = protocol;
            BinaryPrimitives.WriteUInt16BigEndian(header[10..], ComputeChecksum(header, 0));
        }
        else
        {
            header[0] = 6 << 4;
            BinaryPrimitives.WriteUInt16BigEndian(header[4..], (ushort)payloadLength);
            header[6] = protocol;
            header[7] = HopLimit;
        }

        return header.Length;
    }

    /// <summary>Computes the Internet checksum (RFC 1071) of an even number of bytes.</summary>
    /// <param name="initialSum">The sum of the pseudo-header fields that are not part of the bytes.</param>
    public static ushort ComputeChecksum(ReadOnlySpan<byte> bytes, uint initialSum)
    {
        var sum = initialSum;
        for (var offset = 0; offset < bytes.Length; offset += 2)
            sum += BinaryPrimitives.ReadUInt16BigEndian(bytes[offset..]);
        while (sum >> 16 != 0)
            sum = (sum & 0xffff) + (sum >> 16);
        return (ushort)~sum;
    }
}
