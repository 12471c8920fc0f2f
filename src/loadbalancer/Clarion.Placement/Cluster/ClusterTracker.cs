using Clarion.Model.Advertisements;
using Clarion.Model.Services;

namespace Clarion.Placement.Cluster;

/// <summary>
/// Maintains the cluster snapshot for protocols where every node advertises, such as BGP. These protocols need no
/// agreement between nodes, so they keep working even if this node does not know who owns each address. The tracker is
/// owned by a single loop and is not thread-safe.
/// </summary>
/// <param name="orphanGracePeriod">See <see cref="Layer2.Planner.DefaultOrphanGrace"/>.</param>
public sealed class ClusterTracker(TimeSpan orphanGracePeriod)
{
    private readonly OrphanTracker<BgpRule> orphans = new(orphanGracePeriod, cluster => cluster.BgpRules);
    private readonly HashSet<ServiceName> expired = [];
    private bool isInitialized;

    public ClusterState ClusterState { get; private set; } = ClusterState.Empty;

    /// <summary>When to call <see cref="Handle"/> even without new inputs, or null if no timer is running.</summary>
    public Instant? NextDeadline => orphans.NextDeadline;

    /// <summary>Applies all inputs since the last call and runs the expired timers.</summary>
    /// <param name="observed">The snapshot that provides the ready nodes and the nodes' health.</param>
    public void Handle(IReadOnlyCollection<PlacementInput> inputs, ClusterState observed, Instant now)
    {
        ArgumentNullException.ThrowIfNull(inputs);
        ArgumentNullException.ThrowIfNull(observed);
        var before = ClusterState;
        var update = new ClusterStateUpdate(before);
        foreach (var input in inputs)
            update.Apply(input);
        update.Apply(new PlacementInput.InterfacesUpdated(observed.Interfaces));
        var after = update.ToClusterState();
        if (!ReferenceEquals(before.Configuration, after.Configuration))
        {
            var rules = isInitialized ? orphans.OnConfigurationChanged(before, after, now) : orphans.Initialize(after);
            after = after with { BgpRules = rules };
        }
        isInitialized |= inputs.Count > 0;
        if (orphans.NextDeadline <= now)
            after = after with { BgpRules = orphans.Expire(after, now, expired) };
        expired.Clear();
        if (after.ReadyNodes != observed.ReadyNodes || after.StoppedNodes != observed.StoppedNodes)
            after = after.WithReadyNodes(observed.ReadyNodes, []) with { StoppedNodes = observed.StoppedNodes };
        ClusterState = after;
    }
}
