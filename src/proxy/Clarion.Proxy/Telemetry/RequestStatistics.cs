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
    /// <summary>The limit on <see cref="CheckRequests"/>. Any client can send such a request.</summary>
    private const int MaxCheckRequests = 1_024;

    private readonly ConcurrentDictionary<string, long> errors = new(StringComparer.Ordinal);
    private long droppedLogLines;

    public RequestStatistics(TimeProvider time)
    {
        Time = time;
        Failures = new FailureLog(time);
        DroppedHeaders = new FailureLog(time);
        UnskippedLogins = new FailureLog(time);
        RefusedUsers = new FailureLog(time);
        FailingRoutes = new FailingRoutes(time);
        Sites = new SiteTraffic(time);
        Meter = CreateMeter();
        Requests = new RequestMetrics(Meter);
        Capacity = new CapacityMetrics(Meter);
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

    /// <inheritdoc cref="Api.Views.ProxyFailuresView.RefusedUsers"/>
    public FailureLog RefusedUsers { get; }

    public FailingRoutes FailingRoutes { get; }

    public SiteTraffic Sites { get; }

    public RequestMetrics Requests { get; }

    public RecentItems<CheckRequestView> CheckRequests { get; } = new(MaxCheckRequests);

    public CapacityMetrics Capacity { get; }

    /// <summary>Returns the series of the metric for active health checks.</summary>
    public Func<IEnumerable<Measurement<int>>> MeasureUnhealthyEndpoints { get; set; } = () => [];

    /// <summary>The number of rejected or aborted connections, by reason.</summary>
    public IReadOnlyDictionary<string, long> Errors => errors;

    /// <param name="reason">A label value from a small, fixed set.</param>
    public void CountError(string reason) => errors.AddOrUpdate(reason, 1, (_, count) => count + 1);

    public void CountDroppedLogLines(int count) => Interlocked.Add(ref droppedLogLines, count);

    public void Dispose() => Meter.Dispose();

    private Meter CreateMeter()
    {
        var meter = new Meter("Clarion.Gateway.Proxy");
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
}
