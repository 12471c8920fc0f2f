using System.Text.Json.Serialization;
using Clarion.Api.Gateways;

namespace Clarion.Routing.Snapshots;

/// <summary>The rule of a TLSRoute, TCPRoute or UDPRoute. All listeners of the route share it.</summary>
/// <param name="Hostnames">The SNI hostnames that the rule matches.</param>
public sealed record StreamRule(
    RouteId Route, IReadOnlyList<string> Hostnames, IReadOnlyList<WeightedBackend> Backends) : IRouteRule
{
    /// <summary>The policies of the route and the rule, in the format of <see cref="GatewayPort.Policies"/>.</summary>
    public IReadOnlyList<string>? Policies { get; init; }

    /// <summary>Whether the access log omits the rule's connections.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnlogged { get; init; }
}

/// <summary>A rule of an HTTPRoute or GRPCRoute. All listeners of the route share it.</summary>
/// <param name="Hostnames">
/// The hostnames of the route, in the format of <see cref="GatewayListener.Hostname"/>.
/// </param>
/// <param name="Matches">The rule applies if any of these matches.</param>
public sealed record HttpRule(
    RouteId Route,
    IReadOnlyList<string> Hostnames,
    IReadOnlyList<HttpRouteMatch> Matches,
    IReadOnlyList<HttpRouteFilter> Filters,
    IReadOnlyList<WeightedBackend> Backends) : IRouteRule
{
    /// <summary>The policies of the route and the rule, in the format of <see cref="GatewayPort.Policies"/>.</summary>
    public IReadOnlyList<string>? Policies { get; init; }

    /// <summary>The length with which a <see cref="RegexPrefix"/> or a string prefix competes, or null.</summary>
    public int? PrefixPrecedence { get; init; }

    /// <summary>
    /// Whether the rule precedes all rules with the same path. It stands in for a rule with unknown conditions.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WinsTies { get; init; }

    /// <summary>Whether the rule takes only the requests that another rule of its route would otherwise get.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsScoped { get; init; }

    /// <summary>Whether the access log omits the rule's requests.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnlogged { get; init; }

    /// <summary>Whether the proxy adds and hides the same headers as ingress-nginx.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool UsesNginxHeaders { get; init; }

    /// <summary>
    /// Whether all bodies are buffered, and not only those without a length. <see cref="UpstreamRule.BuffersBody"/>
    /// overrides it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool BuffersBody { get; init; }

    /// <summary>The backend that replaces a selected backend which is invalid or has no endpoints, or null.</summary>
    public WeightedBackend? FallbackBackend { get; init; }

    /// <summary>
    /// The Services whose paths the rule is about, or null if they are those of <see cref="Backends"/>. With them, a
    /// rule that fails closed still protects its paths from other rules of the same Service.
    /// </summary>
    public IReadOnlyList<BackendId>? DeclaredServices { get; init; }

    /// <summary>The zero-based index of the rule in its route.</summary>
    public int Index { get; init; }

    /// <summary>Whether the rule matches only gRPC calls.</summary>
    public bool IsGrpc { get; init; }

    /// <summary>
    /// The timeout for the complete response (<c>timeouts.request</c>). If it is null, only the proxy's idle timeout
    /// applies. Zero disables both.
    /// </summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The timeout for each attempt (<c>timeouts.backendRequest</c>). See <see cref="Timeout"/>.</summary>
    public TimeSpan? AttemptTimeout { get; init; }

    /// <summary>The retry policy. If null, only requests that no backend has received are retried.</summary>
    public RetryRule? Retry { get; init; }

    /// <summary>The backends that receive copies of requests. Their responses are ignored.</summary>
    public IReadOnlyList<Mirror> Mirrors { get; init => field = value ?? []; } = [];

    /// <summary>The session persistence settings, or null if sessions are not persistent.</summary>
    public SessionRule? Session { get; init; }

    /// <summary>The servers that must all allow a request, or null if there are none.</summary>
    public IReadOnlyList<AuthServer>? AuthServers { get; init; }

    /// <summary>Returns whether the rule is dedicated to HTTP-01 challenges (RFC 8555, section 8.3).</summary>
    public bool ServesOnlyAcmeChallenges() =>
        Matches.All(match => match.Path?.Value?.Contains("acme-challenge", StringComparison.Ordinal) == true);

    /// <summary>Returns whether the rule or one of its backends has an <c>ExternalAuth</c> filter.</summary>
    public bool HasAuthFilter() =>
        AuthServers is not null || Backends.Any(backend => backend.AuthServers is not null);
}

