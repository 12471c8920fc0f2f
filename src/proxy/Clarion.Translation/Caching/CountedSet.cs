namespace Clarion.Translation.Caching;

/// <summary>
/// A set that keeps an item until it has been removed as often as it was added. Most sets have one or two items, so a
/// small set is only an array. The struct is mutable, and must not be copied.
/// </summary>
internal struct CountedSet<T>
    where T : notnull
{
    private const int MaxArrayLength = 8;

    /// <summary>Null, an array with repetitions, or a dictionary with the number of repetitions.</summary>
    private object? content;

    public readonly bool IsEmpty => content is null;

    /// <summary>The distinct items, in any order. The result is valid until the next change.</summary>
    public readonly IReadOnlyCollection<T> Items => content switch
    {
        Dictionary<T, int> counts => counts.Keys,
        T[] { Length: > 1 } items => [.. items.Distinct()],
        _ => (T[]?)content ?? [],
    };

    /// <returns>Whether the item is new.</returns>
    public bool Add(T item)
    {
        if (content is T[] { Length: MaxArrayLength } full)
            content = full.CountBy(entry => entry).ToDictionary();
        if (content is Dictionary<T, int> counts)
        {
            var count = counts.GetValueOrDefault(item);
            counts[item] = count + 1;
            return count == 0;
        }

        var items = (T[]?)content ?? [];
        content = (T[])[.. items, item];
        return Array.IndexOf(items, item) < 0;
    }

    /// <summary>Undoes one call of <see cref="Add"/>.</summary>
    /// <returns>Whether the set no longer has the item.</returns>
    public bool Remove(T item)
    {
        if (content is Dictionary<T, int> counts)
        {
            if (--counts[item] > 0)
                return false;
            counts.RemoveAndShrink(item);
            content = counts.Count > 0 ? counts : null;
            return true;
        }

        var items = (T[])content!;
        var index = Array.IndexOf(items, item);
        T[] others = [.. items.AsSpan(0, index), .. items.AsSpan(index + 1)];
        content = others.Length > 0 ? others : null;
        return Array.IndexOf(others, item) < 0;
    }
}

internal static class DictionaryExtensions
{
    /// <summary>Removes a key, and returns the memory of a dictionary that has become mostly empty.</summary>
    public static void RemoveAndShrink<TKey, TValue>(this Dictionary<TKey, TValue> dictionary, TKey key)
        where TKey : notnull
    {
        dictionary.Remove(key);
        if (dictionary.Capacity > 64 && dictionary.Count < dictionary.Capacity / 4)
            dictionary.TrimExcess();
    }
}
