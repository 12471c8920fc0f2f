using Clarion.Translation.Ingresses.Admission;

namespace Clarion.Translation.Ingresses;

/// <summary>Finds the Ingresses that use a host, Service or Secret.</summary>
internal sealed class IngressIndex<TKey>
    where TKey : notnull
{
    private readonly Dictionary<TKey, HashSet<IngressState>> users = [];

    public IReadOnlyCollection<IngressState> this[TKey key] => users.GetValueOrDefault(key) ?? [];

    public void Add(IEnumerable<TKey> keys, IngressState user)
    {
        foreach (var key in keys)
        {
            users.TryAdd(key, []);
            users[key].Add(user);
        }
    }

    public void Remove(IEnumerable<TKey> keys, IngressState user)
    {
        foreach (var key in keys)
        {
            users[key].Remove(user);
            if (users[key].Count == 0)
                users.Remove(key);
        }
    }
}
