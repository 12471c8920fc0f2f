using Clarion.Routing.Collections;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// Finds the health checks that each snapshot adds and removes. An update visits only the routes that have changed or
/// whose health check has changed. An instance is not thread-safe.
/// </summary>
public sealed class HealthCheckIndex
{
    private readonly Dictionary<ListenerId, ListenerEntry> listeners = [];
    private readonly Dictionary<string, HashSet<RouteKey>> routesByPolicy = new(StringComparer.Ordinal);
    private readonly Dictionary<RouteKey, RouteEntry> routes = [];
    private readonly Dictionary<HealthCheckTarget, int> userCounts = [];
    private TrieDictionary<ProxyPolicy> policies = new();

    /// <summary>The keys in <see cref="listeners"/> other than hosts, of which there can be many.</summary>
    private HashSet<ListenerId> gatewayListeners = [];

    private Dictionary<(string Gateway, int Port), PortHosts> hostsByPort = [];

    /// <summary>Applies the next snapshot.</summary>
    /// <returns>The targets that may have changed, each with whether the snapshot uses it.</returns>
    public IReadOnlyList<(HealthCheckTarget Target, bool IsUsed)> Update(RoutingSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var changedRoutes = UpdatePolicies(snapshot);
        var removedListeners = gatewayListeners;
        gatewayListeners = [];
        foreach (var port in snapshot.Ports.Where(port => port.Protocol != PortProtocol.Udp))
        {
            foreach (var listener in port.Listeners)
            {
                var id = new ListenerId(port.Gateway, port.Port, listener.Name);
                removedListeners.Remove(id);
                gatewayListeners.Add(id);
                UpdateListener(id, port, listener, changedRoutes);
            }
        }

        foreach (var id in removedListeners)
            RemoveListener(id, changedRoutes);
        UpdateHosts(snapshot, changedRoutes);

        var changedTargets = new HashSet<HealthCheckTarget>();
        foreach (var key in changedRoutes)
        {
            changedTargets.UnionWith(RemoveRoute(key));
            changedTargets.UnionWith(AddRoute(key));
        }

        return [.. changedTargets.Select(target => (target, userCounts.ContainsKey(target)))];
    }

    /// <returns>The routes that refer to a policy whose health check has changed.</returns>
    private HashSet<RouteKey> UpdatePolicies(RoutingSnapshot snapshot)
    {
        var previous = policies;
        policies = TrieDictionary<ProxyPolicy>.From(snapshot.Policies);
        return
        [
            .. from name in policies.FindChangedKeys(previous)
               where policies.Find(name)?.Upstream?.HealthCheck != previous.Find(name)?.Upstream?.HealthCheck
               from route in routesByPolicy.GetValueOrDefault(name) ?? []
               select route,
        ];
    }

    /// <summary>Visits the hosts that have changed, or all hosts of a port whose own check has changed.</summary>
    private void UpdateHosts(RoutingSnapshot snapshot, HashSet<RouteKey> changedRoutes)
    {
        var previous = hostsByPort;
        hostsByPort = snapshot.Ports.Where(port => port.Hosts is not null).ToDictionary(
            port => (port.Gateway, port.Port),
            port => new PortHosts(port with { Hosts = null }, port.Hosts!, FindCheck(port.Policies)));
        var noHosts = new TrieDictionary<GatewayListener>();
        foreach (var key in previous.Keys.Union(hostsByPort.Keys))
        {
            var before = previous.GetValueOrDefault(key);
            var after = hostsByPort.GetValueOrDefault(key);
            var hosts = after?.Hosts ?? noHosts;
            var names = hosts.FindChangedKeys(before?.Hosts ?? noHosts);
            foreach (var name in before?.Check == after?.Check ? names : names.Union(hosts.Keys))
            {
                var id = new ListenerId(key.Gateway, key.Port, $"host {name}");
                if (hosts.Find(name) is { } listener)
                    UpdateListener(id, after!.Port, listener, changedRoutes);
                else
                    RemoveListener(id, changedRoutes);
            }
        }
    }

    private void RemoveListener(ListenerId id, HashSet<RouteKey> changedRoutes)
    {
        if (listeners.Remove(id, out var entry))
            changedRoutes.UnionWith(entry.Routes.Select(route => new RouteKey(id, route)));
    }

