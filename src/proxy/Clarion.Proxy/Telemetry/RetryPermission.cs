namespace Clarion.Proxy.Telemetry;

/// <summary>The condition under which a request may be sent again after a <see cref="Failure"/>.</summary>
internal enum RetryPermission
{
    /// <summary>Another attempt cannot succeed, or the request's body cannot be replayed.</summary>
    Never,

    /// <summary>The endpoint may have processed the request, so only the rule's retries apply.</summary>
    IfConfigured,

    /// <summary>The endpoint went silent. An idempotent request fails over even if the rule has no retries.</summary>
    IfIdempotent,

    /// <summary>The TCP or TLS handshake failed, so the endpoint received nothing and any request fails over.</summary>
    Always,
}
