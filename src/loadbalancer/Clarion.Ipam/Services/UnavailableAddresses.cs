using Clarion.Ipam.Addresses;
using Clarion.Ipam.Pools;
using Clarion.Model.Hosts;

namespace Clarion.Ipam.Services;

/// <summary>Explains why addresses of a pool are unavailable although no managed Service holds them.</summary>
internal sealed class UnavailableAddresses(AddressTable addresses)
{
    /// <summary>The maximum number of addresses per cause. A longer list would be truncated in an Event.</summary>
    private const int MaxListedAddresses = 3;

    /// <summary>Lists the unavailable addresses of some IP families. Returns null if there are none.</summary>
    public string? Describe(PoolState pool, ImmutableArray<IpFamily> families)
    {
        var otherUses = GetOtherUses(pool, families).Take(MaxListedAddresses + 1).ToList();
        var parts = otherUses.ConvertAll(address => addresses.FindOtherUse(address)!.Value.Describe(address));
        if (parts.Count > MaxListedAddresses)
            parts[^1] = "other Services use more addresses";
        if (GetProtectedHosts(pool, families) is { IsEmpty: false } hosts)
            parts.Add(HostAddress.Describe(hosts));
        if (pool.HasAvoidedAddresses && families.Contains(IpFamily.IPv4))
            parts.Add("avoidBuggyIPs excludes addresses that end in .0 or .255");
        return parts.Count > 0 ? string.Join("; ", parts) : null;
    }

    /// <summary>Returns the fix for a full pool, or null if the remedy of the catalog fits.</summary>
    public string? FindFix(PoolState pool, ImmutableArray<IpFamily> families)
    {
        if (GetOtherUses(pool, families).Select(addresses.FindOtherUse).FirstOrDefault() is { } use)
            return $"{use.Fix} Alternatively, add addresses to the pool.";
        return GetProtectedHosts(pool, families).IsEmpty
            ? null
            : $"Add addresses to the pool. {HostAddress.HowToAllow}";
    }

    private static IEnumerable<IpAddress> GetOtherUses(PoolState pool, ImmutableArray<IpFamily> families) =>
        pool.OtherUses.Where(address => families.Contains(address.Family) && pool.IsAssignable(address));

    private static ImmutableArray<HostAddress> GetProtectedHosts(PoolState pool, ImmutableArray<IpFamily> families) =>
        pool.ProtectedHosts.RemoveAll(host => !families.Contains(host.Address.Family));
}
