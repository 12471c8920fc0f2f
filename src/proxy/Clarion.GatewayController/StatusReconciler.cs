using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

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
    /// The status that the API server has accepted for each version of an object. An older CRD prunes the fields that
    /// it does not know, so the stored status can differ although another patch would change nothing.
    /// </summary>
    private readonly ConditionalWeakTable<IObject, JsonNode> acceptedStatuses = [];

    private readonly KubernetesClient client;
    private readonly GatewayInformers informers;
    private readonly List<IDisposable> subscriptions = [];

    /// <summary>The functions that return the writes of the resources with many objects.</summary>
    private readonly List<Func<Pass, List<ApiWrite>>> checks = [];

    private TranslationResult previous = new();

    public StatusReconciler(KubernetesClient client, GatewayInformers informers)
    {
        this.client = client;
        this.informers = informers;
        AddRoutes(informers.HttpRoutes);
        AddRoutes(informers.GrpcRoutes);
        AddRoutes(informers.TlsRoutes);
        AddRoutes(informers.TcpRoutes);
        AddRoutes(informers.UdpRoutes);
        Add(informers.ListenerSets, result => result.ListenerSets, (set, status, now) => CreatePatchIfChanged(
            Kinds.ListenerSet, set, set.Status, StatusMerger.Merge(set.Status, status, now),
            RoutingApiJson.Default.ListenerSetStatus));
        Add(informers.BackendTlsPolicies, result => result.Policies, (policy, status, now) =>
            GetPolicyWrites(informers.BackendTlsPolicies.Kind, policy, policy.Status, status, now));
        Add(informers.TrafficPolicies, result => result.TrafficPolicies, (policy, report, now) =>
            GetPolicyWrites(Kinds.TrafficPolicy, policy, policy.Status, report.Status, now));
    }

    public void Dispose() => subscriptions.ForEach(subscription => subscription.Dispose());

    public List<ApiWrite> GetWrites(TranslationResult desired, ProxyHealth proxies, DateTimeOffset now)
    {
        var pass = new Pass(desired, previous, desired.Routes.GetChangedKeys(previous.Routes), now);
        previous = desired;
        return
        [
            .. desired.Classes.SelectMany(entry => GetClassWrites(entry, desired, now)),
            .. desired.Gateways.SelectMany(entry => GetGatewayWrites(entry.Key, entry.Value, proxies, now)),
            .. checks.SelectMany(check => check(pass)),
            .. GetUnsupportedPolicyWrites(desired, now),
        ];
    }

    private void Add<T, TStatus>(
        Informer<T> informer, Func<TranslationResult, SnapshotDictionary<ObjectKey, TStatus>> getStatuses,
        Func<T, TStatus, DateTimeOffset, IEnumerable<ApiWrite>> getWrites)
        where T : class, IObject
    {
        var pending = new PendingObjects<T>(informer);
        subscriptions.Add(pending);
        checks.Add(pass => pending.GetWrites(
            getStatuses(pass.Desired).GetChangedKeys(getStatuses(pass.Previous)),
            (key, target) => target is not null && getStatuses(pass.Desired).TryGetValue(key, out var status)
                ? getWrites(target, status, pass.Now).FirstOrDefault()
                : null));
    }

    private void AddRoutes<T>(Informer<T> informer)
        where T : class, IRoute
    {
        var kind = informer.Kind;
        var pending = new PendingObjects<T>(informer);
        subscriptions.Add(pending);
        checks.Add(pass => pending.GetWrites(
            pass.ChangedRoutes.Where(id => id.Kind == kind.Kind).Select(id => id.Key),
            (_, route) => route is null ? null : GetRouteWrites(kind, route, pass).FirstOrDefault()));
    }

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

    /// <summary>A route that is no longer translated loses Clarion's entries in its status.</summary>
    private IEnumerable<ApiWrite> GetRouteWrites<T>(ObjectKind<T> kind, T route, Pass pass)
        where T : class, IRoute
    {
        var parents = pass.Desired.Routes.GetValueOrDefault(new ResourceId(kind.Kind, route.Metadata.Key), []);
        var hasEntry = (route.Status.Parents ?? []).Any(entry => entry.ControllerName == ControllerNames.Gateway);
        if (parents.IsEmpty && !hasEntry)
            return [];
        var status = StatusMerger.Merge(route.Status, parents, pass.Now);
        return CreatePatchIfChanged(kind, route, route.Status, status, RoutingApiJson.Default.RouteStatus);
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
        if (FindChange(target, existing, desired, json) is null)
            yield break;

        // The JSON is built again when the write is sent, because thousands of writes can be waiting.
        yield return new ApiWrite(kind.Kind, target.Metadata.Key, async cancellationToken =>
        {
            if (FindChange(target, existing, desired, json) is not { } status)
                return null;
            var patch = Patch.Merge(new JsonObject
            {
                ["metadata"] = new JsonObject { ["resourceVersion"] = target.Metadata.ResourceVersion },
                ["status"] = status,
            });
            var result = await client.PatchAsync(
                kind, target.Metadata.Key, patch with { Subresource = "status" }, cancellationToken);
            if (result.Error is null)
                acceptedStatuses.AddOrUpdate(target, status);
            return result.Error;
        });
    }

    /// <summary>Returns the status for a merge patch, or null if the patch would change nothing.</summary>
    private JsonNode? FindChange<TStatus>(IObject target, TStatus existing, TStatus desired, JsonTypeInfo<TStatus> json)
    {
        var desiredJson = JsonSerializer.SerializeToNode(desired, json)!;
        var existingJson = JsonSerializer.SerializeToNode(existing, json)!;
        if (JsonNode.DeepEquals(existingJson, desiredJson))
            return null;

        // In a merge patch, null removes a field that the desired status no longer has.
        var removedFields = existingJson.AsObject().Where(entry => !desiredJson.AsObject().ContainsKey(entry.Key));
        foreach (var (name, _) in removedFields.ToList())
            desiredJson[name] = null;
        var wasAccepted = acceptedStatuses.TryGetValue(target, out var accepted)
            && JsonNode.DeepEquals(accepted, desiredJson);
        return wasAccepted ? null : desiredJson;
    }

    private sealed record Pass(
        TranslationResult Desired, TranslationResult Previous, IReadOnlyList<ResourceId> ChangedRoutes,
        DateTimeOffset Now);
}
