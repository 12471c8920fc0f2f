using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests how the commands show a site that has had no request since all of its requests failed.</summary>
public sealed class SiteOutageTests
{
    private const string LastFailure = @"The\s+last\s+request\s+failed\s+at\s+2025-12-31\s+23:00:00\s+UTC";

    [Theory]
    [InlineData("explain a.example", "Down.*Pods +down")]
    [InlineData("explain HTTPRoute/shop/www", "")]
    [InlineData("status", "a.example +Down")]
    [InlineData("warnings", "")]
    [InlineData("check --no-connect", "a.example +Down")]
    [InlineData("check a.example --no-connect", "Pods +down")]
    [InlineData("check HTTPRoute/shop/www --no-connect", "a.example +Down")]
    public async Task Site_stays_down_with_the_time_of_its_last_request(string command, string state)
    {
        await using var api = await StartAsync("quietOutages", ageSeconds: 3600);

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Matches(LastFailure, run.Output);
        Assert.Matches($"(?s){state}", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    /// <param name="successAges">The report of another proxy. The failures began 0.5 s before the last one.</param>
    [Theory]
    [InlineData("quietOutages", 3600, "{a.example: 3599000}", "ok")]
    [InlineData("quietOutages", 3600, "{a.example: 3600400}", "ok")]
    [InlineData("quietOutages", 3600, "{a.example: 3600600}", "down")]
    [InlineData("quietOutages", 3600, "{b.example: 1}", "down")]
    [InlineData("failingRoutes", 65, "{}", "down")]
    [InlineData("failingRoutes", 65, "{a.example: 64000}", "degraded")]
    public async Task Later_success_on_another_proxy_ends_the_outage(
        string list, int ageSeconds, string successAges, string state)
    {
        await using var api = await StartAsync(list, ageSeconds);
        api.Add("""
            kind: Pod
            metadata: {name: n2, namespace: metallb-system, labels: {app: metallb, component: gateway-proxy} }
            spec: {nodeName: n2}
            status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
            """);
        api.Add($"{{kind: ProxyFailuresView, metadata: {{name: n2}}, node: n2, successAges: {successAges} }}");

        var run = await RecordedCli.RunAsync(api, "explain a.example");

        Assert.Matches($"Pods +{state}", run.Output);
        Assert.Equal(state == "down", run.Output.Contains("23:00:00", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("{}", "down")]
    [InlineData("{a.example: 1000}", "ok")]
    public async Task Outage_of_a_Gateway_ends_for_each_site_that_has_worked_since(string successAges, string state)
    {
        await using var api = await StartAsync("quietOutages", ageSeconds: 3600);
        api.Set("ProxyFailuresView/n1/successAges", successAges).Set("ProxyFailuresView/n1/quietOutages", """
            [{route: Gateway/shop/front, failures: 9, total: 9, ageSeconds: 3600, cause: ConnectionRefused,
              reason: AuthFailed, detail: Cannot connect.,
              outage: {site: b.example, lastFailureTime: "2025-12-31T23:00:00Z", ageMilliseconds: 3600500}}]
            """);

        Assert.Matches($"Protection +{state}", (await RecordedCli.RunAsync(api, "explain a.example")).Output);
    }

    private static async Task<RecordedApiServer> StartAsync(string list, int ageSeconds)
    {
        var api = await RecordedApiServer.StartAsync("gateways");
        return api.Set("HTTPRoute/www/spec/hostnames", "[a.example]")
            .Set("HTTPRoute/www/spec/rules", "[{backendRefs: [{name: web, port: 80}]}]")
            .Set($"ProxyFailuresView/n1/{list}", $$"""
                [{route: HTTPRoute/shop/www, site: a.example, failures: 21, total: 21, ageSeconds: {{ageSeconds}},
                  cause: ConnectionRefused, detail: Cannot connect.,
                  outage: {site: a.example, lastFailureTime: "2025-12-31T23:00:00Z",
                    ageMilliseconds: {{(ageSeconds * 1000) + 500}} } }]
                """);
    }
}
