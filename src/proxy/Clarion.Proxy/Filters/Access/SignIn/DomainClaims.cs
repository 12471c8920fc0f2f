using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Finds the claims that the sites of a session domain name. A shared session needs all of them, because a script's
/// request to a sibling host cannot renew it. The first flow of each snapshot computes them. It is thread-safe.
/// </summary>
internal static class DomainClaims
{
    /// <summary>The limit on the claims. A site that names a further one renews the session.</summary>
    private const int MaxClaims = 16;

    private static readonly ConditionalWeakTable<ServedSnapshot, ConcurrentDictionary<string, string[]>> Cache = [];

    /// <summary>Returns the claims in addition to the standard ones, or none for a host outside the domain.</summary>
    public static string[] Find(Exchange exchange, IdentityProvider provider)
    {
        if (!provider.IsInSessionDomain(exchange.RoutableRequest.Host))
            return [];
        var snapshot = exchange.Route.Snapshot;
        return Cache.GetOrAdd(snapshot, _ => []).GetOrAdd(provider.Name, _ => Collect(snapshot, provider));
    }

    private static string[] Collect(ServedSnapshot snapshot, IdentityProvider provider)
    {
        // Most sign-ins name only standard claims, and their rules need not be examined.
        var policies = snapshot.Policies
            .Where(entry => entry.Value.SignIn is { } signIn && UserSession.GetExtraClaims([signIn]).Length > 0)
            .Select(entry => entry.Key).ToHashSet();
        if (policies.Count == 0)
            return [];
        var signIns =
            from key in snapshot.ProxyPorts
            let port = snapshot.FindPort(key.Port, key.IsUdp)!.Value.Port
            from listener in port.AllListeners
            from rule in listener.Rules
            where (port.Policies ?? []).Concat(listener.Policies ?? []).Concat(rule.Policies ?? [])
                    .Any(policies.Contains)
                && SiteNames.FindAll(listener, rule.Hostnames).Any(site => provider.IsInSessionDomain(site))
            from signIn in snapshot.GetPolicy(port, listener, rule.Policies).SignIns
            where signIn.ProviderName == provider.Name
            select signIn.Rule;
        return [.. UserSession.GetExtraClaims(signIns).Order(StringComparer.Ordinal).Take(MaxClaims)];
    }
}
