using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Explain;

/// <summary>Tests that <c>clarion explain</c> reports the proxies that it cannot query for recent failures.</summary>
public sealed class RouteFailuresTests
{
    private const string Command = "explain httproute/shop/www --verbose";

    [Theory]
    [InlineData("secrets")]
    [InlineData("pods/proxy")]
    public async Task Missing_permission_is_reported(string resource)
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        var output = (await RecordedCli.RunAsync(api.Forbid(resource), Command)).ToString();
        Assert.Contains("the gateway controller was not queried: ", output, StringComparison.Ordinal);
        Assert.DoesNotContain("no failures", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Dropped_header_is_shown_with_its_fix()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        api.Add("""
            kind: Pod
            metadata: {name: n2, namespace: metallb-system, labels: {app: metallb, component: gateway-proxy} }
            spec: {nodeName: n2}
            status: {phase: Running}
            """);
        api.Add("""
            {kind: ProxyFailuresView, metadata: {name: n2}, node: n2,
             droppedHeaders: [{cause: "", count: 3, ageSeconds: 1, detail: build_id}]}
            """);
        var output = (await RecordedCli.RunAsync(api, Command)).ToString();
        Assert.Matches(@"(?s)""build_id""\s+\(affected\s+requests:\s+3\).*headers.allowUnderscores", output);
    }

    [Fact]
    public async Task Failures_are_summed_and_an_unreachable_proxy_is_reported()
    {
        await using var api = await RecordedApiServer.StartAsync("gateways");
        foreach (var node in (string[])["n2", "n3"])
        {
            api.Add($$"""
                kind: Pod
                metadata: {name: {{node}}, namespace: metallb-system, labels: {app: metallb, component: gateway-proxy} }
                spec: {nodeName: {{node}} }
                status: {phase: Running}
                """);
        }

        api.Add("""
            {kind: ProxyFailuresView, metadata: {name: n2}, node: n2,
             failures: [{cause: NoEndpoints, count: 3, ageSeconds: 1, detail: newest}]}
            """);
        var output = (await RecordedCli.RunAsync(api, Command)).ToString();
        Assert.Matches("NoEndpoints +7 .* newest", output);
        Assert.Contains("most recently with the cause NoEndpoints", output, StringComparison.Ordinal);
        Assert.DoesNotContain("no problems", output, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("The proxy on n3 was not queried for recent failures: ", output, StringComparison.Ordinal);
    }
}
