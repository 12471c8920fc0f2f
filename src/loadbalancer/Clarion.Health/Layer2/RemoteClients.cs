using Clarion.Health.Facts;

namespace Clarion.Health.Layer2;

/// <summary>
/// Decides whether an IPv4 address has clients outside its subnet. The nodes cannot observe the clients, so the
/// decision rests on the Services, the address and the routes.
/// </summary>
internal static class RemoteClients
{
    /// <summary>The ranges of RFC 1918 and RFC 6598, which isolated networks use.</summary>
    private static readonly ImmutableArray<Prefix> PrivateRanges =
    [
        Prefix.Create(IpAddress.ParseOrThrow("10.0.0.0"), 8),
        Prefix.Create(IpAddress.ParseOrThrow("100.64.0.0"), 10),
        Prefix.Create(IpAddress.ParseOrThrow("172.16.0.0"), 12),
        Prefix.Create(IpAddress.ParseOrThrow("192.168.0.0"), 16),
    ];

    /// <summary>
    /// Returns whether the source ranges admit other subnets or, without source ranges, whether the IP is public or its
    /// subnet has a router.
    /// </summary>
    /// <param name="link">The interface that is in the IP's subnet.</param>
    public static bool AreExpected(AddressFacts address, ReportedInterface link, ObservedCluster cluster)
    {
        var sourceRanges = address.Services.Select(service => service.Resource.Spec.LoadBalancerSourceRanges ?? [])
            .ToList();
        if (sourceRanges.SelectMany(ranges => ranges).Any(range => IsRemote(range, link)))
            return true;
        if (sourceRanges.TrueForAll(ranges => ranges.Count > 0))
            return false;
        return !PrivateRanges.Any(range => range.Contains(address.Address)) || cluster.Routers.Any(
            router => router.Family == IpFamily.IPv4 && link.IsOnLink(router));
    }

    private static bool IsRemote(string sourceRange, ReportedInterface link) =>
        Prefix.TryParse(sourceRange.AsSpan().Trim(), out var range) && range.Network.Family == IpFamily.IPv4
        && !(link.IsOnLink(range.Network) && link.IsOnLink(range.Last));
}
