using System.Text.Json.Serialization;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.Policies;

/// <summary>
/// TrafficPolicy configures access control, content handling and connection settings for Gateways, listeners, routes
/// and Ingresses. Access controls and headers are cumulative. For each other field, the most specific target takes
/// precedence, and then the oldest policy.
/// </summary>
[CustomResource("v1alpha1", "TrafficPolicy", "trafficpolicies", Group = "clarion-lb.dev")]
public sealed record TrafficPolicy : ApiObject
{
    /// <summary>The targets and settings of the policy.</summary>
    public TrafficPolicySpec Spec { get; init => field = value ?? new(); } = new();

    /// <summary>The result of applying the policy to each target.</summary>
    public PolicyStatus Status { get; init => field = value ?? new(); } = new();
}

/// <summary>The targets and settings of a TrafficPolicy.</summary>
[NeedsMoreThan("targetRefs", "must have a setting if it has targetRefs. The API server drops misspelled fields, so "
    + "check their spelling and case, as in signIn, or delete the policy")]
[Rule(1, "!has(self.satisfy) || [has(self.signIn), has(self.basicAuth), has(self.jwt), has(self.externalAuth)]"
    + ".filter(isSet, isSet).size() > (self.satisfy == 'All' ? 0 : 1)",
    "satisfy Any requires at least two of signIn, basicAuth, jwt and externalAuth in the same policy, and All one")]
public sealed record TrafficPolicySpec
{
    /// <summary>
    /// The objects in the policy's namespace to which the policy applies. A policy that a GatewayClass names in
    /// parametersRef needs no targets.
    /// </summary>
    [Items(0, 16)]
    public IReadOnlyList<TrafficPolicyTarget>? TargetRefs { get; init; }

    /// <summary>Restricts the client IP addresses that have access.</summary>
    public SourceRangesPolicy? SourceRanges { get; init; }

    /// <summary>
    /// Rejects a request with 403 if its whole User-Agent header matches one of these regular expressions (RE2).
    /// Only the first 512 characters count.
    /// </summary>
    [Items(1, 4_096, MaxItemLength = 1_024)]
    public IReadOnlyList<string>? BlockedUserAgents { get; init; }

    /// <summary>Declares the OpenID Connect provider for signIn. By itself, it protects nothing.</summary>
    public IdentityProviderPolicy? IdentityProvider { get; init; }

    /// <summary>Requires users to sign in with the nearest identityProvider at the same level or above.</summary>
    public SignInPolicy? SignIn { get; init; }

    /// <summary>Requires HTTP Basic authentication.</summary>
    public BasicAuthPolicy? BasicAuth { get; init; }

    /// <summary>Requires a JSON Web Token (JWT) as the bearer token of each request.</summary>
    public JwtPolicy? Jwt { get; init; }

    /// <summary>Makes an authorization server allow or deny each request.</summary>
    public ExternalAuthPolicy? ExternalAuth { get; init; }

    /// <summary>
    /// Selects the required logins. With Any, one of signIn, basicAuth, jwt and externalAuth is enough. Other access
    /// controls and all other policies still apply. Defaults to All.
    /// </summary>
    [OneOf("All", "Any")]
    public string? Satisfy { get; init; }

    /// <summary>Limits the rate of each client's HTTP requests. Each proxy counts separately.</summary>
    public RateLimitPolicy? RateLimit { get; init; }

    /// <summary>
    /// Limits each client's concurrent HTTP requests, or its TLS and TCP connections. Each proxy counts separately.
    /// </summary>
    public ConnectionLimitPolicy? ConnectionLimit { get; init; }

    /// <summary>Compresses responses with gzip or Brotli.</summary>
    public CompressionPolicy? Compression { get; init; }

    /// <summary>Replaces the path of each request that matches a regular expression.</summary>
    public RegexRewritePolicy? RegexRewrite { get; init; }

    /// <summary>Redirects each request whose path matches a regular expression.</summary>
    public RegexRedirectPolicy? RegexRedirect { get; init; }

