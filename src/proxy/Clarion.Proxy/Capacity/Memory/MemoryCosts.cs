namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// The estimated sizes, in bytes, of the objects that cannot be metered. Buffers and headers are metered instead, by
/// <see cref="MeteredMemoryPool"/> and <see cref="HeaderMeter"/>.
/// </summary>
internal static class MemoryCosts
{
    /// <summary>The socket, pipes, protocol state and first decoded headers of a client connection.</summary>
    public const int Connection = 16 * 1024;

    /// <summary>The state of a client's TLS session, and one incomplete record. OpenSSL allocates both.</summary>
    public const int Tls = 32 * 1024;

    /// <summary>The state and the record buffers of a TLS session with an endpoint, which uses SslStream.</summary>
    public const int BackendTls = 48 * 1024;

    /// <summary>
    /// The additional memory of a TLS handshake in progress. A client can make OpenSSL buffer a message of 128 KiB.
    /// </summary>
    public const int TlsHandshake = 128 * 1024;

    /// <summary>Kestrel's object for one HTTP/2 stream or HTTP/1.1 request, without the headers.</summary>
    public const int Stream = 8 * 1024;

    /// <summary>The buffers of an idle HTTP connection. They are metered, and admission plans for them.</summary>
    public const int IdleBuffers = 8 * 1024;

    /// <summary>A forwarded request, relayed connection or UDP session, with its upstream socket.</summary>
    public const int Request = 16 * 1024;

    /// <summary>The initial flow-control window of an HTTP/2 backend's response (RFC 9113, section 6.9.2).</summary>
    public const int Http2Response = 64 * 1024;
}
