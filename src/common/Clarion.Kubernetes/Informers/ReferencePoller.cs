using System.Text.Json;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// Caches the objects that the objects of another informer refer to. It reads each object by name and at intervals, so
/// it needs only the RBAC verb <c>get</c>. The verbs <c>list</c> and <c>watch</c> would reveal every object in the
/// namespace.
/// </summary>
/// <param name="getReference">Returns the object that a source object refers to, or null if there is none.</param>
public sealed class ReferencePoller<TSource, T>(
    KubernetesClient client, ObjectKind<T> kind, Informer<TSource> source, Func<TSource, ObjectKey?> getReference,
    TimeProvider time, ILogger logger) : IInformer
    where TSource : class, IObject
    where T : class, IObject
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);

    /// <summary>The interval while an object is missing or the API server is unavailable.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    private readonly InformerHealth health = new(kind.Resource, time, logger);
    private readonly InformerCache<T> cache = new(kind);
    private Dictionary<ObjectKey, ApiError> readErrors = [];
    private TaskCompletionSource sourceChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// Raised when <see cref="Store"/> or the result of <see cref="FindReadError"/> may have changed. A handler must
    /// not block.
    /// </summary>
    public event Action? Changed;

    public string Resource => kind.Resource;

    public bool IsSynced => cache.Synced.IsCompleted;

    public bool IsCrdMissing => false;

    public int ListCount => cache.ListCount;

    public InformerCounts Counts => cache.Counts;

    public Instant LastIteration => health.LastIteration;

    /// <summary>Gets the error of the source too, because the poller sends no requests without references.</summary>
    public string? ErrorMessage => health.Error?.Message ?? source.ErrorMessage;

    /// <summary>Gets an immutable snapshot of the cached objects.</summary>
    public Store<T> Store => cache.Store;

    /// <summary>
    /// Returns the NotFound or Forbidden error for an object, or null if the object is cached or was not read yet.
    /// </summary>
    public ApiError? FindReadError(ObjectKey key) => Volatile.Read(ref readErrors).GetValueOrDefault(key);

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => cache.Synced.WaitAsync(cancellationToken);

    public void Save(Stream stream) =>
        JsonSerializer.Serialize(stream, new ObjectList<T> { Items = [.. Store.Objects] }, kind.ListJson);

    public void Restore(string snapshotJson)
    {
        cache.Restore(JsonSerializer.Deserialize(snapshotJson, kind.ListJson)!.Items);
        Changed?.Invoke();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var changes = new ChangeDetector(() => Volatile.Read(ref sourceChanged).TrySetResult());
        changes.Watch(source);
        try
        {
            while (true)
            {
                Volatile.Write(
                    ref sourceChanged, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
                changes.ConsumeChanges();
                var delay = source.IsSynced ? await PollAsync(cancellationToken) : RetryInterval;
                using var delaySource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                await health.WaitWithHeartbeatAsync(
                    Task.WhenAny(sourceChanged.Task, Task.Delay(delay, time, delaySource.Token)));
                await delaySource.CancelAsync();
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Like every informer, the poller returns when it is canceled.
        }
    }

    /// <summary>Reads every referenced object. The cache is kept if the API server is unavailable.</summary>
    /// <returns>The delay before the next poll.</returns>
    private async Task<TimeSpan> PollAsync(CancellationToken cancellationToken)
    {
        var storeBefore = Store;
        var errors = new Dictionary<ObjectKey, ApiError>();
        ApiError? failure = null;
        cache.BeginRelist();
        foreach (var key in source.Store.Objects.Select(getReference).OfType<ObjectKey>().Distinct())
        {
            var result = await health.WaitWithHeartbeatAsync(client.GetAsync(kind, key, cancellationToken));
            if (result.TryGet(out var received, out var error))
            {
                cache.Put(received);
            }
            else if (error.Reason is ApiErrorReason.NotFound or ApiErrorReason.Forbidden or ApiErrorReason.BadRequest)
            {
                errors[key] = error;
            }
            else
            {
                failure = error;
                break;
            }
        }

        var errorsBefore = readErrors;
        if (failure is null)
        {
            Volatile.Write(ref readErrors, errors);
            cache.CompleteRelist();
            health.ReportHealthy(Store.Count);
        }
        else
        {
            cache.AbortRelist();
            health.ReportError(failure);
        }

        if (!ReferenceEquals(Store, storeBefore) || !GetReasons(readErrors).SequenceEqual(GetReasons(errorsBefore)))
            Changed?.Invoke();
        return failure is null && errors.Count == 0 ? PollInterval : RetryInterval;
    }

    private static IEnumerable<(ObjectKey, ApiErrorReason)> GetReasons(Dictionary<ObjectKey, ApiError> errors) =>
        errors.Select(entry => (entry.Key, entry.Value.Reason));
}
