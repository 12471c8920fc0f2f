using Clarion.Commands.Planning;
using Clarion.Health;
using Clarion.Health.Layer2;
using Clarion.Model.Services;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Drain;

/// <summary>Predicts the effect of draining a node, from the objects and the speakers' reports.</summary>
internal sealed class DrainPlan
{
    private readonly ClusterView cluster;
    private readonly DryRun dryRun;
    private readonly NodeName node;

    /// <summary>The placement after the drain.</summary>
    private readonly Planner planner;

    public DrainPlan(ClusterView cluster, NodeName node)
    {
        this.cluster = cluster;
        this.node = node;
        dryRun = new DryRun(cluster);
        planner = dryRun.PlanWithout(node);
        var movedServices = dryRun.Planner.Placements.Values.Where(placement => placement.Owner == node)
            .Select(placement => placement.Service).ToHashSet();
        Moves = PlacedGroup.GetAll(planner.ClusterState, planner.Placements)
            .RemoveAll(group => !group.Services.Any(movedServices.Contains));
        // Services that share an IP form separate groups once they have no node.
        var strandedOnLayer2 = FindStrandedOnLayer2().DistinctBy(entry => entry.Address);
        StrandedAddresses = [.. strandedOnLayer2.Concat(FindStrandedOnBgp()).OrderBy(entry => entry.Address)];
    }

    /// <summary>The layer 2 groups that the node announces now, each with its owner after the drain.</summary>
    public ImmutableArray<PlacedGroup> Moves { get; }

    /// <summary>The IPs that no other node can serve with a protocol that the node uses for them, sorted.</summary>
    public IReadOnlyList<StrandedAddress> StrandedAddresses { get; }

    /// <summary>Whether an input of the prediction could not be read, so that more IPs may be stranded.</summary>
    public bool IsIncomplete => !cluster.Snapshot.IsComplete || !cluster.Snapshot.Reports.IsLoaded;

    /// <summary>The stranded Services with externalTrafficPolicy Local whose pods run only on the node.</summary>
    public IReadOnlyList<ServiceName> ServicesWithOnlyLocalPods =>
    [
        .. StrandedAddresses.SelectMany(entry => cluster.Health.Addresses[entry.Address].Services).Distinct()
            .Where(HasOnlyLocalPods),
    ];

    public TableSection CreateStrandedTable() => new(
        "stranded",
        [new Column("ADDRESS", "address"), new Column("SERVICE", "services"), new Column("CAUSE", "cause")],
        [
            .. StrandedAddresses.Select(entry => new Cell[]
            {
                entry.Address.ToString(),
                Cell.FromList(cluster.Health.Addresses[entry.Address].Services.Select(name => name.ToString())),
                ((Cell)entry.Cause).WithTone(Tone.Bad),
            }),
        ])
    {
        Title = "IPs that no other node can serve",
    };

    private bool HasOnlyLocalPods(ServiceName name) =>
        cluster.State.Services.GetValueOrDefault(name)?.TrafficPolicy == ExternalTrafficPolicy.Local
        && cluster.State.Endpoints.TryGetValue(name, out var slices)
        && slices.Values.SelectMany(slice => slice.Nodes).Distinct().SequenceEqual([node]);

    private IEnumerable<StrandedAddress> FindStrandedOnLayer2() =>
        from placed in Moves
        from address in placed.Addresses
        let cause = DescribeLayer2Obstacle(placed, address)
        where cause is not null
        select new StrandedAddress(address, cause + DescribeFailedNodes());

    private string DescribeFailedNodes() => dryRun.GetFailedNodes().Where(name => name != node).ToList() switch
    {
        [] => "",
        var names => $" The node or its speaker has failed on {string.Join(", ", names)}.",
    };

    private string? DescribeLayer2Obstacle(PlacedGroup placed, IpAddress address)
    {
        if (placed.Owner is not { } successor)
        {
            return planner.Placements[placed.Services[0]].IsAnnounced
                ? $"No node other than {node} can reply to ARP or NDP requests for it."
                : $"Without node {node}: {PlacementReasons.Catalog[placed.Reason].Sentence}";
        }

        // Placement falls back to any node if none is on the subnet, but the clients there cannot reach that node.
        var nodes = cluster.Health.Nodes;
        var subnet = ReportedNetwork.FindLostSubnet(
            dryRun.Planner.ClusterState, placed.Services[0], address, nodes[node], nodes[successor]);
        return subnet is null ? null : $"No eligible node other than {node} has a working interface in {subnet}.";
    }

    /// <summary>Only routes that were sent count, because a node whose session is down cannot take over.</summary>
    private IEnumerable<StrandedAddress> FindStrandedOnBgp() =>
        from verdict in cluster.Health.Addresses.Values
        where IsOnlyAdvertiser(verdict)
        select new StrandedAddress(verdict.Address, $"No node other than {node} advertises it to a BGP peer.");

    private bool IsOnlyAdvertiser(AddressHealth verdict)
    {
        // An aggregate from other nodes does not help a Service whose only local endpoints are on this node.
        var planned = verdict.Services.Select(dryRun.GetAdvertisingNodes);
        return verdict.BgpNodes.SequenceEqual([node])
            || planned.Any(nodes => nodes.SequenceEqual([node.Value]) || IsOnlySender(nodes));

        // The other nodes with local endpoints may have no session.
        bool IsOnlySender(IEnumerable<string> plannedNodes) =>
            verdict.BgpNodes.Select(name => name.Value).Intersect(plannedNodes).SequenceEqual([node.Value]);
    }
}

/// <summary>An IP that a drain would leave without a node.</summary>
/// <param name="Cause">A sentence that explains why no other node can serve the IP.</param>
internal sealed record StrandedAddress(IpAddress Address, string Cause);
