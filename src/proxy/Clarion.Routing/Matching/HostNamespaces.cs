using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>Finds the namespaces that serve the same hosts as a route.</summary>
public static class HostNamespaces
{
    /// <summary>Returns the sorted namespaces for each host of a route. All hosts are written as <c>*</c>.</summary>
    /// <param name="route">The value of <see cref="HttpRule.Route"/>.</param>
    public static ILookup<string, string> Find(RoutingSnapshot snapshot, string route)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var entries =
            from port in snapshot.Ports
            where port.Protocol is PortProtocol.Http or PortProtocol.Tls
            from listener in port.Listeners
            let uses = GetUses(listener).Distinct().ToList()
            from own in uses
            where own.Route == route
            from other in uses
            where HostnameMatcher.Covers(other.Host, own.Host) && new TenantFilter(port, own.Host).Admits(other.Route)
            select (Host: own.Host.Length == 0 ? "*" : own.Host, Namespace: other.Route.Split('/')[0]);
        return entries.Distinct().Order().ToLookup(entry => entry.Host, entry => entry.Namespace);
    }

    private static IEnumerable<(string Route, string Host)> GetUses(GatewayListener listener) =>
        from rule in listener.Rules.Concat<IRouteRule>(listener.Streams ?? [])
        from hostname in rule.Hostnames
        where HostnameMatcher.Intersects(listener.Hostname, hostname)
        select (rule.Route, HostnameMatcher.GetNarrower(listener.Hostname, hostname));
}
