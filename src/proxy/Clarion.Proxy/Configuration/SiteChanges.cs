using System.Text.Json;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Configuration;

/// <summary>
/// Finds the sites whose configuration or endpoints differ between two snapshots. A stream route counts as a site that
/// has the name of the route.
/// </summary>
internal static class SiteChanges
{
    /// <summary>Returns those of the given sites that have changed or were removed.</summary>
    public static HashSet<string> Find(RoutingSnapshot before, RoutingSnapshot after, HashSet<string> sites)
    {
        var oldParts = GetParts(before, sites);
        var newParts = GetParts(after, sites);

        // Most parts keep their identity. The others contain lists, so their Equals method does not compare values.
        var texts = new Dictionary<object, string>(ReferenceEqualityComparer.Instance);
        string GetText(object part) => texts.TryGetValue(part, out var text) ? text : texts[part] = Serialize(part);
        var comparer = EqualityComparer<object>.Create(
            (left, right) => ReferenceEquals(left, right) || GetText(left!) == GetText(right!));
        return
        [
            .. sites.Where(site => !newParts.Contains(site) || !oldParts[site].SequenceEqual(newParts[site], comparer)),
        ];
    }

    /// <summary>Returns the parts of a snapshot on which the requests of each site depend.</summary>
    private static ILookup<string, object> GetParts(RoutingSnapshot snapshot, HashSet<string> sites) => (
        from port in snapshot.Ports.OrderBy(port => port.ProxyPort)
        from listener in port.AllListeners
        from entry in GetRules(listener).Where(entry => sites.Contains(entry.Site))
        from part in GetParts(snapshot, port, listener, entry.Rule).OfType<object>()
        select (entry.Site, Part: part)).ToLookup(entry => entry.Site, entry => entry.Part);

    /// <summary>A listener's authorization server also receives the requests that match no rule.</summary>
    private static IEnumerable<(string Site, IRouteRule? Rule)> GetRules(GatewayListener listener)
    {
        if (listener.AuthServers is not null)
            yield return (SiteNames.Find(listener, rule: null, host: ""), null);
        foreach (var rule in listener.Rules)
        {
            foreach (var site in SiteNames.FindAll(listener, rule.Hostnames))
                yield return (site, rule);
        }

        foreach (var rule in listener.Streams ?? [])
            yield return (rule.Route.Text, rule);
    }

    private static object?[] GetParts(
        RoutingSnapshot snapshot, GatewayPort port, GatewayListener listener, IRouteRule? rule)
    {
        string[] policyNames = [.. port.Policies ?? [], .. listener.Policies ?? [], .. rule?.Policies ?? []];
        var policies = policyNames.Select(name => snapshot.Policies.GetValueOrDefault(name)).ToList();
        var httpRule = rule as HttpRule;
        WeightedBackend?[] backends = [.. rule?.Backends ?? [], httpRule?.FallbackBackend];
        AuthServer?[] authServers =
        [
            .. listener.AuthServers ?? [], .. httpRule?.AuthServers ?? [],
            .. backends.SelectMany(backend => backend?.AuthServers ?? []),
            .. policies.Select(policy => policy?.ExternalAuth),
        ];
        var backendParts = backends.Select(backend => backend?.Name).Concat(authServers.Select(server => server?.Name))
            .OfType<BackendId>().SelectMany(name => GetBackendParts(snapshot, port, name));
        return [port, listener, rule, .. policies, .. backendParts];
    }

    private static object?[] GetBackendParts(RoutingSnapshot snapshot, GatewayPort port, BackendId backend)
    {
        var endpoints = snapshot.Endpoints.GetValueOrDefault(backend.Text);
        if (snapshot.BackendTls.GetValueOrDefault(backend.Text) is not { } tls)
            return [endpoints];
        var certificate = tls.ClientCertificate ?? port.BackendClientCertificate;
        return [endpoints, tls, snapshot.Certificates.GetValueOrDefault(certificate ?? "")?.Chain];
    }

    /// <summary>Leaves out the other sites of a port or listener, and the addresses that the cluster assigns.</summary>
    private static string Serialize(object part)
    {
        part = part switch
        {
            GatewayPort port => port with { Listeners = [], Addresses = null, ApiServerEndpoints = null },
            GatewayListener listener => listener with { Rules = [], Streams = null },
            IReadOnlyList<string> endpoints => string.Join(' ', endpoints.Order(StringComparer.Ordinal)),
            _ => part,
        };
        return part as string ?? JsonSerializer.Serialize(part, part.GetType(), SnapshotJson.Default);
    }
}
