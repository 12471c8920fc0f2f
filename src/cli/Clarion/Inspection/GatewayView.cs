using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Translation.Views;

namespace Clarion.Inspection;

/// <summary>
/// Holds the Gateway API objects, Ingresses and policies of a cluster, what the gateway controller has computed from
/// them, and what the proxies report. Where the controller's result is missing, the recorded status takes its place.
/// </summary>
/// <param name="Now">The time at which the objects were read.</param>
/// <param name="IngressClasses">The IngressClasses of all controllers.</param>
internal sealed record GatewayView(DateTimeOffset Now, IReadOnlyList<IngressClass> IngressClasses)
{
    public IngressClassSelector IngressSelector { get; } = new(IngressClasses);

    /// <summary>The Ingresses of all controllers.</summary>
    public IReadOnlyList<Ingress> AllIngresses { get; init; } = [];

    public IReadOnlyList<GatewayClass> GatewayClasses { get; init; } = [];

    /// <summary>The Gateways of all controllers.</summary>
    public IReadOnlyList<Gateway> AllGateways { get; init; } = [];

    /// <summary>The Gateways of Clarion's GatewayClasses, sorted by name.</summary>
    public IReadOnlyList<Gateway> Gateways { get; init; } = [];

    public IReadOnlyList<ListenerSet> ListenerSets { get; init; } = [];

    /// <summary>The routes of all kinds and controllers.</summary>
    public IReadOnlyList<(string Kind, IRoute Route)> Routes { get; init; } = [];

    public IReadOnlyList<BackendTlsPolicy> BackendTlsPolicies { get; init; } = [];

    public IReadOnlyList<TrafficPolicy> TrafficPolicies { get; init; } = [];

    /// <summary>The gateway controller and proxy pods, or null if they could not be read.</summary>
    public IReadOnlyList<ComponentPod>? Pods { get; init; }

    /// <summary>The FailedCreate Events of the components. They are listed only if a workload has no pods.</summary>
    public IReadOnlyList<Event> CreationFailures { get; init; } = [];

    /// <summary>The backends' workloads, or null if they are unknown or all backends have endpoints.</summary>
    public ServicePods? BackendPods { get; init; }

    /// <summary>The certificates that cert-manager has yet to issue, by the Secret that an object needs.</summary>
    public IReadOnlyDictionary<ObjectId, PendingCertificate> PendingCertificates { get; init; } =
        ImmutableDictionary<ObjectId, PendingCertificate>.Empty;

    /// <summary>Whether the components must run because of a GatewayClass, in a view that has no Gateways.</summary>
    public bool ExpectsComponents { get; init; }

    /// <summary>The error for each kind that is not installed or could not be listed.</summary>
    public IReadOnlyDictionary<string, ApiError> ErrorsByKind { get; init; } =
        ImmutableDictionary<string, ApiError>.Empty;

    /// <summary>The Events of the gateway controller by object, or null if they were not requested.</summary>
    public ILookup<ObjectKey, Event>? Events { get; init; }

    /// <summary>The response of the gateway controller. It is empty unless the command has queried it.</summary>
    public ServedState Served { get; init; } = ServedState.None;

    /// <summary>The failures that the proxies report. It is empty unless the command has queried them.</summary>
    public ProxyFailures Failures { get; init; } = ProxyFailures.None;

    /// <summary>A message for each resource that could not be read, and for each query that failed.</summary>
    public IReadOnlyList<string> ReadErrors =>
    [
        .. ErrorsByKind.Values.Where(error => error.Reason != ApiErrorReason.KindNotServed)
            .Select(error => error.Message).Order(StringComparer.Ordinal),
        .. Served.Error is { } servedError ? [servedError] : (string[])[],
        .. Served.IsForbidden ? [] : Failures.Errors,
    ];

    /// <summary>The kinds that the cluster's CRDs do not include. The Gateway API as a whole is optional.</summary>
    public IReadOnlyCollection<string> MissingKinds =>
    [
        .. ErrorsByKind.Keys.Where(kind => kind != "Gateway" && IsListed(kind)).Order(StringComparer.Ordinal),
    ];

    /// <summary>Whether Clarion has a Gateway or an IngressClass.</summary>
    public bool IsInUse => Gateways.Count > 0 || IngressSelector.Managed.Count > 0 || ExpectsComponents;

    public bool HasGatewayClass => GatewayClasses.Any(item => item.Spec.ControllerName == ControllerNames.Gateway);

    /// <summary>Clarion's Gateways and IngressClasses, each of which has a Service.</summary>
    public IEnumerable<ObjectId> Owners => Gateways.Select(gateway => gateway.Metadata.Key.ToObjectId("Gateway"))
        .Concat(IngressSelector.Managed.Select(item => new ObjectId("IngressClass", item.Metadata.Name)));

    /// <summary>Whether Clarion has an IngressClass, and the gateway controller is not known to ignore it.</summary>
    public bool IsIngressEnabled => IngressSelector.Managed.Count > 0 && Served.View?.ServesIngress != false;

    /// <summary>Whether the pods are known, and no proxy among them is Ready.</summary>
    public bool LacksProxies => Pods?.Any(pod => pod is { Component: "gateway-proxy", IsReady: true }) == false;

    /// <summary>The Ingresses of Clarion's classes, sorted by name. It is empty if Ingress is disabled.</summary>
    public IReadOnlyList<Ingress> Ingresses =>
        [.. AllIngresses.Where(ingress => FindClass(ingress) is not null).OrderBy(ingress => ingress.Metadata.Key)];

