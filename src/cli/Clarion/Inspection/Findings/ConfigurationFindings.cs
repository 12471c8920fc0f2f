using Clarion.Model.Advertisements;
using Clarion.Model.Pools;
using Clarion.Model.Validation;
using Clarion.Primitives.Selectors;

namespace Clarion.Inspection.Findings;

/// <summary>Finds errors in Clarion's configuration objects and pools that have run out of addresses.</summary>
internal static class ConfigurationFindings
{
    public static IEnumerable<Diagnostic> Find(ClusterView cluster)
    {
        var configuration = cluster.Configuration;
        return configuration.Errors.Concat(configuration.Warnings)
            .Concat(FindMisplacedObjects(cluster.Snapshot))
            .Concat(CheckAdvertisements(cluster))
            .Concat(configuration.Pools.Select(pool => CheckPoolExhaustion(cluster, pool)).OfType<Diagnostic>());
    }

    /// <summary>Finds configuration objects in namespaces that Clarion does not watch.</summary>
    public static IEnumerable<Diagnostic> FindMisplacedObjects(ClusterSnapshot snapshot) =>
        snapshot.MisplacedObjects.Select(misplaced => Finding.Create(
            DiagnosticSeverity.Error, misplaced.Key.ToObjectId(misplaced.Kind),
            ValidationReasons.Catalog[ValidationReason.NamespaceNotWatched],
            $"The {misplaced.Kind} is in namespace \"{misplaced.Key.Namespace}\", but Clarion only watches "
                + $"\"{snapshot.Namespace}\""));

    public static List<AdvertisementRule> GetAdvertisements(ClusterView cluster) =>
        [.. cluster.Configuration.L2Rules, .. cluster.Configuration.BgpRules];

    public static ObjectId GetId(AdvertisementRule rule) =>
        new(rule is L2Rule ? "L2Advertisement" : "BGPAdvertisement", rule.Name);

    /// <summary>Finds combinations of pools and advertisements that are valid but rarely intended.</summary>
    private static IEnumerable<Diagnostic> CheckAdvertisements(ClusterView cluster)
    {
        var snapshot = cluster.Snapshot;
        var configuration = cluster.Configuration;
        if (!snapshot.Pools.IsLoaded || !snapshot.L2Advertisements.IsLoaded || !snapshot.LegacyConfigMaps.IsLoaded)
            return [];
        var pools = configuration.Pools.Select(pool => (pool.Name, pool.Labels))
            .Concat(configuration.FrozenPools.Select(pool => (pool.Name, pool.Labels))).ToList();
        var rules = GetAdvertisements(cluster);
        var rulesWithoutNodes = rules.Where(
            rule => snapshot.Nodes.IsLoaded && !cluster.Nodes.Any(node => rule.SelectsNode(node.Labels)));
        var unannouncedPools = pools.Where(pool => !rules.Exists(rule => rule.SelectsPool(pool.Name, pool.Labels)));
        var existingPools = pools.Concat(configuration.StandbyPools.Select(pool => (pool.Name, pool.Definition.Labels)))
            .ToList();
        return rules.SelectMany(rule => FindMissingPools(rule, existingPools))
            .Concat(rulesWithoutNodes.Select(
                rule => Finding.Create(DiagnosticSeverity.Warning, FindingReason.NoNodeSelected, GetId(rule), null)))
            .Concat(unannouncedPools.Select(pool => DescribeUnannouncedPool(cluster, pool.Name)).OfType<Diagnostic>());
    }

    private static Diagnostic? DescribeUnannouncedPool(ClusterView cluster, PoolName name)
    {
        var notice = Finding.Create(
            DiagnosticSeverity.Warning, new ObjectId("IPAddressPool", name.Value),
            ValidationReasons.Catalog[ValidationReason.UnannouncedPool], null);
        return LayoutNotices.Apply(notice, [.. cluster.Configuration.Pools.Where(pool => pool.Name == name)]);
    }

    private static IEnumerable<Diagnostic> FindMissingPools(
        AdvertisementRule rule, List<(PoolName Name, LabelSet Labels)> pools) =>
        from name in rule.Pools
        where !pools.Exists(pool => pool.Name == name)
        let notice = Finding.Create(
            DiagnosticSeverity.Warning, GetId(rule), ValidationReasons.Catalog[ValidationReason.UnknownReference],
            $"spec.ipAddressPools lists \"{name}\", but no such IPAddressPool exists")
        select notice with { Related = new ObjectId("IPAddressPool", name.Value) };

    private static Diagnostic? CheckPoolExhaustion(ClusterView cluster, AddressPool pool)
    {
        if (cluster.FindPoolStatus(pool.Name) is not { PendingServices: 0 } usage)
            return null;
        IpFamily family;
        if (usage is { AssignedIPv4: > 0, AvailableIPv4: 0 })
            family = IpFamily.IPv4;
        else if (usage is { AssignedIPv6: > 0, AvailableIPv6: 0 })
            family = IpFamily.IPv6;
        else
            return null;
        var notice = Finding.Create(
            DiagnosticSeverity.Warning, FindingReason.PoolExhausted, new ObjectId("IPAddressPool", pool.Name.Value),
            $"The pool has no free {family} addresses, so the next Service that needs one will stay pending");
        return LayoutNotices.Apply(notice, pool);
    }
}
