using System.Text.Json.Nodes;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Sites;

/// <summary>Tests which sites are listed, and in which state, if Clarion reports no rules for them.</summary>
public sealed class SiteListTests
{
    private const string OtherClass = "{kind: IngressClass, metadata: {name: nginx}, spec: {controller: k8s.io/nginx}}";

    [Theory]
    [InlineData(true, "Unverified")]
    [InlineData(false, "Down")]
    public async Task Sites_are_listed_without_a_gateway_controller(bool hasProxy, string state)
    {
        await using var api = await EverydayCluster.StartAsync(cluster => cluster.Add(OtherClass));
        api.Remove("Pod", "gateway-controller-7c").Add(CreateIngress("nginx", hasAddress: true))
            .Set("Ingress/blog/spec/rules", "[{}]");
        if (!hasProxy)
            api.Remove("Pod", "gateway-proxy-1");

        Assert.Equal(
            [$"* {state}", $"cart.shop.example {state}", $"www.shop.example {state}"], await ListSitesAsync(api));
        Assert.Equal(ExitCode.ProblemFound, (await RecordedCli.RunAsync(api, "explain www.shop.example")).ExitCode);
    }

    [Fact]
    public async Task Route_without_hostnames_has_those_of_its_listeners_without_a_gateway_controller()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Remove("Pod", "gateway-controller-7c").Remove("GRPCRoute").Remove("HTTPRoute")
            .Set("Gateway/front/status/listeners", "[]")
            .Add(CreateRoute("{name: front, sectionName: https}", hostnames: ""));

        Assert.Equal(["*.shop.example Unverified"], await ListSitesAsync(api));
    }

    [Theory]
    [InlineData("{name: fornt}", "Down")]
    [InlineData("{name: front, namespace: other}", "Down")]
    [InlineData("{name: fornt, kind: ListenerSet}", "Down")]
    [InlineData("{name: front, sectionName: htp}", "Down")]
    [InlineData("{name: classless}", "Down")]
    [InlineData("{name: edge}", null)]
    [InlineData("{name: edge}, {name: fornt}", null)]
    [InlineData("{name: web, kind: Service, group: ''}", null)]
    public async Task Route_is_listed_unless_another_controller_serves_it(string parents, string? state)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Add(CreateRoute(parents))
            .Add("{kind: Gateway, metadata: {name: classless, namespace: shop}, spec: {gatewayClassName: clarino}}");

        Assert.Equal(state, await FindStateAsync(api));
        var explanation = await RecordedCli.RunAsync(api, "explain http://new.example");
        Assert.Equal(state == "Down", explanation.Output.Contains("new.example: Down", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Route_is_not_down_if_the_Gateways_cannot_be_read()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Add("{kind: IngressClass, metadata: {name: clarion}, spec: {controller: clarion-lb.dev/ingress}}");

        Assert.Null(await FindStateAsync(api.Add(CreateRoute("{name: edge}")).Forbid("gateways")));
    }

    [Theory]
    [InlineData("clarino", false, false, "Down")]
    [InlineData("null", false, false, "Down")]
    [InlineData("clarino", false, true, "Unverified")]
    [InlineData("nginx", false, true, "Unverified")]
    [InlineData("nginx", true, true, null)]
    [InlineData("traefik", true, false, null)]
    public async Task Ingress_is_listed_unless_another_controller_serves_it(
        string className, bool hasAddress, bool hasOtherClass, string? state)
    {
        await using var api = await EverydayCluster.StartAsync(_ => { });
        var before = await RecordedCli.RunAsync(api, "check --no-connect");
        api.Add(CreateIngress(className, hasAddress));
        if (hasOtherClass)
            api.Add(OtherClass);

        Assert.Equal(state, await FindStateAsync(api));
        var after = await RecordedCli.RunAsync(api, "check --no-connect");
        Assert.Equal(state == "Down" ? ExitCode.ProblemFound : before.ExitCode, after.ExitCode);
    }

    [Fact]
    public async Task Unserved_Ingress_does_not_make_the_same_host_of_another_controller_down()
    {
        await using var api = await EverydayCluster.StartAsync(cluster => cluster.Add(OtherClass));
        api.Add(CreateIngress("nginx", hasAddress: true)).Add(CreateIngress("clarino", hasAddress: false));

        Assert.Null(await FindStateAsync(api));
    }

    private static string CreateRoute(string parents, string hostnames = "new.example") => $$"""
        kind: HTTPRoute
        metadata: {name: new, namespace: shop}
        spec: {parentRefs: [{{parents}}], hostnames: [{{hostnames}}], rules: [{backendRefs: [{name: web, port: 80}]}]}
        """;

    private static string CreateIngress(string className, bool hasAddress) => $$"""
        kind: Ingress
        metadata: {name: new-{{className}}, namespace: shop}
        spec: {ingressClassName: {{className}}, rules: [{host: new.example}]}
        status: {loadBalancer: {ingress: [{{(hasAddress ? "{ip: 203.0.113.9}" : "")}}]} }
        """;

    private static async Task<string?> FindStateAsync(RecordedApiServer api) =>
        (await ListSitesAsync(api)).Find(site => site.StartsWith("new.", StringComparison.Ordinal))?.Split(' ')[1];

    private static async Task<List<string>> ListSitesAsync(RecordedApiServer api)
    {
        var run = await RecordedCli.RunAsync(api, "status -o json");
        return [.. JsonNode.Parse(run.Output)!["sites"]!.AsArray().Select(site => $"{site!["host"]} {site["state"]}")];
    }
}
