using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;

namespace Clarion.Hosting.Metrics;

/// <summary>
/// Aggregates the measurements of a histogram for <see cref="MetricsText"/>. The bucket boundaries come from the
/// instrument's <see cref="InstrumentAdvice{T}"/>. This class is thread-safe.
/// </summary>
internal sealed class HistogramAggregator
{
    private readonly double[] upperBounds;

    private readonly ConcurrentDictionary<(string, string?), Series> seriesByKey = new();

    public HistogramAggregator(Histogram<double> instrument)
    {
        Instrument = instrument;
        upperBounds = [.. instrument.Advice?.HistogramBucketBoundaries ?? [], double.PositiveInfinity];
    }

    public Instrument Instrument { get; }

    /// <summary>
    /// Counts a measurement in the first bucket with an upper bound greater than or equal to the value.
    /// </summary>
    /// <param name="labels">The labels, whose names must be the same in every call.</param>
    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var index = upperBounds.AsSpan().BinarySearch(value);
        var bucket = index < 0 ? ~index : index;

        // Formatting allocates, so the values of up to two labels identify their series.
        var key = labels switch
        {
            [{ Value: string only }] => (only, null),
            [{ Value: string first }, { Value: string second }] => (first, second),
            _ => (MetricsText.FormatLabels(labels), (string?)null),
        };
        if (!seriesByKey.TryGetValue(key, out var series))
        {
            series = seriesByKey.GetOrAdd(
                key, new Series(MetricsText.FormatLabels(labels), new StripedCounters(upperBounds.Length + 1)));
        }

        series.Counters.Add(bucket, 1);
        series.Counters.Add(upperBounds.Length, value);
    }

    /// <summary>Appends the cumulative <c>_bucket</c> samples, <c>_sum</c> and <c>_count</c> of each series.</summary>
    public void AppendTo(StringBuilder text)
    {
        foreach (var (labels, series) in seriesByKey.Values.OrderBy(entry => entry.Labels, StringComparer.Ordinal))
        {
            var separator = labels.Length > 0 ? "," : "";
            var count = 0.0;
            for (var bucket = 0; bucket < upperBounds.Length; bucket++)
            {
                count += series.Read(bucket);
                var bucketLabels = $"{labels}{separator}le=\"{FormatBound(upperBounds[bucket])}\"";
                MetricsText.AppendSample(text, $"{Instrument.Name}_bucket", bucketLabels, count);
            }

            MetricsText.AppendSample(text, $"{Instrument.Name}_sum", labels, series.Read(upperBounds.Length));
            MetricsText.AppendSample(text, $"{Instrument.Name}_count", labels, count);
        }
    }

    private static string FormatBound(double bound) =>
        double.IsPositiveInfinity(bound) ? "+Inf" : bound.ToString(CultureInfo.InvariantCulture);

    /// <param name="Counters">One counter per bucket, followed by the sum.</param>
    private sealed record Series(string Labels, StripedCounters Counters);
}
