using System.Collections.Concurrent;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Routing.Collections;

namespace Clarion.GatewayController;

/// <summary>
/// Sends pending writes so that one namespace cannot delay those of another. The namespaces take turns, and a long pass
/// ends early, so that the next pass can include newer changes. An instance is owned by one loop.
/// </summary>
/// <param name="trySend">Sends a write, and returns false if it must be retried.</param>
/// <param name="errors">
/// The errors that <paramref name="trySend"/> records. Each pass removes those of writes that are no longer needed.
/// </param>
internal sealed class WriteScheduler(
    Func<ApiWrite, CancellationToken, Task<bool>> trySend,
    ConcurrentDictionary<(string Kind, ObjectKey Key), ApiError> errors,
    TimeProvider time)
{
    internal const int MaxConcurrentWrites = 16;

    /// <summary>The time after which a pass starts no further write, once every namespace has had a turn.</summary>
    internal static readonly TimeSpan MaxPassDuration = TimeSpan.FromSeconds(1);

    /// <summary>The number of the pass that last sent each write. Only writes that are still needed are kept.</summary>
    private Dictionary<(string Kind, ObjectKey Key), long> lastPasses = [];

    private long passCount;

    /// <param name="writes">All writes that are needed, including those that earlier passes left.</param>
    public async Task<WritePassResult> RunPassAsync(IEnumerable<ApiWrite> writes, CancellationToken cancellationToken)
    {
        // The longest-waiting writes come first, so that writes that keep failing cannot starve the others.
        var queue = writes.OrderBy(GetLastPass).Interleave(write => write.Key.Namespace).ToList();
        lastPasses = queue.DistinctBy(GetKey).ToDictionary(GetKey, GetLastPass);
        foreach (var key in errors.Keys.Where(key => !lastPasses.ContainsKey(key)))
            errors.TryRemove(key, out _);
        passCount++;

        var namespaceCount = queue.DistinctBy(write => write.Key.Namespace).Count();
        var start = time.GetTimestamp();
        var sentCount = 0;
        var hasFailed = false;
        await Parallel.ForEachAsync(
            queue.TakeWhile((_, index) => index < namespaceCount || time.GetElapsedTime(start) < MaxPassDuration),
            new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentWrites, CancellationToken = cancellationToken },
            async (write, token) =>
            {
                Interlocked.Increment(ref sentCount);
                if (!await trySend(write, token))
                    Volatile.Write(ref hasFailed, true);
            });

        foreach (var write in queue.Take(sentCount))
            lastPasses[GetKey(write)] = passCount;
        if (queue.Skip(sentCount).Any(write => GetLastPass(write) == 0))
            return WritePassResult.Interrupted;
        return hasFailed || sentCount < queue.Count ? WritePassResult.NeedsRetry : WritePassResult.Complete;
    }

    private static (string Kind, ObjectKey Key) GetKey(ApiWrite write) => (write.Kind, write.Key);

    /// <summary>Returns the number of the pass that last sent a write, or 0 if none did.</summary>
    private long GetLastPass(ApiWrite write) => lastPasses.GetValueOrDefault(GetKey(write));
}

/// <summary>The result of <see cref="WriteScheduler.RunPassAsync"/>.</summary>
internal enum WritePassResult
{
    /// <summary>All writes succeeded.</summary>
    Complete,

    /// <summary>Some writes have not been sent yet, so the next pass is due immediately.</summary>
    Interrupted,

    /// <summary>Every write was sent in this or an earlier pass, but some must be repeated after a backoff.</summary>
    NeedsRetry,
}
