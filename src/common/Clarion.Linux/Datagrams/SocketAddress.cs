using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;

namespace Clarion.Linux.Datagrams;

/// <summary>The native <c>struct sockaddr_in</c> or <c>struct sockaddr_in6</c>, depending on the IP family.</summary>
[InlineArray(MaxLength)]
internal struct SocketAddress
{
    /// <summary>The size of <c>struct sockaddr_in6</c>, the larger of the two, in bytes.</summary>
    public const int MaxLength = 28;

    private const int PortOffset = 2;
    private const int AddressOffsetV4 = 4;
    private const int AddressOffsetV6 = 8;

    private const int ScopeOffsetV6 = 24;

    private byte firstByte;

    /// <summary>The interface that a link-local address belongs to (<c>sin6_scope_id</c>).</summary>
    public readonly InterfaceIndex Scope
    {
        get
        {
            ReadOnlySpan<byte> bytes = this;
            return new InterfaceIndex(MemoryMarshal.Read<int>(bytes[ScopeOffsetV6..]));
        }
    }

    public static SocketAddress Create(IpAddress address, ushort port)
    {
        var result = default(SocketAddress);
        Span<byte> bytes = result;
        var isV4 = address.Family == IpFamily.IPv4;
        MemoryMarshal.Write(bytes, (ushort)(isV4 ? LibC.AF_INET : LibC.AF_INET6));
        BinaryPrimitives.WriteUInt16BigEndian(bytes[PortOffset..], port);
        address.WriteBytes(bytes[(isV4 ? AddressOffsetV4 : AddressOffsetV6)..]);
        return result;
    }

    public readonly void Read(out IpAddress address, out ushort port)
    {
        ReadOnlySpan<byte> bytes = this;
        port = BinaryPrimitives.ReadUInt16BigEndian(bytes[PortOffset..]);
        address = IpAddress.FromBytes(MemoryMarshal.Read<ushort>(bytes) == LibC.AF_INET
            ? bytes.Slice(AddressOffsetV4, 4) : bytes.Slice(AddressOffsetV6, 16));
    }
}
