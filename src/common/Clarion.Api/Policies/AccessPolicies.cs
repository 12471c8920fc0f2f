using System.Text.Json.Serialization;
using Clarion.Api.Schema;

namespace Clarion.Api.Policies;

/// <summary>The client addresses that have access.</summary>
/// <param name="Allow">The allowed CIDRs. By default, every client that is not denied has access.</param>
/// <param name="Deny">The denied CIDRs. They take precedence over the allowed CIDRs.</param>
[Rule(1, "has(self.allow) || has(self.deny)", "must have allow or deny")]
public sealed record SourceRangesPolicy(
    [property: Items(1, 1_024, MaxItemLength = 49), Rule(1, PolicyRules.Cidr, PolicyRules.CidrMessage)]
    IReadOnlyList<string>? Allow = null,
    [property: Items(1, 1_024, MaxItemLength = 49), Rule(1, PolicyRules.Cidr, PolicyRules.CidrMessage)]
    IReadOnlyList<string>? Deny = null);

/// <summary>The settings for HTTP Basic authentication.</summary>
/// <param name="SecretRef">
/// A Secret with an htpasswd file in the key auth or .htpasswd. A line with a locked, unsupported or too expensive
/// hash affects only its user.
/// </param>
/// <param name="Realm">The realm that is sent to clients. Defaults to Restricted.</param>
/// <param name="SkipSourceRanges">The CIDRs of the clients that need no password.</param>
public sealed record BasicAuthPolicy(
    [property: Required] PolicySecretReference? SecretRef = null,
    [property: Length(1, 128)] string? Realm = null,
    [property: Items(1, 1_024, MaxItemLength = 49), Rule(1, PolicyRules.Cidr, PolicyRules.CidrMessage)]
    IReadOnlyList<string>? SkipSourceRanges = null);

/// <summary>The settings for validating JSON Web Tokens.</summary>
/// <param name="Issuer">The required value of the iss claim.</param>
/// <param name="Jwks">The JSON Web Key Set with the issuer's public keys.</param>
/// <param name="Audiences">The accepted values of the aud claim. By default, every audience is accepted.</param>
/// <param name="ClaimsToHeaders">The claims that are copied to request headers.</param>
/// <param name="Allow">The entries of which a token must match at least one. By default, any token has access.</param>
/// <param name="CaCertificateRef">
/// The ConfigMap entry with the CA certificates for jwks.url. By default, the public CAs are trusted.
/// </param>
[Rule(1, "!has(self.caCertificateRef) || has(self.jwks.url)", "caCertificateRef requires jwks.url")]
public sealed record JwtPolicy(
    [property: Required, Length(1, 1_024)] string Issuer = "",
    [property: Required] JwksLocation? Jwks = null,
    [property: Items(1, 16, MaxItemLength = 1_024)] IReadOnlyList<string>? Audiences = null,
    [property: Items(1, 16)] IReadOnlyList<JwtClaimToHeader>? ClaimsToHeaders = null,
    [property: Items(1, AllowedUser.MaxEntries)] IReadOnlyList<AllowedUser>? Allow = null,
    PolicyConfigMapReference? CaCertificateRef = null);

/// <summary>The location of a JSON Web Key Set.</summary>
/// <param name="ConfigMapRef">The ConfigMap entry that contains the key set.</param>
/// <param name="Url">The HTTPS URL from which the proxies fetch the key set.</param>
[Rule(1, "has(self.configMapRef) != has(self.url)", "must have exactly one of configMapRef and url")]
public sealed record JwksLocation(
    PolicyConfigMapReference? ConfigMapRef = null,
    [property: Length(1, 2_048), Rule(1, PolicyRules.HttpsUrl, PolicyRules.HttpsUrlMessage)] string? Url = null);

/// <summary>A claim and the request header that receives its value.</summary>
/// <param name="Claim">The name of the claim.</param>
/// <param name="Header">The name of the request header.</param>
public sealed record JwtClaimToHeader(
    [property: Required, Length(1, 256)] string Claim = "",
    [property: Required, Length(1, 256), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)]
    string Header = "");

/// <summary>The settings for external authorization.</summary>
/// <param name="BackendRef">The Service of the authorization server.</param>
/// <param name="Protocol">HTTP, or GRPC for Envoy's ext_authz protocol. Defaults to HTTP.</param>
/// <param name="Path">The fixed path and query of each authorization request. For HTTP only. Defaults to /.</param>
/// <param name="RequestHeaders">
/// The request headers that the server receives. For HTTP, the server always receives Authorization and
/// Proxy-Authorization, and the default is Accept, Cookie, Origin, User-Agent and X-Requested-With. For GRPC, the
/// default is all headers.
/// </param>
/// <param name="ResponseHeaders">
/// The headers of the server's response that are copied to the request. For HTTP only. Defaults to all headers.
/// </param>
/// <param name="SignInUrl">
/// The URL or path to which a client is redirected if the server responds with 401. The requested URL is added as the
/// query parameter rd.
/// </param>
/// <param name="SkipSourceRanges">The CIDRs of the clients for which the server is not queried.</param>
[Rule(1, "!has(self.protocol) || self.protocol == 'HTTP' || (!has(self.path) && !has(self.responseHeaders))",
    "path and responseHeaders require the protocol HTTP")]
