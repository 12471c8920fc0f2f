using System.Text.RegularExpressions;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>
/// The validated annotations of one Ingress. A null property is not set. A reference to a Secret or Service can name
/// another namespace, and then requires a ReferenceGrant.
/// </summary>
public sealed record NginxSettings
{
    /// <summary>The settings of an Ingress without annotations.</summary>
    public static NginxSettings Empty { get; } = new();

    /// <summary>The annotations that are not in effect. Those that fail closed come first.</summary>
    public IReadOnlyList<AnnotationProblem> Problems { get; init; } = [];

    /// <summary>Whether the Ingress must reject all requests. <see cref="Policy"/> then denies them.</summary>
    public bool FailsClosed => Policy.DeniesAll;

    /// <summary>
    /// The settings that need neither a lookup nor a path: source ranges, limits, redirects to a fixed URL,
    /// headers, timeouts and consistent hashing.
    /// </summary>
    public ProxyPolicy Policy { get; init; } = new();

    /// <summary>Whether an annotation sets a valid body size, which can be 0 for no limit.</summary>
    public bool SetsBodySize { get; init; }

    public NginxRedirects Redirects { get; init; } = new();

    public NginxRewrite? Rewrite { get; init; }

    /// <summary>Whether every request gets a redirect to a fixed URL or to the URL in <see cref="Rewrite"/>.</summary>
    public bool RedirectsAll => Policy.RegexRedirect is not null || Rewrite is { IsRedirect: true };

    /// <summary>Whether the paths can be regular expressions, because of <c>use-regex</c> or a rewrite.</summary>
    public bool UsesRegex { get; init; }

    /// <summary>The value of <c>use-regex</c>.</summary>
    public bool DeclaresRegex { get; init; }

    /// <summary>Further hostnames for the rules, in lowercase. They can be wildcards.</summary>
    public IReadOnlyList<string> ServerAliases { get; init; } = [];

    /// <summary>Whether TLS connections for the hosts are passed through to the backend.</summary>
    public bool IsPassthrough { get; init; }

    /// <summary>Whether <c>enable-access-log</c> or a snippet turns the access log off for the paths.</summary>
    public bool IsUnlogged
    {
        get => field || ServerSnippet is { IsUnlogged: true } || ConfigurationSnippet is { IsUnlogged: true };
        init;
    }

    public NginxBasicAuth? BasicAuth { get; init; }

    public NginxExternalAuth? ExternalAuth { get; init; }

    /// <summary>The users who may sign in, or null if there is no sign-in.</summary>
    public IReadOnlyList<AllowedUser>? SignIn { get; init; }

    /// <summary>The number of logins that the annotations declare.</summary>
    public int LoginCount => new object?[] { BasicAuth, ExternalAuth, SignIn }.Count(login => login is not null);

    /// <summary>Whether one of the annotated logins is enough, because of <c>satisfy: any</c>.</summary>
    public bool SatisfiesAny { get; init; }

    /// <summary>The clients that skip the annotated logins, because of <c>satisfy: any</c>, or null.</summary>
    public IReadOnlyList<Prefix>? SkippedSources { get; init; }

    public NginxClientValidation? ClientValidation { get; init; }

    public HttpCorsFilter? Cors { get; init; }

    public NginxBackend Backend { get; init; } = new();

    public NginxAffinity? Affinity { get; init; }

    /// <summary>The status codes whose responses the default backend replaces.</summary>
    public IReadOnlyList<int> ErrorCodes { get; init; } = [];

    /// <summary>
    /// The Service whose first port serves <see cref="ErrorCodes"/> and the requests for backends without endpoints.
    /// </summary>
    public ObjectKey? DefaultBackend { get; init; }

    public NginxCanary? Canary { get; init; }

    /// <summary>The filter that removes headers from the responses of backends (<c>proxy_hide_header</c>).</summary>
    public HttpHeaderFilter? HiddenHeaders { get; init; }

    /// <summary>The source ranges of the annotations. <see cref="Policy"/> also has those of the snippets.</summary>
    public SourceRangeRule? AnnotatedRanges { get; init; }

    internal NginxSnippet? ServerSnippet { get; init; }

    internal NginxSnippet? ConfigurationSnippet { get; init; }