    /// <summary>Returns whether all objects of a kind are known. A kind that is not installed has none.</summary>
    public bool IsListed(string kind) =>
        ErrorsByKind.GetValueOrDefault(kind) is null or { Reason: ApiErrorReason.KindNotServed };

    /// <summary>Returns the class through which Clarion serves an Ingress, or null if it does not serve it.</summary>
    public IngressClass? FindClass(Ingress ingress) =>
        IsIngressEnabled ? IngressSelector.Find(IngressSelector.GetRequestedName(ingress)) : null;

    /// <summary>
    /// Returns whether Clarion is responsible for a route or an Ingress. Without the gateway controller's response,
    /// that follows from the object's class or parents.
    /// </summary>
    public bool IsClarions(ObjectId id, IObject item) => item switch
    {
        _ when Served.View is not null => Served.Find(id) is not null,
        IRoute route => route.ParentRefs.Any(parent => Gateways.Contains(FindParent(route, parent))),
        _ => FindClass((Ingress)item) is not null,
    };

    /// <summary>Returns whether a route or an Ingress rejects all traffic of at least one rule.</summary>
    public bool FailsClosed(ObjectId route) =>
        Served.RulesByRoute[route].Any(rule => rule.Action == RuleAction.FailClosed);

    /// <summary>Returns whether a Service is the one through which clients reach a Gateway or IngressClass.</summary>
    public bool IsEntryPoint(ObjectId owner, Service service)
    {
        var key = service.Metadata.Key;
        if (Served.Find(owner)?.Service is { } serving)
            return serving == key.ToObjectId("Service");

        // A tenant can copy an owner reference, but cannot create a Service in the owner's namespace.
        var componentNamespace = Pods is [var pod, ..] ? pod.Object.Metadata.Key.Namespace : GatewayNamespace.Default;
        return key.Namespace == (owner.Kind == "Gateway" ? owner.Namespace : componentNamespace)
            && (service.Metadata.OwnerReferences ?? []).Any(item => item.Kind == owner.Kind && item.Name == owner.Name);
    }

    /// <summary>Returns the Service of a Gateway or IngressClass, or null if Clarion manages none.</summary>
    public ServiceView? FindService(ClusterView cluster, ObjectId owner)
    {
        // Thousands of sites can look up their Service among thousands.
        var ns = Served.Find(owner)?.Service?.Namespace ?? owner.Namespace;
        return cluster.Services.FirstOrDefault(
            service => (ns.Length == 0 || service.Name.Namespace == ns) && IsEntryPoint(owner, service.Object));
    }

    /// <summary>Returns the IPs of a Gateway or IngressClass.</summary>
    public IEnumerable<string> GetAddresses(ObjectId owner) => Served.Find(owner)?.Addresses
        ?? Gateways.Where(gateway => gateway.Metadata.Key.ToObjectId("Gateway") == owner)
            .SelectMany(gateway => gateway.Status.Addresses ?? []).Select(entry => entry.Value).OfType<string>();

    /// <summary>Returns the Events of an Ingress or IngressClass, newest first.</summary>
    public IEnumerable<Event> FindEvents(ObjectMeta metadata) => (Events?[metadata.Key] ?? [])
        .Where(item => item.InvolvedObject.Uid == metadata.Uid).OrderByDescending(item => item.LastTimestamp);

    /// <summary>
    /// Returns the Gateway that a parentRef refers to, directly or through a ListenerSet, or null if it does not exist.
    /// The Gateway may belong to another controller.
    /// </summary>
    public Gateway? FindParent(IRoute route, ParentReference parent)
    {
        var key = new ObjectKey(parent.Namespace ?? route.Metadata.Namespace ?? "", parent.Name);
        var gatewayKey = parent.Kind is null or "Gateway" ? key
            : ListenerSets.Where(set => set.Metadata.Key == key).Select(set => set.GetParentKey()).FirstOrDefault();
        return AllGateways.FirstOrDefault(gateway => gateway.Metadata.Key == gatewayKey);
    }

    /// <summary>Returns whether a parentRef names a Gateway or ListenerSet that is known not to exist.</summary>
    public bool IsParentMissing(IRoute route, ParentReference parent) => parent.Kind switch
    {
        null or "Gateway" => IsListed("Gateway") && FindParent(route, parent) is null,
        "ListenerSet" => IsListed("ListenerSet") && ListenerSets.All(set => set.Metadata.Name != parent.Name
            || set.Metadata.Namespace != (parent.Namespace ?? route.Metadata.Namespace)),
        _ => false,
    };

    /// <summary>Returns the status of a route for each of its Clarion parents.</summary>
    public IEnumerable<RouteParentStatus> GetParentStatuses(string kind, IRoute route) =>
        Served.Find(route.Metadata.Key.ToObjectId(kind))?.Parents
        ?? (route.Status.Parents ?? []).Where(parent => parent.ControllerName == ControllerNames.Gateway);

    /// <summary>Returns the status of a route for one parent, or null if Clarion has none.</summary>
    public RouteParentStatus? FindParentStatus(string kind, IRoute route, ParentReference parent) =>
        GetParentStatuses(kind, route).FirstOrDefault(status =>
            (status.ParentRef with { Group = parent.Group, Kind = parent.Kind }) == parent);

    /// <summary>Returns the status of a TrafficPolicy for each of its targets.</summary>
    public IEnumerable<PolicyAncestorStatus> GetTargets(TrafficPolicy policy) =>
        Served.Find(policy.Metadata.Key.ToObjectId("TrafficPolicy"))?.Targets
        ?? (policy.Status.Ancestors ?? []).Where(target => target.ControllerName == ControllerNames.Gateway);
}
