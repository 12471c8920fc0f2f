using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Views;

namespace Clarion.Inspection.Findings;

/// <summary>Finds problems with the Gateway components and with all objects that they serve.</summary>
internal static class GatewayFindings
{
    public static readonly ObjectId Controllers = new("Deployment", "gateway-controller");

    public static readonly ObjectId Proxies = new("DaemonSet", "gateway-proxy");

    public static IEnumerable<Diagnostic> Find(GatewayView view)
    {
        // A route can name a missing Gateway even if Clarion has none.
        var gatewayApi = view.HasGatewayClass ? FindInGatewayApi(view) : [];
        if (!view.IsInUse)
            return gatewayApi;
        return
        [
            .. CheckPods(view),
            .. PodCauses.FindStuckRollouts(view.Pods ?? [], view.Now),
            .. FindUnreadyProxies(view),
            .. gatewayApi,
            .. IngressFindings.Find(view),
            .. TrafficPolicyFindings.Find(view),
        ];
    }

    private static IEnumerable<Diagnostic> FindInGatewayApi(GatewayView view) =>
    [
        .. from gatewayClass in view.GatewayClasses
           where gatewayClass.Spec.ControllerName == ControllerNames.Gateway
           from finding in FindProblems(
               view, new ObjectId("GatewayClass", gatewayClass.Metadata.Name), gatewayClass.Status.Conditions)
           select finding,
        .. view.Gateways.SelectMany(gateway => FindForGateway(view, gateway)),
        .. from set in view.ListenerSets
           let parent = set.GetParentKey()
           where parent is not null && view.IsListed("Gateway")
           where view.AllGateways.All(gateway => gateway.Metadata.Key != parent)
           select Finding.Create(
               DiagnosticSeverity.Error, FindingReason.ParentNotFound, set.Metadata.Key.ToObjectId("ListenerSet"),
               $"Parent Gateway \"{parent?.Name}\" not found") with
           {
               Fix = "Create the Gateway, or correct spec.parentRef.",
           },
        .. view.Routes.OrderBy(entry => entry.Route.Metadata.Key).SelectMany(
            entry => FindForRoute(view, entry.Kind, entry.Route)),
        .. view.BackendTlsPolicies.SelectMany(policy => FindForBackendPolicy(view, policy)),
    ];

    public static IEnumerable<Diagnostic> CheckPods(GatewayView view) =>
        from subject in (ObjectId[])[Controllers, Proxies]
        let pods = view.Pods?.Where(pod => pod.Component == subject.Name).ToList()
        where pods?.Exists(pod => pod.IsReady) == false
        let finding = Finding.Create(DiagnosticSeverity.Error, FindingReason.GatewayPodsNotReady, subject,
            pods.Count == 0
                ? "The workload has no pods"
                : $"No pod is Ready ({NameList.Format(pods.Select(pod => $"{pod.Name}: {pod.NotReadyReason}"))})")
        select pods.Count == 0
            ? PodCauses.AddCreationFailure(finding, subject.Name, view.CreationFailures)
            : PodCauses.AddPodFailure(finding, pods);

    /// <summary>Names each proxy that is not Ready. <see cref="CheckPods"/> does so if none is Ready.</summary>
    private static IEnumerable<Diagnostic> FindUnreadyProxies(GatewayView view)
    {
        var proxies = view.Pods?.Where(pod => pod.Component == "gateway-proxy").ToList() ?? [];
        if (!proxies.Exists(pod => pod.IsReady))
            return [];
        return from pod in proxies
               where !pod.IsReady && pod.Object.Metadata.DeletionTimestamp is null
               where !PodCauses.BlocksRollout(pod, proxies, view.Now)
               let finding = Finding.Create(DiagnosticSeverity.Warning, FindingReason.GatewayPodsNotReady,
                   pod.Object.Metadata.Key.ToObjectId("Pod"),
                   $"The proxy on node {pod.Node ?? "<none>"} is not Ready ({pod.NotReadyReason})")
               let cause = $"The proxy is not Ready ({pod.NotReadyReason})"
               select PodCauses.AddPodFailure(finding with { Cause = cause }, pod);
    }

