using System.Text;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Views;
using Clarion.Hosting.Http;
using Clarion.Kubernetes.Client;
using Clarion.Translation.Views;

namespace Clarion.Inspection;

/// <summary>The response of the gateway controller to a query for what it serves, indexed for lookups.</summary>
internal sealed class ServedState
{
    /// <summary>The timeout per request. The view of 10,000 Ingresses has about 10 MB.</summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<ObjectId, ServedObject> objects;

    public ServedState(ServedView? view, string? error = null)
    {
        View = view;
        Error = error;
        objects = view?.Objects.ToDictionary(item => item.Id) ?? [];
        RulesByRoute = Rules.ToLookup(rule => rule.Route);
    }

    /// <summary>The result if no query is necessary.</summary>
    public static ServedState None { get; } = new(null);

    /// <summary>The view, or null if the controller was not queried or did not respond.</summary>
    public ServedView? View { get; }

    /// <summary>A sentence that explains why the view is missing or incomplete, or null.</summary>
    public string? Error { get; }

    /// <summary>Whether the user lacks a permission, which the queries of the proxies also need.</summary>
    public bool IsForbidden { get; private init; }

    public IReadOnlyList<ServedRule> Rules => View?.Rules ?? [];

    public ILookup<ObjectId, ServedRule> RulesByRoute { get; }

    /// <summary>
    /// Queries all Ready gateway controllers through the API server's pod proxy. The leader's response is used as soon
    /// as it arrives, so that a replica on an unreachable node does not hold up the command.
    /// </summary>
    /// <param name="gatewayPods">The pods of the Gateway components, or null if they could not be listed.</param>
    public static async Task<ServedState> QueryAsync(
        ClusterSession session,
        IReadOnlyList<ComponentPod>? gatewayPods,
        ServedQuery query,
        CancellationToken cancellationToken)
    {
        if (gatewayPods is null)
            return CreateNotQueried("its pods cannot be listed", isForbidden: true);
        var pods = gatewayPods.Where(pod => pod is { Component: "gateway-controller", IsReady: true }).ToList();
        if (pods.Count == 0)
            return CreateNotQueried("none of its pods is Ready");

        session.Progress.Report("querying the gateway controller");
        var tokenResult = await ReadTokenHeadersAsync(session, pods[0], cancellationToken);
        if (!tokenResult.TryGet(out var headers, out var error))
            return CreateNotQueried(error);

        using var remaining = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var requests = pods.ConvertAll(pod => session.Client.GetFromPodAsync(
            (pod.Object.Metadata.Key, pod.StatusPort), ServedView.Path + query.ToQueryString(), headers,
            ServedJson.Default.ServedView, QueryTimeout, remaining.Token));
        ServedView? best = null;
        await foreach (var request in Task.WhenEach(requests))
        {
            if ((await request).TryGet(out var view, out var requestError))
                best = view;
            error ??= requestError;
            if (best is { IsLeader: true })
                break;
        }

        await remaining.CancelAsync();
        if (best is null)
            return CreateNotQueried(error!);
        return new ServedState(
            best, best.IsTruncated ? $"Only the first {ServedView.MaxRules} rules were checked." : null);
    }

    /// <summary>Returns the request headers that authenticate the CLI to the gateway controllers and proxies.</summary>
    /// <param name="pod">Any pod of the Gateway components.</param>
    public static async Task<ApiResult<Dictionary<string, string>>> ReadTokenHeadersAsync(
        ClusterSession session, ComponentPod pod, CancellationToken cancellationToken)
    {
        var key = new ObjectKey(pod.Object.Metadata.Key.Namespace, ProxyFailuresView.TokenSecret);
        var result = await session.Client.GetAsync(Kinds.Secret, key, cancellationToken);
        if (!result.TryGet(out var secret, out var error))
            return ApiResult<Dictionary<string, string>>.Failure(error);
        if (secret.Data?.GetValueOrDefault(ProxyFailuresView.TokenEntry) is not { } token)
        {
            return ApiResult<Dictionary<string, string>>.Failure(
                new ApiError(ApiErrorReason.Unreadable, 0, $"the gateway controller has not filled Secret {key} yet"));
        }

        return ApiResult<Dictionary<string, string>>.Success(new Dictionary<string, string>
        {
            [TokenAuthorizer.ViewerTokenHeader] = Encoding.ASCII.GetString(Convert.FromBase64String(token)),
        });
    }

    /// <summary>Returns the result for an object, or null if the view is missing or lacks the object.</summary>
    public ServedObject? Find(ObjectId id) => objects.GetValueOrDefault(id);

    /// <summary>Returns the valid backends of some rules, in order and without duplicates.</summary>
    public IEnumerable<(BackendId Name, ServedBackend Backend)> GetBackends(IEnumerable<ServedRule> rules) =>
        GetBackends(rules.SelectMany(rule => rule.Backends).Select(share => share.Name));

    /// <summary>Returns the authorization servers of some rules, in the same way as their backends.</summary>
    public IEnumerable<(BackendId Name, ServedBackend Backend)> GetAuthBackends(IEnumerable<ServedRule> rules) =>
        GetBackends(rules.SelectMany(rule => rule.AuthBackends ?? []));

    /// <summary>Returns the logins of some rules that have an allow list or skipped ranges.</summary>
    public IEnumerable<ServedLogin> GetLogins(params IEnumerable<ServedRule> rules) =>
        rules.SelectMany(rule => rule.Logins ?? []).Distinct().Select(index => View!.Logins![index]);

    public bool HasSignIn(params IEnumerable<ServedRule> rules) => GetLogins(rules).Any(login => login.IsSignIn);

    private static ServedState CreateNotQueried(ApiError error) => error.Reason == ApiErrorReason.Forbidden
        ? CreateNotQueried(
            $"{error.Message}. See https://clarion-lb.dev/operations/cli/ for the required Role", isForbidden: true)
        : CreateNotQueried(error.Message);

    private static ServedState CreateNotQueried(string cause, bool isForbidden = false) => new(
        null,
        "Only the recorded status of Gateways, routes and Ingresses is shown, because the gateway controller was not "
            + $"queried: {cause}")
    {
        IsForbidden = isForbidden,
    };

    private IEnumerable<(BackendId Name, ServedBackend Backend)> GetBackends(IEnumerable<BackendId?> names) =>
        from name in names.OfType<BackendId>().Distinct()
        let backend = View!.Backends.GetValueOrDefault(name)
        where backend is not null
        select (name, backend);
}
