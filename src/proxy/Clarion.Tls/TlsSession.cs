using System.Buffers;
using System.Buffers.Binary;
using System.Net.Security;
using System.Security.Authentication;
using static Clarion.Tls.LibSsl;

namespace Clarion.Tls;

/// <summary>
/// The server side of one TLS connection. It performs no I/O: the owner appends received records to
/// <see cref="Input"/>, and sends the records in <see cref="Output"/>.
/// </summary>
/// <remarks>
/// One thread at a time uses a session: the method that performs the handshake, and afterward only the socket's loop.
/// After its first error, a session makes no further call to OpenSSL. OpenSSL receives only complete records, so
/// it holds no buffer while the session waits, and a partial record stays in metered memory.
/// </remarks>
public sealed class TlsSession(SslFactory factory, TlsServerOptions options, MemoryPool<byte> pool) : IDisposable
{
    /// <summary>The result of a <see cref="Read"/> that has found no plaintext.</summary>
    public const int NeedsInput = -1;

    /// <summary>The limit on the plaintext of one write, whose records then fit into 64 KiB.</summary>
    public const int MaxWriteLength = 63 * 1024;

    /// <summary>An upper bound for the headers, the padding and the tags of the records of one write.</summary>
    private const int WriteOverhead = 512;

    /// <summary>
    /// The limit on the records of one <see cref="Read"/>. A buffer full of tiny records or key updates would otherwise
    /// occupy the loop for many milliseconds.
    /// </summary>
    private const int MaxRecordsPerRead = 32;

    /// <summary>The header of a record, which ends with the length of its body (RFC 8446, section 5.1).</summary>
    private const int RecordHeaderLength = 5;

    /// <summary>The limit on <see cref="Output"/>, which a client could otherwise fill by provoking alerts.</summary>
    private const int MaxOutputLength = 128 * 1024;

    /// <summary>The ALPN names in order of preference, each with its length prefix (RFC 7301, section 3.1).</summary>
    private static readonly byte[][] HttpProtocols =
        [[2, .. "h2"u8], [8, .. "http/1.1"u8], [8, .. "http/1.0"u8]];

    private readonly SslHandle ssl = factory.Create(options);

    /// <summary>The number of bytes of <see cref="Input"/> that OpenSSL may read.</summary>
    private int offeredLength;

    /// <summary>Whether OpenSSL holds the rest of a decrypted record.</summary>
    private bool hasPlaintext;

    private bool hasReceivedCloseNotify;
    private bool hasSentCloseNotify;
    private IOException? failure;

    public TlsServerOptions Options => options;

    public ByteQueue Input { get; } = new(pool);

    public ByteQueue Output { get; } = new(pool);

    /// <summary>Whether <see cref="Read"/> can make progress without more <see cref="Input"/>.</summary>
    public bool HasInput => GetRecordLength() > 0 || hasPlaintext || hasReceivedCloseNotify || failure is not null;

    /// <summary>Whether ALPN has selected HTTP/2.</summary>
    public bool IsHttp2 { get; private set; }

#pragma warning disable CA5397, CA5398 // The property reports a version, and selects none.
    /// <summary>The negotiated version. The handshake must be complete.</summary>
    public SslProtocols Protocol => SSL_version(ssl) == TLS1_3_VERSION ? SslProtocols.Tls13 : SslProtocols.Tls12;
#pragma warning restore CA5397, CA5398

    /// <summary>The negotiated cipher suite. The handshake must be complete.</summary>
    public TlsCipherSuite CipherSuite => (TlsCipherSuite)SSL_CIPHER_get_protocol_id(SSL_get_current_cipher(ssl));

    /// <summary>The exception of a callback, which is the cause of the next failure.</summary>
    internal Exception? CallbackError { get; set; }

    /// <summary>Continues the handshake, which can take milliseconds. Returns false if it needs more input.</summary>
    /// <exception cref="IOException">The handshake has failed. <see cref="Output"/> can contain an alert.</exception>
    public bool TryHandshake()
    {
        using var caNames = options.ClientCaNames?.LendTo(ssl);
        var result = 0;
        while (result != 1 && (offeredLength = GetRecordLength()) > 0)
        {
            using var scope = Enter();
            result = SSL_accept(ssl);
            if (result != 1 && (CallbackError is not null || SSL_get_error(ssl, result) != SSL_ERROR_WANT_READ))
                throw Fail();
        }

        Input.Trim();
        return result == 1;
    }

