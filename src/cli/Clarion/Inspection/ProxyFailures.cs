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

    /// <inheritdoc cref="ProxyFailuresView.UnskippedLogins"/>
    public IReadOnlyList<ProxyFailureView> UnskippedLogins { get; private init; } = [];

    /// <inheritdoc cref="ProxyFailuresView.RefusedUsers"/>
    public IReadOnlyList<ProxyFailureView> RefusedUsers { get; private init; } = [];

    /// <inheritdoc cref="ProxyFailuresView.ProviderProblems"/>
    public IReadOnlyList<ProviderProblemView> ProviderProblems { get; init; } = [];

    /// <inheritdoc cref="ProxyFailuresView.ContactedProviders"/>
    public IReadOnlyList<string> ContactedProviders { get; private init; } = [];

    /// <summary>The site to which <see cref="FindReports"/> is restricted, or null.</summary>
    public string? Site { get; init; }

    /// <inheritdoc cref="ProxyFailuresView.UnresolvedBackends"/>
    public Dictionary<BackendId, string> UnresolvedBackends { get; init; } = [];

    /// <summary>The entries of <see cref="ProxyFailuresView.Traffic"/> from all proxies, by site.</summary>
    public ILookup<string, SiteTrafficView> Traffic { get; private init; } =
        Array.Empty<SiteTrafficView>().ToLookup(report => report.Site);

    /// <summary>The pods of the backends that have failed.</summary>
    public EndpointPods Pods { get; private init; } = EndpointPods.None;

    /// <summary>The last requests of <c>clarion check</c> on all proxies, if these were requested.</summary>
    public IReadOnlyList<CheckRequestView> CheckRequests { get; private init; } = [];

    private ILookup<ReportedRouteId, (string? Node, FailingRouteView Route)> FailingRoutes { get; init; } = Index([]);

    private ILookup<ReportedRouteId, (string? Node, FailingRouteView Route)> QuietOutages { get; init; } = Index([]);

    /// <summary>The entries of <see cref="ProxyFailuresView.SuccessAges"/> from all proxies, by site.</summary>
    private ILookup<string, long> SuccessAges { get; init; } = Array.Empty<long>().ToLookup(_ => "");

    /// <summary>Each proxy's entries of <see cref="ProxyFailuresView.ConsecutiveFailures"/>.</summary>
    private IReadOnlyList<IReadOnlyDictionary<string, int>> ConsecutiveFailures { get; init; } = [];

    private IReadOnlyList<string> Messages { get; init; } = [];

    /// <summary>Queries only what concerns all objects. It sends no request if nothing is served.</summary>
    /// <param name="query">A parameter of <see cref="ProxyFailuresView"/> that requests more, or nothing.</param>
    public static Task<ProxyFailures> QueryFailingRoutesAsync(
        ClusterSession session, GatewayView view, CancellationToken cancellationToken, string query = "") =>
        !view.IsInUse || view.LacksProxies
            ? Task.FromResult(None)
            : QueryAsync(session, view.Pods, query, cancellationToken);

    /// <summary>Returns a proxy's <see cref="ProxyFailuresView.Messages"/>, or none if the query fails.</summary>
    public static async Task<IReadOnlyList<string>> QueryMessagesAsync(
        ClusterSession session, ComponentPod pod, CancellationToken cancellationToken) =>
        (await QueryAsync(session, [pod], ProxyFailuresView.MessagesParameter, cancellationToken)).Messages;

    /// <summary>Also queries the recent failures of some Gateways, routes or Ingresses.</summary>
    /// <param name="site">The site whose traffic is also queried, or null.</param>
    public static Task<ProxyFailures> QueryAsync(
        ClusterSession session, GatewayView view, IEnumerable<ObjectId> objects, CancellationToken cancellationToken,
        string? site = null)
    {
        // The callback of a sign-in has no rule, so its failures belong to the Gateway or IngressClass.
        var owners = objects.SelectMany(id => view.Served.RulesByRoute[id]).Where(rule => view.Served.HasSignIn(rule))
            .Select(rule => GetReportedOwner(view, rule.Owner));
        var parameters = objects.Select(ReportedRouteId.ForObject).Union(owners)
            .Select(id => $"{ProxyFailuresView.ObjectParameter}={Uri.EscapeDataString(id.ToString())}");
        if (site is not null)
            parameters = parameters.Append($"{ProxyFailuresView.TrafficParameter}={Uri.EscapeDataString(site)}");
        return view.IsInUse
            ? QueryAsync(session, view.Pods, string.Join('&', parameters), cancellationToken)
            : Task.FromResult(None);
    }

    /// <summary>Returns the proxies' reports about a Gateway, route or Ingress whose requests often fail.</summary>
    public IEnumerable<(string? Node, FailingRouteView Route)> FindReports(ObjectId id)
    {
        var route = ReportedRouteId.ForObject(id);
        return FailingRoutes[route].Select(report => (report.Node, Route: ApplySuccesses(report.Route)))
            .Concat(QuietOutages[route].Where(report => ApplySuccesses(report.Route).Outage is not null))
            .Where(report => Site is null || (report.Route.Site ?? Site) == Site);
    }

    /// <summary>Returns whether the latest requests for <see cref="Site"/> have failed on every proxy.</summary>
    public bool IsSiteDown(IEnumerable<ObjectId> routes)
    {
        var counts = ConsecutiveFailures.Where(proxy => proxy.ContainsKey(Site!)).Select(proxy => proxy[Site!])
            .ToList();
        var reports = routes.SelectMany(FindReports).Select(report => report.Route).ToList();
        var threshold = Math.Min(OutageView.MinFailures, reports.Sum(report => report.Total));
        return reports.Count > 0 && !counts.Contains(0)
            && (counts.Sum() >= threshold || reports.Exists(report => report.Outage is not null));
    }

    /// <summary>The proxies report an IngressClass as a Gateway in their own namespace.</summary>
    private static ReportedRouteId GetReportedOwner(GatewayView view, ObjectId owner) => ReportedRouteId.ForObject(
        owner.Kind == "IngressClass" && view.Pods is [{ Object.Metadata.Key.Namespace: var ns }, ..]
            ? new ObjectId("Gateway", ns, QualifiedName.AddKind(owner.Name, owner.Kind))
            : owner);

    /// <summary>Reads the token, and then sends one request to each running proxy.</summary>
    /// <param name="gatewayPods">The pods of the Gateway components, or null if they could not be listed.</param>
    private static async Task<ProxyFailures> QueryAsync(
        ClusterSession session, IReadOnlyList<ComponentPod>? gatewayPods, string query,
        CancellationToken cancellationToken)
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

        var results = await Task.WhenAll(pods.Select(pod => session.Client.GetFromPodAsync(
            (pod.Object.Metadata.Key, pod.StatusPort), $"{ProxyFailuresView.Path}?{query}", headers,
            ViewJson.Default.ProxyFailuresView, QueryTimeout, cancellationToken)));
        var failures = Combine(pods, results);
        return failures with
        {
            Pods = await EndpointPods.ReadAsync(session, failures.FindFailedBackends(), cancellationToken),
        };
    }

    private IEnumerable<BackendId> FindFailedBackends()
    {
        var ofRoutes = FailingRoutes.Concat(QuietOutages).SelectMany(reports => reports)
            .Select(report => report.Route.Backend);
        var ofSites = Traffic.SelectMany(reports => reports).SelectMany(site => site.Backends ?? [])
            .Where(report => report.IsFailing).Select(report => report.Backend);
        return ofRoutes.OfType<BackendId>().Concat(ofSites);
    }

    private static ProxyFailures Combine(List<ComponentPod> pods, ApiResult<ProxyFailuresView>[] results)
    {
        var views = new List<ProxyFailuresView>();
        var routes = new List<(string?, FailingRouteView)>();
        var outages = new List<(string?, FailingRouteView)>();
        var unresolved = new Dictionary<BackendId, string>();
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

            views.Add(view);
            routes.AddRange((view.FailingRoutes ?? []).Select(route => (pod.Node, route)));
            outages.AddRange((view.QuietOutages ?? []).Select(route => (pod.Node, route)));
            foreach (var (backend, cause) in view.UnresolvedBackends ?? ImmutableDictionary<BackendId, string>.Empty)
                unresolved.TryAdd(backend, $"The proxy on {pod.Node} reports: {cause}");
            if (!view.TracksAllRoutes)
                errors.Add($"The proxy on {pod.Node} does not report the failure rate of every route.");
        }

        var byCause = views.SelectMany(view => view.Failures ?? []).OrderBy(failure => failure.AgeSeconds)
            .GroupBy(failure => failure.Cause)
            .Select(cause => cause.First() with { Count = cause.Sum(failure => failure.Count) });
        return new ProxyFailures([.. byCause], views.Count, errors)
        {
            FailingRoutes = Index(routes),
            QuietOutages = Index(outages),
            SuccessAges = views.SelectMany(view => view.SuccessAges ?? ImmutableDictionary<string, long>.Empty)
                .ToLookup(entry => entry.Key, entry => entry.Value),
            ConsecutiveFailures =
                [.. views.Select(view => view.ConsecutiveFailures ?? ImmutableDictionary<string, int>.Empty)],
            DroppedHeaders = [.. views.SelectMany(view => view.DroppedHeaders ?? [])],
            UnskippedLogins = [.. views.SelectMany(view => view.UnskippedLogins ?? [])],
            RefusedUsers = [.. views.SelectMany(view => view.RefusedUsers ?? [])],
            ProviderProblems = [.. views.SelectMany(view => view.ProviderProblems ?? []).Distinct()],
            ContactedProviders = [.. views.SelectMany(view => view.ContactedProviders ?? [])],
            Traffic = views.SelectMany(view => view.Traffic ?? []).ToLookup(report => report.Site),
            CheckRequests = [.. views.SelectMany(view => view.CheckRequests ?? [])],
            Messages = [.. views.SelectMany(view => view.Messages ?? [])],
            UnresolvedBackends = unresolved,
        };
    }

    /// <summary>
    /// Returns a report without its outage if the site has had a later success on any proxy. A Gateway's report applies
    /// to all of its sites, so a success of <see cref="Site"/> counts too.
    /// </summary>
    private FailingRouteView ApplySuccesses(FailingRouteView report) => report.Outage is { } outage
        && SuccessAges[outage.Site].Concat(SuccessAges[Site ?? ""]).Any(age => age < outage.AgeMilliseconds)
            ? report with { Outage = null }
            : report;

    private static ILookup<ReportedRouteId, (string? Node, FailingRouteView Route)> Index(
        List<(string? Node, FailingRouteView Route)> reports) => reports.ToLookup(report => report.Route.Route);

    private static ProxyFailures CreateNotQueried(ApiError error) => CreateNotQueried(
        error.Reason == ApiErrorReason.Forbidden
            ? $"{error.Message}. See https://clarion-lb.dev/operations/cli/ for the required Role"
            : error.Message);

    private static ProxyFailures CreateNotQueried(string cause) =>
        new ProxyFailures([], 0, [$"The proxies were not queried for recent failures: {cause}"]);
}
