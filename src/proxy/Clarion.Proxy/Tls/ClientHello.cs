using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Clarion.Proxy.Tls;

/// <summary>The ClientHello fields that select a listener and a certificate (RFC 8446, section 4.1.2).</summary>
/// <param name="ServerName">
/// The server name indication (SNI; RFC 6066, section 3) in lowercase, or an empty string if the client sent none.
/// </param>
/// <param name="KeyTypes">The key types of the server certificates that the client can use.</param>
/// <param name="SupportsTls13">Whether the client offers TLS 1.3.</param>
internal sealed record ClientHello(string ServerName, KeyTypes KeyTypes, bool SupportsTls13)
{
    private const int RecordHeaderLength = 5;
    private const byte HandshakeRecordType = 22;
    private const byte ClientHelloMessageType = 1;
    private const int MessageHeaderLength = 4;
    private const ushort ServerNameExtension = 0;
    private const ushort SupportedGroupsExtension = 10;
    private const ushort SignatureAlgorithmsExtension = 13;
    private const ushort SupportedVersionsExtension = 43;

    /// <summary>The length of the <c>legacy_version</c> and <c>random</c> fields, in bytes.</summary>
    private const int FixedLength = 34;

    /// <summary>Parses the ClientHello at the start of a connection.</summary>
    /// <param name="received">The bytes received so far.</param>
    /// <param name="hello">The result, or null if the data is not a valid ClientHello.</param>
    /// <returns>True if the result is final, or false if more data is needed.</returns>
    public static bool TryRead(ReadOnlySpan<byte> received, out ClientHello? hello)
    {
        hello = null;
        using var buffer = MemoryPool<byte>.Shared.Rent(received.Length);
        var message = buffer.Memory.Span;
        var length = 0;
        // The message can be fragmented across several records.
        while (received.Length >= RecordHeaderLength)
        {
            var size = BinaryPrimitives.ReadUInt16BigEndian(received[3..]);
            if (received[0] != HandshakeRecordType || size == 0)
                return true;
            var fragment = received[RecordHeaderLength..];
            fragment = fragment[..Math.Min(size, fragment.Length)];
            fragment.CopyTo(message[length..]);
            length += fragment.Length;
            if (length > 0 && message[0] != ClientHelloMessageType)
                return true;
            if (length >= MessageHeaderLength
                && length - MessageHeaderLength >= (BinaryPrimitives.ReadInt32BigEndian(message) & 0xff_ffff))
            {
                hello = Parse(message[MessageHeaderLength..length]);
                return true;
            }

            if (fragment.Length < size)
                return false;
            received = received[(RecordHeaderLength + size)..];
        }

        return received.Length > 0 && received[0] != HandshakeRecordType;
    }

    private static ClientHello? Parse(ReadOnlySpan<byte> body)
    {
        if (body.Length < FixedLength)
            return null;
        var remaining = body[FixedLength..];
        // The cipher suites are between the session ID and the compression methods.
        if (!TryReadVector(ref remaining, 1, out _)
            || !TryReadVector(ref remaining, 2, out var cipherSuites)
            || !TryReadVector(ref remaining, 1, out _))
            return null;

        var offer = new TlsOffer { CipherSuites = cipherSuites };
        var serverName = "";
        TryReadVector(ref remaining, 2, out var extensions);
        while (extensions.Length >= 4 && serverName is not null)
        {
            var type = BinaryPrimitives.ReadUInt16BigEndian(extensions);
            extensions = extensions[2..];
            if (!TryReadVector(ref extensions, 2, out var extension))
                return null;

            // Each of the following extensions consists of one vector.
            TryReadVector(ref extension, type == SupportedVersionsExtension ? 1 : 2, out var list);
            if (type == ServerNameExtension)
                serverName = ParseServerName(list);
            else if (type == SupportedGroupsExtension)
                offer.Groups = list;
            else if (type == SignatureAlgorithmsExtension)
                offer.SignatureAlgorithms = list;
            else if (type == SupportedVersionsExtension)
                offer.Versions = list;
        }

        return serverName is null ? null : new ClientHello(serverName, offer.GetKeyTypes(), offer.SupportsTls13);
    }

    /// <param name="list">The server name list, which has one entry: name type 0, the name length and the name.</param>
    private static string? ParseServerName(ReadOnlySpan<byte> list)
    {
        if (list is not [0, .. var entry] || !TryReadVector(ref entry, 2, out var name))
            return null;
        return Encoding.ASCII.GetString(name).ToLowerInvariant().TrimEnd('.');
    }

    /// <summary>
    /// Reads a vector with a length prefix of 1 or 2 bytes. Returns false and an empty vector if it is truncated.
    /// </summary>
    private static bool TryReadVector(
        scoped ref ReadOnlySpan<byte> remaining, int prefixLength, out ReadOnlySpan<byte> vector)
    {
        vector = default;
        if (remaining.Length < prefixLength)
            return false;
        var end = prefixLength + (prefixLength == 1 ? remaining[0] : BinaryPrimitives.ReadUInt16BigEndian(remaining));
        if (remaining.Length < end)
            return false;
        vector = remaining[prefixLength..end];
        remaining = remaining[end..];
        return true;
    }
}
