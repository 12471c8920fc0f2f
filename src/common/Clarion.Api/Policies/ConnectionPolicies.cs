using Clarion.Api.Schema;

namespace Clarion.Api.Policies;

/// <summary>The settings for Gateways that are behind another proxy.</summary>
/// <param name="TrustedProxies">
/// The CIDRs of the proxies that may report a client's IP address. By default, or if the list is empty, no proxy is
/// trusted.
/// </param>
/// <param name="Header">
/// The header in which trusted proxies report the client. Defaults to X-Forwarded-For. With None, only the PROXY
/// protocol reports the client, and X-Forwarded-Proto is not trusted either.
/// </param>
/// <param name="ProxyProtocol">
/// Whether connections from trusted proxies start with a PROXY protocol header. Defaults to Optional.
/// </param>
/// <param name="ForwardedHost">
/// Whether backends receive the host and port that trusted proxies send in X-Forwarded-Host and X-Forwarded-Port. For
/// IngressClasses only. Defaults to false.
/// </param>
public sealed record ClientIPPolicy(
    [property: Required, Items(0, 256, MaxItemLength = 49), Rule(1, PolicyRules.Cidr, PolicyRules.CidrMessage)]
    IReadOnlyList<string>? TrustedProxies = null,
    [property: Length(1, 256), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)] string? Header = null,
    [property: OneOf("Optional", "Required", "Disabled")] string? ProxyProtocol = null,
    bool? ForwardedHost = null)
{
    /// <summary>The value of <see cref="Header"/> that trusts no header. Like a header name, it ignores case.</summary>
    public const string NoHeader = "None";
}

/// <summary>The settings of listeners that terminate TLS.</summary>
/// <param name="MinVersion">The minimum TLS version. Defaults to 1.2.</param>
/// <param name="CipherSuites">
/// The IANA names of the allowed cipher suites, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.
/// </param>
/// <param name="DefaultCertificateRef">
/// The kubernetes.io/tls Secret for clients that send no server name (SNI) or a name that matches no listener.
/// </param>
/// <param name="ForwardClientCertificate">
/// Whether backends receive a verified client certificate in the Client-Cert header. Defaults to true.
/// </param>
[Rule(1, "!has(self.cipherSuites) || !has(self.minVersion) || self.minVersion == '1.2'",
    "cipherSuites has no effect if minVersion is 1.3")]
public sealed record TlsPolicy(
    [property: OneOf("1.2", "1.3")] string? MinVersion = null,
    [property: Items(1, 32, MaxItemLength = 64)] IReadOnlyList<string>? CipherSuites = null,
    PolicySecretReference? DefaultCertificateRef = null,
    bool? ForwardClientCertificate = null);