    /// <summary>Reports if dead endpoint removal looks for the proxies in the wrong namespace.</summary>
    public static IEnumerable<Diagnostic> CheckDeadEndpointRemoval(ClusterSnapshot snapshot, GatewayView view)
    {
        if (view.Pods is not [{ Object.Metadata.Namespace: var proxyNamespace }, ..])
            return [];
        return HealthInputReader.SelectDeadEndpointRemovers(snapshot.ClarionPods.Items)
            .Select(pod => ComponentContainer.GetOption(pod, "--gateway-namespace") ?? snapshot.Namespace)
            .Where(watchedNamespace => watchedNamespace != proxyNamespace)
            .Distinct()
            .Select(watchedNamespace => Finding.Create(
                DiagnosticSeverity.Error, FindingReason.GatewayNamespaceMismatch,
                new ObjectId("Deployment", "controller"),
                $"The controller looks for the proxies in namespace {watchedNamespace}, but they run in "
                    + $"{proxyNamespace}"));
    }

    /// <summary>Returns the findings of a Gateway, its listeners and its ListenerSets.</summary>
    public static IEnumerable<Diagnostic> FindForGateway(GatewayView view, Api.Gateways.Gateway gateway)
    {
        var subject = gateway.Metadata.Key.ToObjectId("Gateway");
        var isOutdated = gateway.Status.Conditions?.Any(condition =>
            condition.Type == "Programmed" && condition.ObservedGeneration == gateway.Metadata.Generation) != true;
        var staleProxies = (gateway.Status.Conditions ?? []).Where(IsStaleProxy);

        // The CRD's default status has the reason Pending, which GatewayNotReconciled already reports. The pods
        // show sooner than the condition whether a proxy is ready.
        var otherConditions = (gateway.Status.Conditions ?? [])
            .Where(condition => view.Pods is null || condition.Reason != nameof(RoutingReason.NoProxyReady))
            .Where(condition => !IsStaleProxy(condition) && (!isOutdated || condition.Reason != "Pending"));
        return
        [
            .. isOutdated
                ? [Finding.Create(DiagnosticSeverity.Error, FindingReason.GatewayNotReconciled, subject, null)]
                : (Diagnostic[])[],
            .. staleProxies.Select(condition => FromCondition(subject, condition)),
            .. FindWithListeners(view, subject, gateway.Spec.Listeners, [.. otherConditions], gateway.Status.Listeners),
            .. view.ListenerSets.Where(set => set.GetParentKey() == gateway.Metadata.Key)
                .SelectMany(set => FindWithListeners(
                    view, set.Metadata.Key.ToObjectId("ListenerSet"), set.Spec.Listeners, set.Status.Conditions,
                    set.Status.Listeners)),
            .. TrafficFindings.CheckProxies(view, subject),
            .. TrafficFindings.CheckRequests(view, "Gateway", gateway.Metadata),
        ];
    }

    /// <summary>Returns whether the gateway controller reports a stale proxy in the Gateway's status.</summary>
    public static bool HasStaleProxy(Api.Gateways.Gateway gateway) =>
        gateway.Status.Conditions?.Any(IsStaleProxy) == true;

