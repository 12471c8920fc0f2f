using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;
using Clarion.Translation.Routes;

namespace Clarion.GatewayController;

/// <summary>
/// Computes the patches that bring the status of each Gateway API object in line with the translation result.
/// </summary>
/// <remarks>An instance belongs to one leadership term.</remarks>
internal sealed class StatusReconciler : IDisposable
{
    private static readonly string[] SupportedFeatures =
    [
        "BackendTLSPolicy", "BackendTLSPolicySANValidation", "ClusterTrustBundle", "GRPCRoute",
        "GRPCRouteNamedRouteRule", "GRPCRouteRequestHeaderModifier", "Gateway", "GatewayAddressEmpty",
        "GatewayAddressRoutability", "GatewayAddressRoutabilityCluster", "GatewayBackendClientCertificate",
        "GatewayFrontendClientCertificateValidation", "GatewayFrontendClientCertificateValidationInsecureFallback",
        "GatewayHTTPListenerIsolation", "GatewayHTTPSListenerDetectMisdirectedRequests", "GatewayInfrastructure",
        "GatewayListenerFilters", "GatewayPort8080", "GatewayRouteHostnameIntersectionPrecedence",
        "GatewayStaticAddresses", "HTTPRoute", "HTTPRoute303RedirectStatusCode", "HTTPRoute307RedirectStatusCode",
        "HTTPRoute308RedirectStatusCode", "HTTPRouteBackendProtocolH2C", "HTTPRouteBackendProtocolWebSocket",
        "HTTPRouteBackendRequestHeaderModification", "HTTPRouteBackendTimeout", "HTTPRouteBackendURLRewrite",
        "HTTPRouteCORS", "HTTPRouteDestinationPortMatching", "HTTPRouteHostRewrite", "HTTPRouteMethodMatching",
        "HTTPRouteNamedRouteRule", "HTTPRouteParentRefPort", "HTTPRoutePathRedirect", "HTTPRoutePathRewrite",
        "HTTPRoutePortRedirect", "HTTPRouteQueryParamMatching", "HTTPRouteRequestMirror",
        "HTTPRouteRequestMultipleMirrors", "HTTPRouteRequestPercentageMirror", "HTTPRouteRequestTimeout",
        "HTTPRouteResponseHeaderModification", "HTTPRouteRetryCodes", "HTTPRouteRetryConnectionError",
        "HTTPRouteSchemeRedirect", "ListenerSet", "ReferenceGrant", "TCPRoute", "TLSRoute", "TLSRouteModeMixed",
        "TLSRouteModeTerminate", "UDPRoute",
    ];

    /// <summary>
    /// The parent statuses that were last written or verified for each version of a route. Unchanged routes are
    /// skipped.
    /// </summary>
    private readonly ConditionalWeakTable<IRoute, RouteParentStatus[]> writtenStatuses = [];

    /// <summary>The status that each version of a TrafficPolicy is known to have already.</summary>
    private readonly ConditionalWeakTable<TrafficPolicy, PolicyStatus> verifiedPolicyStatuses = [];

    /// <summary>
    /// The status that the API server has accepted for each version of an object. An older CRD prunes the fields that
    /// it does not know, so the stored status can differ although another patch would change nothing.
    /// </summary>
    private readonly ConditionalWeakTable<IObject, JsonNode> acceptedStatuses = [];

    private readonly KubernetesClient client;
    private readonly GatewayInformers informers;
    private readonly ChangeDetector routeChanges;

    /// <summary>The routes to check in the next pass, because they have changed or needed a write.</summary>
    private HashSet<RouteId> pendingRoutes = [];

    private RouteChangeLog? lastRouteChanges;

    public StatusReconciler(KubernetesClient client, GatewayInformers informers)
    {
        this.client = client;
        this.informers = informers;
        routeChanges = informers.WatchRoutes(() => { }, change => pendingRoutes.Add(change.Id));
    }

    public void Dispose() => routeChanges.Dispose();

    public IEnumerable<ApiWrite> GetWrites(TranslationResult desired, ProxyHealth proxies, DateTimeOffset now) =>
        desired.Classes.SelectMany(entry => GetClassWrites(entry, desired, now))
            .Concat(desired.Gateways.SelectMany(entry => GetGatewayWrites(entry.Key, entry.Value, proxies, now)))
            .Concat(GetRouteWrites(desired, now))
            .Concat(desired.ListenerSets.SelectMany(set => GetListenerSetWrites(set.Key, set.Value, now)))
            .Concat(desired.Policies.SelectMany(policy => GetPolicyWrites(policy.Key, policy.Value, now)))
            .Concat(GetTrafficPolicyWrites(desired, now))
            .Concat(GetUnsupportedPolicyWrites(desired, now));

