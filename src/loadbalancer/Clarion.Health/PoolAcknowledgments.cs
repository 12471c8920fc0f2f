using Clarion.Model.Pools;
using Clarion.Model.Tracking;

namespace Clarion.Health;

/// <summary>Applies <see cref="LayoutNotices"/> to the findings of all rules.</summary>
internal static class PoolAcknowledgments
{
    /// <summary>Returns the finding to show, or null if its pool acknowledges it.</summary>
    /// <param name="addresses">The IPs that the finding concerns. It is empty for a finding of the cluster.</param>
    public static HealthFinding? Apply(
        HealthFinding finding, Configuration configuration, ImmutableArray<IpAddress> addresses)
    {
        if (finding.IsBlocking || !LayoutNotices.Contains(finding.Diagnostic))
            return finding;
        var shown = LayoutNotices.Apply(finding.Diagnostic, FindPools(finding, configuration, addresses));
        return shown is null ? null : finding with { Diagnostic = shown };
    }

    private static ImmutableArray<AddressPool> FindPools(
        HealthFinding finding, Configuration configuration, ImmutableArray<IpAddress> addresses)
    {
        if (finding.Subject.Kind == "IPAddressPool")
            return [.. configuration.Pools.Where(pool => pool.Name.Value == finding.Subject.Name)];
        return addresses.IsEmpty
            ? configuration.Pools
            : [.. configuration.Pools.Where(pool => addresses.Any(pool.Contains))];
    }
}
