using Clarion.Routing.Distribution;

namespace Clarion.Translation.Backends;

/// <summary>Counts the users of each backend, and keeps a backend in the snapshot while it has any.</summary>
/// <param name="changedParts">Receives the parts to set, and null for each part to remove.</param>
internal sealed class UsedBackends(BackendResolver resolver, Dictionary<PartKey, SnapshotPart?> changedParts)
{
    private readonly Dictionary<string, int> userCounts = new(StringComparer.Ordinal);

    public void AddUser(Backend backend)
    {
        if (backend.Name is not { } name)
            return;
        var count = userCounts.GetValueOrDefault(name);
        userCounts[name] = count + 1;
        if (count > 0)
            return;
        UpdateEndpoints(name);
        var tlsKey = new PartKey(PartKind.BackendTls, name);
        if (backend.Tls is not null)
            changedParts[tlsKey] = new SnapshotPart(tlsKey, BackendTls: backend.Tls);
    }

    public void RemoveUser(Backend backend)
    {
        if (backend.Name is not { } name || --userCounts[name] > 0)
            return;
        userCounts.Remove(name);
        changedParts[new PartKey(PartKind.Endpoints, name)] = null;
        changedParts[new PartKey(PartKind.BackendTls, name)] = null;
    }

    /// <summary>Copies a backend's endpoints to the snapshot, if the backend is in use.</summary>
    public void UpdateEndpoints(string name)
    {
        var key = new PartKey(PartKind.Endpoints, name);
        if (userCounts.ContainsKey(name))
            changedParts[key] = new SnapshotPart(key, Endpoints: resolver.GetEndpoints(name));
    }
}
