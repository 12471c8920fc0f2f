using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Inspection.Findings;

/// <summary>Finds problems with the Gateway components and with all objects that they serve.</summary>
internal static class GatewayFindings
{
    private static readonly ObjectId[] Workloads =
        [new ObjectId("Deployment", "gateway-controller"), new ObjectId("DaemonSet", "gateway-proxy")];

    public static IEnumerable<Diagnostic> Find(GatewayView view)
    {
        var hasIngressClass = new IngressClassSelector(view.AllIngresses.Classes).Managed.Count > 0;
        if (view.Gateways.Count == 0 && !hasIngressClass)
            return [];
        return
        [
            .. CheckPods(view),
            .. FindUnreadyProxies(view),
            .. view.Gateways.Count > 0 ? FindInGatewayApi(view) : [],
            .. IngressFindings.Find(view),
            .. TrafficPolicyFindings.Find(view),
        ];
    }

    private static IEnumerable<Diagnostic> FindInGatewayApi(GatewayView view) =>
    [
        .. view.Translation.Classes.SelectMany(entry => FromDiagnostics(
            view, view.Translation.GetDiagnostics("GatewayClass", entry.Metadata.Key))),
        .. view.Gateways.SelectMany(gateway => FindForGateway(view, gateway)),
        .. view.Objects.Routes.OrderBy(entry => entry.Route.Metadata.Key).SelectMany(
            entry => FindForRoute(view, entry.Kind, entry.Route)),
        .. view.Objects.BackendTlsPolicies.SelectMany(policy => FindForBackendPolicy(view, policy)),
    ];

    public static IEnumerable<Diagnostic> CheckPods(GatewayView view) =>
        from subject in Workloads
        let pods = view.Pods?.Where(pod => pod.Component == subject.Name).ToList()
        where pods?.Exists(pod => pod.IsReady) == false
        select Finding.Create(DiagnosticSeverity.Error, FindingReason.GatewayPodsNotReady, subject,
            pods.Count == 0
                ? "The workload has no pods"
                : $"No pod is Ready ({string.Join("; ", pods.Select(pod => $"{pod.Name}: {pod.NotReadyReason}"))})");