public sealed record ExternalAuthPolicy(
    [property: Required] PolicyServiceReference? BackendRef = null,
    [property: OneOf("HTTP", "GRPC")] string? Protocol = null,
    [property: Length(1, 1_024), Rule(1, PolicyRules.Path, PolicyRules.PathMessage)] string? Path = null,
    [property: Items(1, 64, MaxItemLength = 256), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)]
    IReadOnlyList<string>? RequestHeaders = null,
    [property: Items(1, 64, MaxItemLength = 256), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)]
    IReadOnlyList<string>? ResponseHeaders = null,
    [property: JsonPropertyName("signInURL"), Length(1, 2_048)]
    [property: Rule(1, PolicyRules.UrlOrPath, PolicyRules.UrlOrPathMessage)]
    string? SignInUrl = null,
    [property: Items(1, 1_024, MaxItemLength = 49), Rule(1, PolicyRules.Cidr, PolicyRules.CidrMessage)]
    IReadOnlyList<string>? SkipSourceRanges = null);

/// <summary>A token bucket for each client.</summary>
/// <param name="Requests">The number of requests that a client can send in each period.</param>
/// <param name="Per">The period, from 1s to 24h. Defaults to 1s.</param>
/// <param name="Burst">The number of requests that a client can send at once. Defaults to requests.</param>
/// <param name="Key">The property that identifies a client. A login verifies User. Defaults to ClientIP.</param>
/// <param name="Header">The request header that identifies a client if key is Header.</param>
[Rule(1, PolicyRules.LimitKey, PolicyRules.LimitKeyMessage)]
public sealed record RateLimitPolicy(
    [property: Required, Between(1, 1_000_000)] int Requests = 0,
    [property: Length(1, 32), Rule(1, PolicyRules.Duration, PolicyRules.DurationMessage)] string? Per = null,
    [property: Between(1, 1_000_000)] int? Burst = null,
    [property: OneOf("ClientIP", "Header", "User")] string? Key = null,
    [property: Length(1, 256), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)] string? Header = null);

/// <summary>A limit on the concurrency of each client.</summary>
/// <param name="Max">The maximum number of concurrent requests or connections of a client.</param>
/// <param name="Key">The property that identifies a client. A login verifies User. Defaults to ClientIP.</param>
/// <param name="Header">The request header that identifies a client if key is Header.</param>
[Rule(1, PolicyRules.LimitKey, PolicyRules.LimitKeyMessage)]
public sealed record ConnectionLimitPolicy(
    [property: Required, Between(1, 1_000_000)] int Max = 0,
    [property: OneOf("ClientIP", "Header", "User")] string? Key = null,
    [property: Length(1, 256), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)] string? Header = null);

/// <summary>The access controls of a class that every Ingress can override for its own paths.</summary>
/// <param name="AllowList">
/// Whether the annotation allowlist-source-range or whitelist-source-range replaces sourceRanges.allow. Defaults to
/// false.
/// </param>
/// <param name="BodySize">Whether the annotation proxy-body-size replaces limits.bodySize. Defaults to false.</param>
/// <param name="AcmeChallenges">
/// Whether GET and HEAD requests for the token of a cert-manager HTTP-01 solver skip the logins. It also applies to a
/// GatewayClass. Defaults to true if the policy has no targetRefs.
/// </param>
public sealed record IngressOverridesPolicy(bool? AllowList = null, bool? BodySize = null, bool? AcmeChallenges = null);

/// <summary>The limits of requests.</summary>
/// <param name="BodySize">The maximum size of a request body, such as 10Mi. By default, there is no limit.</param>
/// <param name="HeaderSize">
/// The maximum size of the request line and of the request headers. A change applies to new connections. For Gateways
/// and listeners only. Defaults to 64Ki.
/// </param>
/// <param name="BodyTimeout">
/// The maximum time for which a client can pause a request body, from 1s to 720h. Defaults to 60s.
/// </param>
public sealed record LimitsPolicy(
    [property: Length(1, 16), Rule(1, PolicyRules.Size, PolicyRules.SizeMessage)] string? BodySize = null,
    [property: OneOf("8Ki", "16Ki", "32Ki", "64Ki", "128Ki", "256Ki")] string? HeaderSize = null,
    [property: Length(1, 32), Rule(1, PolicyRules.Duration, PolicyRules.DurationMessage)] string? BodyTimeout = null);
