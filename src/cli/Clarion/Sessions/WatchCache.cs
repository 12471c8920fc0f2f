using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Sessions;

/// <summary>
/// Serves list requests from informers. Each informer starts when its list is first requested. This class is
/// thread-safe.
/// </summary>
/// <param name="notify">Called when a list has changed. It must not block.</param>
internal sealed class WatchCache(KubernetesClient client, TimeProvider time, Action notify) : IAsyncDisposable
{
    /// <summary>
    /// The polling interval during an informer's initial sync. Polling is needed because an informer does not signal
    /// errors.
    /// </summary>
    private static readonly TimeSpan SyncPollInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock gate = new();
    private readonly Dictionary<(string Resource, InformerScope Scope), IInformer> informers = [];
    private readonly List<Task> informerTasks = [];
    private readonly ChangeDetector changes = new(notify);
    private readonly CancellationTokenSource cancellation = new();

    /// <summary>
    /// Returns the cached objects. While the watch is failing, returns its error instead of stale objects.
    /// </summary>
    public async Task<ApiResult<ObjectList<T>>> ListAsync<T>(
        ObjectKind<T> kind, ListQuery query, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var informer = GetOrStartInformer(
            kind, new InformerScope(query.Namespace, query.LabelSelector, query.FieldSelector));
        while (true)
        {
            // An older API server rejects streaming lists. List directly until the informer has fallen back to LIST.
            if (informer.Error is { Reason: ApiErrorReason.Invalid or ApiErrorReason.BadRequest })
                return await client.ListAsync(kind, query, cancellationToken);
            if (informer.Error is { } error)
                return ApiResult<ObjectList<T>>.Failure(error);
            if (informer.IsSynced)
                return ApiResult<ObjectList<T>>.Success(
                    new ObjectList<T>() { Items = [.. informer.Store.Objects.OrderBy(item => item.Metadata.Key)] });
            await Task.Delay(SyncPollInterval, time, cancellationToken);
        }
    }

    /// <inheritdoc cref="ChangeDetector.ConsumeChanges"/>
    public bool ConsumeChanges()
    {
        lock (gate)
            return changes.ConsumeChanges();
    }

    public async ValueTask DisposeAsync()
    {
        await cancellation.CancelAsync();
        await Task.WhenAll(informerTasks);
        changes.Dispose();
        cancellation.Dispose();
    }

    private Informer<T> GetOrStartInformer<T>(ObjectKind<T> kind, InformerScope scope)
        where T : class, IObject
    {
        lock (gate)
        {
            if (informers.TryGetValue((kind.Resource, scope), out var existing))
                return (Informer<T>)existing;
            var informer = new Informer<T>(client, kind, scope, time, NullLogger.Instance);
            informers.Add((kind.Resource, scope), informer);
            changes.Watch(informer);
            informerTasks.Add(informer.RunAsync(cancellation.Token));
            return informer;
        }
    }
}
