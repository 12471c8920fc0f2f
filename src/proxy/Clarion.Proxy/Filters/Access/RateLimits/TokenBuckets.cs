using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>
/// One token bucket per client. A bucket is stored as the time at which it is full again (the generic cell rate
/// algorithm), so it needs no timer, and a full bucket needs no entry. It is thread-safe.
/// </summary>
internal sealed class TokenBuckets : KeyTable
{
    /// <summary>The longest refill time of a bucket, in ticks. It prevents an arithmetic overflow.</summary>
    private const long MaxRefillTicks = long.MaxValue / 4;

    /// <summary>The minimum time between two searches of a full table for expired entries.</summary>
    private const long CleanupIntervalTicks = TimeSpan.TicksPerSecond;

    private readonly TimeProvider time;
    private readonly long startTimestamp;
    private readonly long ticksPerToken;
    private readonly long refillTicks;
    private OverflowCounters? overflow;
    private long nextCleanupTicks;

    /// <param name="tokens">The number of tokens that are added during each period.</param>
    /// <param name="burst">The capacity of a bucket.</param>
    public TokenBuckets(int tokens, TimeSpan period, int burst, string ns, Quota budget, TimeProvider time)
        : base(ns, budget)
    {
        this.time = time;
        startTimestamp = time.GetTimestamp();
        ticksPerToken = Math.Clamp(period.Ticks / tokens, 1, MaxRefillTicks);
        refillTicks = (long)Int128.Min((Int128)ticksPerToken * burst, MaxRefillTicks);
    }

    private long NowTicks => time.GetElapsedTime(startTimestamp).Ticks;

    /// <summary>Takes a token from a client's bucket.</summary>
    /// <param name="retryAfter">The time until the next token, if the bucket is empty.</param>
    public bool TryTake(LimitedClient client, out TimeSpan retryAfter)
    {
        lock (Gate)
        {
            var now = NowTicks;
            var fullAt = GetFullAt(client, now) + ticksPerToken;
            retryAfter = TimeSpan.FromTicks(Math.Max(0, fullAt - now - refillTicks));
            if (retryAfter > TimeSpan.Zero)
                return false;
            if (!TrySet(client.Key, fullAt))
                StoreInFullTable(client, fullAt, now);
            return true;
        }
    }

    /// <summary>Returns whether a client's bucket has a token, without taking it.</summary>
    public bool HasToken(LimitedClient client) => GetRefillTime(client).Ticks + ticksPerToken <= refillTicks;

    /// <summary>Returns the time until a client's bucket is full again.</summary>
    public TimeSpan GetRefillTime(LimitedClient client)
    {
        lock (Gate)
        {
            var now = NowTicks;
            return TimeSpan.FromTicks(GetFullAt(client, now) - now);
        }
    }

    /// <summary>Returns a token that was taken, unless the client shares its bucket with other clients.</summary>
    public void Refund(LimitedClient client)
    {
        lock (Gate)
        {
            if (TryGet(client.Key, out var fullAt))
                TrySet(client.Key, fullAt - ticksPerToken);
        }
    }

    protected override void RemoveExpired()
    {
        var now = NowTicks;
        nextCleanupTicks = now + CleanupIntervalTicks;
        RemoveUpTo(now);
        if (overflow?.Max <= now)
            overflow = null;
    }

    private long GetFullAt(LimitedClient client, long now)
    {
        if (!TryGet(client.Key, out var fullAt))
            fullAt = overflow?.Get(client) ?? 0;
        return Math.Max(fullAt, now);
    }

    private void StoreInFullTable(LimitedClient client, long fullAt, long now)
    {
        if (now >= nextCleanupTicks)
        {
            RemoveExpired();
            if (TrySet(client.Key, fullAt))
                return;
        }

        overflow ??= new OverflowCounters();
        overflow.Raise(client, fullAt);
    }
}