    public static IEnumerable<Diagnostic> FindForRoute(GatewayView view, string kind, IRoute route)
    {
        var subject = route.Metadata.Key.ToObjectId(kind);
        var conditions = view.GetParentStatuses(kind, route).SelectMany(parent => parent.Conditions);
        return
        [
            .. from parent in route.ParentRefs
               where view.IsParentMissing(route, parent)
               select Finding.Create(
                   DiagnosticSeverity.Error, FindingReason.ParentNotFound, subject,
                   $"Parent {parent.Kind ?? "Gateway"} \"{parent.Name}\" not found"),
            .. FindProblems(view, subject, conditions).Where(IsReported),
            .. FindBackendsWithoutEndpoints(view, subject),
            .. TrafficFindings.CheckAuthServers(view, subject),
            .. SignInFindings.FindForRoute(view, subject),
            .. TrafficFindings.CheckRequests(view, kind, route.Metadata),
        ];

        // The findings of a TrafficPolicy have the cause. Only a stream route is not accepted because of the policy.
        bool IsReported(Diagnostic diagnostic) => diagnostic.Code != nameof(RoutingReason.SettingAcknowledged)
            && (route is StreamRoute || diagnostic.Related.Kind != Kinds.TrafficPolicy.Kind
                || HasProvider(diagnostic.Related));

        // A policy with an unusable provider is still accepted, so only the route shows that it is affected.
        bool HasProvider(ObjectId id) => view.TrafficPolicies.Any(
            policy => policy.Spec.IdentityProvider is not null && policy.Metadata.Key.ToObjectId(id.Kind) == id);
    }

    /// <summary>Returns the findings of the BackendTLSPolicies that target some backends, or are meant to.</summary>
    public static IEnumerable<Diagnostic> FindForBackends(GatewayView view, IEnumerable<BackendId> backends) =>
        from policy in view.BackendTlsPolicies
        from finding in FindForBackendPolicy(view, policy)
        where finding.Code == nameof(RoutingReason.TargetNotFound)
        where backends.Any(backend => TrafficPolicyFindings.Resembles(view, finding.Related, backend.Service))
        select finding;

    /// <summary>Reports the backends and authorization servers of a route or Ingress without endpoints.</summary>
    public static IEnumerable<Diagnostic> FindBackendsWithoutEndpoints(GatewayView view, ObjectId subject)
    {
        var rules = view.Served.RulesByRoute[subject];
        var authBackends = view.Served.GetAuthBackends(rules).ToList();
        foreach (var entry in view.Served.GetBackends(rules).Union(authBackends))
        {
            if (entry.Backend is not { ReadyEndpoints: 0, ExternalHost: null })
                continue;

            // A site whose authorization server is stopped is down although its application runs.
            var service = entry.Name.Service;
            var isStopped = !authBackends.Contains(entry)
                && view.BackendPods?.IsScaledToZero(new ObjectKey(service.Namespace, service.Name)) == true;
            if (view.BackendPods is { } pods
                && EndpointFindings.FindPortMismatch(pods, entry.Name) is var (problem, fix))
            {
                var detail = $"Backend Service {entry.Name} {problem}";
                yield return Finding.Create(DiagnosticSeverity.Error, FindingReason.BackendUnavailable, subject, detail)
                    with { Fix = fix };
                continue;
            }

            var finding = Finding.Create(
                isStopped ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error, FindingReason.BackendUnavailable,
                subject,
                $"Backend Service {entry.Name} {(isStopped ? "is scaled to zero" : "has no ready endpoints")}");
            yield return finding with { Related = service, Fix = isStopped ? EndpointFindings.ScaleUpFix : null };
        }
    }

    /// <summary>
    /// Returns the problems that the gateway controller has computed for an object, or null if they are unknown. In a
    /// cluster, every setting that does not work as configured is a problem, unless it is acknowledged.
    /// </summary>
    public static IEnumerable<Diagnostic>? FindServedProblems(GatewayView view, ObjectId subject) =>
        view.Served.Find(subject)?.Problems.Select(problem => new Diagnostic(GetReason(problem.Code))
        {
            Detail = RecordedText.Redact(problem.Message),
            Severity = IsNotice(problem) ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error,
            Subject = subject,
            Related = problem.Related,
            Field = problem.Field,
            Fix = problem.Fix,
            Effect = problem.Effect,
        }).Distinct();

    /// <summary>Returns the conditions that indicate a problem, without repeating a message.</summary>
    public static IEnumerable<Condition> GetProblemConditions(IEnumerable<Condition>? conditions) => (conditions ?? [])
        .Where(condition => condition is { Type: "Accepted" or "ResolvedRefs" or "Programmed", Status: not "True" }
            or { Type: "PartiallyInvalid" or StatusConditions.SettingsIgnored, Status: "True" }
            or { Type: StatusConditions.CertificateNotValid, Status: "True" }
            or { Type: StatusConditions.ForeignPolicy, Reason: not nameof(RoutingReason.SettingAcknowledged) })
        .DistinctBy(condition => (condition.Reason, condition.Message));

