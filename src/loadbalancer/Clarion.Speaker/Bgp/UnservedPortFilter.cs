using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Routes;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Implements <c>--drop-unserved</c>. It installs unreachable routes for the advertised prefixes, so that packets that
/// match no kube-proxy Service are rejected instead of being forwarded back to the router.
/// </summary>
internal sealed class UnservedPortFilter(ILogger logger)
{
    /// <summary>
    /// How often the routes are reapplied. This is necessary because systemd-networkd removes rules and routes that it
    /// did not create.
    /// </summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromSeconds(30);

    private LinuxFailure lastLoggedFailure;

    /// <summary>The time when <see cref="Apply"/> must run again even if nothing has changed.</summary>
    public Instant? NextResync { get; private set; }

    /// <summary>Updates the unreachable routes to match the advertised prefixes.</summary>
    /// <param name="advertisedPrefixes">
    /// The prefixes that this node advertises. An empty sequence removes all routes.
    /// </param>
    public void Apply(IEnumerable<Prefix> advertisedPrefixes, Instant now)
    {
        NextResync = now + ResyncInterval;
        var subnets = KernelAddressTable.Read().Select(entry => entry.Subnet)
            .Where(subnet => subnet.Length < subnet.Network.BitCount).ToList();
        // Skip prefixes on directly connected subnets. Packets to those subnets are not sent back to a router, and pods
        // may need to reach hosts there.
        var routedPrefixes = advertisedPrefixes.Distinct().Where(prefix => !subnets.Exists(
            subnet => subnet.Contains(prefix.Network) || prefix.Contains(subnet.Network)));
        if (!UnreachableRoutes.TrySet(routedPrefixes.ToHashSet(), out var failure) && failure != lastLoggedFailure)
        {
            lastLoggedFailure = failure;
            Log.DropUnservedFailed(logger, failure);
        }
    }
}