    /// <summary>Names each proxy that is not Ready. <see cref="CheckPods"/> does so if none is Ready.</summary>
    private static IEnumerable<Diagnostic> FindUnreadyProxies(GatewayView view)
    {
        var proxies = view.Pods?.Where(pod => pod.Component == "gateway-proxy").ToList() ?? [];
        if (!proxies.Exists(pod => pod.IsReady))
            return [];
        return from pod in proxies
               where !pod.IsReady && pod.Object.Metadata.DeletionTimestamp is null
               let finding = Finding.Create(DiagnosticSeverity.Warning, FindingReason.GatewayPodsNotReady,
                   pod.Object.Metadata.Key.ToObjectId("Pod"),
                   $"The proxy on node {pod.Node ?? "<none>"} is not Ready ({pod.NotReadyReason})")
               select finding with
               {
                   Cause = $"The proxy is not Ready ({pod.NotReadyReason})",
                   Related = pod.Node is { } node ? new ObjectId("Node", node) : default,
               };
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

    /// <summary>
    /// Derives a Gateway's findings from the status of the Gateway, its listeners and its ListenerSets. The CLI does
    /// not read Secrets, so only the status written by the gateway controller includes certificate errors.
    /// </summary>
    public static IEnumerable<Diagnostic> FindForGateway(GatewayView view, Api.Gateways.Gateway gateway)
    {
        var subject = gateway.Metadata.Key.ToObjectId("Gateway");
        var isOutdated = gateway.Status.Conditions?.Any(condition =>
            condition.Type == "Programmed" && condition.ObservedGeneration == gateway.Metadata.Generation) != true;
        return
        [
            .. isOutdated
                ? [Finding.Create(DiagnosticSeverity.Error, FindingReason.GatewayNotReconciled, subject, null)]
                : (Diagnostic[])[],
            // The CRD's default status has the reason Pending, which GatewayNotReconciled already reports.
            .. FromStatus(subject, gateway.Status.Conditions, gateway.Status.Listeners)
                .Where(finding => !isOutdated || finding.Code != "Pending"),
            .. view.Objects.ListenerSets.Where(set => set.GetParentKey() == gateway.Metadata.Key)
                .SelectMany(set => FromStatus(
                    set.Metadata.Key.ToObjectId("ListenerSet"), set.Status.Conditions, set.Status.Listeners)),
            .. TrafficFindings.CheckProxies(view, subject),
            .. TrafficFindings.CheckRequests(view, "Gateway", gateway.Metadata),
        ];
    }

    /// <summary>Returns whether the gateway controller reports a stale proxy in the Gateway's status.</summary>
    public static bool HasStaleProxy(Api.Gateways.Gateway gateway) =>
        gateway.Status.Conditions?.Any(condition => condition.Reason == nameof(RoutingReason.ProxyStale)) == true;

    /// <summary>Finds the stale proxies that affect a route through its Gateways.</summary>
    public static IEnumerable<Diagnostic> FindStaleProxies(GatewayView view, IRoute route) =>
        from gateway in route.ParentRefs.Select(parent => view.FindParent(route, parent))
            .OfType<Api.Gateways.Gateway>().Distinct()
        from condition in gateway.Status.Conditions ?? []
        where condition.Reason == nameof(RoutingReason.ProxyStale)
        select FromCondition(gateway.Metadata.Key.ToObjectId("Gateway"), condition);

    public static IEnumerable<Diagnostic> FindForRoute(GatewayView view, string kind, IRoute route)
    {
        var subject = route.Metadata.Key.ToObjectId(kind);
        return
        [
            .. from parent in route.ParentRefs
               where parent.Kind is null or "Gateway" && view.FindParent(route, parent) is null
               select Finding.Create(
                   DiagnosticSeverity.Error, FindingReason.ParentNotFound, subject,
                   $"Parent Gateway \"{parent.Name}\" not found"),
            .. FromDiagnostics(view, view.Translation.GetDiagnostics(kind, route.Metadata.Key).Where(IsReported)),
            .. GetProblemConditions(GetRecordedConditions(view, kind, route))
                .Select(condition => FromCondition(subject, condition)),
            .. FindBackendsWithoutEndpoints(view, subject),
            .. TrafficFindings.CheckRequests(view, kind, route.Metadata),
        ];

        // The findings of a TrafficPolicy have the cause. Only a stream route is not accepted because of the policy.
        bool IsReported(Diagnostic diagnostic) => diagnostic.Code != nameof(RoutingReason.SettingAcknowledged)
            && (route is StreamRoute || diagnostic.Related.Kind != Kinds.TrafficPolicy.Kind);
    }

    /// <param name="subject">A route or an Ingress.</param>
    public static IEnumerable<Diagnostic> FindBackendsWithoutEndpoints(GatewayView view, ObjectId subject) =>
        from name in view.Backends[subject.ToString()].SelectMany(rule => rule)
            .Select(backend => backend.Name).Distinct()
        where name is not null && view.IsListed("EndpointSlice") && view.Translation.Snapshot.Endpoints[name].Count == 0
        select Finding.Create(DiagnosticSeverity.Error, FindingReason.BackendUnavailable, subject,
            $"Backend Service {name} has no ready endpoints");

    /// <summary>Returns the conditions that indicate a problem, without repeating a message.</summary>
    public static IEnumerable<Condition> GetProblemConditions(IEnumerable<Condition>? conditions) => (conditions ?? [])
        .Where(condition => condition is { Type: "Accepted" or "ResolvedRefs" or "Programmed", Status: not "True" }
            or { Type: "PartiallyInvalid" or StatusConditions.SettingsIgnored, Status: "True" }
            or { Type: StatusConditions.CertificateNotValid, Status: "True" }
            or { Type: StatusConditions.ForeignPolicy, Reason: not nameof(RoutingReason.SettingAcknowledged) })
        .DistinctBy(condition => (condition.Reason, condition.Message));

    /// <summary>
    /// Returns the conditions of a route that the CLI's translation cannot reproduce. Only the controller knows the
    /// lengths of certificates, and the user may be unable to list the policies of other products.
    /// </summary>
    private static IEnumerable<Condition> GetRecordedConditions(GatewayView view, string kind, IRoute route)
    {
        var conditions = RecordedVerdicts.GetParentStatuses(route).SelectMany(parent => parent.Conditions);
        if (RecordedVerdicts.IsOnlyRecorded(view.Translation, kind, route))
            return conditions;
        return view.Translation.ForeignPolicies.ContainsKey(new PolicyTarget(kind, route.Metadata.Key))
            ? []
            : conditions.Where(condition => condition.Type == StatusConditions.ForeignPolicy);
    }

    /// <summary>Reads the policy's status, because the CLI does not read the CA certificates.</summary>
    private static IEnumerable<Diagnostic> FindForBackendPolicy(GatewayView view, BackendTlsPolicy policy)
    {
        var statuses = (policy.Status.Ancestors ?? [])
            .Where(status => status.ControllerName == ControllerNames.Gateway).ToList();
        if (statuses.Count == 0 && view.IsListed("Service"))
            return FromDiagnostics(view, MissingPolicyTargets.Find(policy, view.Objects));
        return statuses.SelectMany(status => GetProblemConditions(status.Conditions))
            .Select(condition => FromCondition(policy.Metadata.Key.ToObjectId("BackendTLSPolicy"), condition));
    }

    /// <summary>
    /// Converts the conditions of a Gateway or ListenerSet and of its listeners. A listener that is not programmed
    /// for the same reason as its parent is skipped.
    /// </summary>
    private static IEnumerable<Diagnostic> FromStatus(
        ObjectId subject, IReadOnlyList<Condition>? conditions, IReadOnlyList<ListenerStatus>? listeners)
    {
        var parentProblems = GetProblemConditions(conditions).ToList();
        return parentProblems.Select(condition => FromCondition(subject, condition)).Concat(
            from listener in listeners ?? []
            from condition in GetProblemConditions(listener.Conditions)
            where condition.Type != "Programmed"
                || !parentProblems.Exists(parentCondition => parentCondition.Reason == condition.Reason)
            select FromCondition(
                subject, condition with { Message = $"Listener {listener.Name}: {condition.Message}" }));
    }

    public static Diagnostic FromCondition(ObjectId subject, Condition condition)
    {
        // A newer controller may report a reason that this version of the CLI does not know.
        if (!Enum.TryParse<RoutingReason>(condition.Reason, out var reason) || !Enum.IsDefined(reason))
        {
            var generic = FindingReasons.Catalog[FindingReason.UnknownCondition];
            return Finding.Create(
                DiagnosticSeverity.Error, subject, generic with { Code = condition.Reason ?? generic.Code },
                condition.Message);
        }

        return FromRecordedText(subject, reason, condition.Message ?? "");
    }

    /// <summary>Converts the message of a condition or an Event, which ends with its own fix.</summary>
    public static Diagnostic FromRecordedText(ObjectId subject, RoutingReason reason, string message) =>
        Diagnostic.FromReportedText(RoutingReasons.Catalog[reason], PolicyRedactor.RedactUrls(message)) with
        {
            Subject = subject,
        };

    /// <summary>
    /// Converts the diagnostics of the CLI's translation that do not result from a failed list request. In a cluster,
    /// every setting that does not work as configured is a problem, unless it is acknowledged.
    /// </summary>
    public static IEnumerable<Diagnostic> FromDiagnostics(GatewayView view, IEnumerable<Diagnostic> diagnostics) => (
        from original in diagnostics
        where view.CanConfirm(original.Code)
        let diagnostic = PolicyRedactor.Redact(original)
        let isAcknowledged = diagnostic.Code == nameof(RoutingReason.SettingAcknowledged)
        let severity = isAcknowledged ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error
        select diagnostic with { Severity = severity }).Distinct();
}
