using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Bgp;

/// <summary>
/// Decides, for each new cluster snapshot, which routes a node advertises over BGP. Advertisements and withdrawals are
/// delayed briefly where routers or kube-proxy need time to catch up.
/// </summary>
/// <param name="node">The node whose routes are planned.</param>
/// <param name="deletedPeerGracePeriod">How long a session stays up after its BGPPeer is deleted.</param>
/// <param name="drainDelay">
/// How long a drained node advertises its routes for graceful shutdown before withdrawing them.
/// </param>
public sealed class RoutePlanner(NodeName node, TimeSpan deletedPeerGracePeriod, TimeSpan drainDelay)
{
    /// <summary>The default drain delay, which is long enough even if many routes change at once.</summary>
    public static readonly TimeSpan DefaultDrainDelay = TimeSpan.FromSeconds(2);

    private readonly DeletedPeers deletedPeers = new(deletedPeerGracePeriod);
    private readonly DrainDelay drain = new(node, drainDelay);
    private readonly JoinDelay joinDelay = new(node);

    /// <summary>The Services whose terminating endpoints on this node refuse connections.</summary>
    private readonly HashSet<ServiceName> refusingServices = [];

    private NodeRouteTable table = new(ClusterState.Empty, node, isGracefulShutdown: false);
    private CommonInputs? plannedInputs;
    private ClusterState? planned;

    /// <summary>
    /// When to call <see cref="PlanRoutes"/> again even if the snapshot has not changed, or null if no timer is
    /// running.
    /// </summary>
    public Instant? NextDeadline => Instant.Earliest(
        Instant.Earliest(deletedPeers.NextDeadline, drain.NextDeadline), joinDelay.NextDeadline);

    /// <summary>Returns the routes that the node should advertise now. It replans only what changed.</summary>
    /// <param name="cluster">The latest snapshot.</param>
    /// <param name="now">The current time, measured from the node's boot.</param>
    public NodeRoutes PlanRoutes(ClusterState cluster, Instant now)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var peers = deletedPeers.Update(cluster.Configuration.Peers, now);
        var inputs = new CommonInputs(
            cluster.Configuration, peers.Length, cluster.BgpRules, cluster.Nodes.GetValueOrDefault(node),
            IsGracefulShutdown: drain.Update(cluster, now));
        if (deletedPeers.NextDeadline is not null)
            cluster = cluster with { Configuration = cluster.Configuration with { Peers = peers } };

        var previous = planned ?? ClusterState.Empty;
        var changed = cluster.GetChangedServices(previous);
        changed.UnionWith(joinDelay.Expire(now));
        var advertised = table.Current.Services;
        if (inputs != plannedInputs)
        {
            table = new NodeRouteTable(cluster, node, inputs.IsGracefulShutdown);
            changed.UnionWith(cluster.Services.Keys);
        }
        else if (cluster.Nodes != previous.Nodes || cluster.ReadyNodes != previous.ReadyNodes
            || cluster.StoppedNodes != previous.StoppedNodes)
        {
            // Only these Services depend on whether other nodes can advertise them.
            changed.UnionWith(joinDelay.DelayedServices);
            changed.UnionWith(refusingServices);
            if (cluster.StoppedNodes.Contains(node) || previous.StoppedNodes.Contains(node))
                changed.UnionWith(cluster.Services.Keys);
        }

        foreach (var service in changed)
            PlanService(cluster, service, advertised.ContainsKey(service), now);
        plannedInputs = inputs;
        planned = cluster;
        return table.Current;
    }

    /// <summary>
    /// Lets the next plan include the routes that are being delayed. Call it if another speaker already advertises this
    /// node's routes, because its successor would withdraw them.
    /// </summary>
    public void SkipJoinDelay(Instant now) => joinDelay.Skip(now);

    private void PlanService(ClusterState cluster, ServiceName service, bool isAdvertising, Instant now)
    {
        var slices = cluster.Endpoints.GetValueOrDefault(service)?.Values;
        if (slices?.Any(slice => slice.NodeWithClosedListeners == node) == true)
            refusingServices.Add(service);
        else
            refusingServices.Remove(service);
        var routes = table.ComputeRoutes(cluster, service);
        if (routes is not null && BgpEligibility.MustGiveWay(cluster, cluster.Services[service], node, isAdvertising))
            routes = null;
        var isDelayed = joinDelay.Update(service, hasRoutes: routes is not null, planned, cluster, now);
        table.Set(service, isDelayed ? null : routes);
    }

    /// <summary>The inputs that affect the routes of all Services.</summary>
    /// <param name="PeerCount">The number of peers, including the deleted peers that are still in effect.</param>
    private sealed record CommonInputs(
        Configuration Configuration,
        int PeerCount,
        EffectiveRules<BgpRule> Rules,
        NodeFacts? Node,
        bool IsGracefulShutdown);
}
