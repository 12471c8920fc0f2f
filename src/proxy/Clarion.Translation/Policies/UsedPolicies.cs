using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;

namespace Clarion.Translation.Policies;

/// <summary>A policy for the proxies, with the backends that it needs.</summary>
/// <param name="Name">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
internal sealed record PolicyPart(string Name, ProxyPolicy Policy, IReadOnlyList<Backend> Backends);

/// <summary>Counts the users of each policy, and keeps it and its backends in the snapshot while it has any.</summary>
/// <param name="changedParts">Receives the parts to set, and null for each part to remove.</param>
internal sealed class UsedPolicies(UsedBackends backends, Dictionary<PartKey, SnapshotPart?> changedParts)
{
    private readonly Dictionary<string, int> userCounts = new(StringComparer.Ordinal);

    public void AddUser(PolicyPart part)
    {
        var count = userCounts.GetValueOrDefault(part.Name);
        userCounts[part.Name] = count + 1;
        if (count > 0)
            return;
        var key = new PartKey(PartKind.Policy, part.Name);
        changedParts[key] = new SnapshotPart(key, Policy: part.Policy);
        foreach (var backend in part.Backends)
            backends.AddUser(backend);
    }

    public void RemoveUser(PolicyPart part)
    {
        if (--userCounts[part.Name] > 0)
            return;
        userCounts.Remove(part.Name);
        changedParts[new PartKey(PartKind.Policy, part.Name)] = null;
        foreach (var backend in part.Backends)
            backends.RemoveUser(backend);
    }
}
