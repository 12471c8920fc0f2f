using Clarion.Routing.Collections;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Distribution;

/// <summary>
/// Assembles a <see cref="RoutingSnapshot"/> from a sequence of changes. All listeners of a route share the same rule
/// objects. Ports, rule lists and dictionaries that a change does not affect keep their identity, so that the proxy can
/// skip them. An instance is not thread-safe.
/// </summary>
public sealed class SnapshotAssembler
{
    private readonly Dictionary<PartKey, SnapshotPart> parts = [];
    private readonly HashSet<PartKey> unreadableKeys = [];
    private readonly Dictionary<ListenerId, ListenerRoutes> routesByListener = [];
    private readonly Dictionary<string, ClassHosts> hostsByGateway = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, GatewayPort[]> portsByGateway = new(StringComparer.Ordinal);
    private readonly HashSet<string> changedGateways = new(StringComparer.Ordinal);
    private readonly TrieBuilder<IReadOnlyList<string>> endpoints = new();
    private readonly TrieBuilder<BackendTlsSettings> backendTls = new();
    private readonly TrieBuilder<TlsCertificate> certificates = new();
    private readonly TrieBuilder<ProxyPolicy> policies = new();
    private List<ProxyError>? errors;

    /// <summary>The version after the last change, or an empty string before the first change.</summary>
    public string Version { get; private set; } = "";

    public int PartCount => parts.Count;

    /// <summary>The current parts, as a change that applies to any version.</summary>
    public SnapshotChange FullUpdate => new(null, Version, [.. parts.Values], []);

    /// <summary>The errors of the unreadable parts. If there are any, all parts are searched for users.</summary>
    public IEnumerable<ProxyError> Errors => unreadableKeys.Count == 0 ? [] : errors ??= PartErrors.Find(parts.Values);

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

