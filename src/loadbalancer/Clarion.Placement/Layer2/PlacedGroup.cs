using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>The planned placement of a group of Services that must be announced from the same node.</summary>
/// <param name="Services">The names of the Services, sorted.</param>
/// <param name="Addresses">The addresses of the Services, sorted.</param>
/// <param name="Owner">The node that announces the group, or null if there is none.</param>
/// <param name="Reason">Why this node was chosen, or why there is no owner.</param>
public sealed record PlacedGroup(
    ImmutableArray<ServiceName> Services,
    ImmutableArray<IpAddress> Addresses,
    NodeName? Owner,
    PlacementReason Reason)
{
    /// <summary>The load that the group adds to its owner.</summary>
    public int Load { get; init; }

    /// <summary>The owner's total weight from preferredNodeSelectors.</summary>
    public int OwnerPreferenceWeight { get; init; }

    /// <summary>The other nodes that could announce the group, sorted by name.</summary>
    public ImmutableArray<EligibleNode> StandbyNodes { get; init; } = [];

    /// <summary>The address that is hashed to rank the nodes.</summary>
    public IpAddress RankAddress { get; init; }

    /// <summary>The node that takes over if the owner fails, or null if there is none.</summary>
    public NodeName? Successor
    {
        get
        {
            if (StandbyNodes.IsEmpty)
                return null;
            var address = RankAddress.ToString();
            return StandbyNodes
                .OrderByDescending(node => node.Weight)
                .ThenBy(node => NodeRank.Compute(node.Node, address))
                .First().Node;
        }
    }

    /// <summary>
    /// Returns all groups of a plan, sorted by their first address. A Service that was excluded from its group forms a
    /// separate group.
    /// </summary>
    public static ImmutableArray<PlacedGroup> GetAll(
        ClusterState cluster, IReadOnlyDictionary<ServiceName, ServicePlacement> placements)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(placements);
        ImmutableArray<NodeFacts> nodes = [.. cluster.Nodes.Values];
        var visited = new HashSet<ServiceName>();
        var groups = new List<PlacedGroup>();
        foreach (var name in cluster.Services.Keys)
        {
            if (visited.Contains(name))
                continue;
            var services = cluster.GetGroup(name);
            visited.UnionWith(services);
            var eligibility = GroupEligibility.Compute(cluster, services, nodes);
            groups.AddRange(
                eligibility.Excluded.Keys.Select(
                    excludedService => Create([cluster.Services[excludedService]], placements)));
            if (eligibility.Included.Count > 0)
                groups.Add(Create(eligibility, cluster, placements));
        }

        return [.. groups.OrderBy(group => group.Addresses[0]).ThenBy(group => group.Services[0])];
    }

    private static PlacedGroup Create(
        GroupEligibility eligibility, ClusterState cluster,
        IReadOnlyDictionary<ServiceName, ServicePlacement> placements)
    {
        var group = Create(eligibility.Included.Select(included => included.Service), placements);
        return group with
        {
            Load = eligibility.Load,
            OwnerPreferenceWeight = eligibility.Group.Eligible.FirstOrDefault(node => node.Node == group.Owner).Weight,
            StandbyNodes = eligibility.Group.Eligible.RemoveAll(
                node => node.Node == group.Owner || !cluster.Candidates.Contains(node.Node)),
            RankAddress = eligibility.Group.RankAddress,
        };
    }

    private static PlacedGroup Create(
        IEnumerable<ServiceFacts> services, IReadOnlyDictionary<ServiceName, ServicePlacement> placements)
    {
        var sortedServices = services.OrderBy(service => service.Name).ToList();
        var placement = placements.GetValueOrDefault(sortedServices[0].Name);
        return new PlacedGroup(
            [.. sortedServices.Select(service => service.Name)],
            [.. sortedServices.SelectMany(service => service.Addresses).Distinct().Order()],
            placement?.Owner, placement?.Reason ?? PlacementReason.NoAddress);
    }
}
