using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Clarion.Routing.Collections;

/// <summary>
/// An immutable dictionary whose versions share their unchanged parts (a hash trie). Unlike
/// <see cref="ImmutableDictionary{TKey, TValue}"/>, it looks up spans, and it finds the differences between two
/// versions without visiting the entries that they share. It enumerates in the ordinal order of the keys.
/// </summary>
/// <remarks>
/// A node is either a leaf with an ordinary dictionary, or has one child for each value of four bits of the key's hash.
/// A small dictionary is a single leaf.
/// </remarks>
public sealed class TrieDictionary<T> : IReadOnlyDictionary<string, T>
    where T : class
{
    private const int MaxLeafEntries = 64;
    private const int HashBits = 32;
    private const int BitsPerLevel = 4;
    private const int ChildCount = 1 << BitsPerLevel;

    private readonly StringComparison comparison;

    /// <summary>The number of hash bits that the ancestors of this node have used.</summary>
    private readonly int usedBits;

    private readonly Dictionary<string, T>.AlternateLookup<ReadOnlySpan<char>> leaf;

    /// <summary>The children, or null if this node is a leaf.</summary>
    private readonly TrieDictionary<T>[]? children;

    /// <summary>Creates an empty dictionary.</summary>
    /// <param name="comparison">An ordinal comparison for the keys.</param>
    public TrieDictionary(StringComparison comparison = StringComparison.Ordinal)
        : this(comparison, 0, new Dictionary<string, T>(StringComparer.FromComparison(comparison)))
    {
    }

    private TrieDictionary(StringComparison comparison, int usedBits, Dictionary<string, T> entries)
    {
        this.comparison = comparison;
        this.usedBits = usedBits;
        leaf = entries.GetAlternateLookup<ReadOnlySpan<char>>();
    }

    private TrieDictionary(StringComparison comparison, int usedBits, TrieDictionary<T>[] children)
    {
        this.comparison = comparison;
        this.usedBits = usedBits;
        this.children = children;
    }

    public int Count => children?.Sum(child => child.Count) ?? leaf.Dictionary.Count;

    public IEnumerable<string> Keys => this.Select(entry => entry.Key);

    public IEnumerable<T> Values => this.Select(entry => entry.Value);

    private IEnumerable<KeyValuePair<string, T>> UnorderedEntries =>
        children?.SelectMany(child => child.UnorderedEntries) ?? leaf.Dictionary;

    public T this[string key] => Find(key) ?? throw new KeyNotFoundException($"Key \"{key}\" not found.");

    /// <summary>Returns a dictionary itself if it is a trie, and otherwise a trie with its entries.</summary>
    public static TrieDictionary<T> From(IReadOnlyDictionary<string, T> entries) => entries as TrieDictionary<T>
        ?? new TrieDictionary<T>().Update(entries.Select(entry => (entry.Key, (T?)entry.Value)));

    /// <summary>Returns the value of a key, or null if there is none.</summary>
    public T? Find(ReadOnlySpan<char> key)
    {
        var node = this;
        var hash = children is null ? 0 : string.GetHashCode(key, comparison);
        while (node.children is not null)
            node = node.children[node.GetChildIndex(hash)];
        return node.leaf.TryGetValue(key, out var value) ? value : null;
    }

    /// <summary>Returns a version with some entries changed, or this instance if there are no changes.</summary>
    /// <param name="changes">The entries to set. A null value removes the key.</param>
    public TrieDictionary<T> Update(IEnumerable<(string Key, T? Value)> changes)
    {
        var list = changes.ToList();
        if (list.Count == 0)
            return this;
        return children is null ? UpdateLeaf(list) : UpdateChildren([.. children], list);
    }

    /// <summary>Returns the keys that were added or removed, or whose value is another object.</summary>
    /// <param name="previous">A dictionary with the same comparison. It need not be an ancestor of this one.</param>
    public IEnumerable<string> FindChangedKeys(TrieDictionary<T> previous)
    {
        ArgumentNullException.ThrowIfNull(previous);
        if (ReferenceEquals(this, previous))
            return [];
        if (children is not null && previous.children is not null)
            return children.Zip(previous.children, (child, old) => child.FindChangedKeys(old)).SelectMany(keys => keys);
        return UnorderedEntries.Where(entry => !ReferenceEquals(entry.Value, previous.Find(entry.Key)))
            .Concat(previous.UnorderedEntries.Where(entry => Find(entry.Key) is null))
            .Select(entry => entry.Key);
    }

    public bool ContainsKey(string key) => Find(key) is not null;

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out T value)
    {
        value = Find(key);
        return value is not null;
    }

    public IEnumerator<KeyValuePair<string, T>> GetEnumerator() =>
        UnorderedEntries.OrderBy(entry => entry.Key, StringComparer.Ordinal).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int GetChildIndex(int hash) => (hash >>> usedBits) & (ChildCount - 1);

    private TrieDictionary<T> UpdateLeaf(List<(string Key, T? Value)> changes)
    {
        var comparer = StringComparer.FromComparison(comparison);
        var entries = new Dictionary<string, T>(leaf.Dictionary, comparer);
        foreach (var (key, value) in changes)
        {
            if (value is null)
                entries.Remove(key);
            else
                entries[key] = value;
        }

        if (entries.Count <= MaxLeafEntries || usedBits == HashBits)
            return new TrieDictionary<T>(comparison, usedBits, entries);
        var empty = new TrieDictionary<T>(comparison, usedBits + BitsPerLevel, new Dictionary<string, T>(comparer));
        return UpdateChildren(
            [.. Enumerable.Repeat(empty, ChildCount)], entries.Select(entry => (entry.Key, (T?)entry.Value)));
    }

    /// <param name="nodes">The children before the changes. The result takes ownership of the array.</param>
    private TrieDictionary<T> UpdateChildren(TrieDictionary<T>[] nodes, IEnumerable<(string Key, T? Value)> changes)
    {
        foreach (var group in changes.GroupBy(change => GetChildIndex(string.GetHashCode(change.Key, comparison))))
            nodes[group.Key] = nodes[group.Key].Update(group);
        return new TrieDictionary<T>(comparison, usedBits, nodes);
    }
}
