using System.Runtime.InteropServices;
using System.Text;

namespace Clarion.Linux.Netlink;

/// <summary>Builds a netlink request for <see cref="NetlinkClient"/>.</summary>
internal sealed class NetlinkRequest
{
    /// <summary>The initial buffer size in bytes, which is enough for a route or a routing rule.</summary>
    private const int InitialCapacity = 256;

    private const int AttributeHeaderLength = 4;
    private const ushort NLA_F_NESTED = 0x8000;

    private readonly Stack<int> nestedOffsets = [];
    private byte[] bytes = new byte[InitialCapacity];
    private int length = NetlinkMessage.HeaderLength;

    /// <param name="type">The message type, for example RTM_NEWROUTE.</param>
    /// <param name="flags">Flags in addition to NLM_F_REQUEST and NLM_F_ACK, which are always set.</param>
    /// <param name="header">The fixed structure at the start of messages of this type.</param>
    public NetlinkRequest(ushort type, ushort flags, ReadOnlySpan<byte> header)
    {
        MemoryMarshal.Write(bytes.AsSpan(4), type);
        MemoryMarshal.Write(
            bytes.AsSpan(6), (ushort)(flags | NetlinkMessage.NLM_F_REQUEST | NetlinkMessage.NLM_F_ACK));
        header.CopyTo(bytes.AsSpan(length));
        length += header.Length;
    }

    public ReadOnlySpan<byte> Bytes
    {
        get
        {
            MemoryMarshal.Write(bytes, length);
            return bytes.AsSpan(0, length);
        }
    }

    public NetlinkRequest Add(ushort type, ReadOnlySpan<byte> value)
    {
        var end = length + NetlinkAttribute.Align(AttributeHeaderLength + value.Length);
        if (end > bytes.Length)
            Array.Resize(ref bytes, end * 2);
        var attribute = bytes.AsSpan(length);
        MemoryMarshal.Write(attribute, (ushort)(AttributeHeaderLength + value.Length));
        MemoryMarshal.Write(attribute[2..], type);
        value.CopyTo(attribute[AttributeHeaderLength..]);
        length += NetlinkAttribute.Align(AttributeHeaderLength + value.Length);
        return this;
    }

    /// <summary>
    /// Begins a nested attribute that contains all attributes added until the matching <see cref="EndNested"/> call.
    /// </summary>
    public NetlinkRequest BeginNested(ushort type)
    {
        nestedOffsets.Push(length);
        return Add((ushort)(type | NLA_F_NESTED), ReadOnlySpan<byte>.Empty);
    }

    public NetlinkRequest EndNested()
    {
        var start = nestedOffsets.Pop();
        MemoryMarshal.Write(bytes.AsSpan(start), checked((ushort)(length - start)));
        return this;
    }

    /// <summary>Clears NLM_F_ACK, so that the kernel responds only on error.</summary>
    public NetlinkRequest WithoutAck()
    {
        var flags = bytes.AsSpan(6);
        MemoryMarshal.Write(flags, (ushort)(MemoryMarshal.Read<ushort>(flags) & ~NetlinkMessage.NLM_F_ACK));
        return this;
    }

    public NetlinkRequest Add(ushort type, int value) =>
        Add(type, MemoryMarshal.AsBytes(new ReadOnlySpan<int>(in value)));

    public NetlinkRequest Add(ushort type, IpAddress value)
    {
        Span<byte> address = stackalloc byte[value.ByteCount];
        value.WriteBytes(address);
        return Add(type, address);
    }

    public NetlinkRequest Add(ushort type, string value) => Add(type, Encoding.UTF8.GetBytes($"{value}\0"));
}
