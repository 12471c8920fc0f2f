using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.WebUtilities;
using Label = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Clarion.Proxy.Telemetry;

/// <summary>Counts and times the requests by route, backend and status. It is thread-safe.</summary>
internal sealed class RequestMetrics
{
    /// <summary>The limit on the values of the label <c>route</c>.</summary>
    public const int MaxRoutes = 1_000;

    /// <summary>The limit on the combinations of a route and a backend.</summary>
    public const int MaxBackends = 2_000;

    /// <summary>The value of a label for everything beyond its limit.</summary>
    private const string Others = "others";

    /// <summary>The highest status class, 5xx. Nonstandard codes above it are counted with it.</summary>
    private const int MaxStatusClass = 5;

    /// <summary>The upper bounds of the duration buckets, in seconds.</summary>
    private static readonly double[] DurationBounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    /// <summary>The registered statuses and 499, in order. A client can often provoke any other one.</summary>
    private static readonly int[] Statuses =
        [.. Enumerable.Range(100, 500).Where(status => ReasonPhrases.GetReasonPhrase(status).Length > 0)];

    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<(string Route, string Backend), Series> seriesByKey = new();
    private readonly HashSet<string> routes = [];
    private readonly Histogram<double> durations;
    private int seriesCount;

    public RequestMetrics(Meter meter)
    {
        meter.CreateObservableCounter(
            "clarion_gateway_requests_total", () => seriesByKey.Values.SelectMany(series => series.Measure()), null,
            "HTTP requests by route, backend and status, including requests that got a local reply.");
        durations = meter.CreateHistogram(
            "clarion_gateway_request_duration_seconds", "s",
            "Time from receiving the request headers until the end of the response.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = DurationBounds });
    }

    /// <param name="route">The NAMESPACE/NAME of the route, or an empty string if no rule matched.</param>
    /// <param name="backend">The selected backend, or an empty string if there is none.</param>
    /// <param name="status">The HTTP status code of the response.</param>
    public void Record(string route, string backend, int status, TimeSpan duration)
    {
        if (!seriesByKey.TryGetValue((route, backend), out var series))
            series = FindOrAdd(route, backend);
        series.Count(status);
        durations.Record(duration.TotalSeconds, series.Route, series.Backend);
    }

    private Series FindOrAdd(string route, string backend)
    {
        lock (gate)
        {
            if (routes.Count < MaxRoutes)
                routes.Add(route);
            var key = (Others, Others);
            if (routes.Contains(route))
                key = (route, seriesCount < MaxBackends ? backend : Others);
            if (!seriesByKey.TryGetValue(key, out var series))
            {
                series = new Series(new Label("route", key.Item1), new Label("backend", key.Item2));
                seriesByKey[key] = series;
                seriesCount++;
            }

            return series;
        }
    }

    private sealed record Series(Label Route, Label Backend)
    {
        /// <summary>One counter for each of the <see cref="Statuses"/>, and then one for each status class.</summary>
        private readonly long[] counts = new long[Statuses.Length + MaxStatusClass + 1];

        public void Count(int status)
        {
            var slot = Statuses.IndexOf(status);
            Interlocked.Increment(ref counts[slot >= 0 ? slot : Statuses.Length + GetClass(status)]);
        }

        public IEnumerable<Measurement<long>> Measure()
        {
            for (var slot = 0; slot < counts.Length; slot++)
            {
                if (Volatile.Read(ref counts[slot]) is not (> 0 and var count))
                    continue;
                var isExact = slot < Statuses.Length;
                var statusClass = isExact ? GetClass(Statuses[slot]) : slot - Statuses.Length;
                yield return new Measurement<long>(
                    count, Route, new Label("code", $"{statusClass}xx"),
                    new Label("status", isExact ? $"{Statuses[slot]}" : Others), Backend);
            }
        }

        private static int GetClass(int status) => Math.Clamp(status / 100, 0, MaxStatusClass);
    }
}
