namespace Clarion.Translation.Caching;

/// <summary>The values of one input or step of a <see cref="StepCache"/>, by key.</summary>
internal abstract class Table<TKey, TValue>(StepCache cache)
    where TKey : notnull
{
    private readonly Dictionary<TKey, KeyEntry> entries = [];

    /// <summary>Reports a key with its old and its new value. A handler must not read any table.</summary>
    public Action<TKey, TValue?, TValue?>? Changed { get; set; }

    /// <summary>The keys that have a value or a reader. Steps must not use this property.</summary>
    public IReadOnlyCollection<TKey> Keys => entries.Keys;

    protected StepCache Cache => cache;

    /// <summary>Returns a value, or the default if there is none, and makes the running step depend on it.</summary>
    public TValue? Find(TKey key)
    {
        var entry = GetEntry(key);
        cache.RecordRead(entry);
        return entry.Value;
    }

    /// <summary>Returns a value without recording the read. Steps must not use this method.</summary>
    public TValue? Peek(TKey key) => entries.TryGetValue(key, out var entry) ? entry.Value : default;

    /// <summary>Returns whether <see cref="Peek"/> finds a value.</summary>
    public bool Contains(TKey key) => Peek(key) is not null;

    /// <summary>Returns whether <see cref="Keys"/> has a key.</summary>
    public bool HasKey(TKey key) => entries.ContainsKey(key);

    /// <summary>Finds or creates an entry. A new one is released after the run unless it is needed by then.</summary>
    protected KeyEntry GetEntry(TKey key)
    {
        if (entries.TryGetValue(key, out var entry))
            return entry;
        entry = new KeyEntry(this, key);
        entries.Add(key, entry);
        cache.ConsiderRelease(entry);
        Initialize(entry);
        return entry;
    }

    protected void SetValue(KeyEntry entry, TValue? value)
    {
        var before = entry.Value;
        entry.Value = value;
        entry.InvalidateReaders();
        if (value is null)
            cache.ConsiderRelease(entry);
        Changed?.Invoke(entry.Key, before, value);
    }

    protected virtual void Initialize(KeyEntry entry)
    {
    }

    protected virtual void Invalidate(KeyEntry entry)
    {
    }

    /// <summary>Returns whether an entry stays even without a reader.</summary>
    protected virtual bool IsRequired(KeyEntry entry) => entry.Value is not null;

    protected sealed class KeyEntry(Table<TKey, TValue> table, TKey key) : CacheEntry
    {
        public TKey Key => key;

        public TValue? Value { get; set; }

        public bool IsOutdated { get; set; }

        public override void ReleaseIfUnused()
        {
            if (HasReaders || table.IsRequired(this))
                return;
            table.entries.RemoveAndShrink(key);
            table.Cache.SetReads(this, []);
        }

        protected override void Invalidate() => table.Invalidate(this);
    }
}
