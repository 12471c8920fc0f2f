using Clarion.Api.Core;
using Clarion.Model.Refusals;
using Clarion.Model.Tracking;

namespace Clarion.Model.Admission;

/// <summary>Who still uses what a write takes away.</summary>
internal static class Dependents
{
    /// <summary>A pool may have thousands of Services, and a message is one line.</summary>
    private const int NamedMax = 3;

    public static IEnumerable<Refusal> OfPool(
        ConfigurationSource pool, Configuration before, Configuration after, IEnumerable<Service> services)
    {
        IEnumerable<IpRange> RangesIn(Configuration configuration) =>
            configuration.Pools.FirstOrDefault(each => each.Name.Value == pool.Name)?.Ranges ?? [];
        var kept = RangesIn(after).ToArray();
        var changed = RangesIn(before).Where(range => !kept.Contains(range)).ToArray();
        // A pool that is refused takes nothing away.
        if (changed.Length == 0 || after.FrozenPools.Any(each => each.Name.Value == pool.Name))
            return [];
        var users = new List<string>();
        foreach (var service in services)
        {
            foreach (var ingress in service.Status.LoadBalancer.Ingress ?? [])
            {
                if (IpAddress.TryParse(ingress.Ip, out var address) && Contains(changed, address)
                    && !Contains(kept, address) && after.PoolOf(address, null) is null)
                    users.Add($"{service.Metadata.Key} ({address})");
            }
        }

        return users.Count == 0 ? []
            : [new(pool, "spec.addresses", RefusalReason.AddressesInUse, $"takes the address of {Name(users)}")];
    }

    public static IEnumerable<Refusal> OfProfile(ConfigurationSource profile, Configuration after)
    {
        var users = after.Peers.Where(peer => peer.BfdProfile == profile.Name)
            .Select(peer => $"BGPPeer '{peer.Name}'").ToList();
        return users.Count == 0 ? []
            : [new(profile, "metadata.name", RefusalReason.ProfileInUse, $"is used by {Name(users)}")];
    }

    private static bool Contains(IpRange[] ranges, IpAddress address)
    {
        foreach (var range in ranges)
        {
            if (range.Contains(address))
                return true;
        }

        return false;
    }

    private static string Name(List<string> users) =>
        string.Join(", ", users.Order(StringComparer.Ordinal).Take(NamedMax))
        + (users.Count > NamedMax ? $" and {users.Count - NamedMax} more" : "");
}
