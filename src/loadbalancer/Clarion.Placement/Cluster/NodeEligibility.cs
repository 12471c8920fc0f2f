using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Cluster;

/// <summary>
/// Determines which nodes are eligible to announce one Service over one protocol, based on the advertisements that
/// apply to the Service, the state of each node and the Service's externalTrafficPolicy.
/// </summary>
internal sealed class NodeEligibility<TRule>
    where TRule : AdvertisementRule
{
    private readonly Func<ImmutableArray<TRule>, NodeFacts, PlacementReason?>? checkProtocolEligibility;
    private HashSet<NodeName>? nodesWithLocalEndpoints;

    private NodeEligibility(
        ServiceFacts service,
        ImmutableArray<TRule> rules,
        Func<ImmutableArray<TRule>, NodeFacts, PlacementReason?>? checkProtocolEligibility)
    {
        Service = service;
        Rules = rules;
        this.checkProtocolEligibility = checkProtocolEligibility;
    }

    public ServiceFacts Service { get; }

    /// <summary>The advertisements that select the Service and its pool.</summary>
    public ImmutableArray<TRule> Rules { get; }

    /// <summary>
    /// Computes the eligibility from a snapshot. Returns null and sets the reason if the Service cannot be announced
    /// regardless of the nodes.
    /// </summary>
    /// <param name="effectiveRules">The effective advertisements of the protocol.</param>
    /// <param name="isAnnouncing">Returns whether a node may already carry connections of the Service.</param>
    /// <param name="checkProtocolEligibility">
    /// An optional protocol-specific check that returns why a node is ineligible, or null if it is eligible.
    /// </param>
    public static NodeEligibility<TRule>? Compute(
        ClusterState cluster,
        EffectiveRules<TRule> effectiveRules,
        ServiceFacts service,
        Func<NodeName, bool> isAnnouncing,
        out PlacementReason reason,
        Func<ImmutableArray<TRule>, NodeFacts, PlacementReason?>? checkProtocolEligibility = null)
    {
        ICollection<EndpointFacts> slices = cluster.Endpoints.TryGetValue(service.Name, out var slicesByName)
            ? [.. slicesByName.Values] : [];
        var pool = cluster.FindPool(service);
        var rules = effectiveRules.GetRules(service, pool);
        // Ranked is used here to mean that nothing prevents the Service from being announced.
        if (rules.IsEmpty && pool is null)
            reason = PlacementReason.IpNotAllowed;
        else if (!slices.Any(slice => slice.HasUsableEndpoint))
            reason = PlacementReason.NoEndpoints;
        else if (rules.IsEmpty)
            reason = PlacementReason.NoMatchingAdvertisement;
        else
            reason = PlacementReason.Ranked;
        if (reason != PlacementReason.Ranked)
            return null;
        var eligibility = new NodeEligibility<TRule>(service, rules, checkProtocolEligibility);
        if (service.TrafficPolicy == ExternalTrafficPolicy.Local)
            eligibility.nodesWithLocalEndpoints = eligibility.GetNodesWithLocalEndpoints(cluster, slices, isAnnouncing);
        return eligibility;
    }

    /// <summary>
    /// Returns the eligible nodes among the given ones. If there are none, <c>reason</c> reports why the node that
    /// passed the most checks was rejected.
    /// </summary>
    public ImmutableArray<NodeFacts> FilterEligible(ImmutableArray<NodeFacts> nodes, out PlacementReason reason)
    {
        reason = PlacementReason.NoMatchingAdvertisement;
        var eligible = ImmutableArray.CreateBuilder<NodeFacts>(nodes.Length);
        foreach (var node in nodes)
        {
            if (FindIneligibilityReason(node) is not { } nodeReason)
                eligible.Add(node);
            else if (nodeReason > reason)
                reason = nodeReason;
        }

        return eligible.DrainToImmutable();
    }

    /// <summary>Lazily returns the eligible nodes among the given ones, in unspecified order.</summary>
    /// <param name="among">The nodes to consider, or null for all nodes.</param>
    public IEnumerable<NodeName> FindEligible(ClusterState cluster, IReadOnlySet<NodeName>? among) =>
        (nodesWithLocalEndpoints ?? among ?? cluster.Nodes.Keys).Where(name => among?.Contains(name) != false
            && cluster.Nodes.TryGetValue(name, out var node) && FindIneligibilityReason(node) is null);

    /// <summary>
    /// Returns why a node is ineligible, or null if it is eligible. The checks run in the order of
    /// <see cref="PlacementReason"/>. Whether the node has a live speaker is not considered.
    /// </summary>
    public PlacementReason? FindIneligibilityReason(NodeFacts node)
    {
        if (!IsSelected(node))
            return PlacementReason.NoMatchingAdvertisement;
        if (node.IsNetworkUnavailable)
            return PlacementReason.NodeNetworkUnavailable;
        if (node.IsExcluded)
            return PlacementReason.NodeLabeledExcludeBalancers;
        if (node.IsOutOfService)
            return PlacementReason.NodeOutOfService;
        if (node.IsCordoned)
            return PlacementReason.NodeCordoned;
        if (checkProtocolEligibility?.Invoke(Rules, node) is { } nodeReason)
            return nodeReason;
        return nodesWithLocalEndpoints?.Contains(node.Name) == false ? PlacementReason.NoLocalEndpoints : null;
    }

    /// <summary>
    /// Returns whether any advertisement selects a node. This runs for every node and Service, so it must not allocate.
    /// </summary>
    private bool IsSelected(NodeFacts node)
    {
        foreach (var rule in Rules)
        {
            if (rule.SelectsNode(node.Labels))
                return true;
        }

        return false;
    }

    /// <summary>
    /// Returns the nodes that qualify under externalTrafficPolicy Local: those with a ready endpoint. A node whose
    /// endpoints are terminating but still serving also qualifies if no node with a ready endpoint can announce. It
    /// otherwise qualifies while it announces the Service, because its connections would be reset, but only until its
    /// endpoints refuse new connections.
    /// </summary>
    private HashSet<NodeName> GetNodesWithLocalEndpoints(
        ClusterState cluster, ICollection<EndpointFacts> slices, Func<NodeName, bool> isAnnouncing)
    {
        HashSet<NodeName> ready = [.. slices.SelectMany(slice => slice.Nodes.Except(slice.TerminatingNodes))];
        var hasEligibleNode = ready.Any(name => cluster.ReadyNodes.Contains(name)
            && cluster.Nodes.TryGetValue(name, out var node)
            && FindIneligibilityReason(node) is null);
        var terminating =
            from slice in slices
            from name in slice.TerminatingNodes
            where !hasEligibleNode || (isAnnouncing(name) && name != slice.NodeWithClosedListeners)
            select name;
        return [.. ready, .. terminating];
    }
}
