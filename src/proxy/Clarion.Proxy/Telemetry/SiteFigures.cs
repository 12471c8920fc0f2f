using System.Numerics;
using Clarion.Api.Views;

namespace Clarion.Proxy.Telemetry;

/// <summary>The measurements of one site. Only a failed request takes a lock or allocates memory.</summary>
internal sealed class SiteFigures
{
    private readonly int[] statuses = new int[TrafficInterval.StatusClasses];
    private readonly int[] latencies = new int[TrafficInterval.LatencyBuckets];
    private readonly RecentItems<RequestView> failedRequests = new(SiteTrafficView.MaxFailedRequests);
    private volatile TrafficInterval[] intervals = [];
    private volatile int consecutiveFailures;
    private volatile int intervalsSinceResult = SiteTrafficView.MaxIntervals;

    public IReadOnlyList<TrafficInterval> Intervals => intervals;

    public IReadOnlyList<RequestView> FailedRequests => failedRequests.ToList();

    public int ConsecutiveFailures => consecutiveFailures;

    public LastSuccess LastSuccess { get; } = new();

    /// <summary>Whether <see cref="RecordResult"/> was called in the last minute.</summary>
    public bool HasRecentResult => intervalsSinceResult <= SiteTrafficView.RecentIntervals;

    /// <param name="status">The status code, or 0 if the client got no response.</param>
    /// <param name="duration">The duration of the request, or null if it should not count for the latency.</param>
    public void Count(int status, TimeSpan? duration)
    {
        Interlocked.Increment(ref statuses[Math.Min(status / 100, statuses.Length - 1)]);
        if (duration is not { TotalMilliseconds: var milliseconds })
            return;
        var bucket = milliseconds < 1 ? 0 : BitOperations.Log2((ulong)milliseconds) + 1;
        Interlocked.Increment(ref latencies[Math.Min(bucket, latencies.Length - 1)]);
    }

    /// <summary>Records a request that shows whether the site works, as for <see cref="FailingRoutes"/>.</summary>
    public void RecordResult(bool isFailure)
    {
        intervalsSinceResult = 0;
        // Concurrent failures can lose an increment, which only delays the state Down.
        consecutiveFailures = isFailure ? Math.Min(consecutiveFailures + 1, FailingRoutes.HistoryLength) : 0;
    }

    public void AddFailedRequest(RequestView request) => failedRequests.Add(request);

    public void Sample()
    {
        intervalsSinceResult = Math.Min(intervalsSinceResult + 1, SiteTrafficView.MaxIntervals);
        var counts = Take(statuses);
        if (counts.Length == 0 && intervals.Length == 0)
            return;
        var newest = counts.Length == 0 ? TrafficInterval.Empty : new TrafficInterval(counts, Take(latencies));
        intervals = [newest, .. intervals.Take(SiteTrafficView.MaxIntervals - 1)];
    }

    /// <summary>Resets counters, and returns their values without the trailing zeros.</summary>
    private static int[] Take(int[] counters)
    {
        var length = counters.AsSpan().LastIndexOfAnyExcept(0) + 1;
        return [.. Enumerable.Range(0, length).Select(index => Interlocked.Exchange(ref counters[index], 0))];
    }
}