    private IEnumerable<ApiWrite> GetClassWrites(
        GatewayClass translatedClass, TranslationResult result, DateTimeOffset now)
    {
        var gatewayClass = informers.Classes.Store.TryGet(translatedClass.Metadata.Key, out var existing)
            ? existing
            : translatedClass;
        IReadOnlyList<Condition> conditions =
        [
            .. result.CreateClassConditions(gatewayClass),
            StatusConditions.CreateComponentNamespace(gatewayClass.Metadata.Generation, informers.ComponentNamespace),
        ];
        var desired = new GatewayClassStatus(
            StatusMerger.MergeConditions(gatewayClass.Status.Conditions, conditions, now),
            [.. SupportedFeatures.Select(name => new SupportedFeature(name))]);
        return CreatePatchIfChanged(
            Kinds.GatewayClass, gatewayClass, gatewayClass.Status, desired, RoutingApiJson.Default.GatewayClassStatus);
    }

    private IEnumerable<ApiWrite> GetGatewayWrites(
        ObjectKey key, GatewayStatus desired, ProxyHealth proxies, DateTimeOffset now)
    {
        if (!informers.Gateways.Store.TryGet(key, out var gateway))
            return [];
        var hasReadyProxy = informers.Proxies.Store.Objects.Any(StaleProxyDetector.ReceivesTraffic);
        var status = StatusMerger.Merge(gateway.Status, proxies.ApplyTo(gateway, desired, hasReadyProxy), now);
        return CreatePatchIfChanged(
            Kinds.Gateway, gateway, gateway.Status, status, RoutingApiJson.Default.GatewayStatus);
    }

    private IEnumerable<ApiWrite> GetRouteWrites(TranslationResult desired, DateTimeOffset now)
    {
        routeChanges.ConsumeChanges();
        var candidates = desired.RouteChanges.FindChangedSince(lastRouteChanges);
        candidates?.UnionWith(pendingRoutes);
        lastRouteChanges = desired.RouteChanges;
        pendingRoutes = [];
        return GetRouteWrites(informers.HttpRoutes, candidates, desired, now)
            .Concat(GetRouteWrites(informers.GrpcRoutes, candidates, desired, now))
            .Concat(GetRouteWrites(informers.TlsRoutes, candidates, desired, now))
            .Concat(GetRouteWrites(informers.TcpRoutes, candidates, desired, now))
            .Concat(GetRouteWrites(informers.UdpRoutes, candidates, desired, now));
    }

    /// <param name="candidates">The routes of all kinds that may need a write, or null to check every route.</param>
    private IEnumerable<ApiWrite> GetRouteWrites<T>(
        Informer<T> informer, HashSet<RouteId>? candidates, TranslationResult desired, DateTimeOffset now)
        where T : class, IRoute
    {
        var kind = informer.Kind;
        var store = informer.Store;
        var routes = candidates?.Where(id => id.Kind == kind.Kind)
            .Select(id => store.TryGet(id.Key, out var route) ? route : null).OfType<T>();
        foreach (var route in routes ?? store.Objects)
        {
            var id = new RouteId(kind.Kind, route.Metadata.Key);
            var parentStatuses = desired.Routes.GetValueOrDefault(id, []);
            var statusArray = ImmutableCollectionsMarshal.AsArray(parentStatuses)!;
            if (writtenStatuses.TryGetValue(route, out var lastWritten) && lastWritten == statusArray)
                continue;
            var isManaged = !parentStatuses.IsEmpty
                || (route.Status.Parents ?? []).Any(entry => entry.ControllerName == ControllerNames.Gateway);
            ApiWrite? write = null;
            if (isManaged)
            {
                var status = StatusMerger.Merge(route.Status, parentStatuses, now);
                write = CreatePatchIfChanged(kind, route, route.Status, status, RoutingApiJson.Default.RouteStatus)
                    .FirstOrDefault();
            }
            if (write is null)
            {
                writtenStatuses.AddOrUpdate(route, statusArray);
                continue;
            }

            pendingRoutes.Add(id);
            yield return OnSuccess(write, () => writtenStatuses.AddOrUpdate(route, statusArray));
        }
    }

