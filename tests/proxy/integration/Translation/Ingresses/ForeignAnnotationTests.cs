using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests Ingresses that have the annotations of another proxy.</summary>
public sealed class ForeignAnnotationTests : AnnotationTest
{
    private static readonly string Rules = $"rules: [{Rule("shop", "Prefix / web")}]";

    [Theory]
    [InlineData("ingress.pomerium.io/allow_any_authenticated_user", "true")]
    [InlineData("ingress.pomerium.io/allow_public_unauthenticated_access", "false")]
    [InlineData("ingress.pomerium.io/timeout", "5s")]
    [InlineData("nsm.nginx.com/internal-route", "true")]
    [InlineData("konghq.com/plugins", "login")]
    [InlineData("konghq.com/methods", "GET")]
    [InlineData("plugins.konghq.com", "login")]
    [InlineData("k8s.apisix.apache.org/allowlist-source-range", "192.0.2.0/24")]
    [InlineData("haproxy.org/cr-backend", "a/rules")]
    [InlineData("ingress.appscode.com/auth-type", "basic")]
    [InlineData("nginx.org/listen-ports", "8443")]
    [InlineData("nginx.org/mergeable-ingress-type", "minion")]
    [InlineData("custom.nginx.org/allowed-ips", "192.0.2.1")]
    [InlineData("alb.ingress.kubernetes.io/inbound-cidrs", "192.0.2.0/24")]
    public async Task Annotation_of_a_known_proxy_fails_closed_until_it_is_acknowledged(string name, string value)
    {
        Cluster.PutIngress("a/site", Rules, $"{name}: '{value}'");
        await AssertOutcomesAsync("http://shop/ -> 500");
        AssertProblem("a/site", name);

        Cluster.PutIngress("a/site", Rules, $"{name}: '{value}', clarion-lb.dev/acknowledge-unsupported: {name}");

        await AssertOutcomesAsync("http://shop/ -> a/web");
    }

    [Theory]
    [InlineData("ingress.pomerium.io/allow_public_unauthenticated_access", "true")]
    [InlineData("konghq.com/strip-path", "true")]
    [InlineData("haproxy.org/abortonclose", "true")]
    [InlineData("haproxy.org/timeout-server", "5s")]
    [InlineData("projectcontour.io/websocket-routes", "/")]
    [InlineData("nginx.org/client-max-body-size", "0")]
    public async Task Harmless_annotation_is_only_reported(string name, string value)
    {
        Cluster.PutIngress("a/site", Rules, $"{name}: '{value}'");

        await AssertOutcomesAsync("http://shop/ -> a/web");
        AssertProblem("a/site", name);
    }

    [Theory]
    [InlineData("nginx.org/proxy-set-headers", "Cache-Control: no-store", "a/web")]
    [InlineData("nginx.org/server-snippets", "gzip on;", "a/web")]
    [InlineData("traefik.ingress.kubernetes.io/router.entrypoints", "internal", "a/web")]
    [InlineData("traefik.ingress.kubernetes.io/router.middlewares", "a-redirect@kubernetescrd", "a/web")]
    [InlineData("traefik.ingress.kubernetes.io/router.middlewares", "a-authelia@kubernetescrd", "500")]
    [InlineData("nginx.org/server-snippets", "deny all;", "500")]
    [InlineData("nginx.org/basic-auth-secret", "users", "500")]
    [InlineData("ingress.kubernetes.io/whitelist-source-range", "192.0.2.0/24", "500")]
    public async Task Class_nginx_fails_closed_only_for_a_login_or_an_allow_list(
        string name, string value, string outcome)
    {
        Cluster.ConfigureClass("nginx-compatible=true");
        Cluster.PutIngress("a/site", Rules, $"{name}: '{value}'");

        await AssertOutcomesAsync($"http://shop/ -> {outcome}");
        AssertProblem("a/site", name);
    }

    [Fact]
    public async Task Tuning_of_Pomerium_is_harmless_on_a_public_route()
    {
        Cluster.PutIngress(
            "a/site", Rules,
            "ingress.pomerium.io/timeout: 5s, ingress.pomerium.io/allow_public_unauthenticated_access: 'true'");

        await AssertOutcomesAsync("http://shop/ -> a/web");
    }

    [Theory]
    [InlineData("/admin/.*", "k8s.apisix.apache.org/auth-type: keyAuth, k8s.apisix.apache.org/use-regex: 'true'")]
    [InlineData("/admin/*", "alb.ingress.kubernetes.io/auth-type: oidc")]
    [InlineData("/~/admin", "konghq.com/plugins: login")]
    public async Task Protected_pattern_does_not_fall_through_to_an_open_path(string path, string annotations)
    {
        Cluster.PutIngress("a/site", Rules);
        Cluster.PutIngress("a/admin", $"rules: [{Rule("shop", $"ImplementationSpecific {path} web")}]", annotations);

        await AssertOutcomesAsync("http://shop/admin/users -> 500", "http://shop/cart -> a/web");
    }
}
