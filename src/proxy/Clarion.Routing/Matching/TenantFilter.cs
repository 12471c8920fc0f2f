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
    private readonly string gateway = port.Gateway;

    /// <param name="name">
    /// The name of a route or listener. It starts with NAMESPACE/, except for the Gateway's own listeners.
    /// </param>
    public bool Admits(string name)
    {
        if (namespaces is null)
            return true;
        var ns = GetNamespace(name);
        if (ns.IsEmpty || ns.SequenceEqual(GetNamespace(gateway)))
            return true;
        for (var i = 0; i < namespaces.Count; i++)
        {
            if (ns.SequenceEqual(namespaces[i]))
                return true;
        }

        return false;
    }

    private static ReadOnlySpan<char> GetNamespace(ReadOnlySpan<char> name) => name[..Math.Max(name.IndexOf('/'), 0)];
}
