using Clarion.Health.Facts;

namespace Clarion.Health.Layer2;

/// <summary>
/// Decides whether an IPv4 address has clients outside its subnet. The nodes cannot observe the clients, so the
/// decision rests on the Services, the address and the routes.
/// </summary>
internal static class RemoteClients
{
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
        return address.Address is not { Family: IpFamily.IPv4, IsPrivate: true } || cluster.Routers.Any(
            router => router.Family == IpFamily.IPv4 && link.IsOnLink(router));
    }

    private static bool IsRemote(string sourceRange, ReportedInterface link) =>
        Prefix.TryParse(sourceRange.AsSpan().Trim(), out var range) && range.Network.Family == IpFamily.IPv4
        && !(link.IsOnLink(range.Network) && link.IsOnLink(range.Last));
}
