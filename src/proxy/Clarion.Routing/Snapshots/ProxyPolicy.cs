using System.Text.Json.Serialization;
using Clarion.Api.Gateways;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// A policy in the form that a proxy enforces: validated, and with its references resolved. A TrafficPolicy and the
/// annotations of an Ingress are both translated into this form. A null property is not set.
/// </summary>
/// <remarks>
/// Ports, listeners and rules refer to policies by their keys in <see cref="RoutingSnapshot.Policies"/>, and
/// <see cref="EffectivePolicy"/> combines them. Property names are part of the wire format between controllers and
/// proxies.
/// </remarks>
public sealed record ProxyPolicy
{
    /// <summary>The replacement for a policy with an access control that cannot be enforced.</summary>
    public static ProxyPolicy DenyAll { get; } = new() { DeniesAll = true };

    /// <summary>Whether every request fails with 500 and every TLS, TCP or UDP connection is closed.</summary>
    public bool DeniesAll { get; init; }

    public SourceRangeRule? SourceRanges { get; init; }

    /// <summary>The regular expressions for whole <c>User-Agent</c> values that are rejected with 403.</summary>
    public IReadOnlyList<string>? BlockedUserAgents { get; init; }

    /// <summary>The rate limits, all of which must allow a request.</summary>
    public IReadOnlyList<RateLimitRule>? RateLimits { get; init; }

    public ConnectionLimitRule? ConnectionLimit { get; init; }

    /// <summary>Whether cleartext requests, except for ACME challenges, are redirected to HTTPS with 308.</summary>
    public bool? RedirectsToHttps { get; init; }

    public BasicAuthRule? BasicAuth { get; init; }

    public JwtRule? Jwt { get; init; }

    public IdentityProviderRule? IdentityProvider { get; init; }

    public SignInRule? SignIn { get; init; }

    public AuthServer? ExternalAuth { get; init; }

    /// <summary>
    /// The name of the logins of which a request needs only one, or null if it needs all logins of this policy. The
    /// annotations of an Ingress become several policies, which then have the same name here.
    /// </summary>
    public string? LoginGroup { get; init; }

    /// <summary>The maximum request body size in bytes. It is positive.</summary>
    public long? MaxBodyBytes { get; init; }

    /// <summary>The longest pause in a request body while the proxy waits for it. It is positive.</summary>
    public TimeSpan? BodyTimeout { get; init; }

    /// <summary>The longest time for which a client may accept no response data. It is positive.</summary>
    public TimeSpan? SendTimeout { get; init; }

    public RegexRedirectRule? RegexRedirect { get; init; }

    public DirectResponseRule? DirectResponse { get; init; }

    /// <summary>The names of the reserved request headers that backends receive as the client sent them.</summary>
    public IReadOnlyList<string>? PreservedHeaders { get; init; }

    public HttpHeaderFilter? RequestHeaders { get; init; }

    public RegexRewriteRule? RegexRewrite { get; init; }

    public UpstreamRule? Upstream { get; init; }

    /// <summary>
    /// The start of a backend's <c>Location</c> or <c>Refresh</c> URL, and its replacement. Both can have variables.
    /// </summary>
    public TextReplacement? LocationRewrite { get; init; }

    public SubstitutionRule? Substitution { get; init; }

    /// <summary>The error pages. The first entry that lists a status code applies.</summary>
    public IReadOnlyList<ErrorPageRule>? ErrorPages { get; init; }

    public HttpHeaderFilter? ResponseHeaders { get; init; }

    /// <summary>
    /// The changes that follow <see cref="ResponseHeaders"/> for the status codes of nginx's <c>add_header</c>.
    /// </summary>
    public HttpHeaderFilter? SuccessHeaders { get; init; }

    /// <summary>Whether the proxy expands nginx's variables in the header values of this policy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasHeaderVariables { get; init; }

    public CompressionRule? Compression { get; init; }

    /// <summary>The controls of this policy that a more specific policy can override.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public OverridableControls Overridable { get; init; }

    /// <summary>The <see cref="Overridable"/> controls of less specific policies that this policy replaces.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public OverridableControls Overrides { get; init; }

    /// <summary>Returns only the settings that refuse clients. A direct response does so with an error.</summary>
    public ProxyPolicy GetAccessControls()
    {
        const string Authorization = "Authorization";
        var hidesPassword = BasicAuth is not null && RequestHeaders?.Remove?.Contains(Authorization) == true;
        return GetLoginSettings() with
        {
            IdentityProvider = null,
            DeniesAll = DeniesAll,
            SourceRanges = SourceRanges,
            DirectResponse = DirectResponse?.StatusCode >= 400 ? DirectResponse : null,
            RequestHeaders = hidesPassword ? new HttpHeaderFilter { Remove = [Authorization] } : null,
        };
    }

    /// <summary>Returns only the logins, their group and the identity provider.</summary>
    internal ProxyPolicy GetLoginSettings() => new()
    {
        BasicAuth = BasicAuth,
        Jwt = Jwt,
        SignIn = SignIn,
        ExternalAuth = ExternalAuth,
        LoginGroup = LoginGroup,
        IdentityProvider = IdentityProvider,
    };

    /// <summary>Returns what <see cref="GetLoginSettings"/> leaves out.</summary>
    internal ProxyPolicy WithoutLoginSettings() =>
        WithoutLogins(_ => true) with { LoginGroup = null, IdentityProvider = null };

    /// <summary>Returns the logins in the order in which a request passes them.</summary>
    public IEnumerable<ILoginRule> GetLogins() =>
        this is { BasicAuth: null, Jwt: null, SignIn: null, ExternalAuth: null }
            ? []
            : new ILoginRule?[] { BasicAuth, Jwt, SignIn, ExternalAuth }.OfType<ILoginRule>();

    /// <summary>Returns the policy without some of its logins.</summary>
    public ProxyPolicy WithoutLogins(Func<ILoginRule, bool> isRemoved)
    {
        return GetLogins().Any(isRemoved)
            ? this with
            {
                BasicAuth = Keep(BasicAuth),
                Jwt = Keep(Jwt),
                SignIn = Keep(SignIn),
                ExternalAuth = Keep(ExternalAuth),
            }
            : this;

        T? Keep<T>(T? login)
            where T : class, ILoginRule => login is null || isRemoved(login) ? null : login;
    }
}
