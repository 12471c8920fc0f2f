using Clarion.Commands.Summaries;
using Clarion.Inspection.Findings;
using Clarion.Model.Pools;

namespace Clarion.Commands.Explain;

/// <summary>
/// Builds the <c>clarion explain</c> report for an IP address. The report shows which Services use the address and
/// which pool contains it. If no pool does, the report shows the nearest pools.
/// </summary>
internal static class AddressReport
{
    public static CommandOutcome Create(DryRun dryRun, IpAddress address)
    {
        var holders = dryRun.Services.Where(service => service.Request.AssignedAddresses.Contains(address)).ToList();
        var findings = holders.SelectMany(ServiceFindings.Find).Distinct()
            .Select(finding => dryRun.Snapshot.WithNamespace(finding)).ToList();
        var requesters = dryRun.Services
            .Where(service => !holders.Contains(service))
            .Where(service => service.Request.RequestedAddresses.Contains(address)
                || service.Request.ForeignRequest?.Addresses.Contains(address) == true)
            .Select(service => service.Name.ToString());
        var unmanagedServiceNames = dryRun.UnmanagedServices
            .Where(service => service.Status.LoadBalancer.Ingress?.Any(
                ingress => IpAddress.TryParse(ingress.Ip, out var ingressAddress) && ingressAddress == address) == true)
            .Select(service => service.Metadata.Key.ToString()).ToList();
        var holderNames = holders.Select(service => service.Name.ToString()).ToList();
        var pool = dryRun.Configuration.Pools.FirstOrDefault(pool => pool.Contains(address));
        var frozenPool = dryRun.Configuration.FrozenPools
            .FirstOrDefault(pool => pool.Ranges.Any(range => range.Contains(address)));
        var facts = new List<Fact>
        {
            new Fact("Used by", "services", Cell.FromList(holderNames)),
            new Fact("Requested by", "requestedBy", Cell.FromList(requesters)),
            new Fact("In pool", "pool", CreatePoolCell(dryRun, address, pool, frozenPool)),
        };
        facts.AddRange(IngressClassReport.GetOwnerFacts(holders));
        if (dryRun.Health.Addresses.TryGetValue(address, out var verdict))
        {
            var nodes = verdict.Layer2Nodes.Union(verdict.BgpNodes).Order().Select(node => node.Value);
            facts.Add(new Fact("Announced by", "announcedBy", Cell.FromList(nodes)));
            facts.Add(new Fact("Health", "health", HealthCells.Create(verdict.State)));
        }

        if (dryRun.FindHost(address) is { } host)
            facts.Add(new Fact("Belongs to", "belongsTo", new Cell(host.Host, host.Host) { Tone = Tone.Warning }));
        if (unmanagedServiceNames.Count > 0)
            facts.Add(new Fact("Used by others", "otherServices", Cell.FromList(unmanagedServiceNames)));
        Cell[] advice =
        [
            .. findings.Select(finding => ((Cell)FindingCells.FormatAdvice(finding)).WithTone(Tone.Bad)),
            .. holderNames.Concat(unmanagedServiceNames).Select(name => $"For details, run clarion explain {name}")
                .DefaultIfEmpty(GetAdvice(dryRun, address, pool, frozenPool)),
        ];
        var hasProblem = findings.Exists(finding => finding.IsError);
        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("address", facts) { Title = $"Address {address}" },
                new TextSection("whatToDo", advice) { Title = "What to do" },
                dryRun.CreateNotCheckedSection(holders.Count > 0 ? dryRun.Health.Unchecked : []),
                DryRun.CreateUntestedPathSection(hasProblem || holders.Count == 0)),
            hasProblem);
    }

    private static Cell CreatePoolCell(DryRun dryRun, IpAddress address, AddressPool? pool, FrozenPool? frozenPool)
    {
        if (pool is not null)
        {
            var range = pool.Ranges.First(range => range.Contains(address));
            return new Cell($"{pool.Name} ({PoolsCommand.FormatRange(range)})", pool.Name.Value);
        }

        if (frozenPool is not null)
            return new Cell($"{frozenPool.Name}, which is invalid", frozenPool.Name.Value) { Tone = Tone.Bad };
        return new Cell(
            dryRun.Snapshot.CanComputeAllocation ? $"none{DescribeNearestPools(dryRun, address)}" : "unknown", null);
    }

    private static string DescribeNearestPools(DryRun dryRun, IpAddress address)
    {
        var ranges = dryRun.Configuration.Pools
            .SelectMany(pool => pool.Ranges, (pool, range) => (pool.Name, range.First, range.Last))
            .Where(range => range.First.Family == address.Family).ToList();
        var below = ranges.Where(range => range.Last < address).OrderByDescending(range => range.Last).Take(1)
            .Select(range => $"; pool \"{range.Name}\" ends below it, at {range.Last}");
        var above = ranges.Where(range => range.First > address).OrderBy(range => range.First).Take(1)
            .Select(range => $"; pool \"{range.Name}\" starts above it, at {range.First}");
        return string.Concat(below.Concat(above));
    }

    /// <summary>Returns the advice for an address that no Service uses.</summary>
    private static string GetAdvice(DryRun dryRun, IpAddress address, AddressPool? pool, FrozenPool? frozenPool)
    {
        if (!dryRun.Snapshot.CanComputeAllocation)
            return "Cannot determine whether the address is free, because some resources could not be read.";
        if (dryRun.Allocator.ExplainUnavailable(address) is { } cause)
            return DiagnosticText.Format(cause);
        if (pool is not null)
        {
            return $"The address is free. To request it, annotate a Service with metallb.io/loadBalancerIPs: {address} "
                + $"(and, optionally, metallb.io/address-pool: {pool.Name}).";
        }

        if (frozenPool is null && dryRun.FindHost(address) is { } host)
            return $"{host}, and Clarion does not manage it.";
        return frozenPool is not null
            ? $"Pool \"{frozenPool.Name}\" is invalid and assigns no new addresses. Run clarion warnings for details."
            : "Clarion does not manage this address. To assign it to Services, add it to an IPAddressPool.";
    }
}
