namespace Clarion.Proxy.Telemetry;

/// <summary>The reasons why the proxy closes a client connection. The values are metric labels.</summary>
internal static class CloseReason
{
    /// <summary>The connection limit was reached.</summary>
    public const string TooManyConnections = "too_many_connections";

    /// <summary>The memory budget was exceeded.</summary>
    public const string OutOfMemory = "out_of_memory";

    /// <summary>The client's certificate chain would be too expensive to verify.</summary>
    public const string ChainTooExpensive = "chain_too_expensive";

    /// <summary>The TLS handshake failed or timed out.</summary>
    public const string TlsHandshakeFailed = "tls_handshake_failed";

    /// <summary>The client has reset too many HTTP/2 streams. Kestrel's own limit has the same label.</summary>
    public const string TooManyResets = "stream_reset_limit_exceeded";

    /// <summary>The idle timeout expired.</summary>
    public const string Silence = "silence";

    /// <summary>A configuration change removed the client's access.</summary>
    public const string AccessRevoked = "access_revoked";

    /// <summary>No rule has served the relayed connection or the UDP session for five minutes.</summary>
    public const string RouteRemoved = "route_removed";

    /// <summary>A step of the event loop has thrown an exception.</summary>
    public const string InternalError = "internal_error";

    /// <summary>Returns the failure for the work that was in flight on a closed connection, or null.</summary>
    public static Failure? ToFailure(string? reason) => reason switch
    {
        OutOfMemory or TooManyConnections => Failure.Evicted,
        AccessRevoked => Failure.AccessRevoked,
        RouteRemoved => Failure.RouteRemoved,
        _ => null,
    };
}
