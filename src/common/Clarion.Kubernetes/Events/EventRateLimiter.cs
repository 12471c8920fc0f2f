using Clarion.Api.Core;

namespace Clarion.Kubernetes.Events;

/// <summary>
/// Rate-limits the Events of each object with a token bucket, as client-go does: a burst of 25, then one every five
/// minutes. It also paces all writes together, because one failover can concern thousands of objects.
/// </summary>
internal sealed class EventRateLimiter(TimeProvider time)
{
    public const int Burst = 25;

    /// <summary>The number of writes that an idle process may send without a delay.</summary>
    public const int WriteBurst = 100;

    /// <summary>The sustained rate of writes, which is the default of kube-controller-manager's clients.</summary>
    public const int WritesPerSecond = 20;

    /// <summary>The number of objects that are tracked. An evicted object starts again with a full bucket.</summary>
    private const int MaxObjects = 4096;

    public static readonly TimeSpan RefillInterval = TimeSpan.FromMinutes(5);

    private readonly LruCache<ObjectReference, (double Tokens, Instant UpdatedAt)> buckets = new(MaxObjects);
    private double writeTokens = WriteBurst;
    private Instant lastWriteAt = Instant.Now(time);

    /// <summary>Takes a token for one write, and returns how long the write must wait for that token.</summary>
    public TimeSpan ReserveWrite()
    {
        var now = Instant.Now(time);
        writeTokens = Math.Min(WriteBurst, writeTokens + ((now - lastWriteAt).TotalSeconds * WritesPerSecond)) - 1;
        lastWriteAt = now;
        return TimeSpan.FromSeconds(Math.Max(0, -writeTokens) / WritesPerSecond);
    }

    /// <summary>Takes a token from an object's bucket. Returns false if the bucket is empty.</summary>
    /// <param name="involvedObject">
    /// The object. Its resourceVersion must be unset, because the reference is used as a key.
    /// </param>
    public bool TryAcquire(ObjectReference involvedObject)
    {
        var now = Instant.Now(time);
        var tokens = (double)Burst;
        if (buckets.TryGet(involvedObject, out var bucket))
            tokens = Math.Min(Burst, bucket.Tokens + ((now - bucket.UpdatedAt) / RefillInterval));
        var isAllowed = tokens >= 1;
        buckets.Set(involvedObject, (isAllowed ? tokens - 1 : tokens, now));
        return isAllowed;
    }
}
