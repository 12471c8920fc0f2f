namespace Clarion.Primitives;

/// <summary>Creates instances of <see cref="SnapshotDictionary{TKey, TValue}"/>.</summary>
public static class SnapshotDictionaryExtensions
{
    /// <summary>Lets collection expressions create a dictionary. The last value of a key wins.</summary>
    public static SnapshotDictionary<TKey, TValue> Create<TKey, TValue>(ReadOnlySpan<KeyValuePair<TKey, TValue>> items)
        where TKey : notnull => SnapshotDictionary<TKey, TValue>.Empty.SetItems(items.ToArray());

    /// <summary>Copies the items, unless they already are a snapshot. The last value of a key wins.</summary>
    public static SnapshotDictionary<TKey, TValue> ToSnapshotDictionary<TKey, TValue>(
        this IEnumerable<KeyValuePair<TKey, TValue>> items)
        where TKey : notnull =>
        items as SnapshotDictionary<TKey, TValue> ?? SnapshotDictionary<TKey, TValue>.Empty.SetItems(items);

    /// <summary>Creates a snapshot with one entry for each item. The last value of a key wins.</summary>
    public static SnapshotDictionary<TKey, TValue> ToSnapshotDictionary<TItem, TKey, TValue>(
        this IEnumerable<TItem> items, Func<TItem, TKey> getKey, Func<TItem, TValue> getValue)
        where TKey : notnull =>
        items.Select(item => KeyValuePair.Create(getKey(item), getValue(item))).ToSnapshotDictionary();
}
