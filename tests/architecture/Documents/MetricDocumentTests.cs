using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Controller;
using Clarion.Gateway.Proxy;
using Clarion.Hosting.Metrics;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Speaker;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Architecture.Documents;

public sealed partial class MetricDocumentTests
{
    [Fact]
    public async Task Every_metric_stands_in_the_documents_with_its_type_and_the_other_way_round()
    {
        // Never asked: the roles are made, and not run.
        var nowhere = new ClientConfiguration { Server = new("https://127.0.0.1:1") };
        await using var client = KubernetesClient.Connect(nowhere, TimeProvider.System, NullLoggerFactory.Instance);
        using var controller = new ControllerRole(
            new("a", "b"), client, TimeProvider.System, NullLoggerFactory.Instance);
        using var speaker = SpeakerRole.Create(
            new(new("n"), "a", "b") { HasStableFlows = true }, client, TimeProvider.System, NullLoggerFactory.Instance);
        using var proxy = new GatewayProxy(
            new("a", 1), "", null, false, TimeProvider.System, NullLogger.Instance);

        Assert.Equal(
            TypesOf(controller.Meter).Union(TypesOf(speaker.Meter)).Union(TypesOf(proxy.Meter))
                .Order(StringComparer.Ordinal),
            Row().Matches(File.ReadAllText(Repository.PathOf("docs/metrics.md")))
                .Select(match => $"{match.Groups[1].Value} {match.Groups[2].Value}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task On_request_the_speakers_have_the_names_of_frr_k8s_too()
    {
        var nowhere = new ClientConfiguration { Server = new("https://127.0.0.1:1") };
        await using var client = KubernetesClient.Connect(nowhere, TimeProvider.System, NullLoggerFactory.Instance);
        using var speaker = SpeakerRole.Create(
            new(new("n"), "a", "b") { HasFrrK8sMetrics = true }, client, TimeProvider.System,
            NullLoggerFactory.Instance);
        var types = TypesOf(speaker.Meter).ToList();
        Assert.Equal(
            types.Where(type => type.StartsWith("metallb_b", StringComparison.Ordinal))
                .Select(type => type.Replace("metallb_", "frrk8s_", StringComparison.Ordinal))
                .Append("frrk8s_bgp_received_prefixes_total gauge").Order(StringComparer.Ordinal),
            types.Where(type => type.StartsWith("frrk8s_", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        Assert.Contains("frrk8s_bgp_session_up gauge", types);
    }

    [Fact]
    public void Alerts_and_the_dashboard_ask_only_for_metrics_that_exist()
    {
        var dashboard = JsonNode.Parse(File.ReadAllText(Repository.PathOf("deploy/monitoring/clarion.json")))!;
        var alerts = File.ReadAllText(Repository.PathOf("deploy/chart/alerts.yaml"));
        var asked = MetricName().Matches(dashboard.ToJsonString() + alerts).Select(match => match.Value).ToHashSet();
        Assert.NotEmpty(asked);
        var rows = Row().Matches(File.ReadAllText(Repository.PathOf("docs/metrics.md")));
        Rule.HasNoBreach(asked.Except(rows.SelectMany(GetSeriesNames)));
    }

    private static string[] GetSeriesNames(Match row)
    {
        var name = row.Groups[1].Value;
        return row.Groups[2].Value == "histogram" ? [$"{name}_bucket", $"{name}_sum", $"{name}_count"] : [name];
    }

    private static IEnumerable<string> TypesOf(Meter meter)
    {
        var output = new ArrayBufferWriter<byte>();
        using var text = new MetricsText(meter);
        text.Write(output);
        return TypeLine().Matches(Encoding.UTF8.GetString(output.WrittenSpan)).Select(match => match.Groups[1].Value);
    }

    [GeneratedRegex("^# TYPE (.+)$", RegexOptions.Multiline)]
    private static partial Regex TypeLine();

    [GeneratedRegex(@"\b(?:metallb|clarion)_[a-z0-9_]+")]
    private static partial Regex MetricName();

    [GeneratedRegex(@"^\| `([a-z0-9_]+)` \| (counter|gauge|histogram) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