    private void UpdateListener(
        ListenerId id, GatewayPort port, GatewayListener listener, HashSet<RouteKey> changedRoutes)
    {
        var inheritedCheck = FindCheck(listener.Policies) ?? FindCheck(port.Policies);
        var before = listeners.GetValueOrDefault(id);
        var hasSameSettings = before is not null && before.InheritedCheck == inheritedCheck
            && before.Port.BackendClientCertificate == port.BackendClientCertificate
            && before.Listener.IsPassthrough == listener.IsPassthrough;
        if (hasSameSettings && ReferenceEquals(before!.Listener, listener))
            return;
        var after = new ListenerEntry(
            port, listener, inheritedCheck, RuleList<HttpRule>.Create(listener.Rules),
            RuleList<StreamRule>.Create(listener.Streams ?? RuleList<StreamRule>.Empty));
        listeners[id] = after;
        var names = hasSameSettings
            ? after.Rules.FindChangedRoutes(before!.Rules).Concat(after.Streams.FindChangedRoutes(before.Streams))
            : after.Routes.Concat(before?.Routes ?? []);
        changedRoutes.UnionWith(names.Select(route => new RouteKey(id, route)));
    }

    /// <returns>The targets that the route used.</returns>
    private HealthCheckTarget[] RemoveRoute(RouteKey key)
    {
        if (!routes.Remove(key, out var entry))
            return [];
        foreach (var policy in entry.Policies)
        {
            routesByPolicy[policy].Remove(key);
            if (routesByPolicy[policy].Count == 0)
                routesByPolicy.Remove(policy);
        }

        foreach (var target in entry.Targets)
        {
            if (--userCounts[target] == 0)
                userCounts.Remove(target);
        }

        return entry.Targets;
    }

    /// <returns>The targets that the route uses.</returns>
    private HealthCheckTarget[] AddRoute(RouteKey key)
    {
        if (!listeners.TryGetValue(key.Listener, out var owner))
            return [];
        var rules = owner.Rules.FindByRoute(key.Route).Select(rule => (rule.Policies, rule.Backends))
            .Concat(owner.Streams.FindByRoute(key.Route).Select(rule => (rule.Policies, rule.Backends))).ToList();
        var targets =
            from rule in rules
            let check = FindCheck(rule.Policies) ?? owner.InheritedCheck
            where check is not null
            from backend in rule.Backends
            where backend.Name is not null
            select HealthCheckTarget.Create(owner.Port, owner.Listener, key.Route, backend, check);
        var entry = new RouteEntry(
            [.. rules.SelectMany(rule => rule.Policies ?? []).Distinct()], [.. targets.Distinct()]);
        if (entry.Policies.Length + entry.Targets.Length == 0)
            return [];
        routes.Add(key, entry);
        foreach (var policy in entry.Policies)
        {
            if (!routesByPolicy.ContainsKey(policy))
                routesByPolicy.Add(policy, []);
            routesByPolicy[policy].Add(key);
        }

        foreach (var target in entry.Targets)
            userCounts[target] = userCounts.GetValueOrDefault(target) + 1;
        return entry.Targets;
    }

    /// <summary>
    /// Returns the check of the last policy that has one, as <see cref="EffectivePolicy.Find"/> does.
    /// </summary>
    private HealthCheckRule? FindCheck(IReadOnlyList<string>? names) =>
        names?.Select(name => policies.Find(name)?.Upstream?.HealthCheck).LastOrDefault(check => check is not null);

    /// <param name="Port">The port without its hosts, so that an entry does not keep old hosts in memory.</param>
    private sealed record PortHosts(GatewayPort Port, TrieDictionary<GatewayListener> Hosts, HealthCheckRule? Check);

    private readonly record struct RouteKey(ListenerId Listener, RouteId Route);

    /// <param name="Policies">The policies that the route's rules refer to, with or without a health check.</param>
    private sealed record RouteEntry(string[] Policies, HealthCheckTarget[] Targets);

    /// <param name="InheritedCheck">The check of the listener's or the Gateway's policies, or null.</param>
    private sealed record ListenerEntry(
        GatewayPort Port,
        GatewayListener Listener,
        HealthCheckRule? InheritedCheck,
        RuleList<HttpRule> Rules,
        RuleList<StreamRule> Streams)
    {
        public IEnumerable<RouteId> Routes => Rules.FindChangedRoutes(RuleList<HttpRule>.Empty)
            .Concat(Streams.FindChangedRoutes(RuleList<StreamRule>.Empty));
    }
}
