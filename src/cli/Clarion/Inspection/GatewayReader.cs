using System.Collections.Concurrent;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Translation.Views;

namespace Clarion.Inspection;

/// <summary>
/// Reads the Gateway API objects, Ingresses and TrafficPolicies, and queries the gateway controller for what it has
/// computed from them. An instance reads once.
/// </summary>
internal sealed class GatewayReader(ClusterSession session, CancellationToken cancellationToken)
{
    /// <summary>The source of the gateway controller's Events.</summary>
    public const string EventSource = "clarion-gateway-controller";

    private readonly ConcurrentDictionary<string, ApiError> errorsByKind = new(StringComparer.Ordinal);

    /// <summary>Whether to list routes and policies even if there is no Gateway and no class of Clarion.</summary>
    public bool IncludesUnattachedObjects { get; init; }

    /// <summary>Reads the objects, and queries the gateway controller and the proxies.</summary>
    public async Task<GatewayView> ReadWithFailuresAsync(ServedQuery? query = null)
    {
        var view = await ReadObjectsAsync();
        var failures = ProxyFailures.QueryFailingRoutesAsync(session, view, cancellationToken);
        return await AddServedAsync(view, query ?? ServedQuery.None) with { Failures = await failures };
    }

    /// <summary>Reads like <see cref="ReadWithFailuresAsync"/>, but without the failures of earlier requests.</summary>
    public async Task<GatewayView> ReadWithLoginFailuresAsync(ServedQuery query)
    {
        var view = await AddServedAsync(await ReadObjectsAsync(), query);
        if (view.Served.GetAuthBackends(view.Served.Rules).All(entry => entry.Backend.ExternalHost is null)
            && !view.Served.HasSignIn(view.Served.Rules))
            return view;
        var all = await ProxyFailures.QueryFailingRoutesAsync(session, view, cancellationToken);
        var failures = ProxyFailures.None with
        {
            UnresolvedBackends = all.UnresolvedBackends,
            // A new request makes the proxy test the site's own redirect URI again.
            ProviderProblems = [.. all.ProviderProblems.Where(problem => problem.Site is null)],
            Errors = all.Errors,
        };
        return view with { Failures = failures };
    }

    /// <summary>Returns a copy of a view with the response of the gateway controller, if Clarion needs one.</summary>
    public async Task<GatewayView> AddServedAsync(GatewayView view, ServedQuery query)
    {
        if (!view.IsInUse && view.TrafficPolicies.Count == 0)
            return view;
        view = view with { Served = await ServedState.QueryAsync(session, view.Pods, query, cancellationToken) };
        view = view with { PendingCertificates = await PendingCertificate.ReadAsync(session, view, cancellationToken) };
        var backends = view.Served.View?.Backends.Values ?? [];
        if (!backends.Any(backend => backend is { ReadyEndpoints: 0, ExternalHost: null }))
            return view;
        var reader = new ClusterSnapshotReader(session);
        return view with { BackendPods = await reader.ReadServicePodsAsync(cancellationToken) };
    }

    /// <summary>Reads only the classes and the pods of the components, and nothing of any application.</summary>
    public async Task<GatewayView> ReadComponentsAsync()
    {
        var view = new GatewayView(session.Time.GetUtcNow(), await ListAsync(Kinds.IngressClass))
        {
            ExpectsComponents = await HasGatewayClassAsync(),
            ErrorsByKind = errorsByKind,
        };
        return view.IsInUse
            ? await AddPodsAsync(view, await GatewayNamespace.ListPodsAsync(session, cancellationToken))
            : view;
    }

    /// <summary>Reads only the objects and the pods. Each list is empty if its resource is not installed.</summary>
    public async Task<GatewayView> ReadObjectsAsync()
    {
        var ingressClasses = ListAsync(Kinds.IngressClass);
        var ingresses = ListAsync(Kinds.Ingress);
        var gateways = await ListAsync(Kinds.Gateway);
        var view = new GatewayView(session.Time.GetUtcNow(), await ingressClasses)
        {
            AllIngresses = await ingresses,
            AllGateways = gateways,
            ErrorsByKind = errorsByKind,
        };
        var hasIngressClass = view.IngressSelector.Managed.Count > 0;
        var isNeeded = gateways.Count > 0 || hasIngressClass || IncludesUnattachedObjects
            || (!errorsByKind.ContainsKey(Kinds.Gateway.Kind) && await HasGatewayClassAsync());
        if (!isNeeded)
            return view;

        var events = ListIfAsync(hasIngressClass, Kinds.Event, $"source={EventSource}");
        var pods = GatewayNamespace.ListPodsAsync(session, cancellationToken);
        var policies = ListAsync(Kinds.TrafficPolicy);
        if (errorsByKind.GetValueOrDefault(Kinds.Gateway.Kind)?.Reason != ApiErrorReason.KindNotServed)
            view = await AddGatewayApiAsync(view);
        return await AddPodsAsync(view, await pods) with
        {
            TrafficPolicies = [.. (await policies).OrderBy(policy => policy.Metadata.Key)],
            Events = (await events).ToLookup(
                item => new ObjectKey(item.InvolvedObject.Namespace ?? "", item.InvolvedObject.Name)),
        };
    }