    internal IEnumerable<NginxSnippet> Snippets => new[] { ServerSnippet, ConfigurationSnippet }.OfType<NginxSnippet>();

    /// <summary>The source ranges that ingress-nginx writes into each location of the Ingress, or null.</summary>
    internal SourceRangeRule? LocationRanges =>
        SnippetRanges.Intersect(AnnotatedRanges, Inherit(ConfigurationSnippet?.Ranges));

    /// <summary>Returns a snippet's effective ranges. As in nginx, an annotation replaces the allow list.</summary>
    internal SourceRangeRule? Inherit(SourceRangeRule? ranges) =>
        AnnotatedRanges?.Allow is null || ranges is null ? ranges : ranges with { Allow = null };

    /// <summary>
    /// Returns whether the paths inherit a directive of a server, which they do unless they have one of the same name.
    /// ingress-nginx uses proxy_set_header in every location, and add_header for the cookie of an authorization server.
    /// </summary>
    internal bool Inherits(string directive) => directive switch
    {
        "proxy_set_header" => false,
        "add_header" when ExternalAuth is not null => false,
        "add_header" or "proxy_hide_header" =>
            ConfigurationSnippet?.Directives.Exists(own => own.Words.FirstOrDefault() == directive) != true,
        _ => true,
    };
}

/// <summary>The redirects that depend on the hosts of the Ingress.</summary>
/// <param name="SslRedirect">The value of <c>ssl-redirect</c>, or null if it is not set.</param>
/// <param name="ForcesSsl">Whether HTTP is redirected to HTTPS even without a TLS section, or null if unset.</param>
/// <param name="AppRoot">The path to which <c>/</c> is redirected with 302, on each host of the Ingress.</param>
/// <param name="RedirectsWww">Whether the host with or without <c>www.</c> is redirected to the host with 308.</param>
public sealed record NginxRedirects(
    bool? SslRedirect = null, bool? ForcesSsl = null, string? AppRoot = null, bool RedirectsWww = false)
{
    /// <summary>Returns the value for <see cref="ProxyPolicy.RedirectsToHttps"/>.</summary>
    /// <param name="hasTls">Whether a TLS section lists the host.</param>
    public bool RedirectsToHttps(bool hasTls) => ForcesSsl == true || (hasTls && SslRedirect != false);
}

/// <summary>The value of <c>rewrite-target</c>: a path or a URL, with capture groups of the Ingress path.</summary>
public sealed record NginxRewrite(string Target)
{
    /// <summary>Whether the target is a URL.</summary>
    public bool IsRedirect => Target.StartsWith("http", StringComparison.Ordinal);

    /// <summary>Adds the rewrite for one path to a policy. As in nginx, a URL is a redirect with 302.</summary>
    /// <param name="path">The path of the Ingress rule, which must be a valid regular expression.</param>
    public ProxyPolicy AddTo(ProxyPolicy policy, string path)
    {
        ArgumentNullException.ThrowIfNull(policy);
        if (path == Target)
            return policy;
        var pattern = $"(?i){path}";
        return IsRedirect
            ? policy with { RegexRedirect = policy.RegexRedirect ?? new RegexRedirectRule(pattern, Target) }
            : policy with { RegexRewrite = new RegexRewriteRule(pattern, Target) };
    }
}

/// <summary>The settings for Basic authentication.</summary>
/// <param name="IsUserMap">
/// True if each key of the Secret is a user name with its hash. False if the key <c>auth</c> is an htpasswd file.
/// </param>
public sealed record NginxBasicAuth(ObjectKey Secret, bool IsUserMap, string Realm)
{
    /// <summary>Whether a snippet passes the header <c>Authorization</c> to the backend.</summary>
    public bool PassesPassword { get; init; }
}

/// <summary>The settings for external authorization.</summary>
/// <param name="SignInUrl">The value for <see cref="AuthServer.SignInUrl"/>.</param>
/// <param name="ResponseHeaders">The headers to copy to the backend's request. Empty means none.</param>
/// <param name="Method">The value for <see cref="AuthSubrequest.Method"/>.</param>
/// <param name="SignInParameter">The value for <see cref="AuthServer.SignInParameter"/>.</param>
public sealed record NginxExternalAuth(
    NginxAuthUrl Url, string? SignInUrl, IReadOnlyList<string> ResponseHeaders, string? Method,
    string? SignInParameter)
{
    /// <summary>The value for <see cref="AuthSubrequest.Headers"/>.</summary>
    public HttpHeaderFilter? RequestHeaders { get; init; }

    /// <summary>The value for <see cref="AuthSubrequest.DerivedHeaders"/>.</summary>
    public IReadOnlyList<HttpHeader>? DerivedHeaders { get; init; }
}

