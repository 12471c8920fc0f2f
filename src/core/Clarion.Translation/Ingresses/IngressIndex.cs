namespace Clarion.Translation.Ingresses;

/// <summary>Finds the Ingresses that use a host, Service or Secret. It has no entries for unused keys.</summary>
internal sealed class IngressIndex<TKey>
    where TKey : notnull
{
    private readonly Dictionary<TKey, HashSet<IngressState>> users = [];

    public IReadOnlyCollection<IngressState> this[TKey key] => users.GetValueOrDefault(key) ?? [];

    public void Add(IEnumerable<TKey> keys, IngressState ingress)
    {
        foreach (var key in keys)
        {
            users.TryAdd(key, []);
            users[key].Add(ingress);
        }
    }

    public void Remove(IEnumerable<TKey> keys, IngressState ingress)
    {
        foreach (var key in keys)
        {
            users[key].Remove(ingress);
            if (users[key].Count == 0)
                users.Remove(key);
        }
    }
}
