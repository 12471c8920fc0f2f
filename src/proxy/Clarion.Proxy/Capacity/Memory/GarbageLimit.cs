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
    /// The part of the budget that uncharged memory can occupy before the next collection. It does not grow between
    /// collections. Traffic keeps at least half, so that a proxy with a large configuration still serves requests.
    /// </summary>
    public long BudgetReductionBytes => Math.Min(ThresholdBytes - maxBytes, budgetBytes / 2);

    private long ThresholdBytes => Math.Max(maxBytes, lowestBytes + (budgetBytes / GrowthDivisor));

    /// <summary>Records a reading, and returns whether the caller must collect the garbage now.</summary>
    /// <param name="unchargedBytes">The private memory of the process that is not charged to any connection.</param>
    public bool IsCollectionDue(long unchargedBytes)
    {
        lowestBytes = Math.Min(lowestBytes, unchargedBytes);
        if (unchargedBytes <= ThresholdBytes)
            return false;
        lowestBytes = unchargedBytes;
        return true;
    }
}
