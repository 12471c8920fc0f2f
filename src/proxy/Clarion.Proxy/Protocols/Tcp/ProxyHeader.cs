using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Protocols.Tcp;

/// <summary>
/// A PROXY protocol header (HAProxy's specification, versions 1 and 2). A load balancer in front of the proxy uses it
/// to pass on the client's address.
/// </summary>
/// <param name="Length">The header length in bytes, or 0 if the connection does not start with a header.</param>
/// <param name="Client">
/// The client address, or null if the load balancer connects on its own behalf, as in a health check.
/// </param>
/// <param name="DestinationPort">The port that the client connected to, or null if there is no client address.</param>
/// <param name="ClientPort">The client's port, or null if it is unknown.</param>
internal readonly record struct ProxyHeader(
    int Length, IPAddress? Client = null, int? DestinationPort = null, int? ClientPort = null)
{
    private const int MaxLineLength = 107;
    private const int Version2HeaderLength = 16;
    private const byte LocalCommand = 0x20;
    private const byte ProxyCommand = 0x21;
    private const byte TcpOverIPv4 = 0x11;
    private const byte TcpOverIPv6 = 0x21;

    private static ReadOnlySpan<byte> Version1Signature => "PROXY "u8;

    private static ReadOnlySpan<byte> Version2Signature => "\r\n\r\n\0\r\nQUIT\n"u8;

    /// <summary>Parses a header at the start of a connection.</summary>
    /// <param name="received">The bytes received so far.</param>
    /// <param name="header">The header, or null if the data has a PROXY signature but is malformed.</param>
    /// <returns>True if the result is final, or false if more data is needed.</returns>
    public static bool TryRead(ReadOnlySpan<byte> received, out ProxyHeader? header)
    {
        if (received.StartsWith(Version1Signature))
            return TryReadLine(received[..Math.Min(received.Length, MaxLineLength)], out header);
        if (received.StartsWith(Version2Signature))
            return TryReadBinary(received, out header);
        header = new ProxyHeader(0);
        return !Version1Signature.StartsWith(received) && !Version2Signature.StartsWith(received);
    }

    /// <summary>Creates the header that describes a client's connection to a backend.</summary>
    /// <remarks>
    /// The header always names a client. A backend would otherwise use the proxy's address, which it may trust.
    /// </remarks>
    public static byte[] Encode(ProxyProtocolVersion version, IPEndPoint client, IPEndPoint server)
    {
        // Both addresses must have the same family, and no scope.
        var isIPv4 = client.AddressFamily == AddressFamily.InterNetwork;
        var source = client.Address.GetAddressBytes();
        var destination =
            server.AddressFamily == client.AddressFamily ? server.Address.GetAddressBytes() : new byte[source.Length];
        if (version == ProxyProtocolVersion.V1)
        {
            return Encoding.ASCII.GetBytes(
                $"PROXY TCP{(isIPv4 ? 4 : 6)} {new IPAddress(source)} {new IPAddress(destination)} {client.Port} "
                + $"{server.Port}\r\n");
        }

        byte[] addresses = [.. source, .. destination, .. ToBytes(client.Port), .. ToBytes(server.Port)];
        var family = isIPv4 ? TcpOverIPv4 : TcpOverIPv6;
        return [.. Version2Signature, ProxyCommand, family, .. ToBytes(addresses.Length), .. addresses];

        static byte[] ToBytes(int value) => [(byte)(value >> 8), (byte)value];
    }

    private static int? ParsePort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : null;

    private static ProxyHeader ReadAddresses(int length, ReadOnlySpan<byte> addresses, int addressLength)
    {
        var ports = addresses[(2 * addressLength)..];
        return new ProxyHeader(
            length, new IPAddress(addresses[..addressLength]), BinaryPrimitives.ReadUInt16BigEndian(ports[2..]),
            BinaryPrimitives.ReadUInt16BigEndian(ports));
    }

    /// <summary>Parses the text format of version 1 (section 2.1 of the specification).</summary>
    private static bool TryReadLine(ReadOnlySpan<byte> received, out ProxyHeader? header)
    {
        var end = received.IndexOf("\r\n"u8);
        header = end < 0 ? null : Encoding.ASCII.GetString(received[..end]).Split(' ') switch
        {
            [_, "UNKNOWN", ..] => new ProxyHeader(end + 2),
            [_, "TCP4" or "TCP6", var source, _, var sourcePort, var portText]
                when IPAddress.TryParse(source, out var client) && ParsePort(portText) is { } port =>
                new ProxyHeader(end + 2, client, port, ParsePort(sourcePort)),
            _ => null,
        };
        return end >= 0 || received.Length == MaxLineLength;
    }

    /// <summary>Parses the binary format of version 2 (section 2.2 of the specification).</summary>
    private static bool TryReadBinary(ReadOnlySpan<byte> received, out ProxyHeader? header)
    {
        header = null;
        if (received.Length < Version2HeaderLength)
            return false;
        var length = Version2HeaderLength + BinaryPrimitives.ReadUInt16BigEndian(received[14..]);
        if (received.Length < length)
            return false;
        var addresses = received[Version2HeaderLength..length];
        header = (received[12], received[13], addresses.Length) switch
        {
            (ProxyCommand, TcpOverIPv4, >= 12) => ReadAddresses(length, addresses, addressLength: 4),
            (ProxyCommand, TcpOverIPv6, >= 36) => ReadAddresses(length, addresses, addressLength: 16),
            (LocalCommand, _, _) or (ProxyCommand, not (TcpOverIPv4 or TcpOverIPv6), _) => new ProxyHeader(length),
            _ => null,
        };
        return true;
    }
}
