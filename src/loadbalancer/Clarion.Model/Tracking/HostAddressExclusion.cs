using Clarion.Model.Hosts;
using Clarion.Model.Legacy;
using Clarion.Model.Pools;
using Clarion.Model.Validation;

namespace Clarion.Model.Tracking;

/// <summary>
/// Finds the addresses of nodes and the API server in pools. A pool that must exclude one gets a warning.
/// </summary>
internal static class HostAddressExclusion
{
    /// <summary>
    /// Returns the host addresses that are in a pool, so that changes to other hosts do not change the configuration.
    /// While a pool is frozen, returns all host addresses, because the pool may contain any of them.
    /// </summary>
    public static ImmutableArray<HostAddress> FindInPools(
        Configuration configuration, ImmutableArray<HostAddress> hosts) =>
        configuration.FrozenPools.IsEmpty
            ? hosts.RemoveAll(host => !configuration.Pools.Any(pool => pool.Contains(host.Address)))
            : hosts;

    /// <summary>
    /// Returns a copy of the configuration with the host addresses and a warning for each affected pool.
    /// </summary>
    /// <param name="hosts">The result of <see cref="FindInPools"/>.</param>
    /// <param name="legacyName">
    /// The name of the ConfigMap that defines the pools, or null if they are IPAddressPool objects.
    /// </param>
    public static Configuration Apply(
        Configuration configuration, ImmutableArray<HostAddress> hosts, string? legacyName)
    {
        var result = configuration with { HostAddresses = hosts };
        if (hosts.IsEmpty)
            return result;

        var warnings =
            from pool in configuration.Pools
            let poolHosts = result.GetHostAddresses(pool).RemoveAll(host => !host.IsProtectedIn(pool))
            where !poolHosts.IsEmpty
            let warning = CreateWarning(pool, poolHosts, legacyName)
            select legacyName is null ? LayoutNotices.Apply(warning, pool) : warning;
        return result with { Warnings = [.. configuration.Warnings, .. warnings.OfType<Diagnostic>()] };
    }

    private static Diagnostic CreateWarning(
        AddressPool pool, ImmutableArray<HostAddress> hosts, string? legacyName)
    {
        var pronoun = hosts.Length == 1 ? "it" : "them";
        return ValidationReason.ContainsHostAddress.ToWarning(
            legacyName is null
                ? new ObjectId("IPAddressPool", pool.Name.Value)
                : new ObjectId("ConfigMap", legacyName),
            legacyName is null ? "spec.addresses" : $"data.{LegacyDocument.DataKey}",
            $"{HostAddress.Describe(hosts)}, so Clarion never assigns {pronoun}",
            $"Remove {pronoun} from pool \"{pool.Name}\". {HostAddress.HowToAllow}");
    }
}
