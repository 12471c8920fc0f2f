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

    /// <summary>Each series has one counter per bucket, followed by the sum.</summary>
    private readonly ConcurrentDictionary<string, StripedCounters> seriesByLabels = new(StringComparer.Ordinal);

    public HistogramAggregator(Histogram<double> instrument)
    {
        Instrument = instrument;
        upperBounds = [.. instrument.Advice?.HistogramBucketBoundaries ?? [], double.PositiveInfinity];
    }

    public Instrument Instrument { get; }

    /// <summary>
    /// Counts a measurement in the first bucket with an upper bound greater than or equal to the value.
    /// </summary>
    /// <param name="labels">The formatted labels, or an empty string.</param>
    public void Record(double value, string labels)
    {
        var index = upperBounds.AsSpan().BinarySearch(value);
        var bucket = index < 0 ? ~index : index;
        var series = seriesByLabels.GetOrAdd(
            labels, static (_, bucketCount) => new StripedCounters(bucketCount + 1), upperBounds.Length);
        series.Add(bucket, 1);
        series.Add(upperBounds.Length, value);
    }

    /// <summary>Appends the cumulative <c>_bucket</c> samples, <c>_sum</c> and <c>_count</c> of each series.</summary>
    public void AppendTo(StringBuilder text)
    {
        foreach (var (labels, series) in seriesByLabels.ToArray().OrderBy(entry => entry.Key, StringComparer.Ordinal))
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
}
