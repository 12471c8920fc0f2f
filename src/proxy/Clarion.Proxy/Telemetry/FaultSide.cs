namespace Clarion.Proxy.Telemetry;

/// <summary>The party that is responsible for a <see cref="Failure"/>.</summary>
internal enum FaultSide
{
    /// <summary>The configuration intends the result.</summary>
    None,

    /// <summary>Any client can provoke it, for example by exceeding a limit or by forging <c>CDN-Loop</c>.</summary>
    Client,

    /// <summary>The proxy has shed load. Any client can provoke that too, so it is no evidence about a route.</summary>
    Load,

    /// <summary>A rule or a policy is invalid.</summary>
    Configuration,

    /// <summary>An endpoint, or a server that the proxy consults for authorization, keys or addresses.</summary>
    Upstream,

    /// <summary>The proxy itself, so the failure is no evidence about an endpoint.</summary>
    Proxy,
}
