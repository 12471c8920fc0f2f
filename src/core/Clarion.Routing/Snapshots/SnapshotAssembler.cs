using Clarion.Routing.Proxies;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// Assembles a <see cref="RoutingSnapshot"/> from a sequence of changes. All listeners of a route share the same rule
/// objects. Ports, rule lists and dictionaries that a change does not affect keep their identity, so that the proxy can
/// skip them. An instance is not thread-safe.
/// </summary>
public sealed class SnapshotAssembler
{
    /// <summary>Orders routes oldest first, then by NAMESPACE/NAME, as Gateway API requires.</summary>
    internal static readonly Comparer<SnapshotPart> ByAge = Comparer<SnapshotPart>.Create((left, right) =>
    {
        var order = Nullable.Compare(left.Route!.CreatedAt, right.Route!.CreatedAt);
        return order != 0 ? order : string.CompareOrdinal(left.Key.Name, right.Key.Name);
    });

    private readonly Dictionary<PartKey, SnapshotPart> parts = [];
    private readonly Dictionary<PartKey, string> routeErrors = [];
    private readonly Dictionary<ListenerId, ListenerRoutes> routesByListener = [];
    private readonly SortedDictionary<string, GatewayPort[]> portsByGateway = new(StringComparer.Ordinal);
    private readonly HashSet<string> changedGateways = new(StringComparer.Ordinal);
    private readonly ImmutableSortedDictionary<string, IReadOnlyList<string>>.Builder endpoints =
        ImmutableSortedDictionary.CreateBuilder<string, IReadOnlyList<string>>(StringComparer.Ordinal);

    private readonly ImmutableSortedDictionary<string, BackendTlsSettings>.Builder backendTls =
        ImmutableSortedDictionary.CreateBuilder<string, BackendTlsSettings>(StringComparer.Ordinal);

    private readonly ImmutableSortedDictionary<string, TlsCertificate>.Builder certificates =
        ImmutableSortedDictionary.CreateBuilder<string, TlsCertificate>(StringComparer.Ordinal);

    /// <summary>The version after the last change, or an empty string before the first change.</summary>
    public string Version { get; private set; } = "";

    /// <summary>The current parts, as a change that applies to any version.</summary>
    public SnapshotChange FullUpdate => new(null, Version, [.. parts.Values], []);

    /// <summary>The routes that are disabled because they cannot be compiled, once for each Gateway.</summary>
    public IEnumerable<ProxyError> Errors =>
        from entry in routeErrors.OrderBy(entry => entry.Key.Name, StringComparer.Ordinal)
        from gateway in parts[entry.Key].Route!.Listeners.Select(listener => listener.Gateway).Distinct()
        select new ProxyError(gateway, $"Route {entry.Key.Name} is disabled because its {entry.Value}.");

    /// <summary>Applies a change. Returns false and changes nothing if it is a delta from another version.</summary>
    public bool TryApply(SnapshotChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (change.From is not null && change.From != Version)
            return false;
        foreach (var key in change.From is null ? [.. parts.Keys] : change.Removed)
            Remove(key);
        foreach (var part in change.Parts)
        {
            Remove(part.Key);
            Add(part);
        }

        Version = change.To;
        return true;
    }

    /// <summary>Returns the snapshot that the changes so far describe.</summary>
    public RoutingSnapshot Assemble()
    {
        foreach (var gateway in changedGateways)
        {
            if (parts.GetValueOrDefault(new PartKey(PartKind.Gateway, gateway))?.Ports is { } ports)
                portsByGateway[gateway] = [.. ports.Select(AddRules)];
            else
                portsByGateway.Remove(gateway);
        }

        changedGateways.Clear();
        return new RoutingSnapshot([.. portsByGateway.Values.SelectMany(ports => ports)], endpoints.ToImmutable())
        {
            BackendTls = backendTls.ToImmutable(),
            Certificates = certificates.ToImmutable(),
        };
    }

    private void Add(SnapshotPart part)
    {
        parts.Add(part.Key, part);
        var name = part.Key.Name;
        if (part.Ports is not null)
            changedGateways.Add(name);
        if (part.Endpoints is not null)
            endpoints[name] = part.Endpoints;
        if (part.BackendTls is not null)
            backendTls[name] = part.BackendTls;
        if (part.Certificate is not null)
            certificates[name] = part.Certificate;
        if (part.Route is not null && UnusableMatches.FindError(part.Route) is { } error)
        {
            routeErrors.Add(part.Key, error);
            part = part with { Route = UnusableMatches.Disable(part.Route) };
        }

        foreach (var listener in part.Route?.Listeners ?? [])
        {
            if (!routesByListener.TryGetValue(listener, out var routes))
            {
                routes = new ListenerRoutes();
                routesByListener.Add(listener, routes);
            }

            routes.Add(part);
            changedGateways.Add(listener.Gateway);
        }
    }

    private void Remove(PartKey key)
    {
        if (!parts.Remove(key, out var part))
            return;
        if (part.Ports is not null)
            changedGateways.Add(key.Name);
        if (part.Endpoints is not null)
            endpoints.Remove(key.Name);
        if (part.BackendTls is not null)
            backendTls.Remove(key.Name);
        if (part.Certificate is not null)
            certificates.Remove(key.Name);
        routeErrors.Remove(key);
        foreach (var listener in part.Route?.Listeners ?? [])
        {
            var routes = routesByListener[listener];
            routes.Remove(part);
            if (routes.IsEmpty)
                routesByListener.Remove(listener);
            changedGateways.Add(listener.Gateway);
        }
    }

    private GatewayPort AddRules(GatewayPort port) => port with
    {
        Listeners =
        [
            .. port.Listeners.Select(listener =>
                routesByListener.TryGetValue(new ListenerId(port.Gateway, port.Port, listener.Name), out var routes)
                    ? listener.WithRules(routes.Rules, routes.Streams)
                    : listener),
        ],
    };

    /// <summary>The routes of one listener, oldest first.</summary>
    private sealed class ListenerRoutes
    {
        private readonly List<SnapshotPart> routes = [];
        private HttpRule[]? rules;
        private StreamRule[]? streams;

        public bool IsEmpty => routes.Count == 0;

        public HttpRule[] Rules => rules ??= [.. routes.SelectMany(part => part.Route!.Rules)];

        public StreamRule[] Streams => streams ??= [.. routes.SelectMany(part => part.Route!.Streams)];

        public void Add(SnapshotPart part)
        {
            routes.Insert(~routes.BinarySearch(part, ByAge), part);
            Invalidate(part.Route!);
        }

        public void Remove(SnapshotPart part)
        {
            routes.RemoveAt(routes.BinarySearch(part, ByAge));
            Invalidate(part.Route!);
        }

        private void Invalidate(RoutePart route)
        {
            if (route.Rules.Count > 0)
                rules = null;
            if (route.Streams.Count > 0)
                streams = null;
        }
    }
}
