using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using static Clarion.Tests.Unit.Translation.Ingresses.Nginx.NginxInput;

namespace Clarion.Tests.Unit.Translation.Ingresses.Nginx;

public sealed class NginxSettingsTests
{
    [Theory]
    [InlineData("allowlist-source-range=10.0.0.0/8, 192.0.2.1,2001:db8::1", "10.0.0.0/8 192.0.2.1/32 2001:db8::1/128")]
    [InlineData("whitelist-source-range=10.1.2.3/8", "10.0.0.0/8")]
    [InlineData("allowlist-source-range= | whitelist-source-range=10.0.0.0/8", "10.0.0.0/8")]
    public void Allow_list_accepts_ranges_and_addresses_under_both_names(string text, string expected) =>
        Assert.Equal(expected, string.Join(' ', ReadValid(text).Policy.SourceRanges!.Allow!));

    [Fact]
    public void Deny_list_alone_allows_other_clients()
    {
        var rule = ReadValid("denylist-source-range=10.0.0.0/8").Policy.SourceRanges!;
        Assert.Null(rule.Allow);
        Assert.Equal("10.0.0.0/8", Assert.Single(rule.Deny!).ToString());
    }

    [Theory]
    [InlineData("limit-rps=10", 10, 1, 51)]
    [InlineData("limit-rpm=30 | limit-rps=0 | limit-burst-multiplier=2", 30, 60, 61)]
    [InlineData("limit-rps=2147483647", int.MaxValue, 1, int.MaxValue)]
    public void Rate_limit_has_the_burst_and_status_of_nginx(string text, int requests, int seconds, int burst) =>
        Assert.Equal(
            new RateLimitRule(requests, TimeSpan.FromSeconds(seconds), burst, new LimitKey(StatusCode: 503)),
            Assert.Single(ReadValid(text).Policy.RateLimits!));

    [Fact]
    public void Connection_limit_exempts_the_allow_list()
    {
        var limit = ReadValid("limit-connections=3 | limit-whitelist=10.0.0.0/8").Policy.ConnectionLimit!;
        Assert.Equal(3, limit.Max);
        Assert.Equal("10.0.0.0/8", Assert.Single(limit.Key.ExemptSources!).ToString());
    }

    [Theory]
    [InlineData("100", 100L)]
    [InlineData("8k", 8_192L)]
    [InlineData("50M", 52_428_800L)]
    [InlineData("4g", 4_294_967_296L)]
    [InlineData("0", null)]
    public void Body_size_has_binary_units(string value, long? bytes) =>
        Assert.Equal(bytes, ReadValid($"proxy-body-size={value}").Policy.MaxBodyBytes);

    [Fact]
    public void Timeouts_are_seconds_with_an_upper_bound() => Assert.Equal(
        new UpstreamRule
        {
            ConnectTimeout = TimeSpan.FromSeconds(3),
            ReadTimeout = TimeSpan.FromHours(1),
            SendTimeout = TimeSpan.FromDays(24),
        },
        ReadValid("proxy-connect-timeout=3 | proxy-read-timeout=3600 | proxy-send-timeout=31536000").Policy.Upstream);

    [Theory]
    [InlineData("use-regex=true", true, true)]
    [InlineData("use-regex=true", false, false)]
    [InlineData("ssl-redirect=False", true, false)]
    [InlineData("ssl-redirect=false | force-ssl-redirect=1", false, true)]
    public void HTTPS_redirect_depends_on_the_TLS_section_unless_forced(string text, bool hasTls, bool expected) =>
        Assert.Equal(expected, ReadValid(text).Redirects.RedirectsToHttps(hasTls));

    [Theory]
    [InlineData("permanent-redirect=https://b.example/x", "https://b.example/x?", 301)]
    [InlineData("temporal-redirect=http://b.example | temporal-redirect-code=307", "http://b.example?", 307)]
    [InlineData("permanent-redirect=https://b:8443$request_uri | permanent-redirect-code=308",
        "https://b:8443$request_uri", 308)]
    public void Redirect_keeps_the_request_target_only_on_request(string text, string location, int status)
    {
        var rule = ReadValid(text).Policy.RegexRedirect!;
        Assert.Equal((location, status), (rule.Location, rule.StatusCode));
    }

