namespace Clarion.Hosting.Loops;

/// <summary>
/// A deduplicating FIFO queue of keys with delayed retries, like client-go's workqueue. It is owned by one loop.
/// </summary>
public sealed class WorkQueue<TKey>(Backoff backoff)
    where TKey : struct, IEquatable<TKey>
{
    private readonly Queue<TKey> queue = [];
    private readonly HashSet<TKey> queued = [];
    private readonly PriorityQueue<TKey, Instant> scheduled = new();
    private readonly Dictionary<TKey, Instant> dueTimes = [];
    private readonly Dictionary<TKey, int> failureCounts = [];

    /// <summary>Gets the time of the next call to <see cref="AddDue"/>, or null if no key is scheduled.</summary>
    public Instant? NextDeadline => scheduled.TryPeek(out _, out var nextDueAt) ? nextDueAt : null;

    public void Add(TKey key)
    {
        if (queued.Add(key))
            queue.Enqueue(key);
    }

    /// <summary>Schedules a key for a later time and replaces any earlier schedule for it.</summary>
    public void AddAt(TKey key, Instant dueAt)
    {
        dueTimes[key] = dueAt;
        scheduled.Enqueue(key, dueAt);
    }

    /// <summary>Schedules a failed key with backoff. Returns its number of consecutive failures.</summary>
    public int Retry(TKey key, Instant now)
    {
        var previousFailures = failureCounts.GetValueOrDefault(key);
        AddAt(key, now + backoff.GetDelay(previousFailures));
        failureCounts[key] = previousFailures + 1;
        return previousFailures + 1;
    }

    /// <summary>Resets a key's failure count and backoff.</summary>
    public void Forget(TKey key) => failureCounts.Remove(key);

    /// <summary>Enqueues the scheduled keys that are due.</summary>
    public void AddDue(Instant now)
    {
        while (scheduled.TryPeek(out var key, out var dueAt) && dueAt <= now)
        {
            scheduled.Dequeue();
            if (dueTimes.TryGetValue(key, out var latestDueAt) && latestDueAt == dueAt && dueTimes.Remove(key))
                Add(key);
        }
    }

    public bool TryTake(out TKey key) => queue.TryDequeue(out key) && queued.Remove(key);
}
