using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Checks the credentials and the protocol upgrade of a request in flight against new policies, as a part of
/// <see cref="AccessReview"/>.
/// </summary>
internal static class PolicyReview
{
    /// <param name="original">The policies that the request started with.</param>
    /// <param name="filterServers">The servers of its rule's filters, which a hidden rule can require too.</param>
    /// <param name="current">The policies that apply to the request now.</param>
    /// <param name="port">The port as it is now.</param>
    public static bool IsAuthenticated(
        Exchange exchange, EffectivePolicy original, IEnumerable<AuthServer> filterServers, EffectivePolicy current,
        GatewayPort port)
    {
        // A request that has yet to pass a group is reviewed again before it is forwarded.
        var verified = exchange.Authentication;
        if (BoundLogin.GetGroups(original.Logins).Count() > (verified?.AcceptedAlternatives.Length ?? 0))
            return true;
        var passed = original.Logins.Where(login => verified?.HasBypassed(login) != true
            && !LoginSkips.Applies(exchange, exchange.Route.Port, login.Rule.Skip)).ToList();
        passed.AddRange(filterServers.Select(server => new BoundLogin(exchange.Owner, server)));
        return BoundLogin.GetRequirements(current.Logins).All(logins => logins.Any(IsSatisfied));

        bool IsSatisfied(BoundLogin login) => LoginSkips.Applies(exchange, port, login.Rule.Skip)
            || Logins.Get(login).IsStillAccepted(
                verified, login, passed.FindAll(other => other.Rule.Kind == login.Rule.Kind));
    }

    /// <summary>Returns false if a change excludes all clients or the protocol of an upgrade.</summary>
    /// <param name="upgrade">The upgrade, or null for an ordinary request, which is allowed to finish.</param>
    /// <param name="original">The policies that the request started with.</param>
    /// <param name="current">The policies that apply to the request now.</param>
    public static bool AllowsUpgrade(ProtocolUpgrade? upgrade, EffectivePolicy original, EffectivePolicy current)
    {
        if (upgrade is null)
            return true;
        var closesRule = current.Protection.IsClosed && !original.Protection.IsClosed;
        return !closesRule && !upgrade.IsRevoked(
            original.Find(policy => policy.Upstream?.AllowedUpgrades),
            current.Find(policy => policy.Upstream?.AllowedUpgrades));
    }
}
