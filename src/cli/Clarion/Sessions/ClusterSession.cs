using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;

namespace Clarion.Sessions;

/// <summary>A command's connection to a cluster, and the state that its requests share.</summary>
/// <param name="client">The API client. The session disposes of it.</param>
/// <param name="clarionNamespace">The namespace in which Clarion is installed, or null to detect it.</param>
/// <param name="currentNamespace">The default namespace from the kubeconfig, or the namespace of this pod.</param>
/// <param name="progress">The progress indicator for slow operations. The session disposes of it.</param>
internal sealed class ClusterSession(
    KubernetesClient client,
    string? clarionNamespace,
    string currentNamespace,
    TimeProvider time,
    ProgressLine progress) : IAsyncDisposable
{
    private const string NotInstalledMessage =
        "Clarion is not installed in this cluster. To install it, see "
            + "https://clarion-lb.dev/getting-started/installation/.";

    private const string CreationFailureSelector = "reason=FailedCreate";

    private string? clarionNamespace = clarionNamespace;
    private bool isAssumedInstalled;

    public KubernetesClient Client => client;

    /// <summary>The namespace of Clarion's pods and configuration. Valid after <see cref="ConnectAsync"/>.</summary>
    public string Namespace => clarionNamespace ?? ClusterOptions.DefaultNamespace;

    /// <summary>The namespace that kubectl would use if none is specified.</summary>
    public string CurrentNamespace => currentNamespace;

    public TimeProvider Time => time;

    public ProgressLine Progress => progress;

    public DeniedResources Denied { get; } = new();

    public WriteLatency WriteLatency => LazyInitializer.EnsureInitialized(ref field, () => new(client, time));

    /// <summary>A cache for commands that list the same resources repeatedly, or null to query the server.</summary>
    public WatchCache? Cache { get; set; }

    /// <summary>The token that was last used to authenticate to the speakers.</summary>
    public ViewerToken? ViewerToken { get; set; }

    /// <summary>Lists objects from <see cref="Cache"/> if it is set, and otherwise from the API server.</summary>
    public async Task<ApiResult<ObjectList<T>>> ListAsync<T>(
        ObjectKind<T> kind, ListQuery query, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var result = Cache is { } cache
            ? await cache.ListAsync(kind, query, cancellationToken)
            : await client.ListAsync(kind, query, cancellationToken);
        Denied.Record(kind.Kind, kind.Group, result.Error);
        return result;
    }

    /// <summary>Lists the Events about pods that could not be created, or nothing if the request fails.</summary>
    public async Task<IReadOnlyList<Event>> ListCreationFailuresAsync(string ns, CancellationToken cancellationToken)
    {
        var query = new ListQuery(ns, FieldSelector: CreationFailureSelector);
        return (await ListAsync(Kinds.Event, query, cancellationToken)).TryGet(out var list, out _) ? list.Items : [];
    }

    /// <summary>
    /// Returns whether a list request failed because the resource is not installed. The API server checks permissions
    /// before it looks for the resource, so a denied request needs a lookup of the API group.
    /// </summary>
    public async Task<bool> IsNotInstalledAsync(ApiError error, string group, CancellationToken cancellationToken) =>
        error.Reason == ApiErrorReason.KindNotServed
        || (error.Reason == ApiErrorReason.Forbidden && !await client.Raw.IsGroupServedAsync(group, cancellationToken));

    /// <summary>Obtains credentials and detects Clarion's namespace, unless the namespace is already known.</summary>
    /// <returns>The authentication or request error, or null on success.</returns>
    public async Task<ApiError?> ConnectAsync(CancellationToken cancellationToken)
    {
        // A credential plugin may prompt the user, so the progress indicator starts only afterward.
        var error = await client.AuthenticateAsync(cancellationToken);
        progress.Start();
        if (error is not null || clarionNamespace is not null)
            return error;
        return await DetectNamespaceAsync(cancellationToken);
    }

    /// <summary>
    /// Checks that Clarion is installed. The check fails only if the API server confirms that there are no
    /// IPAddressPools, no Clarion pods and no failed attempts to create pods. It passes if the user lacks permission to
    /// list the pools or the pods in all namespaces.
    /// </summary>
    /// <returns>The failure to report, or null if the command can run.</returns>
    public async Task<CommandOutcome?> CheckInstalledAsync(CancellationToken cancellationToken)
    {
        if (isAssumedInstalled)
            return null;

        var pools = await client.ListAsync(Kinds.IPAddressPool, new ListQuery(), cancellationToken);
        if (pools.Error is { IsTransient: true } error)
            return CommandOutcome.Failed(error);

        var hasNoPools = pools.Error?.Reason == ApiErrorReason.KindNotServed || IsEmpty(pools);
        if (hasNoPools
            && await HasNoPodsAsync(Labels.ControllerAndSpeakerPodSelector, cancellationToken)
            && await HasNoPodsAsync(Labels.GatewayPodSelector, cancellationToken)
            && !await HasCreationFailuresAsync(cancellationToken))
        {
            return CommandOutcome.Failed(NotInstalledMessage, ExitCode.ProblemFound);
        }

        isAssumedInstalled = true;
        return null;
    }

    public async ValueTask DisposeAsync()
    {
        progress.Dispose();
        await client.DisposeAsync();
    }

    private static bool IsEmpty<T>(ApiResult<ObjectList<T>> result)
        where T : class, IObject => result.TryGet(out var list, out _) && list.Items.Count == 0;

    private async Task<bool> HasCreationFailuresAsync(CancellationToken cancellationToken)
    {
        var query = new ListQuery(Namespace, FieldSelector: CreationFailureSelector);
        var result = await client.ListAsync(Kinds.Event, query, cancellationToken);
        return result.TryGet(out var list, out _) && list.Items.Count > 0;
    }

    private async Task<bool> HasNoPodsAsync(string labelSelector, CancellationToken cancellationToken) =>
        IsEmpty(await client.ListAsync(Kinds.Pod, new ListQuery(null, labelSelector), cancellationToken));

    /// <summary>
    /// Detects the namespace from the controller pods or, if there are none, from the speaker pods. Falls back to the
    /// default namespace if the user cannot list pods in all namespaces. If several namespaces match, as when MetalLB
    /// runs alongside Clarion, the default namespace takes precedence.
    /// </summary>
    private async Task<ApiError?> DetectNamespaceAsync(CancellationToken cancellationToken)
    {
        HashSet<string> namespaces = [];
        foreach (var selector in (string[])[Labels.ControllerPodSelector, Labels.SpeakerPodSelector])
        {
            var result = await client.ListAsync(Kinds.Pod, new ListQuery(null, selector), cancellationToken);
            if (result.Error is { Reason: not ApiErrorReason.Forbidden } error)
                return error;
            if (!result.TryGet(out var pods, out _))
                break;
            namespaces = pods.Items.Select(pod => pod.Metadata.Namespace).OfType<string>().ToHashSet();
            if (namespaces.Count > 0)
            {
                isAssumedInstalled = true;
                break;
            }
        }

        var usesDefault = namespaces.Count == 0 || namespaces.Contains(ClusterOptions.DefaultNamespace);
        clarionNamespace = usesDefault ? ClusterOptions.DefaultNamespace : namespaces.Min();
        return null;
    }
}
