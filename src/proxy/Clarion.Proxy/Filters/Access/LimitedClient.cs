using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Identifies a client in a <see cref="KeyTable"/>.</summary>
/// <param name="Key">The client's IPv4 address, its IPv6 /64 prefix, or the digest of a user or header.</param>
/// <param name="Network">
/// The client's IPv4 address or its IPv6 /48 prefix. An attacker can invent many keys, but not many networks.
/// </param>
internal readonly record struct LimitedClient(UInt128 Key, UInt128 Network)
{
    private const int IPv6Bytes = 16;

    /// <summary>The mask of a /48 prefix, the usual allocation for one site (RFC 6177).</summary>
    private static readonly UInt128 SiteMask = UInt128.MaxValue << 80;

    public static LimitedClient FromAddress(ClientAddress client)
    {
        Span<byte> bytes = stackalloc byte[IPv6Bytes];
        client.Key.TryWriteBytes(bytes, out _);
        if (client.Key.AddressFamily == AddressFamily.InterNetwork)
        {
            var address = BinaryPrimitives.ReadUInt32BigEndian(bytes);
            return new LimitedClient(address, address);
        }

        var prefix = BinaryPrimitives.ReadUInt128BigEndian(bytes);
        return new LimitedClient(prefix, prefix & SiteMask);
    }

    /// <summary>Returns an address that stands for <see cref="Network"/> in the queue of a scheduler.</summary>
    public IPAddress GetNetworkAddress()
    {
        Span<byte> bytes = stackalloc byte[IPv6Bytes];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Network);
        return new IPAddress(bytes);
    }
}
