using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.Inspection;

/// <summary>
/// Holds the Gateway API objects, Ingresses and policies, the translation that the gateway controller would compute
/// from them, and the gateway pods.
/// </summary>
/// <param name="Pods">The gateway controller and proxy pods, or null if they could not be read.</param>
/// <param name="ReadErrors">An error message for each resource that could not be read.</param>
internal sealed record GatewayView(
    GatewayObjects Objects, TranslationResult Translation, IReadOnlyList<ComponentPod>? Pods,
    IReadOnlyList<string> ReadErrors)
{
    /// <summary>The error for each kind that is not installed or could not be listed.</summary>
    public IReadOnlyDictionary<string, ApiError> ErrorsByKind { get; init; } =
        ImmutableDictionary<string, ApiError>.Empty;

    /// <summary>The kinds that the cluster's CRDs do not include. The Gateway API as a whole is optional.</summary>
    public IReadOnlyCollection<string> MissingKinds =>
    [
        .. ErrorsByKind.Keys.Where(kind => kind != "Gateway" && IsListed(kind)).Order(StringComparer.Ordinal),
    ];

    /// <summary>The IngressClasses and Ingresses that were read, even if Ingress is disabled.</summary>
    public IngressObjects AllIngresses { get; init; } = IngressObjects.Empty;

    /// <summary>Whether Clarion has an IngressClass, and the gateway controller is not known to ignore it.</summary>
    public bool IsIngressEnabled { get; init; }

    /// <summary>Whether the options of the gateway controller were read, and are the same in all of its pods.</summary>
    public bool IsTenancyKnown { get; init; }

    /// <summary>The Events of the gateway controller by object, or null if they were not requested.</summary>
    public ILookup<ObjectKey, Event>? Events { get; init; }

    /// <summary>The failures that the proxies report. It is empty unless the command has queried them.</summary>
    public ProxyFailures Failures { get; private init; } = ProxyFailures.None;

    /// <summary>Whether the pods are known, and no proxy among them is Ready.</summary>
    public bool LacksProxies => Pods?.Any(pod => pod is { Component: "gateway-proxy", IsReady: true }) == false;

    /// <summary>The Ingresses that Clarion serves, sorted by name.</summary>
    public IReadOnlyList<IngressResult> Ingresses { get; } =
        [.. Translation.Ingresses.Served.Values.OrderBy(result => result.Ingress.Metadata.Key)];

    /// <summary>The rules of each Ingress, sorted by host.</summary>
    public ILookup<ObjectKey, ServedRule> IngressRules { get; } =
        ServedRule.FindIngressRules(Translation.Snapshot).ToLookup(rule => rule.IngressKey);

    /// <summary>The Gateways of Clarion's GatewayClasses, sorted by name.</summary>
    public IReadOnlyList<Api.Gateways.Gateway> Gateways { get; } =
        [.. Objects.GetManagedGateways().OrderBy(gateway => gateway.Metadata.Key)];

    /// <summary>
    /// The backends of each route and Ingress, keyed by KIND/NAMESPACE/NAME, with one entry for each (rule, listener)
    /// pair.
    /// </summary>
    public ILookup<string, IReadOnlyList<WeightedBackend>> Backends { get; } = (
        from port in Translation.Snapshot.Ports
        from listener in port.AllListeners
        from rule in listener.Rules
            .Select(rule => (Name: GetSubject(rule), rule.Backends))
            .Concat((listener.Streams ?? [])
                .Select(rule => (Name: $"{port.Protocol}Route/{rule.Route}", rule.Backends)))
        select rule).ToLookup(rule => rule.Name, rule => rule.Backends, StringComparer.OrdinalIgnoreCase);

    public static GatewayView Create(
        GatewayObjects objects, IEnumerable<ComponentPod>? pods, IReadOnlyList<string> readErrors) =>
        new GatewayView(objects, RecordedVerdicts.Translate(objects), pods?.ToList(), readErrors);

    /// <summary>Returns a copy with the proxies' failures, and with the errors of the failed queries.</summary>
    public GatewayView WithFailures(ProxyFailures failures) =>
        this with { Failures = failures, ReadErrors = [.. ReadErrors, .. failures.Errors] };

    /// <summary>Returns whether all objects of a kind are known. A kind that is not installed has none.</summary>
    public bool IsListed(string kind) =>
        ErrorsByKind.GetValueOrDefault(kind) is null or { Reason: ApiErrorReason.KindNotServed };

    /// <summary>Returns false if the translation may report a reason only because a list request failed.</summary>
    public bool CanConfirm(string? reason) => reason switch
    {
        nameof(RoutingReason.BackendNotFound) => IsListed("Service"),
        nameof(RoutingReason.RefNotPermitted) => IsListed("ReferenceGrant"),
        nameof(RoutingReason.PolicyNotEnforceable) => IsListed("Service") && IsListed("ReferenceGrant"),
        _ => true,
    };

    /// <summary>Returns whether an Ingress rejects all requests of at least one rule.</summary>
    public bool FailsClosed(ObjectKey ingress) => CanConfirm(nameof(RoutingReason.PolicyNotEnforceable))
        && IngressRules[ingress].Any(rule => rule.FailsClosed(Translation.Snapshot));

    /// <summary>Returns the Events of an Ingress or IngressClass, newest first.</summary>
    public IEnumerable<Event> FindEvents(ObjectMeta metadata) => (Events?[metadata.Key] ?? [])
        .Where(item => item.InvolvedObject.Uid == metadata.Uid).OrderByDescending(item => item.LastTimestamp);

    /// <summary>
    /// Returns the Gateway that a parentRef refers to, directly or through a ListenerSet, or null if it does not exist.
    /// The Gateway may belong to another controller.
    /// </summary>
    public Api.Gateways.Gateway? FindParent(IRoute route, ParentReference parent)
    {
        var key = new ObjectKey(parent.Namespace ?? route.Metadata.Namespace ?? "", parent.Name);
        var gatewayKey = parent.Kind is null or "Gateway" ? key
            : Objects.ListenerSets.Where(set => set.Metadata.Key == key).Select(set => set.GetParentKey())
                .FirstOrDefault();
        return Objects.Gateways.FirstOrDefault(gateway => gateway.Metadata.Key == gatewayKey);
    }

    /// <summary>
    /// Returns the computed status of a route for one parent, or null if Clarion does not manage that parent.
    /// </summary>
    public RouteParentStatus? FindParentStatus(string kind, IRoute route, ParentReference parent) =>
        Translation.Routes.GetValueOrDefault(new RouteId(kind, route.Metadata.Key), []).FirstOrDefault(status =>
            (status.ParentRef with { Group = parent.Group, Kind = parent.Kind }) == parent);

    private static string GetSubject(HttpRule rule)
    {
        if (IngressNames.IsIngress(rule.Route))
            return $"{IngressNames.Kind}/{rule.Route.Split(' ')[0]}";
        return $"{(rule.IsGrpc ? "GRPC" : "HTTP")}Route/{rule.Route}";
    }
}
