using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Controller;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Proxy;
using Clarion.Speaker;
using Clarion.Vip;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>
/// Checks that the metric reference, the alerts and the Grafana dashboard match the exported metrics.
/// </summary>
public sealed partial class MetricDocumentTests
{
    private const string Page = "docs/reference/metrics.md";

    [Fact]
    public async Task Metric_reference_matches_the_instruments()
    {
        // The components are created but never started, so the client does not connect.
        var offlineConfiguration = new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") };
        await using var client = KubernetesClient.Connect(
            offlineConfiguration, TimeProvider.System, NullLoggerFactory.Instance);
        using var controller = new ControllerComponent(
            new ControllerOptions("a", "b"), client, TimeProvider.System, NullLoggerFactory.Instance);
        using var speaker = SpeakerFactory.Create(
            new SpeakerOptions(new Primitives.NodeName("n"), "a", "b") { IsStableFlowsEnabled = true }, client,
            TimeProvider.System, NullLoggerFactory.Instance);
        using var gateway = new GatewayControllerComponent(
            "a", "b", 1, client, TimeProvider.System, NullLoggerFactory.Instance);
        using var proxy = new GatewayProxy(
            new("a", 1), "", null, Stream.Null, TimeProvider.System, NullLogger.Instance);
        using var vip = new Meter("Clarion.Vip");
        VipMetrics.AddTo(vip, () => new VipReport("a", ["b"], 1, [], [], [], []), () => 0);

        GeneratedPage.AssertIsCurrent(
            Page, MetricPage.Render(controller.Meter, speaker.Meter, gateway.Meter, proxy.Meter, vip));
    }

    [Fact]
    public async Task Speaker_also_exports_frr_k8s_names_when_enabled()
    {
        var offlineConfiguration = new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") };
        await using var client = KubernetesClient.Connect(
            offlineConfiguration, TimeProvider.System, NullLoggerFactory.Instance);
        using var speaker = SpeakerFactory.Create(
            new SpeakerOptions(new Primitives.NodeName("n"), "a", "b") { ExportsFrrK8sMetrics = true }, client,
            TimeProvider.System,
            NullLoggerFactory.Instance);
        var types = MetricPage.GetMetrics(speaker.Meter).Select(metric => $"{metric.Name} {metric.Type}").ToList();
        Assert.Equal(
            types.Where(type => type.StartsWith("metallb_b", StringComparison.Ordinal))
                .Select(type => type.Replace("metallb_", "frrk8s_", StringComparison.Ordinal))
                .Append("frrk8s_bgp_received_prefixes_total gauge").Order(StringComparer.Ordinal),
            types.Where(type => type.StartsWith("frrk8s_", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        Assert.Contains("frrk8s_bgp_session_up gauge", types);
    }

    [Fact]
    public void Alerts_and_the_dashboard_use_only_documented_metrics()
    {
        var dashboard = JsonNode.Parse(File.ReadAllText(Repository.GetPath("deploy/monitoring/clarion.json")))!;
        var alerts = File.ReadAllText(Repository.GetPath("deploy/chart/alerts.yaml"));
        var referencedMetrics = MetricName().Matches(dashboard.ToJsonString() + alerts).Select(match => match.Value)
            .ToHashSet();
        Assert.NotEmpty(referencedMetrics);
        var rows = Row().Matches(File.ReadAllText(Repository.GetPath(Page)));
        Rule.AssertNoViolations(referencedMetrics.Except(rows.SelectMany(GetSeriesNames)));
    }

    private static string[] GetSeriesNames(Match row)
    {
        var name = row.Groups[1].Value;
        return row.Groups[2].Value == "histogram" ? [$"{name}_bucket", $"{name}_sum", $"{name}_count"] : [name];
    }

    [GeneratedRegex(@"\b(?:metallb|clarion)_[a-z0-9_]+")]
    private static partial Regex MetricName();

    [GeneratedRegex(@"^\| `([a-z0-9_]+)` \| (counter|gauge|histogram) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
