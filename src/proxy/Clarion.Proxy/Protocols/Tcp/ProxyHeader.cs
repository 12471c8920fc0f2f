using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Text;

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
internal readonly record struct ProxyHeader(int Length, IPAddress? Client = null, int? DestinationPort = null)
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

    /// <summary>Parses the text format of version 1 (section 2.1 of the specification).</summary>
    private static bool TryReadLine(ReadOnlySpan<byte> received, out ProxyHeader? header)
    {
        var end = received.IndexOf("\r\n"u8);
        header = end < 0 ? null : Encoding.ASCII.GetString(received[..end]).Split(' ') switch
        {
            [_, "UNKNOWN", ..] => new ProxyHeader(end + 2),
            [_, "TCP4" or "TCP6", var source, _, _, var portText] when IPAddress.TryParse(source, out var client)
                && ushort.TryParse(portText, NumberStyles.None, CultureInfo.InvariantCulture, out var port) =>
                new ProxyHeader(end + 2, client, port),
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
            (ProxyCommand, TcpOverIPv4, >= 12) => new ProxyHeader(
                length, new IPAddress(addresses[..4]), BinaryPrimitives.ReadUInt16BigEndian(addresses[10..])),
            (ProxyCommand, TcpOverIPv6, >= 36) => new ProxyHeader(
                length, new IPAddress(addresses[..16]), BinaryPrimitives.ReadUInt16BigEndian(addresses[34..])),
            (LocalCommand, _, _) or (ProxyCommand, not (TcpOverIPv4 or TcpOverIPv6), _) => new ProxyHeader(length),
            _ => null,
        };
        return true;
    }
}
