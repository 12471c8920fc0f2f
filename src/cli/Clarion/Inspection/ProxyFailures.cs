using Clarion.Api.Views;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection;

/// <summary>The recent failures that the proxies report through the API server's pod proxy.</summary>
/// <param name="Failures">One entry for each cause, summed over all proxies, newest first.</param>
/// <param name="RespondingProxies">The number of proxies that responded.</param>
/// <param name="Errors">A message for each query that failed.</param>
internal sealed record ProxyFailures(
    IReadOnlyList<ProxyFailureView> Failures, int RespondingProxies, IReadOnlyList<string> Errors)
{
    /// <summary>The timeout per request, so that an unreachable node does not hold up the command.</summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The result if no query is necessary.</summary>
    public static ProxyFailures None { get; } = new([], 0, []);

    /// <inheritdoc cref="ProxyFailuresView.DroppedHeaders"/>
    public IReadOnlyList<ProxyFailureView> DroppedHeaders { get; private init; } = [];

    /// <summary>The proxies' reports about routes that mostly fail, by KIND/NAMESPACE/NAME.</summary>
    public ILookup<string, (string? Node, FailingRouteView Route)> FailingRoutes { get; private init; } = Index([]);

    /// <inheritdoc cref="ProxyFailuresView.UnresolvedBackends"/>
    public Dictionary<string, string> UnresolvedBackends { get; init; } = [];

    /// <summary>The reports of all proxies about the traffic of their sites, if these were requested.</summary>
    public IReadOnlyList<SiteTrafficView> Traffic { get; private init; } = [];

    /// <summary>Queries only what concerns all objects. It sends no request if nothing is served.</summary>
    /// <param name="includesTraffic">Whether to query <see cref="Traffic"/> as well.</param>
    public static Task<ProxyFailures> QueryFailingRoutesAsync(
        ClusterSession session, GatewayView view, CancellationToken cancellationToken, bool includesTraffic = false) =>
        !view.IsInUse || view.LacksProxies
            ? Task.FromResult(None)
            : QueryAsync(session, view.Pods, [], cancellationToken, includesTraffic);

    /// <summary>Also queries the recent failures of some Gateways, routes or Ingresses.</summary>
    public static Task<ProxyFailures> QueryAsync(
        ClusterSession session, GatewayView view, IEnumerable<ObjectId> objects, CancellationToken cancellationToken) =>
        view.IsInUse
            ? QueryAsync(
                session, view.Pods, objects.Select(id => id.Kind == "Ingress" ? $"{id} (Ingress)" : $"{id}"),
                cancellationToken)
            : Task.FromResult(None);

    /// <summary>Reads the token, and then sends one request to each running proxy.</summary>
    /// <param name="gatewayPods">The pods of the Gateway components, or null if they could not be listed.</param>
    /// <param name="objects">The routes and Gateways whose failures to return, as KIND/NAMESPACE/NAME.</param>
    private static async Task<ProxyFailures> QueryAsync(
        ClusterSession session,
        IReadOnlyList<ComponentPod>? gatewayPods,
        IEnumerable<string> objects,
        CancellationToken cancellationToken,
        bool includesTraffic = false)
    {
        if (gatewayPods is null)
            return CreateNotQueried("their pods cannot be listed");
        var pods = gatewayPods.Where(pod => pod is { Component: "gateway-proxy", Object.Status.Phase: "Running" })
            .ToList();
        if (pods.Count == 0)
            return CreateNotQueried("no proxy is running");
        session.Progress.Report("querying the proxies");
        var tokenResult = await ServedState.ReadTokenHeadersAsync(session, pods[0], cancellationToken);
        if (!tokenResult.TryGet(out var headers, out var error))
            return CreateNotQueried(error);

        var query = string.Join(
            '&', objects.Select(name => $"{ProxyFailuresView.ObjectParameter}={Uri.EscapeDataString(name)}"));
        if (includesTraffic)
            query += $"&{ProxyFailuresView.TrafficParameter}";
        var results = await Task.WhenAll(pods.Select(pod => session.Client.GetFromPodAsync(
            (pod.Object.Metadata.Key, pod.StatusPort), $"{ProxyFailuresView.Path}?{query}", headers,
            ViewJson.Default.ProxyFailuresView, QueryTimeout, cancellationToken)));
        return Combine(pods, results);
    }

    private static ProxyFailures Combine(List<ComponentPod> pods, ApiResult<ProxyFailuresView>[] results)
    {
        var failures = new List<ProxyFailureView>();
        var droppedHeaders = new List<ProxyFailureView>();
        var traffic = new List<SiteTrafficView>();
        var routes = new List<(string?, FailingRouteView)>();
        var unresolved = new Dictionary<string, string>();
        var errors = new List<string>();
        foreach (var (pod, result) in pods.Zip(results))
        {
            if (!result.TryGet(out var view, out var error))
            {
                if (error.Reason == ApiErrorReason.Forbidden)
                    return CreateNotQueried(error);
                errors.Add($"The proxy on {pod.Node} was not queried for recent failures: {error.Message}");
                continue;
            }

            failures.AddRange(view.Failures ?? []);
            droppedHeaders.AddRange(view.DroppedHeaders ?? []);
            traffic.AddRange(view.Traffic ?? []);
            routes.AddRange((view.FailingRoutes ?? []).Select(route => (pod.Node, route)));
            foreach (var (backend, cause) in view.UnresolvedBackends ?? ImmutableDictionary<string, string>.Empty)
                unresolved.TryAdd(backend, $"The proxy on {pod.Node} reports: {cause}");
            if (!view.TracksAllRoutes)
                errors.Add($"The proxy on {pod.Node} does not report the failure rate of every route.");
        }

        var byCause = failures.OrderBy(failure => failure.AgeSeconds).GroupBy(failure => failure.Cause)
            .Select(cause => cause.First() with { Count = cause.Sum(failure => failure.Count) });
        return new ProxyFailures([.. byCause], results.Count(result => result.IsSuccess), errors)
        {
            FailingRoutes = Index(routes),
            DroppedHeaders = droppedHeaders,
            Traffic = traffic,
            UnresolvedBackends = unresolved,
        };
    }

    private static ILookup<string, (string? Node, FailingRouteView Route)> Index(
        List<(string? Node, FailingRouteView Route)> reports) => reports.ToLookup(report => report.Route.Route);

    private static ProxyFailures CreateNotQueried(ApiError error) => CreateNotQueried(
        error.Reason == ApiErrorReason.Forbidden
            ? $"{error.Message}. See https://clarion-lb.dev/operations/cli/ for the required Role"
            : error.Message);

    private static ProxyFailures CreateNotQueried(string cause) =>
        new ProxyFailures([], 0, [$"The proxies were not queried for recent failures: {cause}"]);
}
