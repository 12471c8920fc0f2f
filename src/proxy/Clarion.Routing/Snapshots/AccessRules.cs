using System.Net;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Routing.Addresses;

namespace Clarion.Routing.Snapshots;

/// <summary>The client addresses that have access.</summary>
/// <param name="Allow">The allowed ranges, or null to allow every client that is not denied.</param>
/// <param name="Deny">The denied ranges, or null if there are none. They take precedence.</param>
public sealed record SourceRangeRule(IReadOnlyList<Prefix>? Allow = null, IReadOnlyList<Prefix>? Deny = null)
{
    /// <param name="client">
    /// The client address, or null if it is unknown. An unknown client has no access. The address 0.0.0.0 stands for a
    /// client that a trusted proxy failed to identify, and which can therefore be in any denied range.
    /// </param>
    public bool Allows(IPAddress? client) => client is not null && SourceRanges.IsAllowed(Allow, client)
        && (Deny is null || !(client.Equals(IPAddress.Any) || SourceRanges.IsAllowed(Deny, client)));
}

/// <summary>A token bucket that each proxy keeps for each client.</summary>
/// <param name="Requests">The number of tokens that are added during each period. It is positive.</param>
/// <param name="Burst">The capacity of the bucket. It is positive.</param>
public sealed record RateLimitRule(int Requests, TimeSpan Period, int Burst, LimitKey Key);

/// <summary>
/// A limit, in each proxy, on a client's concurrent HTTP requests or its TLS and TCP connections.
/// </summary>
/// <param name="Max">The limit. It is positive.</param>
public sealed record ConnectionLimitRule(int Max, LimitKey Key);

/// <summary>Determines how a rate limit or connection limit identifies and rejects clients.</summary>
/// <param name="Header">The request header that identifies a client, or null for the client's IP address.</param>
/// <param name="StatusCode">The status code for a rejected request.</param>
/// <param name="ExemptSources">The client ranges that are not limited, or null if there are none.</param>
public sealed record LimitKey(string? Header = null, int StatusCode = 429, IReadOnlyList<Prefix>? ExemptSources = null)
{
    /// <summary>Whether the user that a login has verified identifies a client.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUser { get; init; }
}

/// <summary>The settings for HTTP Basic authentication (RFC 7617).</summary>
/// <param name="Users">The text of each user's <see cref="HtpasswdHash"/>, by <see cref="GetUserKey"/>.</param>
public sealed record BasicAuthRule(string Realm, IReadOnlyDictionary<string, string> Users) : ILoginRule
{
    LoginKind ILoginRule.Kind => LoginKind.BasicAuth;

    /// <summary>The clients that need no password, or null.</summary>
    public LoginSkip? Skip { get; init; }

    /// <summary>Returns a user name as text. A name that is not UTF-8 gets a colon, which no name has.</summary>
    public static string GetUserKey(ReadOnlySpan<byte> name) =>
        Utf8.IsValid(name) ? Encoding.UTF8.GetString(name) : $":{Convert.ToHexString(name)}";

    public override string ToString() => "***";
}

/// <summary>The settings for validating the JSON Web Token (RFC 7519) in a request's bearer token.</summary>
/// <param name="Issuer">The required <c>iss</c> claim.</param>
/// <param name="Audiences">The accepted <c>aud</c> claims, or null to accept any audience.</param>
/// <param name="Jwks">The JSON Web Key Set (RFC 7517), or null if it is fetched from the URL.</param>
/// <param name="JwksUrl">The HTTPS URL of the key set, or null if the key set is included.</param>
/// <param name="ClaimsToHeaders">The claims that are copied to request headers, or null if there are none.</param>
public sealed record JwtRule(
    string Issuer,
    IReadOnlyList<string>? Audiences = null,
    string? Jwks = null,
    string? JwksUrl = null,
    IReadOnlyList<JwtClaimHeader>? ClaimsToHeaders = null) : ILoginRule
{
    LoginKind ILoginRule.Kind => LoginKind.Jwt;

    IEnumerable<string> ILoginRule.IdentityHeaders => (ClaimsToHeaders ?? []).Select(claim => claim.Header);

    /// <summary>The ranges in which the URL may lead to a private address, or null for none.</summary>
    public IReadOnlyList<Prefix>? PrivateJwksRanges { get; init; }

    /// <summary>The CAs of the URL's server in PEM format, or null for the system trust store.</summary>
    public string? CaCertificates { get; init; }

    /// <summary>The entries of which a token must match at least one, or null to accept every valid token.</summary>
    public IReadOnlyList<AllowedUser>? Allow { get; init; }
}

/// <summary>
/// The settings for querying an HTTP authorization server as ingress-nginx's <c>auth-url</c> does. The server receives
/// all request headers. A 2xx status allows the request, 401 and 403 deny it, and anything else fails it with 500. Only
/// the listed response headers are copied to the request.
/// </summary>
/// <param name="Target">The path and query, with the variables of <see cref="AuthServer.SignInUrl"/>.</param>
/// <param name="Host">The <c>Host</c> header, with the same variables, or null for the client's value.</param>
/// <param name="Method">The request method, or null for GET.</param>
/// <param name="Headers">The headers to set and to remove, or null. The values can have variables.</param>
public sealed record AuthSubrequest(
    string Target, string? Host = null, string? Method = null, HttpHeaderFilter? Headers = null)
{
    /// <summary>The start of the name of a variable for a header of the server's response.</summary>
    public const string ResponseVariable = "upstream_http_";

    /// <summary>
    /// The headers for the backend whose values have such variables, or null. Their names are also among the response
    /// headers, so that a client cannot set them.
    /// </summary>
    public IReadOnlyList<HttpHeader>? DerivedHeaders { get; init; }
}

/// <summary>A claim of a JSON Web Token and the request header that receives its value.</summary>
public sealed record JwtClaimHeader(string Claim, string Header);
