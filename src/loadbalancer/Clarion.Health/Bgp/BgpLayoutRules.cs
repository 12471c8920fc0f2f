using Clarion.Api.MetalLb;
using Clarion.Health.Facts;

namespace Clarion.Health.Bgp;

/// <summary>Finds network layouts and FRR-K8s configuration that are known not to work with BGP mode.</summary>
internal sealed class BgpLayoutRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster) =>
        CheckPools(cluster).Concat(CheckFrrConfigurations(cluster));

    /// <summary>Finds pools that only BGP announces although they are in a subnet of a node.</summary>
    private static IEnumerable<HealthFinding> CheckPools(ObservedCluster cluster)
    {
        var configuration = cluster.Configuration;
        var pools = configuration.Pools.RemoveAll(
            pool => !configuration.BgpRules.Any(rule => rule.SelectsPool(pool.Name, pool.Labels))
                || configuration.L2Rules.Any(rule => rule.SelectsPool(pool.Name, pool.Labels)));
        if (pools.IsEmpty)
            return [];
        var subnets = GetSubnets(cluster).Distinct().ToList();
        return
            from pool in pools
            let overlapped = subnets.FindAll(pool.Overlaps)
            where overlapped.Count > 0
            select BgpHealthReason.BgpPoolOnLink.ToFinding(DiagnosticEffect.None, CauseRank.Configuration,
                $"Pool {pool.Name} overlaps the node subnet {NameList.Format(overlapped)} but is advertised only over "
                + "BGP, so clients in that subnet cannot connect") with
            {
                Subject = new ObjectId("IPAddressPool", pool.Name.Value),
                Affects = address =>
                    pool.Contains(address.Address) && overlapped.Exists(subnet => subnet.Contains(address.Address)),
            };
    }

    /// <summary>Returns the subnets in which clients use ARP or NDP to reach the nodes.</summary>
    private static IEnumerable<Prefix> GetSubnets(ObservedCluster cluster)
    {
        var links = cluster.Reporting.SelectMany(entry => entry.Report.Host.Interfaces)
            .Where(link => link is { Mac: not null, HasCarrier: true });
        foreach (var text in links.SelectMany(link => link.Addresses))
        {
            if (Prefix.TryParse(text, out var subnet) && subnet.Length < subnet.Network.BitCount)
                yield return subnet;
        }
    }

    private static IEnumerable<HealthFinding> CheckFrrConfigurations(ObservedCluster cluster)
    {
        if (cluster.Input.FrrConfigurationsError is { } error)
        {
            yield return BgpHealthReason.FrrConfigurationIgnored.ToFinding(
                DiagnosticEffect.NotChecked, CauseRank.Configuration, $"FRRConfigurations were not checked: {error}");
        }

        // MetalLB generates one object per node from the BGPPeers and BGPAdvertisements, which Clarion reads itself.
        var generatedNames = cluster.Nodes.Select(node => $"metallb-{node.Name}").ToHashSet(StringComparer.Ordinal);
        foreach (var item in cluster.Input.FrrConfigurations.Where(
            item => !generatedNames.Contains(item.Metadata.Name)))
        {
            yield return BgpHealthReason.FrrConfigurationIgnored.ToFinding(
                DiagnosticEffect.Ignored, CauseRank.Configuration, Describe(item)) with
            {
                Subject = item.Metadata.Key.ToObjectId("FRRConfiguration"),
            };
        }
    }

    private static string Describe(FrrConfiguration item) => item.ReceivesRoutes
        ? $"FRRConfiguration {item.Metadata.Key} receives routes from a BGP peer, but Clarion does not install "
            + "received routes"
        : $"Clarion ignores the sessions and routes of FRRConfiguration {item.Metadata.Key}";
}
