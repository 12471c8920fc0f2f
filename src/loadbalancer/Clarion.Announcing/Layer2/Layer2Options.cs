using Clarion.Announcing.Layer2.CacheUpdates;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Announcing.Layer2;

/// <summary>The settings of <see cref="Layer2Announcer"/>.</summary>
public sealed record Layer2Options
{
    /// <summary>Interfaces that are never used (ConfigMap <c>metallb-excludel2</c>).</summary>
    public InterfaceExclusion ExcludedInterfaces { get; init; } = InterfaceExclusion.Default;

    /// <summary>
    /// The announcement rate limit and refresh interval (<c>--announce-rate</c>, <c>--gratuitous-arp-interval</c>).
    /// </summary>
    public AnnouncementPace Pace { get; init; } = new();

    /// <summary>
    /// The cluster state that is used to tell cluster nodes from external hosts in an address conflict.
    /// </summary>
    public ConflictContext Cluster { get; init; } = new();

    /// <summary>The facts that select the gateways and hosts whose neighbor caches are updated after a move.</summary>
    public CacheUpdateContext CacheUpdates { get; init; } = new();

    /// <summary>Returns whether a binding is known to be outdated, and so is no conflict. It must not block.</summary>
    public Func<NeighborBinding, bool> IsStaleBinding { get; init; } = _ => false;

    /// <summary>Whether to log address conflicts. The messages suggest fixes that apply only to pools.</summary>
    public bool LogsConflicts { get; init; } = true;

    /// <summary>Returns the node's addresses and routes, or <c>null</c> if unknown. It must not block.</summary>
    public Func<HostNetwork?> GetNetwork { get; init; } = () => null;
}
