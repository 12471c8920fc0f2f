using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>Counts the requests and connections that each client has in flight. It is thread-safe.</summary>
internal sealed class ConcurrencyCounters(string ns, Quota budget) : KeyTable(ns, budget)
{
    private OverflowCounters? overflow;

    /// <returns>A lease that the caller must release once, or null if the client has reached the limit.</returns>
    public Slot? TryAcquire(LimitedClient client, int max)
    {
        lock (Gate)
        {
            TryGet(client.Key, out var count);
            if (count + (overflow?.Get(client) ?? 0) >= max)
                return null;
            if (TrySet(client.Key, count + 1))
                return new Slot(this, client, IsOverflow: false);
            overflow ??= new OverflowCounters();
            overflow.Add(client, 1);
            return new Slot(this, client, IsOverflow: true);
        }
    }

    public void Release(Slot lease)
    {
        lock (Gate)
        {
            if (lease.IsOverflow)
                overflow!.Add(lease.Client, -1);
            else if (TryGet(lease.Client.Key, out var count) && count > 1)
                TrySet(lease.Client.Key, count - 1);
            else
                Remove(lease.Client.Key);
        }
    }

    protected override void RemoveExpired()
    {
        if (overflow?.Max == 0)
            overflow = null;
    }

    /// <summary>One counted request or connection.</summary>
    /// <param name="IsOverflow">Whether it is counted in <see cref="OverflowCounters"/>.</param>
    internal readonly record struct Slot(ConcurrencyCounters Counters, LimitedClient Client, bool IsOverflow);
}
