using Clarion.Api.Views;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// The measurements of one backend of a site, for the current period and the previous one. It is thread-safe, and only
/// a failed request allocates memory.
/// </summary>
internal sealed class BackendFigures(BackendId backend, TimeProvider time)
{
    public static readonly TimeSpan PeriodLength = TimeSpan.FromMinutes(1);

    private volatile Period current = new(time.GetTimestamp());
    private volatile Period? previous;
    private volatile FailedRequest? lastFailure;

    public BackendId Backend => backend;

    public bool IsFailing => lastFailure is not null && Describe().IsFailing;

    public bool IsIdle => current.Requests == 0 && previous is not { Requests: > 0 };

    /// <param name="times">The times of the request, or null if it does not count for the latency.</param>
    public void CountSuccess(RequestTimes? times)
    {
        var period = current;
        if (lastFailure is { } failure)
            Interlocked.Increment(ref failure.Successes);
        if (times is { } measured)
        {
            Interlocked.Increment(ref period.Latencies[TrafficInterval.GetLatencyBucket(measured.Total)]);
            Interlocked.Add(ref period.LoginTicks, measured.Login.Ticks);
            Interlocked.Add(ref period.BackendTicks, measured.Backend.Ticks);
            Interlocked.Add(ref period.ClientTicks, measured.Client.Ticks);
        }

        Interlocked.Increment(ref period.Requests);
    }

    public void CountFailure(Failure failure, string? endpoint)
    {
        var period = current;
        lastFailure = new FailedRequest(failure, endpoint, time.GetTimestamp());
        Interlocked.Increment(ref period.Failures);
        Interlocked.Increment(ref period.Requests);
    }

    /// <summary>Starts a new period if it is due. Only one loop calls it.</summary>
    public void Sample()
    {
        if (time.GetElapsedTime(current.Start) < PeriodLength)
            return;
        previous = current;
        current = new Period(time.GetTimestamp());
        if (previous.Failures == 0)
            lastFailure = null;
    }

    public BackendTrafficView Describe()
    {
        var periods = new[] { previous, current }.OfType<Period>().Distinct().ToList();
        var latencies = Enumerable.Range(0, TrafficInterval.LatencyBuckets)
            .Select(bucket => periods.Sum(period => period.Latencies[bucket]));
        var seconds = time.GetElapsedTime(periods[0].Start).TotalSeconds;
        return new BackendTrafficView(backend, seconds, periods.Sum(period => period.Requests), [.. latencies])
        {
            LoginSeconds = SumSeconds(period => period.LoginTicks),
            BackendSeconds = SumSeconds(period => period.BackendTicks),
            ClientSeconds = SumSeconds(period => period.ClientTicks),
            Failures = periods.Sum(period => period.Failures),
            LastFailure = lastFailure is { } last ? Describe(last) : null,
        };

        double SumSeconds(Func<Period, long> getTicks) => TimeSpan.FromTicks(periods.Sum(getTicks)).TotalSeconds;
    }

    private BackendFailureView Describe(FailedRequest request) => new(
        request.Failure.Cause, FailureLog.ToPrintable(request.Failure.Detail), request.Endpoint,
        (long)time.GetElapsedTime(request.Timestamp).TotalSeconds, request.Successes);

    private sealed class Period(long start)
    {
        public readonly long Start = start;
        public readonly int[] Latencies = new int[TrafficInterval.LatencyBuckets];
        public int Requests;
        public int Failures;
        public long LoginTicks;
        public long BackendTicks;
        public long ClientTicks;
    }

    private sealed record FailedRequest(Failure Failure, string? Endpoint, long Timestamp)
    {
        public int Successes;
    }
}
