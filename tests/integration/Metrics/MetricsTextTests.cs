using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using Clarion.Hosting.Metrics;

namespace Clarion.Tests.Integration.Metrics;

public sealed class MetricsTextTests : IDisposable
{
    private readonly Meter meter = new("test");

    public void Dispose() => meter.Dispose();

    [Fact]
    public void Names_stay_as_they_are_and_labels_are_escaped()
    {
        meter.CreateObservableCounter("sent", () => new Measurement<long>(7, Label("ip", "a\\b\"c\nd")), null, "Sent.");
        meter.CreateObservableGauge("size_total", () => 0.5, null, "Size.");
        Assert.Equal(
            """
            # HELP sent Sent.
            # TYPE sent counter
            sent{ip="a\\b\"c\nd"} 7
            # HELP size_total Size.
            # TYPE size_total gauge
            size_total 0.5

            """, Text());
    }

    [Fact]
    public void What_several_instruments_tell_of_one_metric_stands_together()
    {
        meter.CreateObservableGauge("up", () => new Measurement<long>(1, Label("protocol", "layer2")), null, "Up.");
        meter.CreateObservableGauge("more", () => 1L, null, "More.");
        meter.CreateObservableGauge("up", () => new Measurement<long>(0, Label("protocol", "bgp")), null, "Up.");
        Assert.EndsWith(
            "# TYPE up gauge\nup{protocol=\"layer2\"} 1\nup{protocol=\"bgp\"} 0\n", Text(), StringComparison.Ordinal);
    }

    [Fact]
    public void Instruments_of_others_are_left_out()
    {
        using var other = new Meter("test");
        other.CreateObservableGauge("theirs", () => 1L);
        Assert.Empty(Text());
    }

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);

    private string Text()
    {
        var output = new ArrayBufferWriter<byte>();
        MetricsText.Write(meter, output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
