using Clarion.Kubernetes.Client;

namespace Clarion.Sessions;

/// <summary>
/// Measures how long the API server takes for a write. Commands use it only after a timeout or another symptom, to
/// distinguish a slow API server from a component that has failed. This class is thread-safe.
/// </summary>
internal sealed class WriteLatency(KubernetesClient client, TimeProvider time)
{
    private static readonly TimeSpan SlowThreshold = TimeSpan.FromSeconds(1);

    /// <summary>The longest latency that is measured. A slower write counts as this long.</summary>
    private static readonly TimeSpan MaxLatency = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan MaxReuseAge = TimeSpan.FromMinutes(1);

    private readonly Lock gate = new();
    private Task<TimeSpan>? measurement;
    private long measuredAt;

    /// <summary>Returns the duration of a write, or null if writes are fast.</summary>
    public async Task<TimeSpan?> FindSlowWriteAsync(CancellationToken cancellationToken)
    {
        Task<TimeSpan> current;
        lock (gate)
        {
            if (measurement is null || time.GetElapsedTime(measuredAt) > MaxReuseAge)
            {
                measuredAt = time.GetTimestamp();
                measurement = MeasureAsync(measuredAt);
            }

            current = measurement;
        }

        var latency = await current.WaitAsync(cancellationToken);
        return latency >= SlowThreshold ? latency : null;
    }

    /// <summary>Queries a speaker, and allows more time if slow writes delay its review of the token.</summary>
    /// <param name="query">Sends the query with the given timeout.</param>
    /// <param name="timeout">The timeout that suffices while writes are fast.</param>
    public async Task<ApiResult<T>> QuerySpeakerAsync<T>(
        Func<TimeSpan, Task<ApiResult<T>>> query, TimeSpan timeout, CancellationToken cancellationToken)
        where T : notnull
    {
        var result = await query(timeout);
        if (result.Error?.Reason != ApiErrorReason.Timeout)
            return result;

        // The factor allows for variation between writes.
        return await FindSlowWriteAsync(cancellationToken) is { } latency
            ? await query(timeout + (2 * latency))
            : result;
    }

    private async Task<TimeSpan> MeasureAsync(long start)
    {
        var result = await client.ReviewSelfAsync(MaxLatency, CancellationToken.None);
        return result.Error?.Reason == ApiErrorReason.Unreachable ? TimeSpan.Zero : time.GetElapsedTime(start);
    }
}
