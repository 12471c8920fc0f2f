using System.Buffers.Binary;
using System.Buffers.Text;
using System.Text;
using Clarion.Api.Core;

namespace Clarion.Checks.Probes;

/// <summary>The protocol of a TCP port, as far as the Service identifies it.</summary>
public enum ApplicationProtocol
{
    /// <summary>No bytes are known to be harmless for the application, so none are sent.</summary>
    Unknown,

    Http,
    Tls,
}

/// <summary>Creates the padded requests of step 5, which change no state in the application.</summary>
public static class ApplicationRequest
{
    /// <summary>The maximum length of a request in bytes. It fills a jumbo frame and fits one TLS record.</summary>
    public const int MaxLength = 9_000;

    private const string UserAgent = "clarion-check";

    /// <summary>
    /// Identifies a port's protocol by <c>appProtocol</c>, or else by the name's prefix, or else by the number.
    /// </summary>
    public static ApplicationProtocol IdentifyProtocol(ServicePort port)
    {
        if (port.AppProtocol is { Length: > 0 } declared)
            return ParseProtocol(declared) ?? ApplicationProtocol.Unknown;
        return ParseProtocol(port.Name?.Split('-')[0] ?? "") ?? port.Port switch
        {
            80 or 8080 => ApplicationProtocol.Http,
            443 or 8443 => ApplicationProtocol.Tls,
            _ => ApplicationProtocol.Unknown,
        };
    }

    /// <summary>Creates an HTTP GET request or a TLS ClientHello.</summary>
    /// <param name="length">The length in bytes. The request is longer if its fixed parts do not fit.</param>
    /// <param name="hostname">The Host header and the SNI hostname, or null to send only the IP.</param>
    public static byte[] Create(
        ApplicationProtocol protocol, IpAddress address, int length, string? hostname = null) => protocol switch
    {
        ApplicationProtocol.Http => CreateGet(address, hostname, Math.Min(length, MaxLength)),
        ApplicationProtocol.Tls => CreateClientHello(hostname, Math.Min(length, MaxLength)),
        _ => throw new ArgumentOutOfRangeException(nameof(protocol)),
    };

    /// <summary>
    /// Returns whether the bytes are the header of an HTTP response without all of the body that Content-Length
    /// announces. Many servers send the header in a small segment, which passes an MTU black hole.
    /// </summary>
    public static bool IsBodyMissing(ReadOnlySpan<byte> response)
    {
        const string Field = "\r\ncontent-length:";
        var headerLength = response.IndexOf("\r\n\r\n"u8);
        if (!response.StartsWith("HTTP/1."u8) || headerLength < 0)
            return false;
        var fieldOffset = Encoding.Latin1.GetString(response[..headerLength])
            .IndexOf(Field, StringComparison.OrdinalIgnoreCase);
        return fieldOffset >= 0
            && Utf8Parser.TryParse(response[(fieldOffset + Field.Length)..].TrimStart(" \t"u8), out long length, out _)
            && response.Length - headerLength - "\r\n\r\n".Length < length;
    }

    private static ApplicationProtocol? ParseProtocol(string name) => name.ToUpperInvariant() switch
    {
        "HTTP" or "KUBERNETES.IO/WS" => ApplicationProtocol.Http,
        "HTTPS" or "TLS" or "KUBERNETES.IO/WSS" => ApplicationProtocol.Tls,
        "TCP" => ApplicationProtocol.Unknown,
        _ => null,
    };

    private static byte[] CreateGet(IpAddress address, string? hostname, int length)
    {
        const string End = "\r\n\r\n";
        var host = hostname ?? (address.Family == IpFamily.IPv4 ? $"{address}" : $"[{address}]");
        var start = $"GET / HTTP/1.1\r\nHost: {host}\r\nUser-Agent: {UserAgent}\r\nConnection: close\r\nX-Padding: 0";
        return Encoding.ASCII.GetBytes(start.PadRight(Math.Max(0, length - End.Length), '0') + End);
    }

    /// <summary>
    /// Creates a ClientHello for TLS 1.2 and 1.3 (RFC 8446, section 4.1.2). The handshake is never completed, so the
    /// random value and the key share are constants.
    /// </summary>
    private static byte[] CreateClientHello(string? hostname, int length)
    {
        var unpaddedLength = CreateClientHelloRecord(hostname, paddingBytes: 0).Length;
        return CreateClientHelloRecord(hostname, Math.Max(0, length - unpaddedLength));
    }

    private static byte[] CreateClientHelloRecord(string? hostname, int paddingBytes)
    {
        const byte Handshake = 22;
        const byte ClientHello = 1;
        // The base point of X25519 is a valid public key (RFC 7748, section 4.1).
        byte[] publicKey = [9, .. new byte[31]];
        byte[] serverName = hostname is null
            ? []
            : [0, 0, .. WithLength(WithLength([0, .. WithLength(Encoding.ASCII.GetBytes(hostname))]))];
        byte[] extensions =
        [
            .. serverName, // server_name (RFC 6066, section 3)
            0, 10, .. WithLength(WithLength([0, 29, 0, 23, 0, 24])), // supported_groups: X25519, P-256, P-384
            0, 11, .. WithLength([1, 0]), // ec_point_formats: uncompressed
            0, 13, .. WithLength(WithLength([4, 3, 5, 3, 8, 4, 8, 7, 4, 1])), // signature_algorithms
            0, 43, .. WithLength([4, 3, 4, 3, 3]), // supported_versions: 1.3, 1.2
            0, 51, .. WithLength(WithLength([0, 29, .. WithLength(publicKey)])), // key_share
            0, 21, .. WithLength(new byte[paddingBytes]), // padding (RFC 7685)
        ];
        byte[] body =
        [
            3, 3, // legacy_version
            .. new byte[32], // random
            0, // legacy_session_id
            .. WithLength([0x13, 0x01, 0x13, 0x02, 0xc0, 0x2b, 0xc0, 0x2f, 0xc0, 0x2c, 0xc0, 0x30]), // AES-GCM suites
            1, 0, // legacy_compression_methods
            .. WithLength(extensions),
        ];
        // The length of a handshake message has three bytes.
        return [Handshake, 3, 1, .. WithLength([ClientHello, 0, .. WithLength(body)])];
    }

    /// <summary>Prepends the length as two bytes (RFC 8446, section 3.4).</summary>
    private static byte[] WithLength(ReadOnlySpan<byte> content)
    {
        byte[] vector = [0, 0, .. content];
        BinaryPrimitives.WriteUInt16BigEndian(vector, (ushort)content.Length);
        return vector;
    }
}