    private async Task<bool> HasGatewayClassAsync() => (await ListAsync(Kinds.GatewayClass)).Any(
        item => item is { Spec.ControllerName: ControllerNames.Gateway, Metadata.DeletionTimestamp: null });

    private async Task<GatewayView> AddPodsAsync(GatewayView view, IReadOnlyList<Api.Core.Pod>? pods)
    {
        view = view with { Pods = pods?.Select(pod => new ComponentPod(pod)).ToList() };
        if (view.Pods is not { } known || known.DistinctBy(pod => pod.Component).Count() == 2)
            return view;

        // Any tenant can create an Event, so only the namespaces that may belong to the components are searched.
        string[] namespaces = known is [var first, ..]
            ? [first.Object.Metadata.Key.Namespace]
            : [GatewayNamespace.Default, session.Namespace];
        var lists = await Task.WhenAll(
            namespaces.Select(ns => session.ListCreationFailuresAsync(ns, cancellationToken)));
        return view with { CreationFailures = [.. lists.SelectMany(list => list)] };
    }

    private async Task<GatewayView> AddGatewayApiAsync(GatewayView view)
    {
        var classes = ListAsync(Kinds.GatewayClass);
        var sets = ListAsync(Kinds.ListenerSet);
        var policies = ListAsync(Kinds.BackendTlsPolicy);
        var routes = await Task.WhenAll(
            ListRoutesAsync(Kinds.HttpRoute), ListRoutesAsync(Kinds.GrpcRoute), ListRoutesAsync(Kinds.TlsRoute),
            ListRoutesAsync(Kinds.TcpRoute), ListRoutesAsync(Kinds.UdpRoute));
        var classNames = (await classes).Where(item => item.Spec.ControllerName == ControllerNames.Gateway)
            .Select(item => item.Metadata.Name).ToHashSet();
        return view with
        {
            GatewayClasses = await classes,
            Gateways =
            [
                .. view.AllGateways.Where(gateway => classNames.Contains(gateway.Spec.GatewayClassName))
                    .OrderBy(gateway => gateway.Metadata.Key),
            ],
            ListenerSets = await sets,
            Routes = [.. routes.SelectMany(list => list)],
            BackendTlsPolicies = await policies,
        };
    }

    private async Task<IEnumerable<(string Kind, IRoute Route)>> ListRoutesAsync<T>(ObjectKind<T> kind)
        where T : class, IRoute => (await ListAsync(kind)).Select(route => (kind.Kind, (IRoute)route));

    private async Task<IReadOnlyList<T>> ListIfAsync<T>(bool isNeeded, ObjectKind<T> kind, string? fieldSelector = null)
        where T : class, IObject => isNeeded ? await ListAsync(kind, fieldSelector) : [];

    /// <summary>
    /// Lists all objects of a resource. Returns an empty list and records the cause if the resource is not installed or
    /// cannot be read.
    /// </summary>
    private async Task<IReadOnlyList<T>> ListAsync<T>(ObjectKind<T> kind, string? fieldSelector = null)
        where T : class, IObject
    {
        ApiError? lastError = null;
        foreach (var version in kind.Versions)
        {
            var result = await session.ListAsync(
                kind with { Version = version }, new ListQuery(FieldSelector: fieldSelector), cancellationToken);
            if (result.TryGet(out var list, out var error))
                return list.Items;
            lastError = error;
            if (error.Reason != ApiErrorReason.KindNotServed)
                break;
        }

        var lacksGatewayApi = kind.Kind == Kinds.Gateway.Kind
            && await session.IsNotInstalledAsync(lastError!, kind.Group, cancellationToken);
        errorsByKind[kind.Kind] =
            lacksGatewayApi ? lastError! with { Reason = ApiErrorReason.KindNotServed } : lastError!;
        return [];
    }
}
