using Clarion.Model.Advertisements;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Cluster;

/// <summary>Whether one advertisement applies to one Service.</summary>
/// <param name="Advertisement">The name of the advertisement.</param>
/// <param name="Reason">Why the advertisement does or does not apply.</param>
public readonly record struct AdvertisementVerdict(string Advertisement, AdvertisementReason Reason)
{
    /// <summary>Returns the verdict for each advertisement of a protocol, sorted by name.</summary>
    internal static ImmutableArray<AdvertisementVerdict> EvaluateAll<TRule>(
        ClusterState cluster, EffectiveRules<TRule> rules, ServiceFacts service)
        where TRule : AdvertisementRule
    {
        var pool = cluster.FindPool(service);
        var effectiveRules = rules.GetRules(service, pool);
        return [.. rules.Configured.Select(rule => new AdvertisementVerdict(rule.Name, GetReason(rule)))];

        AdvertisementReason GetReason(TRule rule)
        {
            if (pool is null || !rule.SelectsPool(pool.Value.Name, pool.Value.Labels))
                return AdvertisementReason.PoolNotSelected;
            if (!rule.SelectsService(service.Labels))
                return AdvertisementReason.ServiceNotSelected;
            if (!effectiveRules.Contains(rule))
                return AdvertisementReason.AdvertisementInvalid;
            if (!cluster.Nodes.Values.Any(node => rule.SelectsNode(node.Labels)))
                return AdvertisementReason.NoNodeSelected;
            return AdvertisementReason.Applies;
        }
    }
}
