using System.Text.Json.Nodes;
using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that a difference from ingress-nginx is reported only for the objects that it affects.</summary>
public sealed class MigrateNginxDifferenceTests
{
    private const string Auth = "auth-url=http://auth.default.svc/";
    private const string GlobalAuth = "global-auth-url: 'http://auth.login.svc/'";
    private const string BackendTls = "backend-protocol=HTTPS proxy-ssl-secret=ca";
    private const string Ranges = "allowlist-source-range=10.0.0.0/8";

    [Theory]
    [InlineData("whitelist-source-range: 10.0.0.0/8", Ranges, "allowList", "")]
    [InlineData("whitelist-source-range: 10.0.0/8, hsts: true", Ranges, null, "accessControl")]
    [InlineData("denylist-source-range: 10.0.0.0/8", Ranges, null, "")]
    [InlineData("denylist-source-range: 10.0.0.0/8", "denylist-source-range=192.0.2.1", null, "setting")]
    [InlineData("block-cidrs: 10.0.0.0/8", Ranges, null, "setting")]
    [InlineData("proxy-body-size: 1m", "proxy-body-size=0", "bodySize", "")]
    [InlineData(GlobalAuth, Ranges, "acmeChallenges", "")]
    [InlineData(GlobalAuth + ", no-auth-locations: '/a, /.well-known'", Ranges, "acmeChallenges", "setting")]
    [InlineData(GlobalAuth + ", no-auth-locations: /a", Ranges, null, "setting")]
    public async Task Global_default_is_overridable(string config, string annotations, string? field, string impacts)
    {
        var report = (await MigrateAsync(CreateValues(config), CreateIngress(annotations)))[0]!;

        var policy = report["output"]!.AsArray().Single(item => (string?)item!["kind"] == "TrafficPolicy")!;
        var overrides = policy["spec"]!["ingressOverrides"]!.AsObject().Select(entry => entry.Key);
        Assert.Equal(new HashSet<string> { "bodySize", field ?? "bodySize" }, overrides.ToHashSet());
        Assert.All(overrides, name => Assert.True(Mentions(report, $"sets ingressOverrides.{name}")));
        Assert.Equal(impacts, GetImpacts(report));
    }

    [Theory]
    [InlineData("worker-processes: 4, log-format-upstream: x, otel-sampler: AlwaysOn", "tuning tuning tuning")]
    [InlineData("enable-modsecurity: 'False', no-auth-locations: /.well-known/acme-challenge", "tuning tuning")]
    [InlineData("upstream-keepalive-connections: 8, proxy-http-version: '1.1'", "tuning tuning")]
    [InlineData("upstream-keepalive-connections: 0, proxy-http-version: '1.0'", "setting setting")]
    [InlineData("global-auth-cache-key: a, annotations-risk-level: Low, hsts: 'on'", "setting setting setting")]
    [InlineData("geoip-block: DE, login-url: /a, custom-buffer: 1", "notChecked notChecked")]
    [InlineData("keep-alive: 75, server-tokens: false, ssl-reject-handshake: false", "tuning tuning tuning")]
    [InlineData("keep-alive: 0, server-tokens: true, ssl-reject-handshake: true", "setting setting setting")]
    [InlineData("gzip-disable: msie6, no-tls-redirect-locations: /.well-known/acme-challenge", "tuning tuning")]
    [InlineData("gzip-disable: curl, no-tls-redirect-locations: /a", "setting setting")]
    [InlineData("annotation-value-word-blocklist: lua", "setting")]
    [InlineData("proxy-buffer-size: 256k, client-header-buffer-size: 64k", "tuning tuning")]
    [InlineData("proxy-buffer-size: 1m, client-header-buffer-size: 128k", "setting setting")]
    [InlineData("default-type: text/html, enable-syslog: false", "tuning tuning")]
    [InlineData("default-type: text/plain, enable-syslog: true", "setting setting")]
    public async Task Key_is_classified_by_its_whole_name_and_its_value(string config, string impacts) =>
        Assert.Equal(impacts, GetImpacts((await MigrateAsync(CreateValues(config)))[0]!));

    [Theory]
    [InlineData("proxy-buffer-size=8k enable-access-log=false", "tuning tuning")]
    [InlineData("proxy-http-version=1.1", "tuning")]
    [InlineData("proxy-http-version=1.0", "setting")]
    [InlineData("proxy-buffer-size=1m", "setting")]
    [InlineData("proxy-cookie-path=/a\t/b", "stopsWorking")]
    [InlineData("server-snippet=underscores_in_headers\ton;ignore_invalid_headers\toff;", "")]
    [InlineData("configuration-snippet=gzip\ton;", "setting")]
    [InlineData("configuration-snippet=proxy_cookie_flags\t~\tsecure;", "stopsWorking")]
    public async Task Annotation_is_tuning_unless_it_changes_behavior(string annotations, string impacts)
    {
        var reports = await MigrateAsync(CreateValues(""), CreateIngress(annotations));

        Assert.Equal(impacts, GetImpacts(reports[^1]!));
    }

