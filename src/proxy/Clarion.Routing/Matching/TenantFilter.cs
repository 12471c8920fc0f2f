using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Decides which routes and listeners of a Gateway take part in the routing of one host: those of the Gateway's
/// namespace, and those of the namespaces to which the host is assigned. The default value admits all of them.
/// </summary>
internal readonly struct TenantFilter(GatewayPort port, ReadOnlySpan<char> host)
{
    // The rules of an Ingress host are merged, so the route table admits or skips their listener as a whole.
    private readonly IReadOnlyList<string>? namespaces = port.Hosts is null ? port.Tenancy?.FindNamespaces(host) : null;
    private readonly QualifiedName gateway = new(port.Gateway);

    public bool Admits(RouteId route) => namespaces is null || Admits(route.Namespace, namespaces);

    /// <param name="listener">A listener, whose name has a namespace only if it belongs to a ListenerSet.</param>
    public bool Admits(GatewayListener listener) =>
        namespaces is null || Admits(new QualifiedName(listener.Name).Namespace, namespaces);

    private bool Admits(ReadOnlySpan<char> ns, IReadOnlyList<string> assigned)
    {
        if (ns.IsEmpty || ns.SequenceEqual(gateway.Namespace))
            return true;
        for (var i = 0; i < assigned.Count; i++)
        {
            if (ns.SequenceEqual(assigned[i]))
                return true;
        }

        return false;
    }
}
