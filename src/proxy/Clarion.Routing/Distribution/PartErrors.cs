using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Distribution;

/// <summary>Attributes unreadable parts to the Gateways, routes and Ingresses whose traffic they affect.</summary>
internal static class PartErrors
{
    public static List<ProxyError> Find(IReadOnlyCollection<SnapshotPart> parts)
    {
        var unreadable = parts.Where(part => part.Unreadable is not null).ToList();

        // The proxy reports the users of a certificate when it fails to load the certificate.
        var byName = unreadable.Where(part => part is not { Policy: null, Endpoints: null, BackendTls: null })
            .ToLookup(part => part.Key.Name);
        var policyBackends = parts.Where(part => part.Policy?.ExternalAuth?.Name is not null)
            .ToLookup(part => part.Key.Name, part => part.Policy!.ExternalAuth!.Name!.Text);
        var userErrors =
            from part in parts
            from use in GetUses(part)
            from name in use.Names.OfType<string>().SelectMany(name => policyBackends[name].Append(name))
            from cause in name == PartGuard.Policy ? [part] : byName[name]
            from subject in use.Subjects
            select new ProxyError(subject, Describe(cause));
        var ownErrors = unreadable.Select(part => new ProxyError(GetSubject(part), Describe(part)));
        return
        [
            .. userErrors.Union(ownErrors).OrderBy(error => error.Subject, StringComparer.Ordinal)
                .ThenBy(error => error.Message, StringComparer.Ordinal),
        ];
    }

    private static string GetSubject(SnapshotPart part) => part.Ports is not null || part.Route is not null
        ? part.Key.Name
        : part.Host?.Gateway ?? ProxyError.GetSubject(part.Key);

    private static string Describe(SnapshotPart part) =>
        $"{part.Key.Kind} {part.Key.Name} has an unknown or invalid setting at {part.Unreadable?.Path}, so the proxy "
        + $"rejects the affected traffic. {part.Unreadable?.Error} Run the same version in proxies and controllers.";

    /// <summary>Returns the names of the policies and backends that a part uses, with the objects that do so.</summary>
    private static IEnumerable<(string[] Subjects, IEnumerable<string?> Names)> GetUses(SnapshotPart part)
    {
        foreach (var port in part.Ports ?? [])
            yield return ([port.Gateway], [.. port.Policies ?? [], .. port.Listeners.SelectMany(GetNames)]);
        if (part.Route is { } route)
        {
            yield return (
                [part.Key.Name, .. route.Listeners.Select(listener => listener.Gateway).Distinct()],
                route.Rules.SelectMany(GetNames).Concat(route.Streams.SelectMany(GetNames)));
        }

        foreach (var listener in new[] { part.Host?.Listener, part.Host?.TlsListener }.OfType<GatewayListener>())
        {
            foreach (var rule in listener.Rules)
                yield return ([part.Host!.Gateway, rule.Route.Text], GetNames(listener).Concat(GetNames(rule)));
        }
    }

    private static IEnumerable<string?> GetNames(GatewayListener listener) =>
        [.. listener.Policies ?? [], .. (listener.AuthServers ?? []).Select(server => server.Name?.Text)];

    private static IEnumerable<string?> GetNames(StreamRule rule) =>
        [.. rule.Policies ?? [], .. rule.Backends.Select(backend => backend.Name?.Text)];

    private static IEnumerable<string?> GetNames(HttpRule rule) =>
    [
        .. rule.Policies ?? [],
        .. rule.Backends.Select(backend => backend.Name?.Text),
        .. rule.Backends.SelectMany(backend => backend.AuthServers ?? []).Concat(rule.AuthServers ?? [])
            .Select(server => server.Name?.Text),
    ];
}
