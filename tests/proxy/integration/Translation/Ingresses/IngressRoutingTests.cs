using Clarion.Testing.Waiting;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the behavior of Ingresses that the conformance suite does not cover.</summary>
public sealed class IngressRoutingTests : IngressProxyTest
{
    private const string ShopTls = "tls: [{hosts: [shop.example], secretName: cert}]";

    private static readonly string ShopRules = $"rules: [{Rule("shop.example", "Prefix / web")}]";

    public override async ValueTask InitializeAsync() => await StartServicesAsync("a/web", "a/api", "b/web");

    [Fact]
    public async Task ImplementationSpecific_is_a_string_prefix_that_competes_with_prefixes_by_length()
    {
        var rule = Rule(
            "shop", "Prefix / web", "ImplementationSpecific /api api", "Prefix /api/docs web",
            "ImplementationSpecific /app/ api", "Prefix /café api");
        Cluster.PutIngress("a/site", $"rules: [{rule}]");

        await AssertOutcomesAsync(
            "http://shop/api.php -> a/api", "http://shop/api/docs/1 -> a/web", "http://shop/api/docs2 -> a/api",
            "http://shop/ap -> a/web", "http://shop/app?q=1 -> 301 http://shop/app/?q=1", "http://shop/app/ -> a/api",
            "http://shop/caf%C3%A9 -> a/api");
    }

