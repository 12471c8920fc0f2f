namespace Clarion.Translation.Caching;

/// <summary>A table whose values the owner of the cache sets.</summary>
internal sealed class InputTable<TKey, TValue>(StepCache cache) : Table<TKey, TValue>(cache)
    where TKey : notnull
    where TValue : class
{
    /// <param name="value">The new value, or null to remove the key.</param>
    public void Set(TKey key, TValue? value)
    {
        if (!ReferenceEquals(Peek(key), value))
            SetValue(GetEntry(key), value);
    }
}
