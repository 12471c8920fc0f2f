using System.Security.Authentication;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using static Clarion.Tests.Integration.Proxy.Ingresses.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>Tests the TrafficPolicies of Ingresses and IngressClasses.</summary>
public sealed class IngressPolicyTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Login = "basicAuth: {secretRef: {name: users}}";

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
    [InlineData("basicAuth: {secretRef: {name: missing}}", "", "PolicyNotEnforceable")]
    [InlineData("sourceRanges: {allow: [127.0.0.0/8]}", "endpoints=1", "BudgetExceeded")]
    public async Task Ingress_with_an_unusable_access_control_keeps_its_path(string spec, string budgets, string cause)
    {
        Cluster.Budgets = NamespaceBudgets.Parse(budgets);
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
        PutClassWithPolicy();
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

        PutClassWithPolicy();
        Assert.Contains("a/web:80 True", Update());

        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Assert.Contains("a/web:80 False", Update());

        List<string> Update()
        {
            Assert.True(assembler.TryApply(Cluster.Translate().Parts.Delta));
            return [.. index.Update(assembler.Assemble()).Select(entry => $"{entry.Target.Backend} {entry.IsUsed}")];
        }
    }

    private void PutClassWithPolicy() => Cluster.PutClass(
        "clarion", "ingressclass.kubernetes.io/is-default-class: 'true'",
        "controller: clarion-lb.dev/ingress, parameters: "
            + "{apiGroup: clarion-lb.dev, kind: TrafficPolicy, scope: Namespace, namespace: edge, name: defaults}");

    private string GetStatus(string ns, string name)
    {
        var ancestor = Assert.Single(Cluster.Translate().TrafficPolicies[new ObjectKey(ns, name)].Status.Ancestors!);
        return $"{ancestor.AncestorRef.Kind} {ancestor.AncestorRef.Name} {ancestor.Conditions![0].Reason}";
    }
}