    [Fact]
    public async Task Two_spellings_of_a_path_conflict_and_a_redirect_encodes_the_path()
    {
        Cluster.PutIngress("a/first", $"rules: [{Rule("shop", "ImplementationSpecific /café/ web")}]");
        Cluster.PutIngress("a/second", $"rules: [{Rule("shop", "ImplementationSpecific /%63af%c3%a9/ api")}]");

        await AssertOutcomesAsync(
            "http://shop/caf%C3%A9/ -> a/web", "http://shop/caf%C3%A9 -> 301 http://shop/caf%C3%A9/");
        Assert.StartsWith("PathNotServed", Assert.Single(Cluster.GetProblems("a/second")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Class_nginx_is_served_on_request_and_redirects_to_a_path_with_a_trailing_slash()
    {
        var rule = Rule("shop", "Prefix /app/ web", "Prefix /both/ web", "Exact /both api");
        Cluster.PutIngress("a/site", $"rules: [{rule}]", "kubernetes.io/ingress.class: nginx");
        await AssertOutcomesAsync("http://shop/app/ -> 404");

        Cluster.PutClass("clarion", "ingress.clarion-lb.dev/serve-nginx-class: 'true'");

        await AssertOutcomesAsync(
            "http://shop/app/ -> a/web", "http://shop/app -> 301 http://shop/app/", "http://shop/both -> a/api");
    }

    [Fact]
    public async Task Ingress_without_a_class_is_served_only_while_the_newest_default_class_is_Clarions()
    {
        Cluster.PutIngress("a/site", ShopRules);
        Cluster.PutIngress("a/old", $"rules: [{Rule("old", "Prefix / web")}]", "kubernetes.io/ingress.class: clarion");
        await AssertOutcomesAsync("http://shop.example/ -> a/web");

        Cluster.PutClass("other", "ingressclass.kubernetes.io/is-default-class: 'true'", "controller: example.com/x");

        await AssertOutcomesAsync("http://shop.example/ -> 404", "http://old/ -> a/web");
    }

    [Fact]
    public async Task Host_without_its_Secret_redirects_and_serves_ACME_challenges_until_the_Secret_exists()
    {
        const string Challenge = "/.well-known/acme-challenge/token";
        Cluster.PutIngress("a/site", $"{ShopTls}, {ShopRules}");
        Cluster.PutIngress("a/solver", $"rules: [{Rule("shop.example", $"Exact {Challenge} api")}]");

        await AssertOutcomesAsync(
            "http://shop.example/a?b=c -> 308 https://shop.example/a?b=c", $"http://shop.example{Challenge} -> a/api",
            "https://shop.example/ -> no TLS");
        Assert.StartsWith(
            "InvalidCertificateRef: Secret a/cert not found.", Assert.Single(Cluster.GetProblems("a/site")),
            StringComparison.Ordinal);

        Cluster.PutSecret("a/cert", Authority.Issue("shop.example"));

        await AssertOutcomesAsync("https://shop.example/ -> a/web");
        Assert.Empty(Cluster.GetProblems("a/site"));
    }

    [Fact]
    public async Task Default_certificate_serves_hosts_without_a_usable_certificate()
    {
        Cluster.PutSecret("edge/default", Authority.Issue("*.site.example"));
        Cluster.PutClass("clarion", "ingress.clarion-lb.dev/default-certificate: edge/default");
        foreach (var (name, tls) in new[] { ("plain", ""), ("empty", "{}"), ("missing", "{secretName: none}") })
        {
            var rule = Rule($"{name}.site.example", "Prefix / web");
            Cluster.PutIngress($"a/{name}", $"ingressClassName: clarion, tls: [{tls}], rules: [{rule}]");
        }

        await AssertOutcomesAsync(
            "https://plain.site.example/ -> a/web", "http://plain.site.example/ -> a/web",
            "https://empty.site.example/ -> a/web", "http://empty.site.example/ -> 308 https://empty.site.example/",
            "https://missing.site.example/ -> a/web", "https://unknown.site.example/ -> 404");
    }

    [Fact]
    public async Task Certificates_of_a_wildcard_rule_are_selected_by_SNI_and_hosts_share_connections()
    {
        Cluster.PutSecret("a/one", Authority.Issue("one.site.example"));
        Cluster.PutSecret("a/two", Authority.Issue("two.site.example"));
        Cluster.PutIngress(
            "a/site",
            "tls: [{hosts: [one.site.example], secretName: one}, {hosts: [two.site.example], secretName: two}], "
                + $"rules: [{Rule("*.site.example", "Prefix / web")}, {Rule("api.example", "Prefix / api")}]");

        await AssertOutcomesAsync("https://one.site.example/ -> a/web", "https://two.site.example/ -> a/web");
        Assert.Empty(Cluster.GetProblems("a/site"));

        Assert.Contains("X-Service: a/api", await SendWithServerNameAsync("one.site.example", "api.example"));
    }

    [Fact]
    public async Task Default_backend_receives_the_unmatched_paths_of_its_hosts()
    {
        Cluster.PutIngress("a/site", $"defaultBackend: {Backend("web")}, rules: [{Rule("shop", "Prefix /api api")}]");
        await AssertOutcomesAsync("http://shop/api -> a/api", "http://shop/x -> a/web", "http://other/api -> a/web");

        Cluster.PutIngress("b/fallback", $"defaultBackend: {Backend("web")}");

        await AssertOutcomesAsync("http://shop/x -> a/web", "http://other/api -> b/web");
    }

    [Theory]
    [InlineData("{service: {name: none, port: {number: 80}}}", "BackendNotFound: Service a/none not found.")]
    [InlineData("{service: {name: api, port: {number: 81}}}", "BackendNotFound: Service a/api has no TCP port 81.")]
    [InlineData("{service: {name: api, port: {name: x}}}", "BackendNotFound: Service a/api has no TCP port named")]
    [InlineData("{resource: {kind: Bucket, name: b}}", "InvalidKind: spec.rules[1].http.paths[0].backend references")]
    public async Task Invalid_backend_fails_its_own_path_and_is_reported(string backend, string expected)
    {
        Cluster.PutIngress("a/site", $"rules: [{Rule("shop", "Prefix / web")}, "
            + $"{{host: shop, http: {{paths: [{{path: /api, pathType: Prefix, backend: {backend}}}]}}}}]");

        await AssertOutcomesAsync("http://shop/ -> a/web", "http://shop/api -> 500");
        Assert.StartsWith(expected, Assert.Single(Cluster.GetProblems("a/site")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nginx.ingress.kubernetes.io/auth-url: x", "500")]
    [InlineData("traefik.ingress.kubernetes.io/router.middlewares: x", "500")]
    [InlineData("haproxy.org/allow-list: 10.0.0.0/8", "500")]
    [InlineData("haproxy.router.openshift.io/ip_whitelist: 10.0.0.0/8", "500")]
    [InlineData("clarion-lb.dev/source-ranges: 10.0.0.0/8", "500")]
    [InlineData("example.com/note: x", "a/web")]
    public async Task Ingress_over_the_limit_keeps_a_guard_if_it_may_have_access_controls(string note, string expected)
    {
        Cluster.Limits = IngressCluster.RoomForOneIngress;
        Cluster.PutIngress("a/site", $"rules: [{Rule("shop", "Prefix / web")}]");
        Cluster.PutIngress("a/admin", $"rules: [{Rule("shop", "Prefix /admin api")}]", note);

        await AssertOutcomesAsync($"http://shop/admin -> {expected}", "http://shop/ -> a/web");
        Assert.StartsWith("LimitExceeded:", Assert.Single(Cluster.GetProblems("a/admin")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Class_with_parameters_fails_closed_and_reports_invalid_annotations()
    {
        Cluster.PutIngress("a/site", $"ingressClassName: clarion, {ShopRules}");
        Cluster.PutClass(
            "clarion", "ingress.clarion-lb.dev/load-balancer-ips: none, ingress.clarion-lb.dev/typo: x",
            "controller: clarion-lb.dev/ingress, parameters: {kind: Settings, name: x}");

        await AssertOutcomesAsync("http://shop.example/ -> 500");
        Assert.Equal(
            ["SettingIgnored", "SettingIgnored", "InvalidParameters"],
            Cluster.Translate().Ingresses.Classes["clarion"].Problems.Select(problem => problem.Code));
    }

    [Fact]
    public async Task Access_log_distinguishes_an_Ingress_from_a_route()
    {
        Cluster.PutIngress("a/site", ShopRules);

        await AssertOutcomesAsync("http://shop.example/ -> a/web");

        await Eventually.WaitUntilAsync(
            "the request is logged", TimeSpan.FromSeconds(30), _ => Task.FromResult(string.Concat(Logs.Lines)),
            log => log.Contains("route a/site (Ingress),", StringComparison.Ordinal), Cancellation);
    }
}
