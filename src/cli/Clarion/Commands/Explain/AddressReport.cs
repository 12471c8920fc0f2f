using Clarion.Api.Core;
using Clarion.Commands.Summaries;
using Clarion.Inspection.Findings;
using Clarion.Model.Hosts;
using Clarion.Model.Pools;

namespace Clarion.Commands.Explain;

/// <summary>
/// Builds the <c>clarion explain</c> report for an IP address. The report shows which Services use the address and
/// which pool contains it. If no pool does, the report shows the nearest pools.
/// </summary>
internal static class AddressReport
{
    public static CommandOutcome Create(ClusterView cluster, IpAddress address)
    {
        var holders = cluster.Services.Where(service => service.Request.AssignedAddresses.Contains(address)).ToList();
        var findings = holders.SelectMany(ServiceFindings.Find).Distinct()
            .Select(finding => cluster.Snapshot.WithNamespace(finding)).ToList();
        var requesters = cluster.Services
            .Where(service => !holders.Contains(service))
            .Where(service => service.Request.RequestedAddresses.Contains(address)
                || service.Request.ForeignRequest?.Addresses.Contains(address) == true)
            .Select(service => service.Name.ToString());
        var otherUsers = cluster.UnmanagedServices.Where(service => IsInStatus(service, address)).Concat(
            cluster.Snapshot.Services.Items.Concat(cluster.Snapshot.OtherServices.Items).Where(
                service => IpAddress.ParseDistinct(service.Spec.ExternalIPs ?? []).Contains(address)));
        var otherNames = otherUsers.Select(service => service.Metadata.Key.ToString()).Distinct().ToList();
        var holderNames = holders.Select(service => service.Name.ToString()).ToList();
        var pool = cluster.Configuration.Pools.FirstOrDefault(pool => pool.Contains(address));
        var frozenPool = cluster.Configuration.FrozenPools
            .FirstOrDefault(pool => pool.Ranges.Any(range => range.Contains(address)));
        var facts = new List<Fact>
        {
            new Fact("Used by", "services", Cell.FromList(holderNames)),
            new Fact("Requested by", "requestedBy", Cell.FromList(requesters)),
            new Fact("In pool", "pool", CreatePoolCell(cluster, address, pool, frozenPool)),
        };
        facts.AddRange(IngressClassReport.GetOwnerFacts(holders));
        if (cluster.Health.Addresses.TryGetValue(address, out var verdict))
        {
            var nodes = verdict.Layer2Nodes.Union(verdict.BgpNodes).Order().Select(node => node.Value);
            facts.Add(new Fact("Announced by", "announcedBy", Cell.FromList(nodes)));
            facts.Add(new Fact("Health", "health", HealthCells.Create(verdict.State)));
        }

        if (cluster.FindHost(address) is { } host)
            facts.Add(new Fact("Belongs to", "belongsTo", new Cell(host.Host, host.Host) { Tone = Tone.Warning }));
        if (otherNames.Count > 0)
            facts.Add(new Fact("Used by others", "otherServices", Cell.FromList(otherNames)));
        Cell[] advice =
        [
            .. findings.Select(finding => ((Cell)FindingCells.FormatAdvice(finding)).WithTone(Tone.Bad)),
            .. holderNames.Union(otherNames).Select(name => $"For details, run clarion explain {name}")
                .DefaultIfEmpty(GetAdvice(cluster, address, pool, frozenPool)),
        ];
        var hasProblem = findings.Exists(finding => finding.IsError);
        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("address", facts) { Title = $"Address {address}" },
                new TextSection("whatToDo", advice) { Title = "What to do" },
                cluster.CreateNotCheckedSection(
                    [.. cluster.DescribeMissingController(), .. holders.Count > 0 ? cluster.Health.Unchecked : []]),
                ClusterView.CreateUntestedPathSection(hasProblem || holders.Count == 0)),
            hasProblem);
    }

    private static bool IsInStatus(Service service, IpAddress address) =>
        IpAddress.ParseDistinct((service.Status.LoadBalancer.Ingress ?? []).Select(item => item.Ip ?? ""))
            .Contains(address);

    private static Cell CreatePoolCell(
        ClusterView cluster, IpAddress address, AddressPool? pool, FrozenPool? frozenPool)
    {
        if (pool is not null)
        {
            var range = pool.Ranges.First(range => range.Contains(address));
            return new Cell($"{pool.Name} ({PoolsCommand.FormatRange(range)})", pool.Name.Value);
        }

        if (frozenPool is not null)
            return new Cell($"{frozenPool.Name}, which is invalid", frozenPool.Name.Value) { Tone = Tone.Bad };
        return new Cell(
            cluster.Snapshot.HasServicesAndPools ? $"none{DescribeNearestPools(cluster, address)}" : "unknown", null);
    }

    private static string DescribeNearestPools(ClusterView cluster, IpAddress address)
    {
        var ranges = cluster.Configuration.Pools
            .SelectMany(pool => pool.Ranges, (pool, range) => (pool.Name, range.First, range.Last))
            .Where(range => range.First.Family == address.Family).ToList();
        var below = ranges.Where(range => range.Last < address).OrderByDescending(range => range.Last).Take(1)
            .Select(range => $"; pool \"{range.Name}\" ends below it, at {range.Last}");
        var above = ranges.Where(range => range.First > address).OrderBy(range => range.First).Take(1)
            .Select(range => $"; pool \"{range.Name}\" starts above it, at {range.First}");
        return string.Concat(below.Concat(above));
    }

    /// <summary>Returns the advice for an address that no Service uses.</summary>
    private static string GetAdvice(ClusterView cluster, IpAddress address, AddressPool? pool, FrozenPool? frozenPool)
    {
        if (!cluster.Snapshot.HasServicesAndPools)
            return "Cannot determine whether the address is free, because some resources could not be read.";
        var host = cluster.FindHost(address);
        if (pool is not null && host?.IsProtectedIn(pool) == true)
            return $"{host}, so it is never assigned. {HostAddress.HowToAllow}";
        if (pool?.Avoids(address) == true)
            return $"{address} is excluded by avoidBuggyIPs. To assign it, set that field of the pool to false.";
        if (pool is not null)
        {
            return "No Service has the address. To request it, annotate a Service with metallb.io/loadBalancerIPs: "
                + $"{address} (and, optionally, metallb.io/address-pool: {pool.Name}).";
        }

        if (frozenPool is null && host is not null)
            return $"{host}, and Clarion does not manage it.";
        if (frozenPool is not null && cluster.IsStillActive(frozenPool))
            return $"The last change of pool \"{frozenPool.Name}\" was rejected. Run clarion warnings for details.";
        return frozenPool is not null
            ? $"Pool \"{frozenPool.Name}\" is invalid and assigns no new addresses. Run clarion warnings for details."
            : "Clarion does not manage this address. To assign it to Services, add it to an IPAddressPool.";
    }
}
