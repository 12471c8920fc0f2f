using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Cluster;

/// <summary>
/// Determines which nodes the Kubernetes objects allow to announce a Service. It does not choose among those nodes, so
/// it can explain a missing announcement without predicting the speakers' decisions.
/// </summary>
public sealed class ServiceEligibility
{
    private readonly ClusterState cluster;
    private readonly ServiceName name;
    private readonly Lazy<NodeEligibility<BgpRule>?> bgp;
    private readonly Lazy<GroupEligibility> layer2;

    /// <param name="name">A Service that is in the snapshot.</param>
    /// <param name="nodes">The classes of the snapshot's nodes, which thousands of Services share.</param>
    public ServiceEligibility(ClusterState cluster, ServiceName name, Lazy<NodeClasses> nodes)
    {
        this.cluster = cluster;
        this.name = name;
        var service = cluster.Services[name];
        var pool = cluster.FindPool(service);
        Layer2Rules = cluster.L2Rules.GetRules(service, pool);
        BgpRules = cluster.BgpRules.GetRules(service, pool);
        bgp = new(() => BgpEligibility.Compute(cluster, service, out _));
        layer2 = new(() => nodes.Value.ComputeEligibility(cluster, cluster.GetGroup(name), self: null));
    }

    /// <summary>The L2Advertisements that select the Service and its pool.</summary>
    public ImmutableArray<L2Rule> Layer2Rules { get; }

    /// <summary>The BGPAdvertisements that select the Service and its pool.</summary>
    public ImmutableArray<BgpRule> BgpRules { get; }

    /// <summary>
    /// At least one node of each class that may announce the Service on layer 2, whether or not its speaker is ready.
    /// </summary>
    public IEnumerable<NodeName> Layer2Nodes => Layer2Rules.IsEmpty || layer2.Value.Excluded.ContainsKey(name)
        ? []
        : layer2.Value.Group.Eligible.Select(node => node.Node);

    /// <summary>Whether the otherwise eligible nodes can use none of the interfaces in the L2Advertisements.</summary>
    public bool LacksListedInterface => !Layer2Rules.IsEmpty
        && layer2.Value.Excluded.GetValueOrDefault(name) == PlacementReason.NoListedInterface;

    /// <summary>Returns why no node can announce the Service with either protocol, or null if a node can.</summary>
    public PlacementReason? FindObstacle()
    {
        if (layer2.Value.Excluded.TryGetValue(name, out var reason))
        {
            if (reason == PlacementReason.AnnouncedByBgp)
                return null;
            return HasBgpSpeaker() ? null : reason;
        }

        var hasSpeaker = Layer2Nodes.Any(cluster.ReadyNodes.Contains) || HasBgpSpeaker();
        return hasSpeaker ? null : PlacementReason.NoSpeaker;
    }

    /// <summary>Returns whether a node may advertise the Service over BGP, even if its speaker is not ready.</summary>
    public bool IsEligibleForBgp(NodeName node) => !BgpRules.IsEmpty
        && bgp.Value is { } eligibility
        && cluster.Nodes.TryGetValue(node, out var facts)
        && eligibility.FindIneligibilityReason(facts) is null;

    /// <summary>Returns whether any ready node may advertise the Service over BGP.</summary>
    public bool HasBgpSpeaker() => bgp.Value?.FindEligible(cluster, cluster.ReadyNodes).Any() == true;
}
