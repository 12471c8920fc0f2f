using System.Buffers.Binary;

namespace Clarion.Neighbors.Frames;

/// <summary>An Ethernet II header. It has no VLAN tag, because the kernel has already removed it.</summary>
public readonly record struct EthernetHeader(MacAddress Destination, MacAddress Source, ushort EtherType)
{
    public const int Length = 14;

    /// <summary>The EtherType of ARP (<c>ETH_P_ARP</c>).</summary>
    public const ushort ArpEtherType = 0x0806;

    /// <summary>The EtherType of IPv6 (<c>ETH_P_IPV6</c>).</summary>
    public const ushort IPv6EtherType = 0x86dd;

    public static bool TryRead(ReadOnlySpan<byte> frame, out EthernetHeader header)
    {
        header = default;
        if (frame.Length < Length)
            return false;
        header = new EthernetHeader(MacAddress.FromBytes(frame), MacAddress.FromBytes(frame[MacAddress.ByteCount..]),
            BinaryPrimitives.ReadUInt16BigEndian(frame[12..]));
        return true;
    }

    /// <summary>Writes <see cref="Length"/> bytes.</summary>
    public void Write(Span<byte> frame)
    {
        Destination.WriteBytes(frame);
        Source.WriteBytes(frame[MacAddress.ByteCount..]);
        BinaryPrimitives.WriteUInt16BigEndian(frame[12..], EtherType);
    }
}
