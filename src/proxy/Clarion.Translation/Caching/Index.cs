namespace Clarion.Translation.Caching;

/// <summary>
/// Groups items from the values of other tables by a key. A key changes only if its set of distinct items does.
/// </summary>
internal sealed class Index<TKey, TItem>(StepCache cache) : Table<TKey, Group<TItem>>(cache)
    where TKey : notnull
    where TItem : notnull
{
    /// <summary>Returns the items of a key, and makes the running step depend on them.</summary>
    public IReadOnlyCollection<TItem> this[TKey key] => Find(key)?.Items ?? [];

    /// <summary>Adds the items of a table. Call this before the table has any value.</summary>
    /// <param name="select">Returns equal pairs whenever it receives the same value. It must not read a table.</param>
    /// <returns>This index.</returns>
    public Index<TKey, TItem> From<TSourceKey, TSource>(
        Table<TSourceKey, TSource> source, Func<TSource, IEnumerable<(TKey Key, TItem Item)>> select)
        where TSourceKey : notnull
    {
        source.Changed += (_, before, after) =>
        {
            // Adding first keeps the items that both values have from being reported as a change.
            foreach (var (key, item) in after is null ? [] : select(after))
                Add(key, item);
            foreach (var (key, item) in before is null ? [] : select(before))
                Remove(key, item);
        };
        return this;
    }

    private void Add(TKey key, TItem item)
    {
        var entry = GetEntry(key);
        var group = entry.Value ?? new Group<TItem>();
        if (group.Add(item))
            SetValue(entry, group);
    }

    private void Remove(TKey key, TItem item)
    {
        var entry = GetEntry(key);
        var group = entry.Value!;
        if (group.Remove(item))
            SetValue(entry, group.IsEmpty ? null : group);
    }
}
