using Clarion.Routing.Collections;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Finds the rule for a request on one Gateway port. Only the listener with the most specific matching hostname is
/// considered. Its rules are tried from the most specific route hostname to the least specific.
/// </summary>
public sealed class RouteTable
{
    private readonly GatewayPort port;
    private readonly HostTable<ListenerTable> listeners;

    /// <summary>The value of <see cref="GatewayPort.Hosts"/>.</summary>
    private readonly TrieDictionary<GatewayListener>? hostListeners;

    /// <summary>The tables of <see cref="hostListeners"/>, or null if the port belongs to a Gateway.</summary>
    private readonly HostTable<ListenerTable>? hostTables;

    /// <summary>The protections under the most recent policies, which can change without the table.</summary>
    private RuleProtections? protections;

    /// <param name="previous">The previous table, or null. Its unchanged parts are reused.</param>
    /// <param name="pathTables">The path tables that the ports of a snapshot share, or null for a single port.</param>
    public RouteTable(GatewayPort port, RouteTable? previous = null, PathTableCache? pathTables = null)
    {
        ArgumentNullException.ThrowIfNull(port);
        this.port = port;
        pathTables ??= new PathTableCache();
        listeners = new HostTable<ListenerTable>(port.Listeners.Select(listener =>
        {
            var table = BuildListenerTable(listener, previous?.listeners.GetEntry(listener.Hostname), pathTables);
            return (listener.Hostname, (ListenerTable?)table);
        }));
        hostListeners = port.Hosts;
        if (hostListeners is null)
            return;
        var changedHosts = hostListeners.FindChangedKeys(
            previous?.hostListeners ?? new TrieDictionary<GatewayListener>());
        hostTables = new HostTable<ListenerTable>(
            from host in changedHosts
            let listener = hostListeners.Find(host)
            select (host, listener is null ? null : BuildListenerTable(listener, null, pathTables)),
            previous?.hostTables);
    }

    /// <summary>Returns the listener for a host, or null if there is none.</summary>
    public GatewayListener? FindListener(ReadOnlySpan<char> host) => FindListenerTable(host)?.Listener;

    /// <summary>Returns the rules that a route has on the listener for a host.</summary>
    /// <param name="route">The ID, which an HTTPRoute and a GRPCRoute can share.</param>
    public IEnumerable<HttpRule> FindRouteRules(ReadOnlySpan<char> host, RouteId route) =>
        FindRouteListener(host, route)?.Rules.FindByRoute(route) ?? [];

    /// <summary>
    /// Returns the rule that applies to an open TLS, TCP or UDP connection: the rule of its route, or the rule that now
    /// serves its host if the route was removed. Returns null if there is neither.
    /// </summary>
    /// <param name="route">The route that accepted the connection.</param>
    public StreamRule? FindRouteStream(ReadOnlySpan<char> host, RouteId route) =>
        FindRouteListener(host, route)?.StreamRules.FindByRoute(route).FirstOrDefault() ?? FindStream(host);

