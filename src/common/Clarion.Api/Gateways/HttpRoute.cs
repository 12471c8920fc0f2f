using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute.</summary>
public sealed record HttpRoute : ApiObject, IRoute
{
    public HttpRouteSpec Spec { get; init => field = value ?? new(); } = new();

    public RouteStatus Status { get; init => field = value ?? new(); } = new();

    IReadOnlyList<ParentReference> IRoute.ParentRefs => Spec.ParentRefs;

    IReadOnlyList<string> IRoute.Hostnames => Spec.Hostnames;

    string? IRoute.UseDefaultGateways => Spec.UseDefaultGateways;
}

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec</c>.</summary>
public sealed record HttpRouteSpec
{
    public IReadOnlyList<ParentReference> ParentRefs { get; init => field = value ?? []; } = [];

    /// <inheritdoc cref="IRoute.UseDefaultGateways"/>
    public string? UseDefaultGateways { get; init; }

    /// <summary>The hostnames to match. If the list is empty, the listener's hostname applies.</summary>
    public IReadOnlyList<string> Hostnames { get; init => field = value ?? []; } = [];

    public IReadOnlyList<HttpRouteRule> Rules { get; init => field = value ?? []; } = [];
}

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[]</c>.</summary>
public sealed record HttpRouteRule
{
    /// <summary>The name by which a policy can target the rule, or null.</summary>
    public string? Name { get; init; }

    /// <summary>The rule applies if any entry matches. An empty list matches every request.</summary>
    public IReadOnlyList<HttpRouteMatch> Matches { get; init => field = value ?? []; } = [];

    public IReadOnlyList<HttpRouteFilter> Filters { get; init => field = value ?? []; } = [];

    public IReadOnlyList<BackendReference> BackendRefs { get; init => field = value ?? []; } = [];

    public HttpRouteTimeouts? Timeouts { get; init; }

    public HttpRouteRetry? Retry { get; init; }

    public SessionPersistence? SessionPersistence { get; init; }
}

/// <summary>
/// gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].timeouts</c>. Values are durations such as <c>1m30s</c>.
/// </summary>
/// <param name="Request">
/// The time limit from the client's request to the end of the response. <c>0s</c> or null means no limit.
/// </param>
/// <param name="BackendRequest">
/// The time limit for a single attempt to a backend. <c>0s</c> or null means no limit.
/// </param>
public sealed record HttpRouteTimeouts(string? Request = null, string? BackendRequest = null);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].retry</c>.</summary>
/// <param name="Codes">The backend status codes (400 to 599) that trigger a retry, or null for none.</param>
/// <param name="Attempts">The maximum number of retries. Null means one.</param>
/// <param name="Backoff">The minimum delay before a retry, such as <c>100ms</c>, or null for no delay.</param>
public sealed record HttpRouteRetry(
    IReadOnlyList<int>? Codes = null, int? Attempts = null, string? Backoff = null);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].matches[]</c>. All conditions must match.</summary>
public sealed record HttpRouteMatch(
    HttpPathMatch? Path = null,
    IReadOnlyList<HttpValueMatch>? Headers = null,
    IReadOnlyList<HttpValueMatch>? QueryParams = null,
    string? Method = null);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].matches[].path</c>.</summary>
/// <param name="Type">Exact, PathPrefix (the default) or RegularExpression.</param>
/// <param name="Value">The path to match. The default is <c>/</c>.</param>
public sealed record HttpPathMatch(string? Type = null, string? Value = null);

/// <summary>A match on the value of a header or query parameter.</summary>
/// <param name="Type">Exact (the default) or RegularExpression.</param>
public sealed record HttpValueMatch(string Name, string Value, string? Type = null);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].filters[]</c>.</summary>
/// <param name="Type">The filter type. Determines which of the other fields is set.</param>
public sealed record HttpRouteFilter(
    string Type,
    HttpHeaderFilter? RequestHeaderModifier = null,
    HttpHeaderFilter? ResponseHeaderModifier = null,
    HttpRequestRedirect? RequestRedirect = null,
    HttpUrlRewrite? UrlRewrite = null,
    HttpCorsFilter? Cors = null,
    HttpRequestMirror? RequestMirror = null,
    HttpExternalAuth? ExternalAuth = null);

/// <summary>
/// The changes that a header modifier filter makes. A header name may appear in only one of the lists.
/// </summary>
public sealed record HttpHeaderFilter(
    IReadOnlyList<HttpHeader>? Set = null,
    IReadOnlyList<HttpHeader>? Add = null,
    IReadOnlyList<string>? Remove = null);

