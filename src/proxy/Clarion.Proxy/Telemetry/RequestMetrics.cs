using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Label = System.Collections.Generic.KeyValuePair<string, object?>;

namespace Clarion.Proxy.Telemetry;

/// <summary>Counts and times the requests by route, backend and status. It is thread-safe.</summary>
internal sealed class RequestMetrics
{
    /// <summary>The limit on the values of the label <c>route</c>.</summary>
    public const int MaxRoutes = 1_000;

    /// <summary>The limit on the combinations of a route and a backend.</summary>
    public const int MaxBackends = 2_000;

    /// <summary>The limit on the statuses of one route and backend. A client can often provoke any status.</summary>
    public const int MaxStatuses = 12;

    /// <summary>The value of a label for everything beyond its limit.</summary>
    private const string Others = "others";

    /// <summary>The highest status class, 5xx. Nonstandard codes above it are counted with it.</summary>
    private const int MaxStatusClass = 5;

    /// <summary>The upper bounds of the duration buckets, in seconds.</summary>
    private static readonly double[] DurationBounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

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
        /// <summary>The statuses in the order of their first requests. A free slot has 0.</summary>
        private readonly int[] statuses = new int[MaxStatuses];

        /// <summary>One counter for each slot of <see cref="statuses"/>, and then one for each status class.</summary>
        private readonly long[] counts = new long[MaxStatuses + MaxStatusClass + 1];

        public void Count(int status) => Interlocked.Increment(ref counts[FindSlot(status)]);

        public IEnumerable<Measurement<long>> Measure()
        {
            for (var slot = 0; slot < counts.Length; slot++)
            {
                if (Volatile.Read(ref counts[slot]) is not (> 0 and var count))
                    continue;
                var isExact = slot < MaxStatuses;
                var statusClass = isExact ? GetClass(statuses[slot]) : slot - MaxStatuses;
                yield return new Measurement<long>(
                    count, Route, new Label("code", $"{statusClass}xx"),
                    new Label("status", isExact ? $"{statuses[slot]}" : Others), Backend);
            }
        }

        private static int GetClass(int status) => Math.Clamp(status / 100, 0, MaxStatusClass);

        private int FindSlot(int status)
        {
            for (var slot = 0; slot < MaxStatuses && status > 0; slot++)
            {
                if (statuses[slot] == 0)
                    Interlocked.CompareExchange(ref statuses[slot], status, 0);
                if (statuses[slot] == status)
                    return slot;
            }

            return MaxStatuses + GetClass(status);
        }
    }
}
