using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// A bounded table with one number per key. It never evicts an entry to make room, because an attacker could then reset
/// its own limit by inventing keys. Derived classes hold <see cref="Gate"/> while they use the table.
/// </summary>
/// <param name="ns">The namespace that is charged for the entries.</param>
/// <param name="budget">The limit on the entries of all tables.</param>
internal abstract class KeyTable(string ns, Quota budget) : IPolicyState
{
    /// <summary>The limit on the entries of one table. A full table occupies about 1 MB.</summary>
    public const int MaxKeys = 16_384;

    /// <summary>The number of unused slots that a table can keep, so that a small table is not reallocated.</summary>
    private const int MaxSpareSlots = 32;

    private readonly Dictionary<UInt128, long> entries = [];
    private bool isDisposed;

    protected Lock Gate { get; } = new();

    public void Sweep()
    {
        lock (Gate)
        {
            RemoveExpired();
            if (entries.Capacity > (2 * entries.Count) + MaxSpareSlots)
                entries.TrimExcess();
        }
    }

    public void Dispose()
    {
        lock (Gate)
        {
            isDisposed = true;
            budget.ReleaseSlots(ns, entries.Count);
            entries.Clear();
        }
    }

    protected abstract void RemoveExpired();

    protected bool TryGet(UInt128 key, out long value) => entries.TryGetValue(key, out value);

    /// <returns>False if the key is new and there is no room for it.</returns>
    protected bool TrySet(UInt128 key, long value)
    {
        if (!entries.ContainsKey(key) && (isDisposed || entries.Count >= MaxKeys || !budget.TryAcquireSlot(ns)))
            return false;
        entries[key] = value;
        return true;
    }

    protected void Remove(UInt128 key)
    {
        if (entries.Remove(key))
            budget.ReleaseSlots(ns);
    }

    /// <summary>Removes the entries whose value is at most the given value.</summary>
    protected void RemoveUpTo(long maxValue)
    {
        var previousCount = entries.Count;
        foreach (var (key, value) in entries)
        {
            if (value <= maxValue)
                entries.Remove(key);
        }

        budget.ReleaseSlots(ns, previousCount - entries.Count);
    }
}
