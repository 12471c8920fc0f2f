namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// Keeps garbage from occupying the memory that socket buffers may need. The runtime lets its heap grow to 75% of the
/// container's limit, and the buffers can fill the rest before it reacts. One thread owns an instance.
/// </summary>
/// <param name="availableBytes">The memory that the runtime regards as its own.</param>
/// <param name="budgetBytes">The part of it that must be available to traffic.</param>
internal sealed class GarbageLimit(long availableBytes, long budgetBytes)
{
    /// <summary>
    /// Another collection requires a growth of this fraction of the budget, because a large configuration can exceed
    /// the limit without any garbage.
    /// </summary>
    private const int GrowthDivisor = 8;

    /// <summary>The room for socket buffers that fill during a collection, and for the collection itself.</summary>
    private const long ReserveBytes = 40 << 20;

    private readonly long maxBytes = availableBytes - budgetBytes - ReserveBytes;

    /// <summary>The lowest reading since the last collection.</summary>
    private long lowestBytes;

    /// <summary>
    /// Returns the memory beyond the limit, which counts toward the budget until it is collected. Traffic keeps at
    /// least half of the budget, so that a proxy with a large configuration still serves requests.
    /// </summary>
    public long GetExcessBytes(long unchargedBytes) => Math.Clamp(unchargedBytes - maxBytes, 0, budgetBytes / 2);

    /// <summary>Records a reading, and returns whether the caller must collect the garbage now.</summary>
    /// <param name="unchargedBytes">The private memory of the process that is not charged to any connection.</param>
    public bool IsCollectionDue(long unchargedBytes)
    {
        lowestBytes = Math.Min(lowestBytes, unchargedBytes);
        if (unchargedBytes <= Math.Max(maxBytes, lowestBytes + (budgetBytes / GrowthDivisor)))
            return false;
        lowestBytes = unchargedBytes;
        return true;
    }
}
