using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Unit.Routing.Snapshots;

/// <summary>
/// Lists every setting either as a part of a <see cref="Protection"/> or as unrelated to it, so that a new setting
/// fails these tests until its author has decided.
/// </summary>
public sealed class ProtectionClassificationTests
{
    private const string ClosingAnnotations = """
        allowlist-source-range auth-always-set-cookie auth-method auth-proxy-set-headers auth-request-redirect
        auth-response-headers auth-secret auth-secret-type auth-snippet auth-tls-match-cn auth-tls-secret
        auth-tls-verify-client auth-tls-verify-depth auth-type auth-url configuration-snippet denylist-source-range
        enable-global-auth enable-modsecurity enable-owasp-core-rules modsecurity-snippet modsecurity-transaction-id
        proxy-ssl-secret proxy-ssl-verify satisfy server-snippet stream-snippet whitelist-source-range
        """;

    private const string OtherAnnotations = """
        affinity affinity-canary-behavior affinity-mode app-root auth-cache-duration auth-cache-key auth-keepalive
        auth-keepalive-requests auth-keepalive-share-vars auth-keepalive-timeout auth-realm auth-signin
        auth-signin-redirect-param auth-tls-error-page auth-tls-pass-certificate-to-upstream backend-protocol canary
        canary-by-cookie canary-by-header canary-by-header-pattern canary-by-header-value canary-weight
        canary-weight-total client-body-buffer-size connection-proxy-header cors-allow-credentials cors-allow-headers
        cors-allow-methods cors-allow-origin cors-expose-headers cors-max-age custom-headers custom-http-errors
        default-backend disable-proxy-intercept-errors enable-access-log enable-cors enable-opentelemetry
        enable-rewrite-log fastcgi-index fastcgi-params-configmap force-ssl-redirect from-to-www-redirect
        http2-push-preload limit-allowlist limit-burst-multiplier limit-connections limit-rate limit-rate-after
        limit-rpm limit-rps limit-whitelist load-balance mirror-host mirror-request-body mirror-target
        opentelemetry-operation-name opentelemetry-trust-incoming-span permanent-redirect permanent-redirect-code
        preserve-trailing-slash proxy-body-size proxy-buffer-size proxy-buffering proxy-buffers-number
        proxy-busy-buffers-size proxy-connect-timeout proxy-cookie-domain proxy-cookie-path proxy-http-version
        proxy-max-temp-file-size proxy-next-upstream proxy-next-upstream-timeout proxy-next-upstream-tries
        proxy-read-timeout proxy-redirect-from proxy-redirect-to proxy-request-buffering proxy-send-timeout
        proxy-ssl-ciphers proxy-ssl-name proxy-ssl-protocols proxy-ssl-server-name proxy-ssl-verify-depth
        relative-redirects rewrite-target server-alias service-upstream session-cookie-change-on-failure
        session-cookie-conditional-samesite-none session-cookie-domain session-cookie-expires session-cookie-max-age
        session-cookie-name session-cookie-path session-cookie-samesite session-cookie-secure ssl-ciphers
        ssl-passthrough ssl-prefer-server-ciphers ssl-redirect temporal-redirect temporal-redirect-code upstream-hash-by
        upstream-hash-by-subset upstream-hash-by-subset-size upstream-vhost use-port-in-redirects use-regex
        x-forwarded-prefix
        """;

    [Fact]
    public void Every_annotation_is_classified() => AssertClassified(
        ClosingAnnotations, OtherAnnotations,
        NginxAnnotationCatalog.All.ToLookup(info => info.CouldRestrictAccess, info => info.Name));

    [Fact]
    public void Every_TrafficPolicy_field_is_classified() => AssertClassified(
        "SourceRanges BasicAuth Jwt SignIn ExternalAuth DirectResponse ClientIP",
        "RateLimit ConnectionLimit Limits Compression RegexRewrite RegexRedirect ErrorPages Headers Tls Upstream "
            + "Service IngressOverrides BlockedUserAgents IdentityProvider Satisfy",
        typeof(TrafficPolicySpec).GetProperties().Where(entry => entry.Name != nameof(TrafficPolicySpec.TargetRefs))
            .ToLookup(FailsClosed, entry => entry.Name));