/// <summary>The URL of an authorization server.</summary>
/// <param name="Host">A DNS name or IP address, or null for the host of the client's request (<c>$host</c>).</param>
/// <param name="Service">The Service that the host names, or null if it is not the DNS name of a Service.</param>
public sealed record NginxAuthUrl(bool UsesTls, string? Host, int Port, string PathAndQuery, ObjectKey? Service);

/// <summary>The settings for client certificates. They apply only to TLS, and to the whole host.</summary>
/// <param name="Secret">The Secret whose key <c>ca.crt</c> contains the trusted CAs.</param>
public sealed record NginxClientValidation(
    ObjectKey Secret, bool AllowsInsecureFallback, ClientCertificateOptions Options)
{
    public ClientValidation ToSnapshot(string caCertificates) =>
        new(caCertificates, AllowsInsecureFallback) { Options = Options };
}

/// <summary>The settings for requests to the backends.</summary>
/// <param name="Host">The <c>Host</c> header, for <see cref="ExpandHost"/>, or null to keep the client's.</param>
/// <param name="Tls">The further TLS settings, or null to neither verify the backend nor present a certificate.</param>
public sealed partial record NginxBackend(
    bool UsesTls = false, bool UsesHttp2 = false, string? Host = null, NginxBackendTls? Tls = null)
{
    /// <summary>The value of a snippet's <c>proxy_ssl_name</c>, or null. The annotation takes precedence.</summary>
    public string? ServerName { get; init; }

    [GeneratedRegex(
        @"\$(\{)?(?<name>service_name|namespace|service_port)\b(?(1)\})", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex ServiceVariable { get; }

    /// <summary>Returns the <c>Host</c> header for a backend, or null to keep the client's.</summary>
    internal string? GetHost(BackendId? backend) => Host is null || backend is null ? null : ExpandHost(Host, backend);

    /// <summary>Replaces the variables for the Service of a path in <c>upstream-vhost</c>.</summary>
    internal static string ExpandHost(string host, BackendId backend) =>
        ServiceVariable.Replace(host, match => match.Groups["name"].Value switch
        {
            "service_name" => backend.Service.Name,
            "namespace" => backend.Service.Namespace,
            _ => $"{backend.ServicePort}",
        });
}

/// <summary>The <c>proxy-ssl-*</c> settings, named as in <see cref="BackendTlsSettings"/>.</summary>
/// <param name="Secret">The Secret with <c>ca.crt</c> and, optionally, a client certificate and its key.</param>
public sealed record NginxBackendTls(
    ObjectKey Secret, bool IsVerified, string? Hostname, string MinVersion, int MaxIntermediates,
    string? CipherSuites = null);

/// <summary>The settings for cookie affinity.</summary>
/// <param name="CookiePath">The cookie's path, or null for the path of the Ingress rule.</param>
public sealed record NginxAffinity(string CookieName, string? CookiePath, CookieAttributes Cookie);

/// <summary>
/// The requests that a canary Ingress receives instead of the Ingress with the same host and path. The first criterion
/// that decides wins: the header, then the cookie, then the weight.
/// </summary>
/// <param name="Header">
/// The header's name. Without a value or a pattern, <c>always</c> selects the canary and <c>never</c> the main Ingress.
/// </param>
/// <param name="HeaderValue">The value that selects the canary. Other values decide nothing.</param>
/// <param name="HeaderPattern">An expression for the whole value, as in route matches. Null if a value is set.</param>
/// <param name="Cookie">The name of a cookie with the value <c>always</c> or <c>never</c>.</param>
/// <param name="Weight">The canary's share of the remaining requests, from 0 to the total.</param>
/// <param name="TotalWeight">The total, from 100 to 1,000,000.</param>
public sealed record NginxCanary(
    string? Header, string? HeaderValue, string? HeaderPattern, string? Cookie, int Weight, int TotalWeight);
