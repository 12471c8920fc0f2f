using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Finds the nodes that can share the clients of an address. These are all nodes that could own the address.
/// </summary>
public static class SpreadNodes
{
    /// <summary>Returns the nodes sorted by name, or no nodes if the Service is not announced on layer 2.</summary>
    /// <param name="interfaceName">If not null, only advertisements that include this interface are considered.</param>
    public static IEnumerable<NodeName> Find(ClusterState cluster, ServiceName name, string? interfaceName = null)
    {
        if (!cluster.Services.TryGetValue(name, out var service)
            || NodeEligibility<L2Rule>.Compute(cluster, cluster.L2Rules, service, isAnnouncing: _ => true, out _)
                is not { } eligibility)
            return [];
        var rules = eligibility.Rules.Where(
            rule => interfaceName is null || rule.Interfaces.IsEmpty || rule.Interfaces.Contains(interfaceName));
        var eligible = cluster.Nodes.Values
            .Where(node => cluster.ReadyNodes.Contains(node.Name) && eligibility.FindIneligibilityReason(node) is null)
            .ToList();
        // A stopped owner keeps the address unless another node passes kube-proxy's health check.
        var omitsStoppedNodes = eligible.Exists(node => cluster.PassesHealthCheck(node.Name));
        return from node in eligible
               where !(omitsStoppedNodes && cluster.StoppedNodes.Contains(node.Name))
               where rules.Any(rule => rule.SelectsNode(node.Labels))
               select node.Name;
    }
}