/// <summary>The settings for connections to backends.</summary>
/// <param name="ConnectTimeout">The timeout for connecting to an endpoint, from 10ms to 5m.</param>
/// <param name="ReadTimeout">The maximum time between two reads from an endpoint, from 10ms to 720h.</param>
/// <param name="SendTimeout">The maximum time between two writes to an endpoint, from 10ms to 720h.</param>
/// <param name="AllowedUpgrades">
/// The allowed protocols of the Upgrade header, such as websocket. An empty list allows no upgrades.
/// </param>
/// <param name="ReuseConnections">
/// When a connection can serve another request. Safe, the default, closes an HTTP/1.1 connection after HEAD and after
/// GET with a body. Always requires a backend that reads every request body and sends no body in response to HEAD.
/// </param>
/// <param name="HealthCheck">An active health check, which each proxy sends to each endpoint.</param>
/// <param name="HashBy">The parts of a request that select the endpoint by consistent hashing.</param>
/// <param name="BufferRequestBody">
/// Whether the proxy reads the whole request body before it contacts an HTTP/1.1 backend. By default, an Ingress
/// buffers every body, and a route only a body without Content-Length.
/// </param>
/// <param name="FailoverAfter">
/// The failures after which an idempotent request without a response goes to another endpoint. Defaults to
/// ErrorOrTimeout. Unless the value is Never, any request leaves an endpoint that is unreachable.
/// </param>
/// <param name="FailoverAttempts">The number of different endpoints that a request tries. Defaults to 3.</param>
/// <param name="ProxyProtocol">
/// The version of the PROXY protocol header with which each connection of a TCP or TLS route starts.
/// </param>
public sealed record UpstreamPolicy(
    [property: Length(1, 32), Rule(1, PolicyRules.Duration, PolicyRules.DurationMessage)] string? ConnectTimeout = null,
    [property: Length(1, 32), Rule(1, PolicyRules.Duration, PolicyRules.DurationMessage)] string? ReadTimeout = null,
    [property: Length(1, 32), Rule(1, PolicyRules.Duration, PolicyRules.DurationMessage)] string? SendTimeout = null,
    [property: Items(0, 16, MaxItemLength = 64)] IReadOnlyList<string>? AllowedUpgrades = null,
    [property: OneOf("Never", "Safe", "Always")] string? ReuseConnections = null,
    HealthCheckPolicy? HealthCheck = null,
    [property: Items(1, 8)] IReadOnlyList<HashByPolicy>? HashBy = null,
    bool? BufferRequestBody = null,
    [property: OneOf("ErrorOrTimeout", "Error", "Timeout", "Never")] string? FailoverAfter = null,
    [property: Between(1, 10)] int? FailoverAttempts = null,
    [property: OneOf("V1", "V2")] string? ProxyProtocol = null);

/// <summary>An active health check.</summary>
/// <param name="Path">
/// The path of a GET request that must return 2xx or 3xx. By default, the check only opens a connection.
/// </param>
/// <param name="Interval">The time between two checks, from 1s to 1h. Defaults to 10s.</param>
/// <param name="Timeout">The timeout of a check, from 10ms to 30s and at most the interval. Defaults to 1s.</param>
/// <param name="UnhealthyThreshold">The consecutive failures that exclude an endpoint. Defaults to 3.</param>
/// <param name="HealthyThreshold">The consecutive successes that restore an endpoint. Defaults to 1.</param>
public sealed record HealthCheckPolicy(
    [property: Length(1, 1_024), Rule(1, PolicyRules.Path, PolicyRules.PathMessage)] string? Path = null,
    [property: Length(1, 32), Rule(1, PolicyRules.Duration, PolicyRules.DurationMessage)] string? Interval = null,
    [property: Length(1, 32), Rule(1, PolicyRules.Duration, PolicyRules.DurationMessage)] string? Timeout = null,
    [property: Between(1, 100)] int? UnhealthyThreshold = null,
    [property: Between(1, 100)] int? HealthyThreshold = null);

/// <summary>A part of the key for consistent hashing.</summary>
/// <param name="Source">The part of the request.</param>
/// <param name="Name">The name of the header, cookie or query parameter.</param>
[Rule(1, "has(self.name) == (self.source in ['Header', 'Cookie', 'QueryParameter'])",
    "name must be set if and only if source is Header, Cookie or QueryParameter")]
public sealed record HashByPolicy(
    [property: Required, OneOf("ClientIP", "Host", "Path", "PathAndQuery", "Header", "Cookie", "QueryParameter")]
    string Source = "",
    [property: Length(1, 256)] string? Name = null);

/// <summary>The settings of a Gateway's Service.</summary>
/// <param name="ExternalTrafficPolicy">
/// The externalTrafficPolicy of the Service. Cluster hides the IP addresses of clients. Defaults to Local.
/// </param>
/// <param name="LoadBalancerClass">
/// The loadBalancerClass of the Service. It cannot change after the Service has received an IP.
/// </param>
public sealed record ServicePolicy(
    [property: OneOf("Local", "Cluster")] string? ExternalTrafficPolicy = null,
    [property: Length(1, 253)]
    [property: Rule(
        1, "self.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$')",
        "must be a name such as example.com/internal")]
    string? LoadBalancerClass = null);
