namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// A number of slots that all namespaces share. A namespace gets another slot only while it holds fewer slots than are
/// free, so one namespace can take at most half of what the others leave. It is thread-safe.
/// </summary>
internal sealed class NamespaceBudget(int capacity)
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, int> usedByNamespace = [];

    /// <summary>The number of slots that all namespaces hold.</summary>
    public int Used { get; private set; }

    public bool TryAcquire(string ns)
    {
        lock (gate)
        {
            var held = usedByNamespace.GetValueOrDefault(ns);
            if (held >= capacity - Used)
                return false;
            usedByNamespace[ns] = held + 1;
            Used++;
            return true;
        }
    }

    public void Release(string ns, int count = 1)
    {
        lock (gate)
        {
            Used -= count;
            var held = usedByNamespace.GetValueOrDefault(ns) - count;
            if (held == 0)
                usedByNamespace.Remove(ns);
            else
                usedByNamespace[ns] = held;
        }
    }
}