    /// <summary>Converts a condition, whose message ends with its own fix.</summary>
    public static Diagnostic FromCondition(ObjectId subject, Condition condition) =>
        FromRecordedText(subject, condition.Reason, condition.Message);

    /// <summary>Converts the reason and the message of a condition or an Event.</summary>
    public static Diagnostic FromRecordedText(ObjectId subject, string? code, string? message) =>
        Diagnostic.FromReportedText(GetReason(code), RecordedText.Redact(message)) with
        {
            Subject = subject,
            Effect = TryParse(code, out var reason) ? reason.ToDiagnostic("").Effect : DiagnosticEffect.Unknown,
        };

    /// <summary>A certificate that does not cover a host is a warning if the host may not need it.</summary>
    private static bool IsNotice(ServedProblem problem) =>
        problem is { Code: nameof(RoutingReason.SettingAcknowledged) or nameof(RoutingReason.UserLocked) }
        or { Code: nameof(RoutingReason.InvalidCertificateRef), Severity: DiagnosticSeverity.Warning };

    private static bool IsStaleProxy(Condition condition) => condition.Reason == nameof(RoutingReason.ProxyStale);

    private static bool TryParse(string? code, out RoutingReason reason) =>
        Enum.TryParse(code, out reason) && Enum.IsDefined(reason);

    /// <summary>A newer controller may report a reason that this version of the CLI does not know.</summary>
    private static ReasonText GetReason(string? code)
    {
        var generic = FindingReasons.Catalog[FindingReason.UnknownCondition];
        return TryParse(code, out var reason)
            ? RoutingReasons.Catalog[reason]
            : generic with { Code = code ?? generic.Code };
    }

    /// <summary>Returns the problems that the controller has computed, or else the recorded ones.</summary>
    private static IEnumerable<Diagnostic> FindProblems(
        GatewayView view, ObjectId subject, IEnumerable<Condition>? recorded) =>
        FindServedProblems(view, subject)
        ?? GetProblemConditions(recorded).Select(condition => FromCondition(subject, condition));

    private static IEnumerable<Diagnostic> FindForBackendPolicy(GatewayView view, BackendTlsPolicy policy) =>
        FindProblems(
            view, policy.Metadata.Key.ToObjectId("BackendTLSPolicy"),
            (policy.Status.Ancestors ?? []).Where(status => status.ControllerName == ControllerNames.Gateway)
                .SelectMany(status => status.Conditions));

    /// <summary>Returns the problems of a Gateway or ListenerSet. Those of a listener start with its name.</summary>
    private static IEnumerable<Diagnostic> FindWithListeners(
        GatewayView view,
        ObjectId subject,
        IReadOnlyList<Listener> listeners,
        IReadOnlyList<Condition>? conditions,
        IReadOnlyList<ListenerStatus>? statuses)
    {
        var namesByField = listeners.Index()
            .ToDictionary(entry => RoutingDiagnostics.GetListenerField(entry.Index), entry => entry.Item.Name);

        // A listener that is not programmed for the same reason as its parent is skipped.
        var parentProblems = GetProblemConditions(conditions).ToList();
        var recorded = parentProblems.Select(condition => FromCondition(subject, condition)).Concat(
            from entry in namesByField
            from status in statuses ?? []
            where status.Name == entry.Value
            from condition in GetProblemConditions(status.Conditions)
            where condition.Type != "Programmed"
                || !parentProblems.Exists(parentCondition => parentCondition.Reason == condition.Reason)
            select FromCondition(subject, condition) with { Field = entry.Key });
        return from finding in FindServedProblems(view, subject) ?? recorded
               select namesByField.TryGetValue(finding.Field, out var name)
                   ? finding with { Detail = $"Listener {name}: {finding.Message}" }
                   : finding;
    }
}