/// <summary>A header name and value.</summary>
public sealed record HttpHeader(string Name, string Value);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].filters[].requestRedirect</c>.</summary>
/// <param name="Scheme">The scheme of the redirect, or null to keep the request's scheme.</param>
/// <param name="Hostname">The hostname of the redirect, or null to keep the request's hostname.</param>
/// <param name="Port">
/// The port of the redirect. Null means the scheme's default port if a scheme is set, and otherwise the listener's
/// port.
/// </param>
/// <param name="StatusCode">The response status code. The default is 302.</param>
/// <param name="Path">The path of the redirect, or null to keep the request's path.</param>
public sealed record HttpRequestRedirect(
    string? Scheme = null,
    string? Hostname = null,
    int? Port = null,
    int? StatusCode = null,
    HttpPathModifier? Path = null);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].filters[].urlRewrite</c>.</summary>
/// <param name="Hostname">The new hostname, or null to keep the request's hostname.</param>
/// <param name="Path">The new path, or null to keep the request's path.</param>
public sealed record HttpUrlRewrite(string? Hostname = null, HttpPathModifier? Path = null);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].filters[].requestMirror</c>.</summary>
/// <param name="Percent">
/// The percentage of requests to mirror. If neither this nor the fraction is set, all requests are mirrored.
/// </param>
public sealed record HttpRequestMirror(
    BackendReference BackendRef, int? Percent = null, RequestFraction? Fraction = null);

/// <summary>The fraction of requests to mirror.</summary>
/// <param name="Denominator">The denominator. The default is 100.</param>
public sealed record RequestFraction(int Numerator, int? Denominator = null);

/// <summary>A replacement path for a redirect or rewrite. Exactly one of the two replacements is set.</summary>
/// <param name="ReplacePrefixMatch">The replacement for the path prefix that the rule matched.</param>
public sealed record HttpPathModifier(
    string Type, string? ReplaceFullPath = null, string? ReplacePrefixMatch = null);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].filters[].cors</c>.</summary>
/// <param name="AllowOrigins">
/// The allowed origins as SCHEME://HOST[:PORT], where the host may start with a wildcard, or <c>*</c> for any origin.
/// </param>
/// <param name="AllowMethods">The allowed methods, or <c>*</c> for any method.</param>
/// <param name="AllowHeaders">The allowed request headers, or <c>*</c> for any header.</param>
/// <param name="MaxAge">How long a client may cache a preflight response, in seconds. The default is 5.</param>
public sealed record HttpCorsFilter(
    IReadOnlyList<string>? AllowOrigins = null,
    bool? AllowCredentials = null,
    IReadOnlyList<string>? AllowMethods = null,
    IReadOnlyList<string>? AllowHeaders = null,
    IReadOnlyList<string>? ExposeHeaders = null,
    int? MaxAge = null);

/// <summary>gateway.networking.k8s.io/v1 HTTPRoute <c>spec.rules[].filters[].externalAuth</c>.</summary>
/// <param name="Protocol">HTTP, or GRPC for Envoy's ext_authz protocol.</param>
/// <param name="Http">The settings for the HTTP protocol.</param>
/// <param name="Grpc">The settings for the GRPC protocol.</param>
/// <param name="ForwardBody">
/// The body forwarding settings. If null, request bodies are not sent to the authorization server.
/// </param>
public sealed record HttpExternalAuth(
    string Protocol,
    BackendReference BackendRef,
    ExternalAuthSettings? Http = null,
    ExternalAuthSettings? Grpc = null,
    ForwardBody? ForwardBody = null);

/// <summary>The headers and path that are exchanged with an external authorization server.</summary>
/// <param name="AllowedHeaders">
/// The request headers that are sent to the authorization server. If the list is empty, HTTP sends the Authorization
/// header and GRPC sends all headers.
/// </param>
/// <param name="AllowedResponseHeaders">
/// The headers of the authorization response that are forwarded to the backend. If the list is empty, the filter
/// forwards none, and a TrafficPolicy forwards all. HTTP only.
/// </param>
/// <param name="Path">A prefix that is prepended to the request path. HTTP only.</param>
public sealed record ExternalAuthSettings(
    IReadOnlyList<string>? AllowedHeaders = null,
    IReadOnlyList<string>? AllowedResponseHeaders = null,
    string? Path = null);

/// <summary>The settings for forwarding request bodies to an authorization server.</summary>
/// <param name="MaxSize">The maximum body size in bytes. Null or 0 disables body forwarding.</param>
public sealed record ForwardBody(int? MaxSize = null);
