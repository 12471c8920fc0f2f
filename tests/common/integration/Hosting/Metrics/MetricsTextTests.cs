using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using Clarion.Hosting.Metrics;

namespace Clarion.Tests.Integration.Hosting.Metrics;

public sealed class MetricsTextTests : IDisposable
{
    private readonly Meter meter = new("test");
    private readonly MetricsText metrics;

    public MetricsTextTests() => metrics = new MetricsText(meter);

    public void Dispose()
    {
        metrics.Dispose();
        meter.Dispose();
    }

    [Fact]
    public void Histogram_has_cumulative_buckets_with_inclusive_bounds_a_sum_and_a_count()
    {
        var advice = new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.5, 1] };
        var histogram = meter.CreateHistogram("wait_seconds", "s", "Wait.", advice: advice);
        histogram.Record(0.25);
        histogram.Record(1);
        histogram.Record(4);
        histogram.Record(2, CreateLabel("queue", "a"));
        Assert.Equal(
            """
            # HELP wait_seconds Wait.
            # TYPE wait_seconds histogram
            wait_seconds_bucket{le="0.5"} 1
            wait_seconds_bucket{le="1"} 2
            wait_seconds_bucket{le="+Inf"} 3
            wait_seconds_sum 5.25
            wait_seconds_count 3
            wait_seconds_bucket{queue="a",le="0.5"} 0
            wait_seconds_bucket{queue="a",le="1"} 0
            wait_seconds_bucket{queue="a",le="+Inf"} 1
            wait_seconds_sum{queue="a"} 2
            wait_seconds_count{queue="a"} 1

            """,
            Render());
    }

    [Fact]
    public void Recording_a_value_without_labels_does_not_allocate()
    {
        var histogram = meter.CreateHistogram<double>("wait_seconds");
        Allocations.AssertNone(() => histogram.Record(1));
    }

    [Fact]
    public void Metric_names_are_unchanged_and_label_values_are_escaped()
    {
        meter.CreateObservableCounter(
            "sent", () => new Measurement<long>(7, CreateLabel("ip", "a\\b\"c\nd")), null, "Sent.");
        meter.CreateObservableGauge("size_total", () => 0.5, null, "Size.");
        Assert.Equal(
            """
            # HELP sent Sent.
            # TYPE sent counter
            sent{ip="a\\b\"c\nd"} 7
            # HELP size_total Size.
            # TYPE size_total gauge
            size_total 0.5

            """, Render());
    }

    [Fact]
    public void Gauge_of_32_bit_integers_has_samples()
    {
        meter.CreateObservableGauge("unhealthy", () => 3);
        Assert.EndsWith("\nunhealthy 3\n", Render(), StringComparison.Ordinal);
    }

    [Fact]
    public void Histogram_counts_every_value_of_concurrent_threads()
    {
        var histogram = meter.CreateHistogram<double>("wait_seconds");
        Parallel.For(0, 100_000, _ => histogram.Record(2));
        Assert.EndsWith("wait_seconds_sum 200000\nwait_seconds_count 100000\n", Render(), StringComparison.Ordinal);
    }

    [Fact]
    public void Samples_of_instruments_with_the_same_name_are_grouped()
    {
        meter.CreateObservableGauge(
            "up", () => new Measurement<long>(1, CreateLabel("protocol", "layer2")), null, "Up.");
        meter.CreateObservableGauge("more", () => 1L, null, "More.");
        meter.CreateObservableGauge("up", () => new Measurement<long>(0, CreateLabel("protocol", "bgp")), null, "Up.");
        Assert.EndsWith(
            "# TYPE up gauge\nup{protocol=\"layer2\"} 1\nup{protocol=\"bgp\"} 0\n", Render(), StringComparison.Ordinal);
    }

    [Fact]
    public void Instruments_of_other_meters_are_omitted()
    {
        using var otherMeter = new Meter("test");
        otherMeter.CreateObservableGauge("other_meter_gauge", () => 1L);
        otherMeter.CreateHistogram<double>("their_seconds").Record(1);
        Assert.Empty(Render());
    }

    private static KeyValuePair<string, object?> CreateLabel(string name, string value) => new(name, value);

    private string Render()
    {
        var output = new ArrayBufferWriter<byte>();
        metrics.Write(output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
