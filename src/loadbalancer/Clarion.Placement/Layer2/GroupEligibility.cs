using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Determines the nodes that are eligible for all Services of a group. A group is a set of Services that share
/// addresses.
/// </summary>
/// <remarks>
/// Services are added in name order. A Service is excluded from the group if it has no eligible node, or none in common
/// with the Services before it. This keeps one Service from blocking the rest of the group.
/// </remarks>
internal sealed class GroupEligibility
{
    private readonly List<NodeEligibility<L2Rule>> included = [];
    private readonly Dictionary<ServiceName, PlacementReason> excluded = [];

    private GroupEligibility(AddressGroup group) => Group = group;

    /// <summary>
    /// The input for <see cref="OwnerSelector"/>: the eligible nodes and the address that is hashed to rank them.
    /// </summary>
    public AddressGroup Group { get; set; }

    /// <summary>The Services that the placement decision applies to.</summary>
    public IReadOnlyList<NodeEligibility<L2Rule>> Included => included;

    /// <summary>The nodes that are eligible for all included Services if their subnets are disregarded.</summary>
    public ImmutableArray<NodeFacts> CommonNodes { get; private set; } = [];

    /// <summary>The common nodes that are best attached to the group's networks, whatever their health.</summary>
    public ImmutableArray<NodeFacts> AttachedNodes { get; private set; } = [];

    /// <summary>
    /// The eligible node that has an address of the group as its InternalIP or ExternalIP, or null. It takes
    /// precedence, because any other owner would attract the node's own traffic.
    /// </summary>
    public NodeFacts? HostNode { get; private set; }

    /// <summary>The excluded Services, each with the reason.</summary>
    public IReadOnlyDictionary<ServiceName, PlacementReason> Excluded => excluded;

    /// <summary>
    /// The ready node that announces the group, or null if there is none. If several nodes announce parts of the group,
    /// this is the node with the most addresses.
    /// </summary>
    public NodeName? Owner { get; private set; }

    /// <summary>Whether no node has ever announced any of the group's addresses, as with a new Service.</summary>
    public bool IsUnclaimed { get; private set; }

    /// <summary>
    /// Whether the owner is being drained. It keeps announcing during the handover, so there is time to choose the new
    /// owner by load.
    /// </summary>
    public bool IsOwnerDraining { get; private set; }

    /// <summary>The load that the group adds to its owner: the highest weight among its Services.</summary>
    public int Load => included.Count == 0 ? 0 : included.Max(eligibility => eligibility.Service.Weight);

    /// <summary>Computes the eligible nodes of a group.</summary>
    /// <param name="cluster">The cluster snapshot.</param>
    /// <param name="services">All Services of the group, sorted.</param>
    /// <param name="nodes">The nodes to consider.</param>
    public static GroupEligibility Compute(
        ClusterState cluster, ImmutableSortedSet<ServiceName> services, ImmutableArray<NodeFacts> nodes)
    {
        var facts = services.Select(name => cluster.Services[name]).ToImmutableArray();
        var result = new GroupEligibility(
            new AddressGroup(facts.Min(service => service.Addresses[0]), [], PlacementReason.NoAddress));
        var commonNodes = nodes;
        foreach (var service in facts)
            commonNodes = result.AddService(cluster, service, nodes, commonNodes);
        result.Owner = result.FindOwner(cluster);
        if (result.included.Count > 0)
        {
            result.CommonNodes = commonNodes;
            result.HostNode = FindHostNode(cluster, facts, commonNodes);
            result.AttachedNodes = result.HostNode is { } hostNode
                ? [hostNode]
                : InterfaceEligibility.KeepNodesOnSubnet(result.included, commonNodes, cluster.Candidates);
            var bestNodes = InterfaceEligibility.KeepHealthyNodes(cluster, result.AttachedNodes, result.Owner);
            result.Group = result.Group with { Eligible = result.ApplyPreferenceWeights(bestNodes) };
        }

        result.IsUnclaimed = result.Owner is null && result.included.TrueForAll(
            eligibility => !eligibility.Service.Addresses.Any(cluster.HasHadOwner));
        result.IsOwnerDraining = result.Owner is { } owner
            && cluster.Nodes.GetValueOrDefault(owner) is { IsExcluded: true } or { IsCordoned: true };
        return result;
    }

    private static NodeFacts? FindHostNode(
        ClusterState cluster, ImmutableArray<ServiceFacts> services, ImmutableArray<NodeFacts> nodes)
    {
        foreach (var address in services.SelectMany(service => service.Addresses))
        {
            if (cluster.Configuration.FindHost(address)?.Node is { } name && cluster.Candidates.Contains(name))
                return nodes.FirstOrDefault(node => node.Name == name);
        }

        return null;
    }

    private NodeName? FindOwner(ClusterState cluster)
    {
        if (included is [{ Service.Addresses: [var onlyAddress] }])
            return cluster.FindOwner(onlyAddress);
        var counts = new SortedDictionary<NodeName, int>();
        foreach (var address in included.SelectMany(eligibility => eligibility.Service.Addresses).Distinct())
        {
            if (cluster.FindOwner(address) is { } owner)
                counts[owner] = counts.GetValueOrDefault(owner) + 1;
        }

        return counts.Count == 0 ? null : counts.MaxBy(count => count.Value).Key;
    }

    private ImmutableArray<NodeFacts> AddService(
        ClusterState cluster, ServiceFacts service, ImmutableArray<NodeFacts> nodes,
        ImmutableArray<NodeFacts> commonNodes)
    {
        var eligibility = InterfaceEligibility.Compute(cluster, service, out var reason);
        if (service.AllowsSharedIp && eligibility?.Rules.Any(rule => !rule.ServiceSelectors.IsEmpty) == true)
        {
            eligibility = null;
            reason = PlacementReason.SharedIpWithServiceSelector;
        }
        var eligibleNodes = eligibility?.FilterEligible(nodes, out reason) ?? [];
        if (eligibleNodes.IsEmpty)
        {
            if (reason == PlacementReason.NoMatchingAdvertisement)
                reason = RouteExplanation.GetPlacementReason(cluster, service);
            excluded[service.Name] = reason;
            return commonNodes;
        }

        var narrowed = included.Count == 0 ? eligibleNodes : [.. commonNodes.Intersect(eligibleNodes)];
        if (narrowed.IsEmpty)
        {
            excluded[service.Name] = PlacementReason.NoCommonNode;
            return commonNodes;
        }

        included.Add(eligibility!);
        return narrowed;
    }

    private ImmutableArray<EligibleNode> ApplyPreferenceWeights(ImmutableArray<NodeFacts> nodes)
    {
        var hasPreferences = included.Exists(eligibility => eligibility.Rules.Any(rule => !rule.Preferences.IsEmpty));
        if (hasPreferences)
            return [.. nodes.Select(ApplyPreferenceWeights)];
        return ImmutableArray.CreateRange(nodes, node => new EligibleNode(node.Name, 0));
    }

    private EligibleNode ApplyPreferenceWeights(NodeFacts node)
    {
        var rules = included.SelectMany(eligibility => eligibility.Rules).DistinctBy(rule => rule.Name)
            .Where(rule => rule.SelectsNode(node.Labels));
        return new EligibleNode(node.Name, rules.SelectMany(rule => rule.Preferences)
            .Where(preference => preference.NodeSelector.Matches(node.Labels)).Sum(preference => preference.Weight));
    }
}
