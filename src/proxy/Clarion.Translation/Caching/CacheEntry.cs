namespace Clarion.Translation.Caching;

/// <summary>One key of a table, as a node in the graph of dependencies.</summary>
internal abstract class CacheEntry
{
    private CountedSet<CacheEntry> readers;

    /// <summary>The entries from which the value was computed.</summary>
    public CacheEntry[] Reads { get; set; } = [];

    protected bool HasReaders => !readers.IsEmpty;

    public void AddReader(CacheEntry reader) => readers.Add(reader);

    /// <returns>Whether the entry has no reader anymore.</returns>
    public bool RemoveReader(CacheEntry reader)
    {
        readers.Remove(reader);
        return readers.IsEmpty;
    }

    public void InvalidateReaders()
    {
        foreach (var reader in readers.Items)
            reader.Invalidate();
    }

    /// <summary>Removes the entry from its table, unless it has a reader or the table requires it.</summary>
    public abstract void ReleaseIfUnused();

    /// <summary>Schedules the entry to be computed again.</summary>
    protected abstract void Invalidate();
}
