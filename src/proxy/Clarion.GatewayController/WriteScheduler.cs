using System.Collections.Concurrent;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Routing.Collections;

namespace Clarion.GatewayController;

/// <summary>
/// Sends pending writes so that one namespace cannot delay those of another. The namespaces take turns, and a long pass
/// ends early, so that the next pass can include newer changes. A slow write continues after its pass. An instance is
/// owned by one loop.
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

    /// <summary>
    /// The limit for writes that continue after their pass. Beyond it, a pass waits for its writes, because they share
    /// the streams of one HTTP/2 connection with the watches and the Lease. One namespace alone cannot exceed it.
    /// </summary>
    internal const int MaxSlowWrites = MaxConcurrentWrites;

    /// <summary>
    /// The time after which a pass starts no further write, once every namespace has had a turn. It is also how long a
    /// pass waits for one write.
    /// </summary>
    internal static readonly TimeSpan MaxPassDuration = TimeSpan.FromSeconds(1);

    /// <summary>The writes that outlasted their pass, until <see cref="CollectSlowWritesAsync"/> takes them.</summary>
    private readonly List<(ApiWrite Write, Task<bool> Result)> slowWrites = [];

    /// <summary>The number of the pass that last sent each write. Only writes that are still needed are kept.</summary>
    private Dictionary<(string Kind, ObjectKey Key), long> lastPasses = [];

    private long passCount;

    /// <param name="writes">All writes that are needed, including those that earlier passes left.</param>
    public async Task<WritePassResult> RunPassAsync(IEnumerable<ApiWrite> writes, CancellationToken cancellationToken)
    {
        // The longest-waiting writes come first, so that writes that keep failing cannot starve the others.
        var needed = writes.OrderBy(GetLastPass).ToList();
        lastPasses = needed.DistinctBy(GetKey).ToDictionary(GetKey, GetLastPass);
        foreach (var key in errors.Keys.Where(key => !lastPasses.ContainsKey(key)))
            errors.TryRemove(key, out _);
        passCount++;

        var queue = SkipBlockedWrites(needed).Interleave(write => write.Key.Namespace).ToList();
        var (sentCount, hasFailed) = await SendAsync(queue, cancellationToken);
        foreach (var write in queue.Take(sentCount))
            lastPasses[GetKey(write)] = passCount;
        if (queue.Skip(sentCount).Any(write => GetLastPass(write) == 0))
            return WritePassResult.Interrupted;
        if (hasFailed || sentCount < queue.Count)
            return WritePassResult.NeedsRetry;
        return slowWrites.Count > 0 ? WritePassResult.Pending : WritePassResult.Complete;
    }

    /// <summary>Takes the slow writes that have completed, so that the next pass can write their objects.</summary>
    /// <returns>When the next pass is due, or null if no slow write has completed.</returns>
    public async Task<WritePassResult?> CollectSlowWritesAsync()
    {
        var completed = slowWrites.FindAll(slow => slow.Result.IsCompleted);
        if (completed.Count == 0)
            return null;
        slowWrites.RemoveAll(completed.Contains);
        var results = await Task.WhenAll(completed.Select(slow => slow.Result));
        var hasUnsentWrite = lastPasses.ContainsValue(0);
        return results.Contains(true) || hasUnsentWrite ? WritePassResult.Interrupted : WritePassResult.NeedsRetry;
    }

    /// <summary>
    /// Skips the objects that a slow write is still changing, and the writes with which a namespace could exceed
    /// <see cref="MaxSlowWrites"/>.
    /// </summary>
    private IEnumerable<ApiWrite> SkipBlockedWrites(List<ApiWrite> writes)
    {
        var slowKeys = slowWrites.Select(slow => GetKey(slow.Write)).ToHashSet();
        var counts = slowWrites.CountBy(slow => slow.Write.Key.Namespace).ToDictionary();
        foreach (var write in writes.Where(write => !slowKeys.Contains(GetKey(write))))
        {
            if (counts.TryGetValue(write.Key.Namespace, out var count))
            {
                if (count >= MaxSlowWrites)
                    continue;
                counts[write.Key.Namespace] = count + 1;
            }

            yield return write;
        }
    }

    /// <summary>Sends writes from the start of the queue, and adds the unfinished ones to the slow writes.</summary>
    private async Task<(int SentCount, bool HasFailed)> SendAsync(
        List<ApiWrite> queue, CancellationToken cancellationToken)
    {
        var namespaceCount = queue.DistinctBy(write => write.Key.Namespace).Count();
        var start = time.GetTimestamp();
        var unfinished = new ConcurrentQueue<(ApiWrite, Task<bool>)>();
        var slowCount = slowWrites.Count;
        var sentCount = 0;
        var hasFailed = false;
        await Parallel.ForEachAsync(
            queue.TakeWhile((_, index) => index < namespaceCount
                || (unfinished.IsEmpty && time.GetElapsedTime(start) < MaxPassDuration)),
            new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentWrites, CancellationToken = cancellationToken },
            async (write, token) =>
            {
                Interlocked.Increment(ref sentCount);
                // The write gets the caller's token, because the other one ends with the pass.
                var result = trySend(write, cancellationToken);
                Task wait = result.WaitAsync(MaxPassDuration, time, token);
                await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!result.IsCompleted && Interlocked.Increment(ref slowCount) <= MaxSlowWrites)
                    unfinished.Enqueue((write, result));
                else if (!await result)
                    Volatile.Write(ref hasFailed, true);
            });
        slowWrites.AddRange(unfinished);
        return (sentCount, hasFailed);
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

    /// <summary>No write failed, but slow writes are in flight. The next pass is due when one completes.</summary>
    Pending,
}