        errors = null;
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
            else if (portsByGateway.Remove(gateway) && hostsByGateway.GetValueOrDefault(gateway)?.IsEmpty == true)
                hostsByGateway.Remove(gateway);
        }

        changedGateways.Clear();
        return new RoutingSnapshot([.. portsByGateway.Values.SelectMany(ports => ports)], endpoints.Build())
        {
            BackendTls = backendTls.Build(),
            Certificates = certificates.Build(),
            Policies = policies.Build(),
        };
    }

    private void Add(SnapshotPart part)
    {
        parts.Add(part.Key, part);
        if (part.Unreadable is not null)
            unreadableKeys.Add(part.Key);
        var name = part.Key.Name;
        if (part.Ports is not null)
            changedGateways.Add(name);
        if (part.Endpoints is not null)
            endpoints[name] = part.Endpoints;
        if (part.BackendTls is not null)
            backendTls[name] = part.BackendTls;
        if (part.Certificate is not null)
            certificates[name] = part.Certificate;
        if (part.Policy is not null)
            policies[name] = part.Policy;
        if (part.Host is not null)
            AddHost(part.Host);
        if (part.Route is not null)
            AddRoute(part.Key, part.Route);
    }

    /// <summary>Indexes the rules of a host once, because every port and the health checks need that index.</summary>
    private void AddHost(HostPart host)
    {
        var cleartext = IndexRules(host.Listener);
        SetHost(host, cleartext, host.TlsListener is null ? cleartext : IndexRules(host.TlsListener));

        static GatewayListener IndexRules(GatewayListener listener) =>
            listener with { Rules = RuleList<HttpRule>.Create(listener.Rules) };
    }

    /// <summary>Sets the listeners of a host, or removes the host if they are null.</summary>
    private void SetHost(HostPart host, GatewayListener? cleartextListener, GatewayListener? tlsListener)
    {
        if (!hostsByGateway.TryGetValue(host.Gateway, out var hosts))
        {
            hosts = new ClassHosts();
            hostsByGateway.Add(host.Gateway, hosts);
        }

        hosts.Cleartext[host.Listener.Hostname] = cleartextListener;
        hosts.Tls[host.Listener.Hostname] = tlsListener;
        changedGateways.Add(host.Gateway);
    }

    private void AddRoute(PartKey key, RoutePart route)
    {
        var rules = RuleList<HttpRule>.Rank(route.Rules, route.CreatedAt, key.Name);
        var streams = RuleList<StreamRule>.Rank(route.Streams, route.CreatedAt, key.Name);
        foreach (var listener in route.Listeners)
        {
            if (!routesByListener.TryGetValue(listener, out var routes))
            {
                routes = new ListenerRoutes();
                routesByListener.Add(listener, routes);
            }

            routes.Rules.Add(rules);
            routes.Streams.Add(streams);
            routes.PartCount++;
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
            endpoints[key.Name] = null;
        if (part.BackendTls is not null)
            backendTls[key.Name] = null;
        if (part.Certificate is not null)
            certificates[key.Name] = null;
        if (part.Policy is not null)
            policies[key.Name] = null;
        if (part.Host is not null)
            SetHost(part.Host, null, null);
        unreadableKeys.Remove(key);
        foreach (var listener in part.Route?.Listeners ?? [])
        {
            var routes = routesByListener[listener];
            routes.Rules.Remove(key.Name, part.Route!.Rules);
            routes.Streams.Remove(key.Name, part.Route.Streams);
            routes.PartCount--;
            if (routes.PartCount == 0)
                routesByListener.Remove(listener);
            changedGateways.Add(listener.Gateway);
        }
    }

    private GatewayPort AddRules(GatewayPort port) => port with
    {
        Hosts = hostsByGateway.GetValueOrDefault(port.Gateway)?.Build(port.Protocol),
        Listeners =
        [
            .. port.Listeners.Select(listener =>
                routesByListener.TryGetValue(new ListenerId(port.Gateway, port.Port, listener.Name), out var routes)
                    ? listener.WithRules(routes.Rules.Build(), routes.Streams.Build())
                    : listener),
        ],
    };

    /// <summary>The listeners of one IngressClass by hostname.</summary>
    private sealed class ClassHosts
    {
        public TrieBuilder<GatewayListener> Cleartext { get; } = new();

        public TrieBuilder<GatewayListener> Tls { get; } = new();

        public bool IsEmpty => Tls.Build().Count == 0;

        public TrieDictionary<GatewayListener>? Build(PortProtocol protocol) => protocol switch
        {
            PortProtocol.Http => Cleartext.Build(),
            PortProtocol.Tls => Tls.Build(),
            _ => null,
        };
    }

    /// <summary>The routes of one listener.</summary>
    private sealed class ListenerRoutes
    {
        public int PartCount { get; set; }

        public RuleListBuilder<HttpRule> Rules { get; } = new();

        public RuleListBuilder<StreamRule> Streams { get; } = new();
    }

    private sealed class RuleListBuilder<T>
        where T : IRouteRule
    {
        private readonly TrieBuilder<RankedRule<T>[]> routes = new();
        private RuleList<T>? list = RuleList<T>.Empty;

        public RuleList<T> Build() => list ??= new RuleList<T>(routes.Build());

        /// <param name="rulesByRoute">The result of <see cref="RuleList{T}.Rank"/>.</param>
        public void Add(RankedRule<T>[][] rulesByRoute)
        {
            foreach (var rules in rulesByRoute)
            {
                // Routes of different kinds can have the same name.
                var route = rules[0].Rule.Route.Text;
                routes[route] = routes[route] is { } others ? [.. others, .. rules] : rules;
                list = null;
            }
        }

        public void Remove(string part, IReadOnlyList<T> rules)
        {
            foreach (var route in rules.Select(rule => rule.Route.Text).Distinct())
            {
                var others = Array.FindAll(routes[route]!, ranked => ranked.Part != part);
                routes[route] = others.Length > 0 ? others : null;
                list = null;
            }
        }
    }
}
