namespace Clarion.Routing.Snapshots;

/// <summary>The settings for connections to backends. A null property keeps the value of a broader policy.</summary>
/// <remarks>
/// Add a setting as a parameter without a default value, so that <see cref="Merge"/> and the reader of TrafficPolicies
/// do not compile until they handle it.
/// </remarks>
/// <param name="ConnectTimeout">The timeout for establishing a connection to an endpoint.</param>
/// <param name="ReadTimeout">
/// The maximum time between two reads from the endpoint. It does not limit the whole response.
/// </param>
/// <param name="SendTimeout">The maximum time between two writes to the endpoint.</param>
/// <param name="AllowedUpgrades">
/// The allowed protocols of the <c>Upgrade</c> header, such as <c>websocket</c>. Empty allows none.
/// </param>
/// <param name="ReuseConnections">When a connection to an endpoint can serve another request.</param>
/// <param name="HashBy">The parts of the key for consistent hashing, which are concatenated.</param>
/// <param name="BuffersBody">Whether the proxy reads the whole request body before it contacts an endpoint.</param>
/// <param name="FailoverAfter">The failures after which a request is sent to another endpoint.</param>
/// <param name="FailoverAttempts">The number of different endpoints that a request tries.</param>
/// <param name="ProxyProtocol">The header with which the connections of a TCP or TLS route start.</param>
public sealed record UpstreamRule(
    TimeSpan? ConnectTimeout,
    TimeSpan? ReadTimeout,
    TimeSpan? SendTimeout,
    IReadOnlyList<string>? AllowedUpgrades,
    ReuseMode? ReuseConnections,
    HealthCheckRule? HealthCheck,
    IReadOnlyList<HashInput>? HashBy,
    bool? BuffersBody,
    FailoverCondition? FailoverAfter,
    int? FailoverAttempts,
    ProxyProtocolVersion? ProxyProtocol)
{
    /// <summary>The limit on <see cref="FailoverAttempts"/>, which bounds the load that one request causes.</summary>
    public const int MaxFailoverAttempts = 10;

    /// <summary>Creates a rule that sets nothing.</summary>
    public UpstreamRule()
        : this(null, null, null, null, null, null, null, null, null, null, null)
    {
    }

    /// <summary>Takes each property from the most specific policy that sets it.</summary>
    /// <returns>The settings, or null if no policy has any.</returns>
    public static UpstreamRule? Merge(EffectivePolicy policies)
    {
        ArgumentNullException.ThrowIfNull(policies);
        if (policies.Policies.IsEmpty || policies.Find(policy => policy.Upstream) is null)
            return null;
        return new UpstreamRule(
            ConnectTimeout: policies.Find(policy => policy.Upstream?.ConnectTimeout),
            ReadTimeout: policies.Find(policy => policy.Upstream?.ReadTimeout),
            SendTimeout: policies.Find(policy => policy.Upstream?.SendTimeout),
            AllowedUpgrades: policies.Find(policy => policy.Upstream?.AllowedUpgrades),
            ReuseConnections: policies.Find(policy => policy.Upstream?.ReuseConnections),
            HealthCheck: policies.Find(policy => policy.Upstream?.HealthCheck),
            HashBy: policies.Find(policy => policy.Upstream?.HashBy),
            BuffersBody: policies.Find(policy => policy.Upstream?.BuffersBody),
            FailoverAfter: policies.Find(policy => policy.Upstream?.FailoverAfter),
            FailoverAttempts: policies.Find(policy => policy.Upstream?.FailoverAttempts),
            ProxyProtocol: policies.Find(policy => policy.Upstream?.ProxyProtocol));
    }
}

/// <summary>The failures after which an idempotent request without a response is sent again.</summary>
[Flags]
public enum FailoverCondition
{
    /// <summary>No request moves to another endpoint, even if the first one is unreachable.</summary>
    Never = 0,

    /// <summary>The endpoint has closed or reset the connection, or has gone silent.</summary>
    Error = 1,

    /// <summary>The read timeout or the send timeout has expired.</summary>
    Timeout = 2,

    ErrorOrTimeout = Error | Timeout,
}

/// <summary>The requests after which a connection to an endpoint stays open.</summary>
public enum ReuseMode
{
    /// <summary>All requests except those after which common HTTP/1.1 servers lose the framing.</summary>
    Safe,

    Never,
    Always,
}

/// <summary>An active health check, which each proxy sends to each endpoint.</summary>
/// <param name="Path">The path of a GET request that must return 2xx or 3xx, or null to only open a connection.</param>
/// <param name="UnhealthyThreshold">The number of consecutive failures after which an endpoint is not used.</param>
/// <param name="HealthyThreshold">The number of consecutive successes after which it is used again.</param>
public sealed record HealthCheckRule(
    string? Path, TimeSpan Interval, TimeSpan Timeout, int UnhealthyThreshold = 3, int HealthyThreshold = 1);

/// <summary>A part of a request that selects the endpoint.</summary>
/// <param name="Name">The name of the header, cookie or query parameter. Otherwise null.</param>
public sealed record HashInput(HashSource Source, string? Name = null);

/// <summary>The parts of a request that consistent hashing can use.</summary>
public enum HashSource
{
    ClientIP,
    Host,
    Path,
    PathAndQuery,
    Header,
    Cookie,
    QueryParameter,
}
