using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Routes;

/// <summary>
/// Counts the active health checks of each namespace's routes and Ingresses in the same way as the proxies, so that
/// they can report when the proxies skip checks.
/// </summary>
internal sealed class HealthCheckCounter(IReadOnlyDictionary<ObjectKey, GatewayState> gateways)
{
    private readonly Dictionary<string, NamespaceChecks> namespaces = new(StringComparer.Ordinal);
    private HashSet<RouteId> changedRoutes = [];

    /// <summary>Counts the checks of a route after it was attached.</summary>
    public void Add(RouteState route)
    {
        var ns = route.Id.Key.Namespace;
        var targets = (
            from rule in AttachedRule.FindWithPolicies(route)
            let check = rule.Policies.Select(part => part.Policy.Upstream?.HealthCheck).OfType<HealthCheckRule>()
                .LastOrDefault()
            where check is not null && rule.Listener.Protocol != PortProtocol.Udp
            from backend in rule.Backends
            where backend.Name is not null
            select new HealthCheckTarget(
                ns, backend.Name!, check, backend.UsesHttp2,
                gateways[rule.Listener.GatewayKey].BackendClientCertificateName, rule.Listener.BypassesBackendTls))
            .Distinct().ToList();
        Add(route.Id, targets);
    }

    /// <param name="host">The host on which an Ingress has the targets. It is empty for a route.</param>
    public void Add(RouteId id, List<HealthCheckTarget> targets, string host = "")
    {
        if (targets.Count == 0)
            return;
        if (!namespaces.TryGetValue(id.Key.Namespace, out var checks))
            namespaces.Add(id.Key.Namespace, checks = new NamespaceChecks());
        checks.Targets.Add((id, host), targets);
        checks.HostCounts[id] = checks.HostCounts.GetValueOrDefault(id) + 1;
        foreach (var target in targets)
            checks.UserCounts[target] = checks.UserCounts.GetValueOrDefault(target) + 1;
        changedRoutes.Add(id);
    }

    public void Remove(RouteId id, string host = "")
    {
        if (!namespaces.TryGetValue(id.Key.Namespace, out var checks)
            || !checks.Targets.Remove((id, host), out var targets))
            return;
        if (--checks.HostCounts[id] == 0)
            checks.HostCounts.Remove(id);
        foreach (var target in targets)
        {
            if (--checks.UserCounts[target] == 0)
                checks.UserCounts.Remove(target);
        }

        changedRoutes.Add(id);
    }

    /// <summary>Returns the routes and Ingresses whose warning may have changed since the last call.</summary>
    public List<RouteId> TakeAffectedRoutes()
    {
        var affected = new List<RouteId>();
        foreach (var changed in changedRoutes.GroupBy(id => id.Key.Namespace))
        {
            var checks = namespaces[changed.Key];
            var isOverLimit = checks.UserCounts.Count > HealthCheckTarget.MaxPerNamespace;
            if (isOverLimit != checks.IsOverLimit)
                affected.AddRange(checks.HostCounts.Keys);

            // Another Ingress on the same host can make an Ingress gain or lose its checks.
            if (checks.IsOverLimit)
                affected.AddRange(changed);
            checks.IsOverLimit = isOverLimit;
            if (checks.Targets.Count == 0)
                namespaces.Remove(changed.Key);
        }

        changedRoutes = [];
        return affected;
    }

    /// <summary>Returns the warning for a route as of the last <see cref="TakeAffectedRoutes"/>, or null.</summary>
    public Diagnostic? FindWarning(RouteId id)
    {
        if (namespaces.GetValueOrDefault(id.Key.Namespace) is not { IsOverLimit: true } checks
            || !checks.HostCounts.ContainsKey(id))
            return null;
        var subject = id.Kind == IngressNames.Kind ? IngressNames.Kind : "route";
        return RoutingReason.SettingIgnored.ToDiagnostic(
            $"The {subject}'s active health checks may not run, because namespace {id.Key.Namespace} has more than "
                + $"{HealthCheckTarget.MaxPerNamespace} distinct pairs of a backend and a check.",
            "Set spec.upstream.healthCheck for fewer backends.");
    }

    private sealed class NamespaceChecks
    {
        public Dictionary<(RouteId Id, string Host), List<HealthCheckTarget>> Targets { get; } = [];

        /// <summary>The number of entries in <see cref="Targets"/> for each route and Ingress.</summary>
        public Dictionary<RouteId, int> HostCounts { get; } = [];

        public Dictionary<HealthCheckTarget, int> UserCounts { get; } = [];

        public bool IsOverLimit { get; set; }
    }
}