    [Fact]
    public void Rewrite_enables_regular_expressions_and_ignores_case()
    {
        var settings = ReadValid("rewrite-target=/$2 | x-forwarded-prefix=/app");
        Assert.True(settings.UsesRegex);
        var policy = settings.Rewrite!.AddTo(settings.Policy, "/app(/|$)(.*)");
        Assert.Equal(new RegexRewriteRule("(?i)/app(/|$)(.*)", "/$2"), policy.RegexRewrite);
        Assert.Equal("/app", Assert.Single(policy.RequestHeaders!.Set!).Value);
        Assert.Null(new NginxRewrite("/").AddTo(new ProxyPolicy(), "/").RegexRewrite);
        Assert.Equal(302, new NginxRewrite("https://b/$1").AddTo(new ProxyPolicy(), "/(.*)").RegexRedirect!.StatusCode);
    }

    [Fact]
    public void Host_and_error_settings_are_read()
    {
        var settings = ReadValid(
            "server-alias=B.example, *.c.example | app-root=/app | from-to-www-redirect=true | ssl-passthrough=true"
            + " | custom-http-errors=404, 503 | default-backend=errors");
        Assert.Equal(["b.example", "*.c.example"], settings.ServerAliases);
        Assert.Equal(new NginxRedirects(AppRoot: "/app", RedirectsWww: true), settings.Redirects);
        Assert.True(settings.IsPassthrough);
        Assert.Equal([404, 503], settings.ErrorCodes);
        Assert.Equal(new ObjectKey("shop", "errors"), settings.DefaultBackend);
    }

    [Theory]
    [InlineData("auth-secret=users", "shop", false, "")]
    [InlineData("auth-secret=other/users | auth-secret-type=auth-map | auth-realm=Sign in", "other", true, "Sign in")]
    public void Basic_authentication_keeps_the_namespace(string text, string ns, bool isMap, string realm) =>
        Assert.Equal(
            new NginxBasicAuth(new ObjectKey(ns, "users"), isMap, realm),
            ReadValid($"auth-type=basic | {text}").BasicAuth);

    [Theory]
    [InlineData("http://a.b.svc.cluster.local:4180/auth?g=1", "a.b.svc.cluster.local", 4180, "/auth?g=1", "b/a")]
    [InlineData("http://a.b.svc", "a.b.svc", 80, "/", "b/a")]
    [InlineData("https://Auth.example/verify", "auth.example", 443, "/verify", null)]
    [InlineData("https://$host/oauth2/auth", null, 443, "/oauth2/auth", null)]
    public void Authorization_URL_is_split(string value, string? host, int port, string target, string? service)
    {
        var url = ReadValid($"auth-url={value}").ExternalAuth!.Url;
        Assert.Equal((host, port, target, service), (url.Host, url.Port, url.PathAndQuery, url.Service?.ToString()));
        Assert.Equal(port == 443, url.UsesTls);
    }

    [Theory]
    [InlineData("https://$host/oauth2/start?rd=$escaped_request_uri", "/oauth2/start?rd=$escaped_request_uri")]
    [InlineData("https://auth.example/start?a=1&rd=$scheme://$host$request_uri", "https://auth.example/start?a=1")]
    [InlineData("/login", "/login")]
    public void Sign_in_URL_keeps_only_the_relative_URI_variable(string value, string expected) =>
        Assert.Equal(expected, ReadValid($"auth-url=http://a | auth-signin={value}").ExternalAuth!.SignInUrl);

    [Theory]
    [InlineData("on", false, false)]
    [InlineData("optional", true, false)]
    [InlineData("optional_no_ca", false, true)]
    public void Client_validation_mode_is_translated(string mode, bool allowsMissing, bool allowsInvalid) =>
        Assert.Equal(
            new ClientValidation("pem", allowsInvalid)
            {
                Options = new ClientCertificateOptions
                {
                    AllowsMissingCertificate = allowsMissing, MaxIntermediates = 1, Headers = SslClientHeaders.Names,
                },
            },
            ReadValid($"auth-tls-secret=shop/ca | auth-tls-verify-client={mode}").ClientValidation!.ToSnapshot("pem"));

