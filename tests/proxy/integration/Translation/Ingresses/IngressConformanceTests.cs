using System.Net;
using Clarion.Tests.Integration.Proxy.GatewayController;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>
/// Covers the scenarios of the five features in kubernetes-sigs/ingress-controller-conformance. The steps that concern
/// the status are in <see cref="IngressControllerTests"/>.
/// </summary>
public sealed class IngressConformanceTests : IngressProxyTest
{
    [Theory]
    [InlineData("GET", "shop", "/")]
    [InlineData("GET", "shop", "/cart")]
    [InlineData("POST", "blog", "/")]
    [InlineData("PUT", "192.0.2.1", "/item")]
    [InlineData("DELETE", "blog", "/item")]
    [InlineData("PATCH", "shop", "/item")]
    public async Task Default_backend_receives_every_request_unchanged(string method, string host, string path)
    {
        await StartServiceAsync("a/any");
        Cluster.PutIngress("a/site", $"defaultBackend: {Backend("any")}");

        using var response = await SendAsync($"http://{host}{path}", request =>
        {
            request.Method = new HttpMethod(method);
            request.Headers.Add("User-Agent", "probe/1.0");
        });

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(HttpVersion.Version11, response.Version);
        Assert.Equal(["a/any"], response.Headers.GetValues("X-Service"));
        Assert.Subset(
            response.Headers.Concat(response.Content.Headers).Select(header => header.Key).ToHashSet(),
            new HashSet<string> { "Content-Length", "Content-Type", "Date", "Server" });
        var lines = (await response.Content.ReadAsStringAsync(Cancellation)).Split('\n');
        Assert.Equal($"{method} {path} HTTP/1.1", lines[0]);
        Assert.Contains("User-Agent: probe/1.0", lines);
    }

    [Fact]
    public async Task Host_rules_match_exact_hosts_and_one_label_of_a_wildcard()
    {
        await StartServicesAsync("a/exact", "a/wild");
        Cluster.PutSecret("a/cert", Authority.Issue("www.shop.example"));
        Cluster.PutIngress("a/site", $$"""
            tls: [{hosts: [www.shop.example], secretName: cert}], rules: [{{Rule("*.blog.example", "Prefix / wild")}},
              {host: www.shop.example, http: {paths: [
                {path: /, pathType: Prefix, backend: {service: {name: exact, port: {name: http} } } }] } }]
            """);

        // The conformance client follows the redirect to HTTPS.
        await AssertOutcomesAsync(
            "https://www.shop.example/ -> a/exact",
            "http://www.shop.example/ -> 308 https://www.shop.example/",
            "http://api.shop.example/ -> 404",
            "http://ann.blog.example/ -> a/wild",
            "http://www.ann.blog.example/ -> 404",
            "http://blog.example/ -> 404");
        foreach (var url in new[] { "https://www.shop.example", "http://ann.blog.example" })
        {
            using var response = await SendAsync(url);
            var lines = (await response.Content.ReadAsStringAsync(Cancellation)).Split('\n');
            Assert.Contains($"Host: {new Uri(url).Host}", lines);
        }
    }

    [Fact]
    public async Task Ingress_of_an_unknown_class_is_not_served()
    {
        await StartServiceAsync("a/web");
        Cluster.PutIngress("a/site", $"ingressClassName: unknown, rules: [{Rule("shop", "Prefix / web")}]");

        await AssertOutcomesAsync("http://shop/ -> 404");
        Assert.Empty(Cluster.Translate().Ingresses.Served);
    }

    [Fact]
    public async Task Requests_are_spread_over_all_endpoints()
    {
        await StartServiceAsync("a/any", replicas: 10);
        Cluster.PutIngress("a/site", $"defaultBackend: {Backend("any")}");

        // Endpoints are chosen at random. The chance that 300 requests miss one is below 1 in 10^12.
        var replicas = new HashSet<string>();
        for (var i = 0; i < 100 || (i < 300 && replicas.Count < 10); i++)
        {
            using var response = await SendAsync("http://shop/");
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            replicas.Add(response.Headers.GetValues("X-Replica").Single());
        }

        Assert.Equal(10, replicas.Count);
    }

    [Fact]
    public async Task Path_rules_match_exact_paths_and_whole_segments_of_prefixes()
    {
        await StartServicesAsync("a/exact", "a/cart", "a/api", "a/v1");
        string[] rules =
        [
            Rule("exact", "Exact /cart exact"),
            Rule("prefix", "Prefix /cart cart", "Prefix /api/v1 v1", "Prefix /api api"),
            Rule("mixed", "Prefix /cart cart", "Exact /cart exact"),
            Rule("slash", "Prefix /api/v1/ v1", "Exact /cart/ exact"),
        ];
        Cluster.PutIngress("a/site", $"rules: [{string.Join(", ", rules)}]");

        await AssertOutcomesAsync(
            "http://exact/cart -> a/exact", "http://exact/cart/ -> 404", "http://exact/CART -> 404",
            "http://exact/other -> 404",
            "http://prefix/cart -> a/cart", "http://prefix/cart/ -> a/cart", "http://prefix/CART -> 404",
            "http://prefix/api/v1 -> a/v1", "http://prefix/api/v1/items -> a/v1", "http://prefix/api/v2 -> a/api",
            "http://prefix/apiv2 -> 404",
            "http://mixed/cart -> a/exact",
            "http://slash/api/v1 -> a/v1", "http://slash/api/v1/ -> a/v1", "http://slash/cart -> 404");
    }
}
