using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Caching;
using Clarion.Translation.Gateways;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Ingresses.Building;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Results;
using Clarion.Translation.Routes;

namespace Clarion.Translation.Steps;

/// <summary>Creates the status and the diagnostics of every object, and collects them in one result.</summary>
internal sealed class StatusSteps
{
    private readonly StepCache cache;
    private readonly GatewaySteps gateways;
    private readonly Table<ResourceId, RouteState> routes;
    private readonly IngressSteps ingresses;

    public StatusSteps(
        StepCache cache, SelectionSteps selected, ReferenceSteps references, GatewaySteps gateways,
        Table<ResourceId, RouteState> routes, IngressSteps ingresses)
    {
        this.cache = cache;
        this.gateways = gateways;
        this.routes = routes;
        this.ingresses = ingresses;
        ReportGateways(selected);
        ReportRoutesAndIngresses();
        ReportBackendTlsPolicies(references);
        ReportTrafficPolicies(selected);
    }

    /// <summary>The result of the last run, without the snapshot. It is replaced only if a value changes.</summary>
    public TranslationResult Result { get; private set; } = new();

    /// <param name="value">The new value, or null to remove the key.</param>
    private static SnapshotDictionary<TKey, TValue> Set<TKey, TValue>(
        SnapshotDictionary<TKey, TValue> values, TKey key, TValue? value)
        where TKey : notnull
        where TValue : class => value is null ? values.Remove(key) : values.SetItem(key, value);

    /// <summary>Calls a function with each new value of a table, and with null for each removed key.</summary>
    private void Collect<TKey, TValue>(Table<TKey, TValue> table, Func<TKey, TValue?, TranslationResult> update)
        where TKey : notnull => table.Changed += (key, _, value) => Result = update(key, value);

    private TranslationResult WithDiagnostics(string kind, ObjectKey key, IReadOnlyList<Diagnostic>? list) =>
        Result with { Diagnostics = Set(Result.Diagnostics, new ResourceId(kind, key), list is [] ? null : list) };

    private TranslationResult WithForeignPolicies(string kind, ObjectKey key, TargetPolicies? policies) =>
        Result with { ForeignPolicies = Set(Result.ForeignPolicies, new(kind, key), policies?.ForeignReport) };

    private void ReportGateways(SelectionSteps selected)
    {
        var attachedRoutes = cache.CreateIndex<ListenerId, RouteState>().From(routes, route =>
            route.HasNoUsableRules ? [] : route.Listeners.Select(listener => (listener.Id, route)));
        var routeCounts = cache.OnDemand((ListenerId listener) => attachedRoutes[listener].Count);
        var statuses = cache.ForEach(gateways.Gateways, (_, gateway) => gateway.CreateStatus(routeCounts.Find));
        var setReports = cache.ForEach(gateways.ListenerSets, (_, set) =>
            set.CreateReport(gateways.GetVerdict(set.Gateway), routeCounts.Find));

        Collect(selected.GatewayClasses, (key, gatewayClass) =>
        {
            var classes = Result.Classes.Where(entry => entry.Metadata.Key != key).Append(gatewayClass);
            return Result with { Classes = [.. classes.OfType<GatewayClass>().OrderBy(entry => entry.Metadata.Key)] };
        });
        Collect(gateways.Layouts, (key, layout) => Result with
        {
            Ports = layout is null ? Result.Ports.Remove(key) : Result.Ports.SetItem(key, layout.Ports),
        });
        Collect(gateways.Policies, (key, policies) => WithForeignPolicies("Gateway", key, policies?.Own) with
        {
            ServiceSettings = Set(Result.ServiceSettings, key, policies?.ServiceSettings),
        });
        Collect(gateways.Gateways, (key, gateway) => WithDiagnostics("Gateway", key, gateway?.Diagnostics) with
        {
            ServedPorts = Set(Result.ServedPorts, key, gateway?.Ports),
        });
        Collect(statuses, (key, status) => Result with { Gateways = Set(Result.Gateways, key, status) });
        Collect(gateways.ListenerSets, (key, set) => WithForeignPolicies("ListenerSet", key, set?.Policies));
        Collect(setReports, (key, report) => WithDiagnostics("ListenerSet", key, report?.Diagnostics) with
        {
            ListenerSets = Set(Result.ListenerSets, key, report?.Status),
        });
    }