    [Theory]
    [InlineData("CN=(alice|bob)", "OU=x,CN=bob,O=y", true)]
    [InlineData("CN=(alice|bob)", "CN=eve", false)]
    [InlineData("CN=bob$", "CN=bobby", false)]
    public void Common_name_pattern_matches_any_part_of_the_subject(string pattern, string subject, bool expected) =>
        Assert.Equal(
            expected,
            ReadValid($"auth-tls-secret=ca | auth-tls-match-cn={pattern}")
                .ClientValidation!.Options.AllowsSubject(subject));

    [Fact]
    public void Backend_protocol_and_TLS_settings_are_read() => Assert.Equal(
        new NginxBackend(
            true, true, "b:8080", new NginxBackendTls(new ObjectKey("shop", "ca"), true, "b.example", "1.3", 2)),
        ReadValid(
            "backend-protocol=grpcs | upstream-vhost=b:8080 | proxy-ssl-secret=shop/ca | proxy-ssl-verify=on"
            + " | proxy-ssl-name=b.example | proxy-ssl-protocols=TLSv1.3 | proxy-ssl-verify-depth=2").Backend);

    [Theory]
    [InlineData("enable-cors=true", "*", false)]
    [InlineData("enable-cors=true | cors-allow-origin=https://a, * | cors-allow-credentials=true", "*", false)]
    [InlineData("enable-cors=true | cors-allow-origin=https://*.a:8443, null", "https://*.a:8443 null", true)]
    [InlineData("enable-cors=true | cors-allow-origin=app://a | cors-allow-credentials=false", "app://a", false)]
    [InlineData("enable-cors=true | cors-allow-origin=a.example", "", true)]
    public void CORS_allows_credentials_only_for_listed_origins(string text, string origins, bool allowsCredentials)
    {
        var cors = Read(text).Cors!;
        Assert.Equal(origins, string.Join(' ', cors.AllowOrigins!));
        Assert.Equal(allowsCredentials, cors.AllowCredentials);
        Assert.Equal(1_728_000, cors.MaxAge);
        Assert.Contains("PATCH", cors.AllowMethods!);
        Assert.Contains("Authorization", cors.AllowHeaders!);
    }

    [Fact]
    public void Cookie_affinity_has_the_defaults_of_nginx_and_prefers_max_age()
    {
        Assert.Equal(
            new NginxAffinity("INGRESSCOOKIE", null, new CookieAttributes()), ReadValid("affinity=cookie").Affinity);
        Assert.Equal(
            new NginxAffinity("s", "/a", new CookieAttributes("None", true, ".a.example", TimeSpan.FromMinutes(1))),
            ReadValid(
                "affinity=cookie | session-cookie-name=s | session-cookie-path=/a | session-cookie-samesite=none"
                + " | session-cookie-secure=true | session-cookie-domain=.a.example | session-cookie-max-age=60"
                + " | session-cookie-expires=5").Affinity);
    }

    [Theory]
    [InlineData("$binary_remote_addr", "ClientIP:")]
    [InlineData("${request_uri}-text$host", "PathAndQuery: Host:")]
    [InlineData("$http_x_user$cookie_a_b$arg_id$uri", "Header:x-user Cookie:a_b QueryParameter:id Path:")]
    public void Hash_key_consists_of_its_variables(string value, string expected) => Assert.Equal(
        expected,
        string.Join(' ', ReadValid($"upstream-hash-by={value}").Policy.Upstream!.HashBy!
            .Select(input => $"{input.Source}:{input.Name}")));

    [Theory]
    [InlineData("canary-weight=30", 30, 100)]
    [InlineData("canary-weight=5 | canary-weight-total=10", 5, 100)]
    [InlineData("canary-weight=2000 | canary-weight-total=1000", 1000, 1000)]
    public void Canary_weight_is_a_share_of_at_least_100(string text, int weight, int total) => Assert.Equal(
        new NginxCanary(null, null, null, null, weight, total), ReadValid($"canary=true | {text}").Canary);

    [Fact]
    public void Canary_header_value_takes_precedence_over_the_pattern()
    {
        var settings = Read(
            "canary=true | canary-by-header=X-A | canary-by-header-value=v | canary-by-header-pattern=.*"
            + " | canary-by-cookie=c");
        Assert.Equal(new NginxCanary("X-A", "v", null, "c", 0, 100), settings.Canary);
        Assert.Equal(AnnotationProblemKind.NoEffect, Assert.Single(settings.Problems).Kind);
    }
}
