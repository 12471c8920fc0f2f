using System.Buffers;
using System.Text;
using Clarion.Hosting.Metrics;
using Clarion.Proxy.Telemetry;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests the access log and the request metrics.</summary>
public sealed class ObservationTests : ProxyTest
{
    private const string TraceParent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    [Fact]
    public async Task Access_log_records_the_rule_and_endpoint_or_the_reason_for_a_local_reply()
    {
        using var metricsText = new MetricsText(Statistics.Meter);
        await ServeAsync(CreateRule() with { Index = 2 });
        Assert.Contains(
            $"traceparent: {TraceParent}\n", await SendTracedRequestAsync(), StringComparison.OrdinalIgnoreCase);
        await ServeAsync(CreateRule() with { Backends = [new Routing.Snapshots.WeightedBackend("none", 1, [])] });
        await SendTracedRequestAsync();
        await ServeAsync(CreateRule() with { Hostnames = ["b.example"] });
        await SendTracedRequestAsync();

        var lines = Logs.Lines.Where(line => line.StartsWith("GET a.example/x?y ", StringComparison.Ordinal)).ToList();
        Assert.Equal(3, lines.Count);
        Assert.Contains(
            $"client 127.0.0.1, route a/www, rule 2, backend pod, pod {Backend.Endpoint}, reason , cause , "
                + $"traceparent {TraceParent}",
            lines[0], StringComparison.Ordinal);
        Assert.Contains(" 503 in ", lines[1], StringComparison.Ordinal);
        Assert.Contains(
            "route a/www, rule 0, backend none, pod , reason NoReadyPod, cause NoEndpoints,", lines[1],
            StringComparison.Ordinal);
        Assert.Contains("route , rule , backend , pod , reason NoRoute,", lines[2], StringComparison.Ordinal);

        var metrics = Scrape(metricsText);
        string[] series =
        [
            """requests_total{route="a/www",code="2xx",status="200",backend="pod"} 1""",
            """requests_total{route="a/www",code="5xx",status="503",backend="none"} 1""",
            """requests_total{route="",code="4xx",status="404",backend=""} 1""",
            """request_duration_seconds_bucket{route="a/www",backend="pod",le="+Inf"} 1""",
            """request_duration_seconds_count{route="",backend=""} 1""",
        ];
        Assert.All(series, line => Assert.Contains($"clarion_gateway_{line}\n", metrics, StringComparison.Ordinal));
        Assert.Contains("clarion_gateway_request_duration_seconds_sum{", metrics, StringComparison.Ordinal);
        Assert.Contains("clarion_gateway_request_duration_seconds histogram\n", metrics, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("x-amz-meta-build_id: 1", false, true)]
    [InlineData("x-amz-meta-build_id: 1", true, false)]
    [InlineData("x_role: a\r\nx-role: a", false, false)]
    [InlineData("x_forwarded_for: 192.0.2.1", false, false)]
    public async Task Dropped_header_is_counted_only_if_allowUnderscores_would_forward_it(
        string headers, bool allowsUnderscores, bool isCounted)
    {
        using var metricsText = new MetricsText(Statistics.Meter);
        await ServeAsync(CreatePort(CreateRule()) with { AllowsUnderscores = allowsUnderscores });

        await SendRawAsync($"GET / HTTP/1.0\r\n{headers}\r\n\r\n");

        const string Series = "clarion_gateway_dropped_header_requests_total{route=\"a/www\"} 1\n";
        Assert.Equal(isCounted, Scrape(metricsText).Contains(Series, StringComparison.Ordinal));
        Assert.Empty(Statistics.Failures.Measure());
    }

    [Fact]
    public async Task Route_keeps_one_short_name_of_a_dropped_header()
    {
        await ServeAsync(CreateRule());

        await SendRawAsync("GET / HTTP/1.0\r\na_a: 1\r\nb_b: 1\r\n\r\n");
        await SendRawAsync($"GET / HTTP/1.0\r\n{new string('_', 1_000)}: 1\r\n\r\n");

        var dropped = Assert.Single(Statistics.DroppedHeaders.GetRecent(["HTTPRoute/a/www"]).Failures!);
        Assert.Equal((2, new string('_', 64)), (dropped.Count, dropped.Detail));
    }

    [Fact]
    public void Route_label_cardinality_is_bounded()
    {
        using var statistics = new RequestStatistics(TimeProvider.System);
        using var metricsText = new MetricsText(statistics.Meter);
        for (var route = 0; route < 1_200; route++)
            statistics.Requests.Record($"a/{route}", "pod", 200, TimeSpan.Zero);

        var counts = Scrape(metricsText).Split('\n')
            .Where(line => line.StartsWith("clarion_gateway_requests_total{", StringComparison.Ordinal)).ToList();
        Assert.Equal(1_001, counts.Count);
        Assert.Contains(
            """clarion_gateway_requests_total{route="others",code="2xx",status="200",backend="others"} 200""", counts);
        var durations = Scrape(metricsText).Split('\n')
            .Where(line => line.Contains("duration_seconds_count{", StringComparison.Ordinal)).ToList();
        Assert.Equal(1_001, durations.Count);
        Assert.Contains(
            """clarion_gateway_request_duration_seconds_count{route="others",backend="others"} 200""", durations);
    }

    [Fact]
    public void Statuses_and_backends_beyond_their_limits_keep_their_route_and_class()
    {
        using var statistics = new RequestStatistics(TimeProvider.System);
        using var metricsText = new MetricsText(statistics.Meter);
        foreach (var status in new[] { 429, 460, 461, 499 })
            statistics.Requests.Record("a/www", "0", status, TimeSpan.Zero);
        for (var backend = 1; backend < RequestMetrics.MaxBackends + 5; backend++)
            statistics.Requests.Record("a/www", $"{backend}", 200, TimeSpan.Zero);

        const string Prefix = "clarion_gateway_requests_total{route=\"a/www\",";
        var counts = Scrape(metricsText).Split('\n').Where(line => line.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(line => line[Prefix.Length..]).ToList();
        Assert.Equal(3 + RequestMetrics.MaxBackends, counts.Count);
        Assert.Contains("""code="4xx",status="others",backend="0"} 2""", counts);
        Assert.Contains("""code="2xx",status="200",backend="others"} 5""", counts);
    }

    /// <summary>
    /// Sends a request and waits for the connection to close, which happens after the request has been logged and
    /// counted.
    /// </summary>
    private Task<string> SendTracedRequestAsync() =>
        SendRawAsync(
            $"GET /x?y HTTP/1.1\r\nHost: a.example\r\ntraceparent: {TraceParent}\r\nConnection: close\r\n\r\n");

    private static string Scrape(MetricsText metricsText)
    {
        var output = new ArrayBufferWriter<byte>();
        metricsText.Write(output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
