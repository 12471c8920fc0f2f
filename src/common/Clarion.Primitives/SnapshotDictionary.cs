using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Clarion.Primitives;

/// <summary>
/// An immutable dictionary that can list its differences from an earlier version in time proportional to their number.
/// A loop can therefore publish complete snapshots, and a reader that skips some of them still works incrementally.
/// </summary>
/// <remarks>
/// The dictionary is a hash trie. A node is null, a chain of entries with the same hash, or an array of child nodes.
/// A change copies only the path to its entry, so a comparison skips every subtree that two versions share. Lookups do
/// not allocate. The order of the entries is unspecified.
/// </remarks>
[CollectionBuilder(typeof(SnapshotDictionaryExtensions), nameof(SnapshotDictionaryExtensions.Create))]
public sealed class SnapshotDictionary<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>
    where TKey : notnull
{
    /// <summary>The dictionary without entries.</summary>
    public static readonly SnapshotDictionary<TKey, TValue> Empty = new(null, 0);

    private const int BitsPerLevel = 4;
    private const int BranchCount = 1 << BitsPerLevel;

    private readonly object? root;

    private SnapshotDictionary(object? root, int count)
    {
        this.root = root;
        Count = count;
    }

    public int Count { get; }

    public IEnumerable<TKey> Keys => GetEntries(root).Select(entry => entry.Key);

    public IEnumerable<TValue> Values => GetEntries(root).Select(entry => entry.Value);

    public TValue this[TKey key] => (Find(key) ?? throw new KeyNotFoundException($"The key {key} is missing.")).Value;

    public bool ContainsKey(TKey key) => Find(key) is not null;

    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var entry = Find(key);
        value = entry is null ? default : entry.Value;
        return entry is not null;
    }

    /// <summary>Returns a copy in which a key has a value, or this instance if it already has an equal value.</summary>
    public SnapshotDictionary<TKey, TValue> SetItem(TKey key, TValue value)
    {
        var existing = Find(key);
        if (existing?.HasValue(value) == true)
            return this;
        var count = existing is null ? Count + 1 : Count;
        return new SnapshotDictionary<TKey, TValue>(Replace(root, 0, key, new Entry(key, value, null)), count);
    }

    /// <summary>Returns a copy without a key, or this instance if it does not have the key.</summary>
    public SnapshotDictionary<TKey, TValue> Remove(TKey key) =>
        ContainsKey(key) ? new SnapshotDictionary<TKey, TValue>(Replace(root, 0, key, null), Count - 1) : this;

    /// <summary>Calls <see cref="SetItem"/> for each item.</summary>
    public SnapshotDictionary<TKey, TValue> SetItems(IEnumerable<KeyValuePair<TKey, TValue>> items)
    {
        var result = this;
        foreach (var (key, value) in items)
            result = result.SetItem(key, value);
        return result;
    }

    /// <summary>Calls <see cref="Remove"/> for each key.</summary>
    public SnapshotDictionary<TKey, TValue> RemoveRange(IEnumerable<TKey> keys)
    {
        var result = this;
        foreach (var key in keys)
            result = result.Remove(key);
        return result;
    }

    /// <summary>Returns each key that was added, removed or given a different value since another version.</summary>
    /// <param name="previous">Any dictionary. If the two share no history, all entries are compared.</param>
    public IReadOnlyList<TKey> GetChangedKeys(SnapshotDictionary<TKey, TValue> previous)
    {
        var changed = new List<TKey>();
        Compare(previous.root, root);
        return changed;

        void Compare(object? before, object? after)
        {
            if (ReferenceEquals(before, after))
                return;
            if (before is object?[] childrenBefore && after is object?[] childrenAfter)
            {
                for (var i = 0; i < BranchCount; i++)
                    Compare(childrenBefore[i], childrenAfter[i]);
                return;
            }

            var removed = GetEntries(before).Where(entry => !ContainsKey(entry.Key));
            var updated = GetEntries(after).Where(entry => previous.Find(entry.Key)?.HasValue(entry.Value) != true);
            foreach (var entry in removed.Concat(updated))
                changed.Add(entry.Key);
        }
    }

    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator()
    {
        foreach (var entry in GetEntries(root))
            yield return KeyValuePair.Create(entry.Key, entry.Value);
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static int GetBranch(int hash, int level) => (hash >> (level * BitsPerLevel)) & (BranchCount - 1);

    private Entry? Find(TKey key)
    {
        var hash = key.GetHashCode();
        var node = root;
        for (var level = 0; node is not (null or Entry); level++)
            node = ((object?[])node)[GetBranch(hash, level)];
        var entry = (Entry?)node;
        while (entry is not null && !entry.HasKey(key))
            entry = entry.Next;
        return entry;
    }

    /// <summary>Returns a copy of a node in which the entry of a key is added, replaced or (if null) removed.</summary>
    private static object? Replace(object? node, int level, TKey key, Entry? replacement)
    {
        if (node is null)
            return replacement;

        var hash = key.GetHashCode();
        if (node is Entry chain && chain.Key.GetHashCode() == hash)
            return ReplaceInChain(chain, key, replacement);

        var children = new object?[BranchCount];
        if (node is Entry other)
            children[GetBranch(other.Key.GetHashCode(), level)] = other;
        else
            ((object?[])node).CopyTo(children, 0);
        var branch = GetBranch(hash, level);
        children[branch] = Replace(children[branch], level + 1, key, replacement);
        return Array.TrueForAll(children, child => child is null) ? null : children;
    }

    private static Entry? ReplaceInChain(Entry chain, TKey key, Entry? replacement)
    {
        var result = replacement;
        for (var entry = chain; entry is not null; entry = entry.Next)
        {
            if (!entry.HasKey(key))
                result = new Entry(entry.Key, entry.Value, result);
        }

        return result;
    }

    private static IEnumerable<Entry> GetEntries(object? start)
    {
        var pending = new Stack<object?>();
        pending.Push(start);
        while (pending.TryPop(out var node))
        {
            if (node is Entry entry)
            {
                yield return entry;
                pending.Push(entry.Next);
            }
            else if (node is object?[] children)
            {
                foreach (var child in children)
                    pending.Push(child);
            }
        }
    }

    private sealed class Entry(TKey key, TValue value, Entry? next)
    {
        public TKey Key => key;

        public TValue Value => value;

        /// <summary>The next entry whose key has the same hash.</summary>
        public Entry? Next => next;

        public bool HasKey(TKey other) => EqualityComparer<TKey>.Default.Equals(key, other);

        public bool HasValue(TValue other) => EqualityComparer<TValue>.Default.Equals(value, other);
    }
}
