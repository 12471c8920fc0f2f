using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Views;

/// <summary>An HTTP rule or a stream rule of the snapshot, with a port and a listener that serve it.</summary>
internal sealed record ListenerRule(GatewayPort Port, GatewayListener Listener, IRouteRule Rule)
{
    /// <summary>The further rules whose access controls apply to the request that is explained, or null.</summary>
    public HiddenRules? Hidden { get; init; }

    /// <summary>The route or Ingress.</summary>
    public ObjectId Route => Rule.Route.ToObjectId(Rule switch
    {
        HttpRule { IsGrpc: true } => "GRPCRoute",
        HttpRule => "HTTPRoute",
        _ => $"{Port.Protocol.ToString().ToUpperInvariant()}Route",
    });

    /// <summary>The Gateway or IngressClass.</summary>
    public ObjectId Owner => ServedRule.GetOwner(Port.Gateway);

    /// <inheritdoc cref="ServedRule.Hosts"/>
    public IEnumerable<string> Hosts => Rule.Hostnames
        .Where(hostname => HostnameMatcher.Intersects(Listener.Hostname, hostname))
        .Select(hostname => HostnameMatcher.GetNarrower(Listener.Hostname, hostname))
        .Where(MayServe)
        .Select(hostname => hostname.Length > 0 ? hostname : ServedRule.AnyHost)
        .Distinct();

    public static IEnumerable<ListenerRule> FindAll(RoutingSnapshot snapshot) =>
        from port in snapshot.Ports
        from listener in port.AllListeners.OrderBy(entry => entry.Hostname, StringComparer.Ordinal)
        where IsReachable(port, listener)
        from rule in SnippetResponses.GetReachableRules(listener).Concat<IRouteRule>(listener.Streams ?? [])
        let attached = new ListenerRule(port, listener, rule)
        where attached.Hosts.Any()
        select attached;

    /// <summary>Returns false for the TLS listener of an Ingress's host that has no certificate.</summary>
    public static bool IsReachable(GatewayPort port, GatewayListener listener) =>
        port is not { Protocol: PortProtocol.Tls, Hosts: not null }
        || listener.Certificates is not null
        || listener.IsPassthrough;

    /// <summary>Returns false if multi-tenancy makes the proxies skip the route for the hostname.</summary>
    private bool MayServe(string hostname) => Port is not { Hosts: null, Tenancy: { } tenancy }
        || Route.Namespace == Owner.Namespace
        || tenancy.AllowsAny(Route.Namespace, hostname);
}
