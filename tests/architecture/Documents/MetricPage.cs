using System.Diagnostics.Metrics;
using System.Text;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Renders the tables of docs/reference/metrics.md from the instruments of the components.</summary>
internal static class MetricPage
{
    /// <summary>The labels of the metrics by name prefix. Instruments do not declare their labels.</summary>
    private static readonly (string Prefix, string[] Labels)[] LabelsByPrefix =
    [
        ("clarion_address_health", ["ip", "service", "state", "reason"]),
        ("clarion_dead_nodes", ["reason"]),
        ("clarion_gateway_capacity_", ["budget"]),
        ("clarion_gateway_certificate_", ["secret"]),
        ("clarion_gateway_connection_errors_total", ["reason"]),
        ("clarion_gateway_dropped_header_requests_total", ["route"]),
        ("clarion_gateway_failures_total", ["route", "reason", "cause"]),
        ("clarion_gateway_load_shed_total", ["reason"]),
        ("clarion_gateway_proxy_stale", ["proxy", "cause"]),
        ("clarion_gateway_request_duration_seconds", ["route", "backend"]),
        ("clarion_gateway_requests_total", ["route", "code", "status", "backend"]),
        ("clarion_gateway_unhealthy_endpoints", ["route_namespace", "backend"]),
        ("clarion_gossip_dropped_datagrams_total", ["reason"]),
        ("clarion_layer2_address_conflicts", ["ip"]),
        ("clarion_layer2_unanswered_frames_total", ["reason"]),
        ("clarion_members", ["status"]),
        ("clarion_ping", ["node"]),
        ("clarion_pool_acknowledged", ["pool", "reason"]),
        ("clarion_services_stable_flows_inactive", ["reason"]),
        ("clarion_services_unannounced", ["reason"]),
        ("clarion_takeovers_total", ["cause"]),
        ("clarion_unreadable_objects", ["resource"]),
        ("clarion_vip_", ["address"]),
        ("metallb_allocator_", ["pool"]),
        ("metallb_bfd_", ["peer", "vrf"]),
        ("metallb_bgp_", ["peer", "vrf"]),
        ("metallb_layer2_", ["ip"]),
        ("metallb_speaker_announced", ["service", "protocol", "node", "ip"]),
    ];

    public static string Render(
        Meter controllerMeter, Meter speakerMeter, Meter gatewayMeter, Meter proxyMeter, Meter vipMeter)
    {
        var controller = GetMetrics(controllerMeter);
        var speaker = GetMetrics(speakerMeter);
        var proxy = GetMetrics(proxyMeter);
        var inControllerAndSpeaker = controller.Intersect(speaker).ToList();
        var inAllComponents = inControllerAndSpeaker.Intersect(proxy).ToList();

        var page = new StringBuilder();
        AppendSection(page, "All components", inAllComponents);
        AppendSection(page, "Controller and speaker", inControllerAndSpeaker.Except(inAllComponents));
        AppendSection(page, "Controller", controller.Except(inControllerAndSpeaker));
        AppendSection(page, "Speaker", speaker.Except(inControllerAndSpeaker));
        AppendSection(page, "Gateway controller", GetMetrics(gatewayMeter).Except(inControllerAndSpeaker));
        AppendSection(page, "Gateway proxy", proxy.Except(inAllComponents));
        AppendSection(page, "Virtual IP agent", GetMetrics(vipMeter));
        return page.ToString();
    }

    /// <summary>Returns the metrics of a meter, sorted by name.</summary>
    public static List<Metric> GetMetrics(Meter meter)
    {
        var metrics = new List<Metric>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter)
                metrics.Add(new Metric(instrument.Name, GetMetricType(instrument), instrument.Description ?? ""));
        };
        listener.Start();
        return [.. metrics.Distinct().OrderBy(metric => metric.Name, StringComparer.Ordinal)];
    }

    private static string GetMetricType(Instrument instrument) => instrument switch
    {
        ObservableCounter<int> or ObservableCounter<long> or ObservableCounter<double> => "counter",
        Histogram<double> => "histogram",
        _ => "gauge",
    };

    private static void AppendSection(StringBuilder page, string title, IEnumerable<Metric> metrics)
    {
        page.Append($"## {title}\n\n");
        page.Append(GeneratedPage.FormatTable(
            ["Metric", "Type", "Labels", "Description"],
            metrics.Select(metric => new[]
            {
                $"`{metric.Name}`", metric.Type, FormatLabels(metric.Name), GeneratedPage.Escape(metric.Description),
            })));
    }

    private static string FormatLabels(string name)
    {
        var labels = LabelsByPrefix.Where(entry => name.StartsWith(entry.Prefix, StringComparison.Ordinal))
            .SelectMany(entry => entry.Labels);
        return string.Join(", ", labels.Select(label => $"`{label}`"));
    }

    /// <summary>A metric with its Prometheus type: counter, gauge or histogram.</summary>
    internal sealed record Metric(string Name, string Type, string Description);
}
