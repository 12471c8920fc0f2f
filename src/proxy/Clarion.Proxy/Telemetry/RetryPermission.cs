namespace Clarion.Proxy.Telemetry;

/// <summary>The condition under which a request may be sent again after a <see cref="Failure"/>.</summary>
internal enum RetryPermission
{
    /// <summary>Another attempt cannot succeed, or the request's body cannot be replayed.</summary>
    Never,

    /// <summary>The endpoint may have processed the request, so only the rule's retries apply.</summary>
    IfConfigured,

    /// <summary>The connection broke or timed out. An idempotent request without a response also fails over.</summary>
    IfIdempotent,

    /// <summary>A handshake failed, or the endpoint refused the HTTP/2 stream, so any request fails over.</summary>
    Always,
}