/// <summary>The retry policy of a rule.</summary>
/// <param name="Codes">The response status codes that trigger a retry.</param>
/// <param name="Attempts">The maximum number of retries.</param>
/// <param name="Backoff">The delay before each retry.</param>
public sealed record RetryRule(IReadOnlyList<int> Codes, int Attempts, TimeSpan Backoff);

/// <summary>A backend that receives copies of a fraction of the requests.</summary>
/// <param name="Numerator">The number of requests that are mirrored out of every <c>Denominator</c> requests.</param>
public sealed record Mirror(
    BackendId Name,
    int Numerator,
    int Denominator,
    bool UsesHttp2 = false);

/// <summary>
/// The session persistence settings, which keep a client on the endpoint that served its first request.
/// </summary>
/// <param name="Name">The name of the cookie or header that carries the session token.</param>
/// <param name="Key">The key that protects the session token.</param>
/// <param name="CookiePath">The cookie's path, or null if a header carries the token.</param>
/// <param name="IsPermanent">Whether the cookie outlasts the browser session, until the absolute timeout.</param>
/// <param name="AbsoluteTimeout">The maximum session duration from the first request, or null for no limit.</param>
/// <param name="IdleTimeout">The maximum time between two requests, or null for no limit.</param>
public sealed record SessionRule(
    string Name,
    byte[] Key,
    string? CookiePath,
    bool IsPermanent = false,
    TimeSpan? AbsoluteTimeout = null,
    TimeSpan? IdleTimeout = null)
{
    /// <summary>The attributes of the cookie, or null for the defaults.</summary>
    public CookieAttributes? Cookie { get; init; }
}

/// <summary>An external authorization server, which allows or denies requests.</summary>
/// <param name="Name">The backend, or null if the server is unresolved and all requests are rejected.</param>
/// <param name="HasFixedPath">
/// True for a policy's externalAuth: an HTTP server is called at exactly the configured path, and any 2xx status
/// allows the request. False for Gateway API's filter: the client's path is appended, and only 200 allows the request.
/// </param>
public sealed record AuthServer(
    BackendId? Name,
    HttpExternalAuth Settings,
    bool UsesHttp2 = false,
    bool HasFixedPath = false) : ILoginRule
{
    LoginKind ILoginRule.Kind => LoginKind.ExternalAuth;

    IEnumerable<string> ILoginRule.IdentityHeaders => Settings.Http?.AllowedResponseHeaders ?? [];

    /// <summary>
    /// The absolute URL or the path to which a client is redirected if the server responds with 401, or null to return
    /// the server's response. The URL that the client requested is added as the query parameter <c>rd</c>, unless the
    /// URL has that parameter. It can contain the variables <c>$scheme</c>, <c>$host</c>, <c>$http_host</c>,
    /// <c>$request_uri</c>, <c>$escaped_request_uri</c>, <c>$uri</c> and <c>$request_method</c>.
    /// </summary>
    public string? SignInUrl { get; init; }

    /// <summary>The name that replaces <c>rd</c> in <see cref="SignInUrl"/>, or null.</summary>
    public string? SignInParameter { get; init; }

    /// <summary>
    /// The settings for ingress-nginx's behavior, or null. They replace <see cref="HasFixedPath"/>, and the path and
    /// the request headers in <see cref="Settings"/>.
    /// </summary>
    public AuthSubrequest? Subrequest { get; init; }

    /// <summary>The clients for which the server is not queried, or null.</summary>
    public LoginSkip? Skip { get; init; }
}

/// <summary>A backend that receives a weighted share of a rule's requests.</summary>
/// <param name="Name">The backend, or null if it is invalid and its requests fail with 500.</param>
/// <param name="Weight">
/// The weight, from 0 to 1,000,000. A backend with weight 0 receives only the requests of existing sessions.
/// </param>
/// <param name="Filters">The filters that apply only to this backend's requests.</param>
/// <param name="UsesHttp2">Whether the backend uses HTTP/2 even without TLS (h2c), as gRPC backends do.</param>
public sealed record WeightedBackend(
    BackendId? Name,
    int Weight,
    IReadOnlyList<HttpRouteFilter> Filters,
    bool UsesHttp2 = false)
{
    /// <summary>The backends that receive copies of this backend's requests. Their responses are ignored.</summary>
    public IReadOnlyList<Mirror> Mirrors { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The servers that must allow this backend's requests in addition to the rule's servers, or null if there are
    /// none.
    /// </summary>
    public IReadOnlyList<AuthServer>? AuthServers { get; init; }
}
