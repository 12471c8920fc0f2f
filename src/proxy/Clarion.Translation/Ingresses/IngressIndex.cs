namespace Clarion.Translation.Ingresses;

/// <summary>Finds the Ingresses that use a host, Service or Secret.</summary>
internal sealed class IngressIndex<TKey> : MultiMap<TKey, IngressState>
    where TKey : notnull;

/// <summary>Maps each key to the set of its users. It has no entries for unused keys.</summary>
internal class MultiMap<TKey, TUser>
    where TKey : notnull
{
    private readonly Dictionary<TKey, HashSet<TUser>> users = [];

    public IReadOnlyCollection<TUser> this[TKey key] => users.GetValueOrDefault(key) ?? [];

    public void Add(IEnumerable<TKey> keys, TUser user)
    {
        foreach (var key in keys)
        {
            users.TryAdd(key, []);
            users[key].Add(user);
        }
    }

    public void Remove(IEnumerable<TKey> keys, TUser user)
    {
        foreach (var key in keys)
        {
            users[key].Remove(user);
            if (users[key].Count == 0)
                users.Remove(key);
        }
    }
}
