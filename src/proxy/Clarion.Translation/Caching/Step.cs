namespace Clarion.Translation.Caching;

/// <summary>A table whose values a function computes.</summary>
/// <param name="isRequired">Selects the keys that always have an entry. Null computes every entry on demand.</param>
internal sealed class Step<TKey, TValue>(StepCache cache, Func<TKey, bool>? isRequired, Func<TKey, TValue?> compute)
    : Table<TKey, TValue>(cache)
    where TKey : notnull
{
    private List<KeyEntry> outdated = [];

    /// <summary>Makes the next run compute the value for a key.</summary>
    public void Schedule(TKey key) => Invalidate(GetEntry(key));

    /// <summary>Reports that something outside the cache has changed, which the function reads for a key.</summary>
    public void Refresh(TKey key)
    {
        if (HasKey(key))
            Schedule(key);
    }

    public void RefreshAll()
    {
        foreach (var key in Keys)
            Schedule(key);
    }

    /// <summary>Computes the outdated entries, in the order in which they became outdated.</summary>
    public void Update()
    {
        if (outdated.Count == 0)
            return;
        var entries = outdated;
        outdated = [];
        foreach (var entry in entries)
        {
            entry.IsOutdated = false;
            var value = Cache.Compute(entry, entry.Key, compute);
            if (!EqualityComparer<TValue>.Default.Equals(entry.Value, value))
                SetValue(entry, value);
            else if (value is null)
                Cache.ConsiderRelease(entry);
        }
    }

    protected override void Initialize(KeyEntry entry)
    {
        if (isRequired is null)
            entry.Value = Cache.Compute(entry, entry.Key, compute);
    }

    protected override void Invalidate(KeyEntry entry)
    {
        if (!entry.IsOutdated)
            outdated.Add(entry);
        entry.IsOutdated = true;
    }

    protected override bool IsRequired(KeyEntry entry) => isRequired?.Invoke(entry.Key) == true;
}