    /// <summary>Finds the rule for a request, without checking whether the request can be forwarded.</summary>
    /// <param name="meter">The limit for the work, or null for no limit.</param>
    /// <returns>The matching rule, or null if there is none or the meter is exhausted.</returns>
    public HttpRule? Find(CanonicalRequest request, MatchMeter? meter = null)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (FindListenerTable(request.Host, meter) is not { } table)
            return null;
        meter ??= new MatchMeter(long.MaxValue);
        request = request.ForListener(table.Listener);
        var context = new MatchContext(request, table.Hosts, meter, new TenantFilter(port, request.Host));
        return context.Search(request.Path).Match?.Rule;
    }

    /// <summary>Finds the rule for a request, and the spelling of the path that its backend may receive.</summary>
    /// <param name="policies">The value of <see cref="RoutingSnapshot.Policies"/>.</param>
    /// <param name="meter">The limit for the work.</param>
    public RouteSelection Select(
        CanonicalRequest request, IReadOnlyDictionary<string, ProxyPolicy> policies, MatchMeter meter)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(meter);
        if (FindListenerTable(request.Host, meter) is not { } table)
            return default;
        var original = request.ForListener(table.Listener);
        var context = new MatchContext(original, table.Hosts, meter, new TenantFilter(port, request.Host));
        if (ListenerRewrites.Run(context, table.Listener) is not { } rewrites)
            return default;
        context = rewrites.Context;
        var rewritten = context.Request == original ? null : context.Request;
        if (rewrites.Response is { } response)
            return new RouteSelection(response, SafeSpelling.Client) { Rewritten = rewritten };

        var result = context.Search(context.Request.Path);
        if (result.Match is not { } match)
            return default;
        var rules = GetProtections(policies);
        var hidden = HiddenRuleSearch.Run(context, table.Listener, rules, context.Request.Path, result);
        var guard = new PathGuard(context, table.Listener, rules, match) { Hidden = hidden };
        var spelling = guard.FindSafeSpelling(result);
        var forBackend = match.Rule.Backends.Count > 0 ? rewrites.ForBackend : null;
        if (forBackend is not null && !guard.IsSafeRewrite(forBackend))
            spelling = SafeSpelling.None;
        if (!meter.IsExhausted)
        {
            return new RouteSelection(match.Rule, spelling)
            {
                Hidden = hidden?.Rules,
                Rewritten = rewritten,
                ForBackend = forBackend,
            };
        }

        // Fail closed: the undecided rule could be the one with the access controls.
        meter.ExhaustingRoute ??= match.Rule.Route;
        return default;
    }

    /// <summary>
    /// Finds the rules whose access controls would apply to a request in flight if it were sent again, as far as they
    /// have the namespace and a Service of the rule that serves it.
    /// </summary>
    /// <param name="serving">The rule that serves the request, from an earlier table.</param>
    /// <param name="includesWinner">Whether the rule that would be selected counts, if it has another route.</param>
    /// <returns>The rules, or null if there are none. The result is meaningless if the meter is exhausted.</returns>
    public HiddenRules? FindHidden(
        CanonicalRequest request, HttpRule serving, bool includesWinner,
        IReadOnlyDictionary<string, ProxyPolicy> policies, MatchMeter meter)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(serving);
        if (FindListenerTable(request.Host, meter) is not { } table)
            return null;
        request = request.ForListener(table.Listener);
        var context = new MatchContext(request, table.Hosts, meter, new TenantFilter(port, request.Host));
        var result = context.Search(request.Path);
        if (result.Match is not { } winner || PathTable.GetMatches(serving) is not [{ Services: var services }, ..]
            || !winner.Services.Overlaps(services))
            return null;
        var rules = GetProtections(policies);
        var hidden = HiddenRuleSearch.Run(context, table.Listener, rules, request.Path, result)?.Rules?.Rules ?? [];
        if (includesWinner && winner.Rule.Route != serving.Route)
            hidden = hidden.Prepend(winner.Rule);
        var entries = hidden.Select(rule => (rule, rules.GetControls(table.Listener, rule, services))).ToList();
        return entries.Count > 0 ? new HiddenRules(entries) : null;
    }

    /// <summary>Whether the port or a trusted proxy in front of it can terminate TLS.</summary>
    public bool CanReceiveHttps => port.Protocol != PortProtocol.Http || port.TrustedProxies is { Count: > 0 };

    /// <summary>Returns whether a sign-in applies to any path of a host.</summary>
    /// <param name="policies">The value of <see cref="RoutingSnapshot.Policies"/>.</param>
    public bool HasSignIn(ReadOnlySpan<char> host, IReadOnlyDictionary<string, ProxyPolicy> policies)
    {
        if (FindListenerTable(host) is not { } table)
            return false;
        var rules = GetProtections(policies);
        if (rules.HasSignIn(port.Policies) || rules.HasSignIn(table.Listener.Policies))
            return true;
        var tenants = new TenantFilter(port, host);
        var position = -1;
        while (table.Hosts.FindNext(host, ref position) is { } paths)
        {
            if (Array.Exists(rules.GetSignInRoutes(paths), tenants.Admits))
                return true;
        }

        return false;
    }

    /// <summary>Returns the sign-ins of a host, starting with those of its most specific hostname.</summary>
    /// <param name="policies">The value of <see cref="RoutingSnapshot.Policies"/>.</param>
    public IReadOnlyList<HostSignIn> FindSignIns(
        ReadOnlySpan<char> host, IReadOnlyDictionary<string, ProxyPolicy> policies)
    {
        if (!HasSignIn(host, policies))
            return [];
        var table = FindListenerTable(host)!;
        var rules = GetProtections(policies);
        var tenants = new TenantFilter(port, host);
        var result = new List<HostSignIn>();
        var position = -1;
        while (table.Hosts.FindNext(host, ref position) is { } paths)
            result.AddRange(rules.GetSignIns(table.Listener, paths).Where(entry => tenants.Admits(entry.Rule!.Route)));
        result.AddRange(rules.FindSignIns(table.Listener, rule: null));
        return result;
    }

    /// <summary>
    /// Returns a route that sends requests to an application for exactly this host, or null. Wildcards, the solvers of
    /// ACME challenges, and the routes of tenants to which the host is not assigned do not count.
    /// </summary>
    public RouteId? FindApplication(string host)
    {
        if (FindListenerTable(host) is not { } table)
            return null;
        var rules = table.Listener.Hostname == host ? table.Listener.Rules : table.Hosts.GetEntry(host)?.Rules;
        var tenancy = port.Tenancy ?? Tenancy.Off;
        return rules?.Where(rule => rule.Backends.Count > 0 && !rule.ServesOnlyAcmeChallenges())
            .Select(rule => rule.Route).FirstOrDefault(route => tenancy.Allows(route.Namespace.ToString(), host));
    }

    /// <summary>Finds the rule for a TLS, TCP or UDP connection that is forwarded without HTTP processing.</summary>
    /// <param name="host">The SNI hostname for TLS, or empty for other protocols.</param>
    /// <returns>The matching rule, or null if there is none.</returns>
    public StreamRule? FindStream(ReadOnlySpan<char> host)
    {
        var streams = FindListenerTable(host)?.Streams;
        var tenants = new TenantFilter(port, host);
        var position = -1;
        while (streams?.FindNext(host, ref position) is { } rules)
        {
            // If several routes have the same hostname, the oldest wins.
            foreach (var rule in rules)
            {
                if (tenants.Admits(rule.Route))
                    return rule;
            }
        }

        return null;
    }

    /// <summary>Builds a listener's tables. Only the hostnames of changed routes are indexed again.</summary>
    private static ListenerTable BuildListenerTable(
        GatewayListener listener, ListenerTable? previous, PathTableCache pathTables)
    {
        var rules = RuleList<HttpRule>.Create(listener.Rules);
        var streamRules = RuleList<StreamRule>.Create(listener.Streams ?? RuleList<StreamRule>.Empty);
        if (previous is not null && previous.Rules == rules && previous.StreamRules == streamRules)
            return previous with { Listener = listener };
        var changedHosts = rules.FindChangedHostnames(
            previous?.Rules ?? RuleList<HttpRule>.Empty, IsServed, name => previous?.Hosts.GetEntry(name)?.Rules);
        var hosts = new HostTable<PathTable>(
            changedHosts.Select(host =>
                (host.Hostname, BuildPathTable(host.Rules, previous?.Hosts.GetEntry(host.Hostname), pathTables))),
            previous?.Hosts);
        var changedStreams = streamRules.FindChangedHostnames(
            previous?.StreamRules ?? RuleList<StreamRule>.Empty, IsServed, name => previous?.Streams.GetEntry(name));
        var streams = new HostTable<StreamRule[]>(
            changedStreams.Select(host => (host.Hostname, host.Rules.Length > 0 ? host.Rules : null)),
            previous?.Streams);
        return new ListenerTable(listener, rules, hosts, streamRules, streams);

        bool IsServed(string hostname) => HostnameMatcher.Intersects(listener.Hostname, hostname);
    }

    /// <summary>
    /// Builds a path table, or reuses the previous one if its rules are the same. Returns null if there are no rules.
    /// </summary>
    private static PathTable? BuildPathTable(HttpRule[] rules, PathTable? previous, PathTableCache pathTables)
    {
        if (rules.Length == 0)
            return null;
        return previous?.Rules.SequenceEqual(rules) == true ? previous : pathTables.GetOrCreate(rules);
    }

    private RuleProtections GetProtections(IReadOnlyDictionary<string, ProxyPolicy> policies)
    {
        // Concurrent requests can belong to different snapshots, so the field is read only once.
        var current = protections;
        if (current is null || !ReferenceEquals(current.Policies, policies))
        {
            current = new RuleProtections(port, policies);
            protections = current;
        }

        return current;
    }

    private ListenerTable? FindListenerTable(ReadOnlySpan<char> host, MatchMeter? meter = null)
    {
        meter?.TryExamine(host.Length);
        if (hostTables?.FindWithSingleLabelWildcard(host) is { } ingressHost && MayServe(ingressHost, host))
            return ingressHost;
        if (hostTables?.GetEntry("") is { } catchAll && MayServe(catchAll, host))
            return catchAll;

        var tenants = new TenantFilter(port, host);
        var position = -1;
        while (listeners.FindNext(host, ref position, meter) is { } table)
        {
            if (tenants.Admits(table.Listener))
                return table;
        }

        return null;
    }

    private ListenerTable? FindRouteListener(ReadOnlySpan<char> host, RouteId route) =>
        new TenantFilter(port, host).Admits(route) ? FindListenerTable(host) : null;

    private bool MayServe(ListenerTable ingressHost, ReadOnlySpan<char> host) =>
        port.Tenancy is not { } tenancy || tenancy.AllowsRules(ingressHost.Listener.Hostname, host);

    private sealed record ListenerTable(
        GatewayListener Listener,
        RuleList<HttpRule> Rules,
        HostTable<PathTable> Hosts,
        RuleList<StreamRule> StreamRules,
        HostTable<StreamRule[]> Streams);
}

/// <summary>The result of <see cref="RouteTable.Select"/>.</summary>
/// <param name="Rule">The rule, or null if there is none or the meter is exhausted.</param>
public readonly record struct RouteSelection(HttpRule? Rule, SafeSpelling Spelling)
{
    /// <summary>The further rules whose access controls apply, or null.</summary>
    public HiddenRules? Hidden { get; init; }

    /// <summary>The request after <see cref="GatewayListener.Rewrites"/>, or null if they did not change it.</summary>
    public CanonicalRequest? Rewritten { get; init; }

    /// <inheritdoc cref="ListenerRewrites.ForBackend"/>
    public CanonicalRequest? ForBackend { get; init; }
}