    private void ReportRoutesAndIngresses()
    {
        var streamCandidates = cache.CreateIndex<ListenerHost, StreamCandidate>()
            .From(routes, ShadowedStreams.GetCandidates);
        var streamWinners = cache.ForEach(streamCandidates, (_, group) => ShadowedStreams.SelectWinner(group.Items));

        var routesByHost = cache.CreateIndex<ListenerHost, RouteState>()
            .From(routes, route => HiddenProtections.GetHosts(route).Select(host => (host, route)));
        var protectedHosts = cache.CreateIndex<ListenerHost, ResourceId>().From(routes, route =>
            HiddenProtections.HasAccessControl(route)
                ? HiddenProtections.GetHosts(route).Select(host => (host, route.Id))
                : []);
        var findingsByHost = cache.ForEach(
            protectedHosts, (host, _) => HiddenProtections.Find(host, routesByHost[host]));
        var hiddenProtections = cache.CreateIndex<ResourceId, HiddenProtection>()
            .From(findingsByHost, findings => findings.Select(finding => (finding.Route, finding)));

        var routesWithPolicies = cache.CreateIndex<ResourceId, RouteState>().From(routes, route =>
            AttachedRule.FindWithPolicies(route).Any() ? [(route.Id, route)] : []);
        var routeChecks = cache.ForEach(routesWithPolicies, (_, group) => FindChecks(group.Items.First()).ToList());
        var checks = cache.CreateIndex<string, HealthCheckTarget>()
            .From(routeChecks, targets => targets.Select(target => (target.Namespace, target)))
            .From(ingresses.Hosts, host =>
                IngressHealthChecks.Find(host).Select(check => (check.Target.Namespace, check.Target)));
        var hasTooManyChecks = cache.OnDemand((string ns) => checks[ns].Count > HealthCheckTarget.MaxPerNamespace);

        var routeReports = cache.ForEach(routes, (id, route) => RouteStatusReport.Create(
            route,
            route.Route is StreamRoute
                ? ShadowedStreams.FindWarnings(route, target => streamWinners.Find(target)!.Route)
                : HiddenProtections.GetWarnings(route, hiddenProtections[id]),
            hasTooManyChecks.Find(id.Key.Namespace) && FindChecks(route).Any()
                ? HealthChecks.CreateLimitWarning(id)
                : null));
        var ingressResults = cache.ForEach(ingresses.Ingresses, (key, ingress) => IngressResult.Create(
            ingress,
            [.. HostUse.GetAll(ingress).Select(use => ingresses.Hostnames.Find(use.Host)!).Distinct()],
            hasTooManyChecks.Find(key.Namespace)));

        Collect(routes, (id, route) => WithForeignPolicies(id.Kind, id.Key, route?.Policies));
        Collect(routeReports, (id, report) => WithDiagnostics(id.Kind, id.Key, report?.Diagnostics) with
        {
            Routes = report is null ? Result.Routes.Remove(id) : Result.Routes.SetItem(id, report.Status),
        });
        Collect(ingresses.ExposedClasses, (key, exposed) => Result with
        {
            Ingresses = Result.Ingresses with { Classes = Set(Result.Ingresses.Classes, key.Name, exposed?.Result) },
        });
        Collect(ingressResults, (key, result) => Result with
        {
            Ingresses = Result.Ingresses with
            {
                Served = Set(Result.Ingresses.Served, key, result),
                WithProblems = Set(Result.Ingresses.WithProblems, key, result?.Problems is [] ? null : result),
            },
        });

        IEnumerable<HealthCheckTarget> FindChecks(RouteState route) =>
            HealthChecks.Find(route, gateway => gateways.GetVerdict(gateway).BackendCertificate);
    }

    private void ReportBackendTlsPolicies(ReferenceSteps references)
    {
        var uses = cache.CreateIndex<ObjectKey, BackendPolicyUse>()
            .From(routes, route => route.BackendPolicyUses)
            .From(gateways.Gateways, gateway => gateway.Backends.SelectMany(backend => backend.Policies)
                .Select(policy => (policy, new BackendPolicyUse(gateway.Key))));
        var reports = cache.ForEach(references.BackendTlsPolicies, (key, policy) =>
            policy.CreateReport(uses[key], service => references.BackendTlsPoliciesByService[service]));
        Collect(reports, (key, report) => WithDiagnostics("BackendTLSPolicy", key, report?.Diagnostics) with
        {
            Policies = Set(Result.Policies, key, report?.Status),
        });
    }

    private void ReportTrafficPolicies(SelectionSteps selected)
    {
        var bindings = cache.CreateIndex<ObjectKey, PolicyBinding>()
            .From(gateways.Classes, gatewayClass => ByPolicy(gatewayClass.Policies))
            .From(gateways.Policies, policies => ByPolicy(policies.Own))
            .From(gateways.ListenerSets, set => ByPolicy(set.Policies))
            .From(routes, route => ByPolicy(route.Policies))
            .From(ingresses.Classes, ingressClass => ByPolicy(ingressClass.Policies))
            .From(ingresses.Ingresses, ingress => ByPolicy(ingress.TrafficPolicies));
        var hidingByClass = cache.CreateIndex<string, ObjectKey>().From(gateways.Policies, policies =>
            policies.HidesClientIP ? [(policies.Gateway.Spec.GatewayClassName, policies.Gateway.Metadata.Key)] : []);
        var reports = cache.ForEach(selected.TrafficPolicies, (key, policy) =>
            new PolicyReportBuilder(policy, bindings[key], FindServiceWarnings).Build());
        Collect(reports, (key, report) => Result with { TrafficPolicies = Set(Result.TrafficPolicies, key, report) });

        static IEnumerable<(ObjectKey Policy, PolicyBinding Binding)> ByPolicy(TargetPolicies policies) =>
            policies.Bindings.Select(binding => (binding.Policy.Key, binding));

        IEnumerable<Diagnostic> FindServiceWarnings(PolicyBinding binding)
        {
            var (kind, key, _) = binding.Target;
            if (binding is { Errors: [], Policy.Spec.SourceRanges: not null })
            {
                IEnumerable<ObjectKey> affected = kind switch
                {
                    "GatewayClass" => hidingByClass[key.Name].Order(),
                    "Gateway" => [key],
                    "ListenerSet" => [gateways.ListenerSets.Find(key)!.Gateway],
                    _ => routes.Find(new ResourceId(kind, key))?.Attachments.Select(entry => entry.Gateway) ?? [],
                };
                foreach (var gateway in affected.Where(entry => gateways.Policies.Find(entry)!.HidesClientIP).Take(1))
                    yield return GatewayPolicies.CreateNodeIPWarning(gateway);
            }

            if (kind == "Gateway" && gateways.Gateways.Find(key)!.ServiceWarning is { } found)
            {
                var (warning, source) = found;
                if (source == binding)
                    yield return warning;
            }
        }
    }
}
