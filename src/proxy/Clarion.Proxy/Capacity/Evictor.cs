using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Capacity;

/// <summary>Makes room for a newcomer in one budget. It is thread-safe.</summary>
/// <param name="getHolders">Lists the holders. Evicting one must return its part of the budget immediately.</param>
/// <param name="choose">A method of <see cref="EvictionPolicy"/>.</param>
internal sealed class Evictor(
    Func<IEnumerable<Holder>> getHolders, Func<IReadOnlyList<Holder>, long, Newcomer?, List<Holder>> choose)
{
    /// <summary>Listing all holders is expensive, so each scan evicts this fraction of them.</summary>
    private const int BatchDivisor = 32;

    /// <summary>A scan that finds less than a batch is followed by a pause of this many times its duration.</summary>
    private const int PauseFactor = 10;

    /// <summary>Bounds the wait for another thread's scan, which can need a connection lock of the caller.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();

    /// <summary>The end of the pause for each kind of newcomer, because the kinds have different candidates.</summary>
    private readonly long[,] pauseEnds = new long[2, 2];

    /// <summary>Evicts holders until a condition is met, and returns false if that is not possible.</summary>
    public bool TryMakeRoom(Func<bool> hasRoom, Newcomer? newcomer = null)
    {
        if (!gate.TryEnter(LockTimeout))
            return false;
        try
        {
            while (!hasRoom())
            {
                if (!TryEvictBatch(newcomer))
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
    public bool TryEvictBatch(Newcomer? newcomer = null)
    {
        ref var pauseEnd =
            ref pauseEnds[newcomer?.HasLargeNamespace == true ? 1 : 0, newcomer?.HasLargeClient == true ? 1 : 0];
        var start = RealTime.Clock.GetTimestamp();
        if (start < pauseEnd)
            return false;
        var holders = getHolders().ToList();
        var batch = Math.Max(1, EvictionPolicy.Sum(holders) / BatchDivisor);
        var victims = choose(holders, batch, newcomer);
        victims.ForEach(victim => victim.Evict());
        if (EvictionPolicy.Sum(victims) < batch)
            pauseEnd = start + (PauseFactor * (RealTime.Clock.GetTimestamp() - start));
        return victims.Count > 0;
    }
}
