using System.Diagnostics.Metrics;
using Clarion.Hosting.Otlp;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>These tests run alone, because a span listener makes every proxy in the process create spans.</summary>
[CollectionDefinition(nameof(OtlpTests), DisableParallelization = true)]
[Collection(nameof(OtlpTests))]
public sealed class OtlpTests : ProxyTest
{
    private const string TraceId = "0af7651916cd43dd8448eb211c80319c";
    private const string ParentSpanId = "b7ad6b7169203331";

    // Field numbers of Metric, Gauge, Histogram, HistogramDataPoint and Span in opentelemetry-proto.
    private const int GaugeField = 5;
    private const int HistogramField = 9;
    private const int DataPointsField = 1;
    private const int CountField = 4;
    private const int SumField = 5;
    private const int BucketCountsField = 6;
    private const int BoundsField = 7;
    private const int TraceIdField = 1;
    private const int SpanIdField = 2;
    private const int ParentIdField = 4;
    private const int SpanNameField = 5;

    private const string Request = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";

    [Fact]
    public async Task Receiver_gets_a_sampled_span_that_links_the_client_and_backend_spans()
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        await ServeAsync(CreateRule());
        var options = new OtlpOptions(receiver.Url, "gateway-proxy", "1") { TracePercent = 0 };
        string response;
        using (OtlpExporter.Start(options, Statistics.Meter, Logs))
        {
            await SendRawAsync(Request);
            response = await SendRawAsync(
                $"GET /x HTTP/1.1\r\nHost: a\r\ntraceparent: 00-{TraceId}-{ParentSpanId}-01\r\nConnection: "
                    + "close\r\n\r\n");
        }

        var (service, spans) = await receiver.ReadSpansAsync();
        Assert.Equal("clarion-gateway-proxy", service);
        var span = Assert.Single(spans);
        Assert.Equal("GET a/www", span.GetString(SpanNameField));
        Assert.Equal(TraceId, span.GetHex(TraceIdField));
        Assert.Equal(ParentSpanId, span.GetHex(ParentIdField));
        Assert.Contains($"00-{TraceId}-{span.GetHex(SpanIdField)}-01", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Receiver_gets_the_request_durations_as_a_histogram()
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        await ServeAsync(CreateRule());
        using (OtlpExporter.Start(new OtlpOptions(receiver.Url, "gateway-proxy", "1"), Statistics.Meter, Logs))
        {
            await SendRawAsync(Request);
            await SendRawAsync(Request);
        }

        var metrics = await receiver.ReadMetricsAsync();
        Assert.Single(metrics["clarion_gateway_requests_total"]);
        var histogram = Assert.Single(metrics["clarion_gateway_request_duration_seconds"]);
        var point = Assert.Single(histogram.GetMessages(HistogramField, DataPointsField));
        Assert.Equal([0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10], point.GetDoubles(BoundsField));
        Assert.Equal(2, point.GetFixed64(CountField).Single());
        Assert.Equal(2, point.GetFixed64(BucketCountsField).Sum());
        Assert.True(point.GetDoubles(SumField).Single() > 0);
    }

    [Fact]
    public async Task Receiver_gets_thousands_of_series_and_none_that_were_removed()
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        using var meter = new Meter("Clarion.Test");
        var addressCount = 3_000;
        meter.CreateObservableGauge("announced", () => Enumerable.Range(0, Volatile.Read(ref addressCount))
            .Select(address => new Measurement<long>(1, new KeyValuePair<string, object?>("ip", address))));
        Environment.SetEnvironmentVariable("OTEL_METRIC_EXPORT_INTERVAL", "200");
        using var exporter = OtlpExporter.Start(new OtlpOptions(receiver.Url, "speaker", "1"), meter, Logs);
        Environment.SetEnvironmentVariable("OTEL_METRIC_EXPORT_INTERVAL", null);

        await WaitForSeriesAsync(3_000);
        Volatile.Write(ref addressCount, 1);
        await WaitForSeriesAsync(1);

        Task WaitForSeriesAsync(int expected) => Eventually.WaitUntilAsync(
            $"an export has {expected} series", TimeSpan.FromSeconds(60), _ => CountSeriesAsync(),
            count => count == expected, Cancellation);

        async Task<int> CountSeriesAsync()
        {
            var metrics = await receiver.ReadMetricsAsync();
            return metrics["announced"].Sum(metric => metric.GetMessages(GaugeField, DataPointsField).Count());
        }
    }

    [Fact]
    public void Unreachable_collector_is_logged()
    {
        var options = new OtlpOptions($"http://127.0.0.1:{Port}", "speaker", "1");
        OtlpExporter.Start(options, Statistics.Meter, Logs)!.Dispose();
        Assert.StartsWith("Cannot send metrics to the", Assert.Single(Logs.Lines), StringComparison.Ordinal);
    }
}