    [Fact]
    public void Every_ProxyPolicy_property_is_classified() => AssertClassified(
        "DeniesAll SourceRanges BasicAuth Jwt SignIn ExternalAuth DirectResponse",
        "RateLimits ConnectionLimit MaxBodyBytes BodyTimeout BlockedUserAgents SuccessHeaders HasHeaderVariables "
        + "SendTimeout RedirectsToHttps RegexRedirect RegexRewrite RequestHeaders LocationRewrite Substitution "
            + "ResponseHeaders Upstream ErrorPages Compression Overridable Overrides PreservedHeaders IdentityProvider "
            + "LoginGroup",
        typeof(ProxyPolicy).GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .ToLookup(Protects, entry => entry.Name));

    private static void AssertClassified(string protecting, string others, ILookup<bool, string> actual)
    {
        Assert.Equal(Sort(protecting.Split()), Sort(actual[true]));
        Assert.Equal(Sort(others.Split()), Sort(actual[false]));

        static string[] Sort(IEnumerable<string> names) =>
            [.. names.Where(name => name.Length > 0).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns whether a policy with only one field closes a route that lacks the targeted rule.</summary>
    private static bool FailsClosed(PropertyInfo property)
    {
        var name = JsonNamingPolicy.CamelCase.ConvertName(property.Name);
        var value = property.Name switch
        {
            "BasicAuth" => "{'secretRef': {'name': 'a'}}",
            "Jwt" => "{'issuer': 'a', 'jwks': {}}",
            "ExternalAuth" => "{'backendRef': {'name': 'a', 'port': 80}}",
            "SignIn" => "{'allow': [{'anyUser': true}]}",
            "IdentityProvider" => "{'issuer': 'https://id.example', 'clientRef': {'name': 'a'}}",
            "DirectResponse" => "{'statusCode': 403}",
            "ClientIP" => "{'trustedProxies': []}",
            "RateLimit" => "{'requests': 1}",
            "ConnectionLimit" => "{'max': 1}",
            "Limits" => "{'bodySize': '1Mi'}",
            "RegexRewrite" => "{'pattern': 'a', 'replacement': '/'}",
            "RegexRedirect" => "{'pattern': 'a', 'location': '/'}",
            "Satisfy" => "'All'",
            "ErrorPages" or "BlockedUserAgents" => "[]",
            _ => "{}",
        };
        var cluster = new RoutingTestCluster().AddService("web", "10.0.0.1").AddGateway("front", "80")
            .AddRoute("www", "front", [], RoutingTestCluster.CreateBackendRule("web"));
        var result = cluster.AddTrafficPolicy("p", $"'{name}': {value}", "HTTPRoute/www/typo").Translate();
        return Protection.Create(result.Snapshot.Policies.Values).IsClosed;
    }

    private static bool Protects(PropertyInfo property)
    {
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        var value = property.Name switch
        {
            "SourceRanges" => ProtectionTests.CreateRanges("10.0.0.0/8").SourceRanges,
            "BasicAuth" => ProtectionTests.CreateLogin("A", "ann").BasicAuth,
            "ExternalAuth" => new AuthServer("a/login", new HttpExternalAuth("HTTP", new BackendReference(""))),
            "SignIn" => new SignInRule([new AllowedUser(AnyUser: true)]),
            "DirectResponse" => new DirectResponseRule(403),
            _ when type == typeof(string) => "a/policy",
            _ when type == typeof(bool) => true,
            _ when type.IsInterface => Array.CreateInstance(type.GenericTypeArguments[0], 1),
            _ => RuntimeHelpers.GetUninitializedObject(type),
        };
        var policy = new ProxyPolicy();
        property.SetValue(policy, value);
        var protection = Protection.Create([policy]);

        // Otherwise, a hidden rule would lose the setting.
        Assert.Equal(protection, Protection.Create([policy.GetAccessControls()]));
        return !protection.IsOpen;
    }
}
