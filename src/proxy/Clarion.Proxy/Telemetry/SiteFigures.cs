using Clarion.Api.Views;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// The measurements of one site. Only a failed request or a new backend takes a lock or allocates memory.
/// </summary>
internal sealed class SiteFigures(TimeProvider time)
{
    /// <summary>The limit on the backends that have recent requests. Further ones are not measured.</summary>
    public const int MaxBackends = 32;

    private readonly Lock gate = new();
    private readonly int[] statuses = new int[TrafficInterval.StatusClasses];
    private readonly int[] latencies = new int[TrafficInterval.LatencyBuckets];
    private readonly RecentItems<RequestView> failedRequests = new(SiteTrafficView.MaxFailedRequests);
    private volatile TrafficInterval[] intervals = [];
    private volatile BackendFigures[] backends = [];
    private volatile int consecutiveFailures;
    private volatile int intervalsSinceResult = SiteTrafficView.MaxIntervals;

    public IReadOnlyList<TrafficInterval> Intervals => intervals;

    public int ConsecutiveFailures => consecutiveFailures;

    public bool HasFailingBackend => Array.Exists(backends, backend => backend.IsFailing);

    public LastSuccess LastSuccess { get; } = new();

    /// <summary>Whether <see cref="RecordResult"/> was called in the last minute.</summary>
    public bool HasRecentResult => intervalsSinceResult <= SiteTrafficView.RecentIntervals;

    /// <param name="status">The status code, or 0 if the client got no response.</param>
    /// <param name="duration">The duration of the request, or null if it should not count for the latency.</param>
    public void Count(int status, TimeSpan? duration)
    {
        Interlocked.Increment(ref statuses[Math.Min(status / 100, statuses.Length - 1)]);
        if (duration is { } measured)
            Interlocked.Increment(ref latencies[TrafficInterval.GetLatencyBucket(measured)]);
    }

    /// <summary>Returns the measurements of a backend, or null if there is no room for them.</summary>
    public BackendFigures? FindOrAddBackend(BackendId backend)
    {
        if (FindBackend(backend) is { } figures)
            return figures;
        lock (gate)
        {
            if (backends.Length < MaxBackends && FindBackend(backend) is null)
                backends = [.. backends, new BackendFigures(backend, time)];
            return FindBackend(backend);
        }
    }

    public SiteTrafficView Describe(string site) => new(site, intervals, failedRequests.ToList())
    {
        Backends = [.. backends.Select(backend => backend.Describe())],
    };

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
        SampleBackends();
        var counts = Take(statuses);
        if (counts.Length == 0 && intervals.Length == 0)
            return;
        var newest = counts.Length == 0 ? TrafficInterval.Empty : new TrafficInterval(counts, Take(latencies));
        intervals = [newest, .. intervals.Take(SiteTrafficView.MaxIntervals - 1)];
    }

    private BackendFigures? FindBackend(BackendId backend)
    {
        foreach (var figures in backends)
        {
            if (figures.Backend == backend)
                return figures;
        }

        return null;
    }

    private void SampleBackends()
    {
        lock (gate)
        {
            Array.ForEach(backends, backend => backend.Sample());
            backends = Array.FindAll(backends, backend => !backend.IsIdle);
        }
    }

    /// <summary>Resets counters, and returns their values without the trailing zeros.</summary>
    private static int[] Take(int[] counters)
    {
        var length = counters.AsSpan().LastIndexOfAnyExcept(0) + 1;
        return [.. Enumerable.Range(0, length).Select(index => Interlocked.Exchange(ref counters[index], 0))];
    }
}
