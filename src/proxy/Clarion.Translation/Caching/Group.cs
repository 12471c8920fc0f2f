namespace Clarion.Translation.Caching;

/// <summary>The items of one key of an index. The group is changed in place, so a step must not keep it.</summary>
internal sealed class Group<T>
    where T : notnull
{
    private CountedSet<T> items;

    /// <summary>The distinct items, in any order.</summary>
    public IReadOnlyCollection<T> Items => items.Items;

    public bool IsEmpty => items.IsEmpty;

    public bool Add(T item) => items.Add(item);

    public bool Remove(T item) => items.Remove(item);
}