    [Theory]
    [InlineData("affinity-mode=balanced", "affinity=cookie", "do not move")]
    [InlineData("auth-cache-key=a", Auth, "cached decision")]
    [InlineData("auth-type=basic", "auth-tls-secret=ca", "ca.crl")]
    [InlineData("custom-http-errors=404", "default-backend=errors", "cannot change the status")]
    [InlineData("permanent-redirect=https://a.example", Ranges, "before it is redirected")]
    [InlineData("rewrite-target=https://a.example", "denylist-source-range=192.0.2.1", "before it is redirected")]
    [InlineData("ssl-passthrough=true", Ranges, "passed through")]
    [InlineData(BackendTls, "proxy-ssl-verify=on", "SERVICE.NAMESPACE.svc")]
    [InlineData(BackendTls + " proxy-ssl-server-name=off", "proxy-ssl-name=a", "still sent as SNI")]
    [InlineData("session-cookie-expires=60", "affinity=cookie", "instead of Expires")]
    [InlineData(Ranges, "affinity=cookie", "does not recognize the affinity cookies")]
    [InlineData(Ranges, Auth, "within 10s")]
    [InlineData(Ranges, "auth-url=https://login.example/", "public CA")]
    [InlineData(Ranges, "auth-tls-secret=ca", "fails the TLS handshake")]
    [InlineData(Ranges, "connection-proxy-header=close", "still reused")]
    [InlineData(Ranges, "custom-http-errors=404", "or no page")]
    [InlineData(Ranges, "default-backend=errors", "does not receive X-Code")]
    [InlineData(Ranges, "enable-cors=true", "with an Origin header")]
    [InlineData(Ranges, "server-alias=*.shop.example", "matches one label")]
    [InlineData(Ranges, "ssl-passthrough=true", "reaches the backend without TLS")]
    [InlineData(Ranges, "upstream-hash-by=$uri", "hash function")]
    public async Task Difference_depends_on_another_annotation(string annotations, string trigger, string phrase)
    {
        Assert.False(Mentions(await MigrateAsync(CreateIngress(annotations)), phrase));
        Assert.True(Mentions(await MigrateAsync(CreateIngress($"{annotations} {trigger}")), phrase));
    }

    [Theory]
    [InlineData("backend-protocol=HTTPS", BackendTls, "does not inherit")]
    [InlineData("canary=true canary-by-header=a", "affinity=cookie", "weight 0")]
    public async Task Difference_depends_on_an_Ingress_of_the_same_host(string annotations, string other, string phrase)
    {
        var reports = await MigrateAsync(
            CreateIngress(other), CreateIngress(annotations, "b"), CreateIngress(annotations, "c", "other.example"));

        Assert.Equal([false, true, false, false], reports.Select(report => Mentions(report!, phrase)));
    }

    [Theory]
    [InlineData("web", true)]
    [InlineData("cm-acme-http-solver-x", false)]
    public async Task Protected_challenge_path_is_reported_unless_it_leads_to_a_solver(string service, bool isReported)
    {
        var ingress = CreateIngress(Auth)
            .Replace("path: /,", "path: /.well-known/acme-challenge/a,", StringComparison.Ordinal)
            .Replace("name: web", $"name: {service}", StringComparison.Ordinal);

        Assert.Equal(isReported, Mentions(await MigrateAsync(ingress), "would require the login"));
    }

    [Theory]
    [InlineData("*.apps.example", true)]
    [InlineData("x.apps.example", false)]
    public async Task Certificate_of_a_wildcard_alias_is_reported(string alias, bool isReported)
    {
        var ingress = CreateIngress($"server-alias={alias}") + "\n  tls: [{secretName: cert}]";

        Assert.Equal(isReported, Mentions(await MigrateAsync(ingress), "of a wildcard alias"));
    }

    [Theory]
    [InlineData("use-proxy-protocol: true", "Port 443", true)]
    [InlineData("enable-real-ip: true", "also set X-Forwarded-Proto", true)]
    [InlineData("use-forwarded-headers: true, proxy-real-ip-cidr: 10.0.0.0/8", "\"forwardedHost\":true", true)]
    [InlineData("use-forwarded-headers: true", "\"forwardedHost\":true", false)]
    [InlineData("enable-real-ip: true, proxy-real-ip-cidr: 10.0.0.0/8", "forwardedHost", false)]
    public async Task Trust_in_a_proxy_is_converted_or_reported(string config, string phrase, bool isPresent) =>
        Assert.Equal(isPresent, Mentions(await MigrateAsync(CreateValues(config)), phrase));

    private static string CreateValues(string config) =>
        $"controller: {{config: {{{config}}}, service: {{{FixedIP}}}}}\n---\n{Pool}";

    /// <param name="annotations">The annotations as NAME=VALUE, separated by spaces.</param>
    private static string CreateIngress(string annotations, string name = "a", string host = "shop.example")
    {
        var entries = annotations.Split(' ').Select(entry => entry.Split('='))
            .Select(entry => $"nginx.ingress.kubernetes.io/{entry[0]}: '{entry[1]}'");
        return $$"""
            apiVersion: networking.k8s.io/v1
            kind: Ingress
            metadata: {name: {{name}}, annotations: { {{string.Join(", ", entries)}} } }
            spec:
              ingressClassName: nginx
              rules:
                - host: {{host}}
                  http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80} } } }]}
            """;
    }

    private static async Task<JsonArray> MigrateAsync(params string[] documents)
    {
        var run = await CliRun.RunAsync(["migrate", "-", "-o", "json"], string.Join("\n---\n", documents));
        return GetReports(run.Output);
    }

    private static bool Mentions(JsonNode report, string phrase) =>
        report.ToJsonString().Contains(phrase, StringComparison.Ordinal);

    private static string GetImpacts(JsonNode report) =>
        string.Join(' ', report["lost"]!.AsArray().Select(setting => (string?)setting!["impact"]));
}
