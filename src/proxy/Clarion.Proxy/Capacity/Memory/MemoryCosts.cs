namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// The charges, in bytes, for the objects that cannot be metered. They follow the resident memory of thousands of idle
/// connections. Buffers and headers are metered by <see cref="MeteredMemoryPool"/> and <see cref="HeaderMeter"/>.
/// </summary>
internal static class MemoryCosts
{
    /// <summary>The socket and the state of a client connection, with its first <see cref="Stream"/>.</summary>
    public const int Connection = 8 * 1024;

    /// <summary>The additional state of an HTTP/2 connection, mostly the buffers and tables of HPACK.</summary>
    public const int Http2Connection = 24 * 1024;

    /// <summary>
    /// Two thirds of the 27 KiB that OpenSSL 3.5 keeps for a client's session. The budget leaves room for the
    /// garbage of what it allows, and native memory causes none.
    /// </summary>
    public const int Tls = 18 * 1024;

    /// <summary>The state and the record buffers of a TLS session with an endpoint, which uses SslStream.</summary>
    public const int BackendTls = 48 * 1024;

    /// <summary>
    /// The additional memory of a TLS handshake in progress. A client can make OpenSSL buffer a message of 128 KiB.
    /// </summary>
    public const int TlsHandshake = 128 * 1024;

    /// <summary>Kestrel's object for one HTTP/2 stream, without the headers.</summary>
    public const int Stream = 8 * 1024;

    /// <summary>A forwarded request, relayed connection or UDP session, with its upstream socket and buffer.</summary>
    public const int Request = 16 * 1024;

    /// <summary>A WebSocket or another upgraded request, which has no buffer while it is idle.</summary>
    public const int UpgradedRequest = 8 * 1024;

    /// <summary>The initial flow-control window of an HTTP/2 backend's response (RFC 9113, section 6.9.2).</summary>
    public const int Http2Response = 64 * 1024;
}
