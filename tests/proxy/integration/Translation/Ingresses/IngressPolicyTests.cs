using System.Security.Authentication;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the TrafficPolicies of Ingresses and IngressClasses.</summary>
public sealed class IngressPolicyTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Login = "basicAuth: {secretRef: {name: users}}";
    private const string MissingPage = "{statusCodes: [401], body: {backendRef: {name: pages, port: 80}}}";

    [Fact]
    public async Task Policy_protects_an_Ingress_that_is_created_later_and_reports_it_as_its_ancestor()
    {
        Cluster.PutPolicy("a/login", "site", Login);
        Assert.Equal("Ingress site TargetNotFound", GetStatus("a", "login"));
        Assert.Empty(Cluster.TrackedSecrets);

        PutSite();

        await AssertOutcomesAsync($"{Shop} -> 401");
        Assert.Equal("a/web", await GetOutcomeAsync(Shop, LogIn));
        Assert.Equal("Ingress site Accepted", GetStatus("a", "login"));
    }

    [Fact]
    public async Task Policy_restores_HSTS_and_the_scheme_headers_of_ingress_nginx()
    {
        const string Url = "https://shop.example/";
        PutTlsSite();
        using var before = await SendAsync(Url);
        Assert.Equal("", GetHeader(before, "Strict-Transport-Security"));
        Assert.DoesNotMatch("(?i)Scheme:|X-Request-ID:", await before.Content.ReadAsStringAsync(Cancellation));

        Cluster.PutPolicy(
            "a/defaults", "site",
            "headers: {hsts: {includeSubdomains: true}, "
                + "request: {set: [{name: X-Scheme, value: https}, {name: X-Forwarded-Scheme, value: https}]}}");

        using var after = await SendAsync(Url);
        Assert.Equal("max-age=31536000; includeSubDomains", GetHeader(after, "Strict-Transport-Security"));
        var lines = await GetLinesAsync(Url, Header("X-Request-ID", "1"));
        Assert.Contains("X-Scheme: https", lines);
        Assert.Contains("X-Forwarded-Scheme: https", lines);
        Assert.Contains("X-Request-ID: 1", lines, StringComparer.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Policy_is_not_accepted_for_a_canary()
    {
        PutSite();
        Put("a/canary", "Prefix / api", "canary=true", "canary-weight=100");
        Cluster.PutPolicy("a/gzip", "canary", "compression: {}");

        Assert.Equal("Ingress canary UnsupportedValue", GetStatus("a", "gzip"));
        await AssertOutcomesAsync($"{Shop} -> a/api");
    }

    [Fact]
    public async Task Access_controls_of_policies_and_annotations_are_cumulative()
    {
        Cluster.PutPolicy("a/ranges", "site", "sourceRanges: {allow: [127.0.0.0/8]}");
        PutSite("allowlist-source-range=192.0.2.1");

        await AssertOutcomesAsync($"{Shop} -> 403");
    }

    [Theory]
    [InlineData("basicAuth: {secretRef: {name: missing}}", "PolicyNotEnforceable")]
    [InlineData($"basicAuth: {{secretRef: {{name: x}}}}, errorPages: [{MissingPage}]", "PolicyNotEnforceable")]
    [InlineData("externalAuth: {backendRef: {name: missing, port: 80}}", "PolicyNotEnforceable")]
    [InlineData("jwt: {issuer: a, jwks: {configMapRef: {name: missing, key: a}}}", "PolicyNotEnforceable")]
    [InlineData("sourceRanges: {allow: [127.0.0.0/8]}", "LimitExceeded")]
    public async Task Ingress_with_an_unusable_access_control_keeps_its_path(string spec, string cause)
    {
        if (cause == "LimitExceeded")
            Cluster.Limits = IngressCluster.RoomForOneIngress;
        PutSite();
        Put("a/admin", "Prefix /admin api");
        Cluster.PutPolicy("a/admin", "admin", spec);

        await AssertOutcomesAsync($"{Shop}admin -> 500", $"{Shop} -> a/web");
        AssertProblem("a/admin", cause);
    }

    [Fact]
    public async Task Class_fails_closed_until_its_default_policy_exists_which_then_applies_to_all_hosts()
    {
        PutTlsSite();
        Cluster.PutClassWithPolicy();
        await AssertOutcomesAsync("https://shop.example/ -> 500");
        Cluster.PutSecret("edge/default", Authority.Issue("unknown"));

        Cluster.PutPolicy(
            "edge/defaults", null,
            "headers: {hsts: {}}, clientIP: {trustedProxies: [127.0.0.0/8]}, sourceRanges: {deny: [192.0.2.0/24]}, "
                + "tls: {minVersion: '1.3', defaultCertificateRef: {name: default}}");

        using var response = await SendAsync("https://shop.example/");
        Assert.Equal("max-age=31536000", GetHeader(response, "Strict-Transport-Security"));
        Assert.Equal("403", await GetOutcomeAsync("https://shop.example/", Header("X-Forwarded-For", "192.0.2.1")));
        await AssertOutcomesAsync("https://unknown/ -> 404");
#pragma warning disable CA5398 // The test needs a client without TLS 1.3.
        await Assert.ThrowsAsync<HttpRequestException>(() => SendAsync(
            "https://shop.example/", configureTls: tls => tls.EnabledSslProtocols = SslProtocols.Tls12));
#pragma warning restore CA5398
        Assert.Equal("IngressClass clarion Accepted", GetStatus("edge", "defaults"));
    }

    [Theory]
    [InlineData($"errorPages: [{MissingPage}]", "a/web")]
    [InlineData("errorPages: [{statusCodes: [404], body: {backendRef: {name: web, namespace: b, port: 80}}}]", "a/web")]
    [InlineData("errorPages: [{statusCodes: [404], body: {configMapRef: {name: pages, key: a}}}]", "a/web")]
    [InlineData("tls: {defaultCertificateRef: {name: missing}}", "a/web")]
    [InlineData("directResponse: {statusCode: 503, body: {backendRef: {name: pages, port: 80}}}", "503")]
    [InlineData("directResponse: {statusCode: 503, body: {configMapRef: {name: pages, key: a}}}", "503")]
    [InlineData("directResponse: {statusCode: 200, body: {configMapRef: {name: pages, key: a}}}", "503")]
    public async Task Unresolved_optional_reference_disables_only_its_field(string field, string outcome)
    {
        PutSite();
        Cluster.PutClassWithPolicy();
        Cluster.PutPolicy(
            "edge/defaults", null,
            $"clientIP: {{trustedProxies: [127.0.0.0/8]}}, sourceRanges: {{deny: [192.0.2.0/24]}}, {field}");

        await AssertOutcomesAsync($"{Shop} -> {outcome}");
        Assert.Equal("403", await GetOutcomeAsync(Shop, Header("X-Forwarded-For", "192.0.2.1")));
        var report = Cluster.Translate().TrafficPolicies[new ObjectKey("edge", "defaults")];
        Assert.Equal(
            ["Accepted=True", "ResolvedRefs=False", "clarion-lb.dev/SettingsIgnored=True"],
            report.Status.Ancestors!.Single().Conditions.Select(condition => $"{condition.Type}={condition.Status}"));
        Assert.Equal(Primitives.DiagnosticEffect.Ignored, Assert.Single(report.Diagnostics).Effect);
    }

    [Theory]
    [InlineData("", "Class")]
    [InlineData(", {statusCodes: [401], body: {inline: Next}}", "Next")]
    public async Task Next_error_page_applies_until_the_Service_exists(string otherPage, string body)
    {
        PutSite();
        Cluster.PutClassWithPolicy();
        Cluster.PutPolicy("edge/defaults", null, "errorPages: [{statusCodes: [401], body: {inline: Class}}]");
        Cluster.PutPolicy("a/login", "site", $"{Login}, errorPages: [{MissingPage}{otherPage}]");
        Assert.Equal([body], await GetLinesAsync(Shop));

        await StartServicesAsync("a/pages");

        Assert.Contains("X-Code: 401", await GetLinesAsync(Shop));
    }

    [Fact]
    public async Task Missing_default_backend_is_reported_and_does_not_close_a_protected_Ingress()
    {
        PutSite("allowlist-source-range=127.0.0.0/8", "default-backend=pages", "custom-http-errors=404");

        await AssertOutcomesAsync($"{Shop} -> a/web");
        AssertProblem("a/site", "Service a/pages not found");
    }

    [Fact]
    public void Health_checks_follow_the_policies_of_Ingresses_and_their_class()
    {
        const string Check = "upstream: {healthCheck: {path: /health}}";
        var index = new HealthCheckIndex();
        var assembler = new SnapshotAssembler();
        assembler.TryApply(Cluster.Translate().Parts.FullUpdate);
        PutSite();
        Put("a/api", "Prefix /api api");
        Cluster.PutPolicy("a/check", "api", Check);
        Cluster.PutPolicy("edge/defaults", null, Check);
        Assert.Equal(["a/api:80 True"], Update());

        Cluster.PutClassWithPolicy();
        Assert.Contains("a/web:80 True", Update());

        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Assert.Contains("a/web:80 False", Update());

        List<string> Update()
        {
            Assert.True(assembler.TryApply(Cluster.Translate().Parts.Delta));
            return [.. index.Update(assembler.Assemble()).Select(entry => $"{entry.Target.Backend} {entry.IsUsed}")];
        }
    }

    private string GetStatus(string ns, string name)
    {
        var ancestor = Assert.Single(Cluster.Translate().TrafficPolicies[new ObjectKey(ns, name)].Status.Ancestors!);
        return $"{ancestor.AncestorRef.Kind} {ancestor.AncestorRef.Name} {ancestor.Conditions![0].Reason}";
    }
}