    /// <summary>Replaces the bodies of error responses. The first entry that lists a status code applies.</summary>
    [Items(1, 16)]
    public IReadOnlyList<ErrorPagePolicy>? ErrorPages { get; init; }

    /// <summary>Responds to each request without forwarding it.</summary>
    public DirectResponsePolicy? DirectResponse { get; init; }

    /// <summary>Modifies request and response headers.</summary>
    public HeadersPolicy? Headers { get; init; }

    /// <summary>Limits the size of requests.</summary>
    public LimitsPolicy? Limits { get; init; }

    /// <summary>Determines the client's IP address behind another proxy. For Gateways and listeners only.</summary>
    [JsonPropertyName("clientIP")]
    public ClientIPPolicy? ClientIP { get; init; }

    /// <summary>Configures TLS termination. For Gateways and listeners only.</summary>
    public TlsPolicy? Tls { get; init; }

    /// <summary>Configures the connections to backends.</summary>
    public UpstreamPolicy? Upstream { get; init; }

    /// <summary>Configures the LoadBalancer Service of a Gateway. For Gateways only.</summary>
    public ServicePolicy? Service { get; init; }

    /// <summary>Lets Ingresses override some access controls of this policy. For classes only.</summary>
    public IngressOverridesPolicy? IngressOverrides { get; init; }

    /// <summary>Returns the number of logins that the policy has.</summary>
    public int CountLogins() =>
        new object?[] { BasicAuth, Jwt, SignIn, ExternalAuth }.Count(login => login is not null);
}

/// <summary>An object to which a TrafficPolicy applies.</summary>
/// <param name="Group">The API group: networking.k8s.io for an Ingress, otherwise gateway.networking.k8s.io.</param>
/// <param name="Kind">The kind of the target.</param>
/// <param name="Name">The name of the target.</param>
/// <param name="SectionName">The name of a listener or rule. By default, the whole object is the target.</param>
[Rule(1, "self.group == (self.kind == 'Ingress' ? 'networking.k8s.io' : 'gateway.networking.k8s.io')",
    "group must be networking.k8s.io for an Ingress, and gateway.networking.k8s.io for other kinds")]
[Rule(2, "self.kind != 'Ingress' || !has(self.sectionName)", "sectionName must not be set for an Ingress")]
public sealed record TrafficPolicyTarget(
    [property: Required, OneOf("gateway.networking.k8s.io", "networking.k8s.io")] string Group = "",
    [property: Required]
    [property: OneOf("Gateway", "ListenerSet", "HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute", "Ingress")]
    string Kind = "",
    [property: Required, Length(1, 253)] string Name = "",
    [property: Length(1, 253)] string? SectionName = null);

/// <summary>A reference to a Secret.</summary>
/// <param name="Name">The name of the Secret.</param>
/// <param name="Namespace">The namespace, if it is not that of the policy. It requires a ReferenceGrant.</param>
public sealed record PolicySecretReference(
    [property: Required, Length(1, 253)] string Name = "",
    [property: Length(1, 63)] string? Namespace = null);

/// <summary>A reference to an entry of a ConfigMap.</summary>
/// <param name="Name">The name of the ConfigMap.</param>
/// <param name="Key">The key in the ConfigMap's data.</param>
/// <param name="Namespace">The namespace, if it is not that of the policy. It requires a ReferenceGrant.</param>
public sealed record PolicyConfigMapReference(
    [property: Required, Length(1, 253)] string Name = "",
    [property: Required, Length(1, 253)] string Key = "",
    [property: Length(1, 63)] string? Namespace = null);

/// <summary>A reference to a port of a Service.</summary>
/// <param name="Name">The name of the Service.</param>
/// <param name="Port">The port of the Service.</param>
/// <param name="Namespace">The namespace, if it is not that of the policy. It requires a ReferenceGrant.</param>
public sealed record PolicyServiceReference(
    [property: Required, Length(1, 253)] string Name = "",
    [property: Required, Between(1, 65_535)] int Port = 0,
    [property: Length(1, 63)] string? Namespace = null)
{
    public BackendReference ToBackendReference() => new(Name, Namespace: Namespace, Port: Port);
}
