using Clarion.Health.Facts;

namespace Clarion.Health.Addresses;

/// <summary>Checks the IPs that Services have or request.</summary>
internal sealed class AddressRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckService(ObservedService service, ObservedCluster cluster)
    {
        if (CheckMissingFamily(service, cluster) is { } finding)
            yield return finding;
    }

    /// <summary>Reports a dual-stack Service that has only one IP. The second must come from the same pool.</summary>
    private static HealthFinding? CheckMissingFamily(ObservedService service, ObservedCluster cluster)
    {
        if (service.Request is not { AssignedAddresses: [var address], Families.Length: 2 }
            || cluster.Configuration.Pools.FirstOrDefault(pool => pool.Contains(address)) is not { } pool)
            return null;
        var family = service.Request.Families.First(family => family != address.Family);
        var quantifier = pool.Ranges.Any(range => range.Family == family) ? "no free" : "no";
        return AddressHealthReason.FamilyMissing.ToFinding(Impact.Notice, CauseRank.Allocation,
            $"The Service has no {family} address because pool \"{pool.Name}\" has {quantifier} {family} addresses");
    }
}
