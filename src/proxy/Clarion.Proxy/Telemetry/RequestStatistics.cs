using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Clarion.Api.Views;
using Clarion.Hosting.Metrics;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Records the proxy's metrics: requests, including local replies, and connection errors. It is thread-safe.
/// </summary>
internal sealed class RequestStatistics : IDisposable
{
    /// <summary>The cardinality limit for the <c>route</c> label. Further routes are counted together.</summary>
    private const int MaxRoutes = 1_000;

    /// <summary>The limit on <see cref="CheckRequests"/>. Any client can send such a request.</summary>
    private const int MaxCheckRequests = 1_024;

    private const string OverflowRoute = "others";

    /// <summary>The highest status class, 5xx. Nonstandard codes above it are counted with it.</summary>
    private const int MaxStatusClass = 5;

    /// <summary>The upper bounds of the duration buckets, in seconds.</summary>
    private static readonly double[] DurationBounds = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    private readonly ConcurrentDictionary<string, RouteSeries> seriesByRoute = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, long> errors = new(StringComparer.Ordinal);
    private readonly Histogram<double> durations;
    private RouteSeries? overflowSeries;
    private long droppedLogLines;

    public RequestStatistics(TimeProvider time)
    {
        Time = time;
        Failures = new FailureLog(time);
        DroppedHeaders = new FailureLog(time);
        UnskippedLogins = new FailureLog(time);
        FailingRoutes = new FailingRoutes(time);
        Meter = CreateMeter();
        Capacity = new CapacityMetrics(Meter);
        durations = Meter.CreateHistogram(
            "clarion_gateway_request_duration_seconds", "s",
            "Time from receiving the request headers until the end of the response.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = DurationBounds });
    }

    /// <summary>The clock of the timestamps in these statistics.</summary>
    public TimeProvider Time { get; }

    /// <summary>The metrics of the proxy.</summary>
    public Meter Meter { get; }

    /// <summary>The failed requests and backend connections, by route and cause.</summary>
    public FailureLog Failures { get; }

    /// <summary>
    /// The requests that lost a header because of its name, with one entry for each route. Any client can send such a
    /// header, so they are kept apart from <see cref="Failures"/>.
    /// </summary>
    public FailureLog DroppedHeaders { get; }

    /// <inheritdoc cref="Api.Views.ProxyFailuresView.UnskippedLogins"/>
    public FailureLog UnskippedLogins { get; }

    public FailingRoutes FailingRoutes { get; }

    public SiteTraffic Sites { get; } = new();

    public RecentItems<CheckRequestView> CheckRequests { get; } = new(MaxCheckRequests);

    public CapacityMetrics Capacity { get; }

    /// <summary>Returns the series of the metric for active health checks.</summary>
    public Func<IEnumerable<Measurement<int>>> MeasureUnhealthyEndpoints { get; set; } = () => [];

    /// <summary>The number of rejected or aborted connections, by reason.</summary>
    public IReadOnlyDictionary<string, long> Errors => errors;

    /// <param name="reason">A label value from a small, fixed set.</param>
    public void CountError(string reason) => errors.AddOrUpdate(reason, 1, (_, count) => count + 1);

    public void CountDroppedLogLines(int count) => Interlocked.Add(ref droppedLogLines, count);

    /// <param name="route">The NAMESPACE/NAME of the route, or an empty string if no rule matched.</param>
    /// <param name="status">The HTTP status code of the response.</param>
    public void RecordRequest(string route, int status, TimeSpan duration)
    {
        if (!seriesByRoute.TryGetValue(route, out var series))
            series = overflowSeries ?? AddRoute(route);
        series.Counts.Add(Math.Clamp(status / 100, 0, MaxStatusClass), 1);
        durations.Record(duration.TotalSeconds, series.Label);
    }

    public void Dispose() => Meter.Dispose();

    /// <summary>Creates the counters of a route. Counting the routes takes all locks of the dictionary.</summary>
    private RouteSeries AddRoute(string route)
    {
        var isFull = seriesByRoute.Count >= MaxRoutes;
        var series = seriesByRoute.GetOrAdd(isFull ? OverflowRoute : route, name => new RouteSeries(
            new KeyValuePair<string, object?>("route", name), new StripedCounters(MaxStatusClass + 1)));
        if (isFull)
            overflowSeries = series;
        return series;
    }

    private IEnumerable<Measurement<long>> MeasureRequests() =>
        from series in seriesByRoute.Values
        from statusClass in Enumerable.Range(0, MaxStatusClass + 1)
        let count = (long)series.Counts.Read(statusClass)
        where count > 0
        select new Measurement<long>(
            count, series.Label, new KeyValuePair<string, object?>("code", $"{statusClass}xx"));

    private Meter CreateMeter()
    {
        var meter = new Meter("Clarion.Gateway.Proxy");
        meter.CreateObservableCounter(
            "clarion_gateway_requests_total",
            MeasureRequests,
            null, "HTTP requests by route and status class, including requests that got a local reply.");
        meter.CreateObservableCounter(
            "clarion_gateway_connection_errors_total",
            () => errors.Select(error => new Measurement<long>(
                error.Value, new KeyValuePair<string, object?>("reason", error.Key))),
            null, "Client connections and UDP sessions that were rejected or aborted.");
        meter.CreateObservableCounter(
            "clarion_gateway_failures_total", Failures.Measure, null,
            "Responses with status 502, 503 or 504, aborted responses, and other failures of backend traffic.");
        meter.CreateObservableCounter(
            "clarion_gateway_dropped_header_requests_total",
            () => DroppedHeaders.Measure().Select(series => new Measurement<long>(
                series.Value, series.Tags.ToArray().Where(tag => tag.Key == "route"))),
            null, "Requests that lost a header because its name has an underscore or other punctuation than hyphens.");
        meter.CreateObservableCounter(
            "clarion_gateway_access_log_dropped_lines_total", () => Volatile.Read(ref droppedLogLines), null,
            "Lines of the access log that were dropped, because standard output was too slow or failed.");
        meter.CreateObservableGauge(
            "clarion_gateway_unhealthy_endpoints", () => MeasureUnhealthyEndpoints(), null,
            "Endpoints of a backend that fail an active health check of the routes in a namespace.");
        meter.CreateObservableCounter(
            "clarion_gateway_allocated_bytes_total", () => GC.GetTotalAllocatedBytes(), null,
            "Bytes that the process has allocated on the managed heap.");
        ProcessMetrics.AddTo(meter);
        return meter;
    }

    private sealed record RouteSeries(KeyValuePair<string, object?> Label, StripedCounters Counts);
}
