namespace Clarion.Routing.Collections;

/// <summary>Collects changes to a <see cref="TrieDictionary{T}"/>, and applies them together.</summary>
internal sealed class TrieBuilder<T>
    where T : class
{
    private TrieDictionary<T> current = new();
    private Dictionary<string, T?>? changes;

    /// <summary>Gets or sets the value of a key. Null stands for a missing key.</summary>
    public T? this[string key]
    {
        get => changes is not null && changes.TryGetValue(key, out var value) ? value : current.Find(key);
        set
        {
            changes ??= new Dictionary<string, T?>(StringComparer.Ordinal);
            changes[key] = value;
        }
    }

    /// <summary>Returns the current entries. The result keeps its identity until the next change.</summary>
    public TrieDictionary<T> Build()
    {
        if (changes is not null)
            current = current.Update(changes.Select(change => (change.Key, change.Value)));
        changes = null;
        return current;
    }
}
