using Clarion.Proxy.Transport;


namespace Clarion.Proxy.Capacity;

/// <summary>Makes room for a newcomer in one budget. It is thread-safe.</summary>
/// <param name="getHolders">Lists the holders. Evicting one must return its part of the budget immediately.</param>
/// <param name="choose">A method of <see cref="EvictionPolicy"/>.</param>
internal sealed class Evictor(
    Func<IEnumerable<Holder>> getHolders, Func<IReadOnlyList<Holder>, long, List<Holder>> choose)
{
    /// <summary>Listing all holders is expensive, so each scan evicts this fraction of them.</summary>
    private const int BatchDivisor = 32;

    /// <summary>A scan that finds less than a batch is followed by a pause of this many times its duration.</summary>
    private const int PauseFactor = 10;

    /// <summary>Bounds the wait for another thread's scan, which can need a connection lock of the caller.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private long pausedUntil;
    private long pausedForLargeUsersUntil;

    /// <summary>Evicts holders until a condition is met, and returns false if that is not possible.</summary>
    /// <param name="ownerWithLargeShare">The newcomer's owner if its namespace holds a large share, or null.</param>
    public bool TryMakeRoom(Func<bool> hasRoom, string? ownerWithLargeShare = null)
    {
        if (!gate.TryEnter(LockTimeout))
            return false;
        try
        {
            while (!hasRoom())
            {
                if (!TryEvictBatch(ownerWithLargeShare))
                    return false;
            }

            return true;
        }
        finally
        {
            gate.Exit();
        }
    }

    /// <returns>False if no holder can be evicted.</returns>
    public bool TryEvictBatch(string? ownerWithLargeShare = null)
    {
        ref var pauseEnd = ref ownerWithLargeShare is null ? ref pausedUntil : ref pausedForLargeUsersUntil;
        var start = RealTime.Clock.GetTimestamp();
        if (start < pauseEnd)
            return false;
        var holders = getHolders().ToList();
        var batch = Math.Max(1, EvictionPolicy.Sum(holders) / BatchDivisor);
        var victims = ownerWithLargeShare is null
            ? choose(holders, batch)
            : EvictionPolicy.ChooseForLargeUser(holders, batch, ownerWithLargeShare);
        victims.ForEach(victim => victim.Evict());
        if (EvictionPolicy.Sum(victims) < batch)
            pauseEnd = start + (PauseFactor * (RealTime.Clock.GetTimestamp() - start));
        return victims.Count > 0;
    }
}
