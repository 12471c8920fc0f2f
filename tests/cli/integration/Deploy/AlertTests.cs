using System.Text.Json.Nodes;
using Clarion.Output;
using Clarion.Testing.Clusters;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Evaluates the chart's alerts and the Grafana dashboard's queries with promtool.</summary>
[NeedsApiServer]
public sealed class AlertTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_alert_fires_only_for_its_condition()
    {
        var alerts = await RenderAsync();
        var test = Read("tests/cli/integration/Deploy/alerts.yaml");
        Assert.All(
            alerts.Rules.Split("- alert: ").Skip(1).Select(alert => alert.Split('\n')[0]),
            name => Assert.Contains($"alertname=\"{name}\"", test, StringComparison.Ordinal));
        await alerts.TestAsync(test, Cancellation);
    }

    [Fact]
    public async Task Every_dashboard_query_is_valid_PromQL()
    {
        var dashboard = Read("deploy/monitoring/clarion.json")
            .Replace("$__rate_interval", "5m", StringComparison.Ordinal);
        var queries = JsonNode.Parse(dashboard)!["panels"]!.AsArray().SelectMany(panel => panel!["targets"]!.AsArray())
            .Select(target => new JsonObject { ["expr"] = $"({target!["expr"]}) < 0" }.ToJsonString());
        await (await RenderAsync()).TestAsync(
            $"tests: [{{interval: 1m, promql_expr_test: [{string.Join(", ", queries)}]}}]", Cancellation);
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(SourceTree.Root, path));

    private static Task<ChartAlerts> RenderAsync() => ChartAlerts.RenderAsync(Cancellation);
}
