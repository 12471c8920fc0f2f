namespace Clarion.Hosting.Memory;

/// <summary>
/// Returns memory to the kernel after the configuration has doubled or halved. The garbage collector runs only while a
/// process allocates, so an idle one would keep the garbage of a large import or cleanup. One loop owns an instance.
/// </summary>
public sealed class HeapTrimmer(TimeProvider time)
{
    /// <summary>The smallest change that is worth a collection. A part leaves a few kilobytes of garbage.</summary>
    private const int MinChangedParts = 500;

    /// <summary>The time without such a change before the collection, so that a burst causes only one.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    /// <summary>The minimum time between two collections, so that a tenant cannot keep pausing the process.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(1);

    private Instant allowedAt = new(long.MinValue);
    private int trimmedCount;
    private int pendingCount;
    private Instant? dueAt;

    /// <summary>Collects the garbage if that is due. The call must be repeated while nothing changes.</summary>
    /// <param name="partCount">The number of parts in the current snapshot.</param>
    /// <returns>Whether the garbage was collected, which pauses the process.</returns>
    public bool TrimIfDue(int partCount)
    {
        var now = Instant.Now(time);
        var baseline = dueAt is null ? trimmedCount : pendingCount;
        var change = Math.Abs(partCount - baseline);
        if (change >= MinChangedParts && (dueAt is not null || change >= Math.Min(partCount, baseline)))
        {
            pendingCount = partCount;
            dueAt = now + SettleTime;
        }

        if (dueAt is not { } due || now < due || now < allowedAt)
            return false;
        ManagedHeap.Compact();
        allowedAt = now + MinInterval;
        trimmedCount = partCount;
        dueAt = null;
        return true;
    }
}