    /// <summary>Decrypts input.</summary>
    /// <returns>The number of bytes, 0 after close_notify, or <see cref="NeedsInput"/>.</returns>
    /// <exception cref="IOException">A record is invalid, or the client has sent a fatal alert.</exception>
    public int Read(Span<byte> buffer)
    {
        var length = 0;
        for (var i = 0; i < MaxRecordsPerRead && length < buffer.Length && CanReadRecord(); i++)
            length += ReadRecord(buffer[length..]);
        Input.Trim();
        // The data before an error is valid, so the next call reports the error.
        if (length > 0 || hasReceivedCloseNotify)
            return length;
        return failure is null ? NeedsInput : throw failure;
    }

    /// <summary>Encrypts up to <see cref="MaxWriteLength"/> bytes, and returns their number.</summary>
    /// <exception cref="IOException">The session has failed.</exception>
    public int Write(ReadOnlySpan<byte> data)
    {
        var length = Math.Min(data.Length, MaxWriteLength);
        Output.GetMemory(length + WriteOverhead);
        using var scope = Enter();
        return SSL_write(ssl, data, length) == length ? length : throw Fail();
    }

    /// <summary>Marks the end of the data (RFC 8446, section 6.1). Later calls do nothing.</summary>
    /// <exception cref="IOException">The session has failed.</exception>
    public void WriteCloseNotify()
    {
        if (hasSentCloseNotify)
            return;
        hasSentCloseNotify = true;
        using var scope = Enter();
        if (SSL_shutdown(ssl) < 0)
            throw Fail();
    }

    public void Dispose() => ssl.Dispose();

    /// <summary>Passes input to OpenSSL, and returns the number of bytes.</summary>
    internal int OnRead(Span<byte> buffer)
    {
        var length = Math.Min(buffer.Length, offeredLength);
        Input.Data.Span[..length].CopyTo(buffer);
        Input.Consume(length);
        offeredLength -= length;
        return length;
    }

    /// <summary>Receives records from OpenSSL.</summary>
    internal void OnWrite(ReadOnlySpan<byte> records)
    {
        if (Output.Length > MaxOutputLength)
            throw new IOException("The client provokes TLS alerts, and does not read them.");
        records.CopyTo(Output.GetMemory(records.Length).Span);
        Output.Advance(records.Length);
    }

    /// <summary>Selects a version of HTTP, and returns the offset of its entry, or -1 if there is none.</summary>
    /// <param name="offer">The client's ALPN names, each with its length prefix.</param>
    internal int OnProtocolsOffered(ReadOnlySpan<byte> offer)
    {
        foreach (var protocol in HttpProtocols)
        {
            for (var offset = 0; offset < offer.Length; offset += 1 + offer[offset])
            {
                if (!offer[offset..].StartsWith(protocol))
                    continue;
                IsHttp2 = protocol == HttpProtocols[0];
                return offset;
            }
        }

        return -1;
    }

    /// <summary>Returns the length of the next record, or 0 if it has not arrived in full.</summary>
    private int GetRecordLength()
    {
        if (Input.Length < RecordHeaderLength)
            return 0;
        var length = RecordHeaderLength + BinaryPrimitives.ReadUInt16BigEndian(Input.Data.Span[3..]);
        return length <= Input.Length ? length : 0;
    }

    private bool CanReadRecord() => failure is null && !hasReceivedCloseNotify && HasInput;

    /// <summary>Reads the rest of the current record or the next one. Not every record contains plaintext.</summary>
    private int ReadRecord(Span<byte> buffer)
    {
        offeredLength = hasPlaintext ? 0 : GetRecordLength();
        using var scope = Enter();
        var length = SSL_read(ssl, buffer, buffer.Length);
        hasPlaintext = length == buffer.Length && SSL_pending(ssl) > 0;
        if (length > 0)
            return length;
        var error = SSL_get_error(ssl, length);
        hasReceivedCloseNotify = error == SSL_ERROR_ZERO_RETURN;
        if (CallbackError is not null || error is not (SSL_ERROR_WANT_READ or SSL_ERROR_ZERO_RETURN))
            Fail();
        return 0;
    }

    private SslCallbacks.Scope Enter() => failure is null ? SslCallbacks.Enter(this) : throw failure;

    private IOException Fail()
    {
        var cause = CallbackError?.Message ?? DescribeError(ERR_peek_error());
        failure = new IOException($"TLS failed: {cause}", CallbackError);
        // .NET shares the thread's error queue.
        ERR_clear_error();
        return failure;
    }
}
