using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// The digests of credentials that have been verified. While the cache is full, further credentials are verified for
/// each request. It is thread-safe.
/// </summary>
/// <param name="idleTimeout">The time after which an unused digest is removed.</param>
internal sealed class DigestCache(TimeSpan idleTimeout, string ns, Quota budget, TimeProvider time)
    : KeyTable(ns, budget)
{
    private readonly long startTimestamp = time.GetTimestamp();

    private long NowTicks => time.GetElapsedTime(startTimestamp).Ticks;

    /// <summary>Returns whether the cache contains a digest, and restarts its idle timeout.</summary>
    public bool TryRenew(UInt128 digest)
    {
        lock (Gate)
            return TryGet(digest, out _) && TrySet(digest, NowTicks);
    }

    public void Add(UInt128 digest)
    {
        lock (Gate)
            TrySet(digest, NowTicks);
    }

    protected override void RemoveExpired() => RemoveUpTo(NowTicks - idleTimeout.Ticks);
}