    /// <summary>Wraps a write so that an action runs when the write succeeds.</summary>
    private static ApiWrite OnSuccess(ApiWrite write, Action action) => write with
    {
        Send = async (timeout, cancellationToken) =>
        {
            var error = await write.Send(timeout, cancellationToken);
            if (error is null)
                action();
            return error;
        },
    };

    private IEnumerable<ApiWrite> GetListenerSetWrites(ObjectKey key, ListenerSetStatus desired, DateTimeOffset now) =>
        !informers.ListenerSets.Store.TryGet(key, out var set) ? [] : CreatePatchIfChanged(
            Kinds.ListenerSet, set, set.Status, StatusMerger.Merge(set.Status, desired, now),
            RoutingApiJson.Default.ListenerSetStatus);

    private IEnumerable<ApiWrite> GetPolicyWrites(ObjectKey key, PolicyStatus desired, DateTimeOffset now) =>
        informers.BackendTlsPolicies.Store.TryGet(key, out var policy)
            ? GetPolicyWrites(informers.BackendTlsPolicies.Kind, policy, policy.Status, desired, now)
            : [];

    private IEnumerable<ApiWrite> GetTrafficPolicyWrites(TranslationResult desired, DateTimeOffset now)
    {
        foreach (var (key, report) in desired.TrafficPolicies)
        {
            if (!informers.TrafficPolicies.Store.TryGet(key, out var policy))
                continue;
            if (verifiedPolicyStatuses.TryGetValue(policy, out var status) && ReferenceEquals(status, report.Status))
                continue;
            if (GetPolicyWrites(Kinds.TrafficPolicy, policy, policy.Status, report.Status, now).FirstOrDefault()
                is { } write)
                yield return write;
            else
                verifiedPolicyStatuses.AddOrUpdate(policy, report.Status);
        }
    }

    private IEnumerable<ApiWrite> GetUnsupportedPolicyWrites(TranslationResult desired, DateTimeOffset now)
    {
        var routes = GetRoutes(informers.HttpRoutes).Concat(GetRoutes(informers.GrpcRoutes))
            .Concat(new[] { informers.TlsRoutes, informers.TcpRoutes, informers.UdpRoutes }.SelectMany(GetRoutes));
        var policies = new UnsupportedPolicies(desired, routes);
        return informers.UnsupportedPolicies.SelectMany(informer => informer.Store.Objects.SelectMany(policy =>
            GetPolicyWrites(
                informer.Kind, policy, policy.Status, policies.CreateStatus(informer.Kind.Kind, policy), now)));

        static IEnumerable<(string Kind, IRoute Route)> GetRoutes<T>(Informer<T> informer)
            where T : class, IRoute => informer.Store.Objects.Select(route => (informer.Kind.Kind, (IRoute)route));
    }

    private IEnumerable<ApiWrite> GetPolicyWrites<T>(
        ObjectKind<T> kind, T policy, PolicyStatus existing, PolicyStatus desired, DateTimeOffset now)
        where T : class, IObject
    {
        var isUnused = desired.Ancestors!.Count == 0
            && (existing.Ancestors ?? []).All(entry => entry.ControllerName != ControllerNames.Gateway);
        return isUnused ? [] : CreatePatchIfChanged(
            kind, policy, existing, StatusMerger.Merge(existing, desired, now), RoutingApiJson.Default.PolicyStatus);
    }

    private IEnumerable<ApiWrite> CreatePatchIfChanged<T, TStatus>(
        ObjectKind<T> kind, T target, TStatus existing, TStatus desired, JsonTypeInfo<TStatus> json)
        where T : class, IObject
    {
        var desiredJson = JsonSerializer.SerializeToNode(desired, json)!;
        var existingJson = JsonSerializer.SerializeToNode(existing, json)!;
        if (JsonNode.DeepEquals(existingJson, desiredJson))
            yield break;
        // In a merge patch, null removes a field that the desired status no longer has.
        var removedFields = existingJson.AsObject().Where(entry => !desiredJson.AsObject().ContainsKey(entry.Key));
        foreach (var (name, _) in removedFields.ToList())
            desiredJson[name] = null;
        if (acceptedStatuses.TryGetValue(target, out var accepted) && JsonNode.DeepEquals(accepted, desiredJson))
            yield break;
        var write = ApiWrite.Patch(client, kind, target, Patch.Merge(new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = target.Metadata.ResourceVersion },
            ["status"] = desiredJson,
        }) with { Subresource = "status" });
        yield return OnSuccess(write, () => acceptedStatuses.AddOrUpdate(target, desiredJson));
    }
}
