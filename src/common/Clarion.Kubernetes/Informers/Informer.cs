using System.Text.Json;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.Informers;

/// <summary>Keeps a local cache of one Kubernetes resource up to date with list and watch requests.</summary>
/// <remarks>
/// <list type="number">
/// <item>List all objects with a streaming list (WatchList). If that fails, fall back to a paginated LIST.</item>
/// <item>Watch for changes and track the resourceVersion of each event and bookmark.</item>
/// <item>When the watch ends, resume at that resourceVersion.</item>
/// <item>
/// Relist instead if the resourceVersion has expired, or if the API server may have been restored from a backup in the
/// meantime. A relist also removes the objects whose deletion was missed.
/// </item>
/// </list>
/// Apart from <see cref="Restore"/>, only the loop in <see cref="RunAsync"/> modifies the cache. The other members can
/// be used from any thread.
/// </remarks>
public sealed class Informer<T>(
    KubernetesClient client, ObjectKind<T> kind, InformerScope scope, TimeProvider time, ILogger logger) : IInformer
    where T : class, IObject
{
    private readonly InformerHealth health = new(kind.Resource, time, logger);
    private readonly IReadOnlyList<string> apiVersions = kind.Versions;
    private int apiVersionIndex;
    private int failedApiVersions;
    private string? resourceVersion;
    private bool isWatchListUnsupported;
    private bool isFieldSelectorUnsupported;
    private bool shouldUseList;
    private string? streamingError;
    private int consecutiveFailures;
    private int missingCrdAttempts;

    public string Resource => kind.Resource;

    /// <summary>
    /// Gets the resource type. Once <see cref="IsSynced"/> is true, it has the API version that the server serves.
    /// </summary>
    public ObjectKind<T> Kind => kind with { Version = apiVersions[Volatile.Read(ref apiVersionIndex)] };

    public bool IsSynced => Cache.Synced.IsCompleted;

    public bool IsCrdMissing => Volatile.Read(ref missingCrdAttempts) > 0;

    /// <summary>Gets whether the CRD is optional, so that no warning is logged if it is missing.</summary>
    public bool IsOptional { get; init; }

    public int ListCount => Cache.ListCount;

    public InformerCounts Counts => Cache.Counts;

    public Instant LastIteration => health.LastIteration;

    public string? ErrorMessage => Error?.Message;

    /// <summary>Gets the error that prevents watching, or null if the informer is healthy.</summary>
    public ApiError? Error => health.Error;

    /// <summary>Gets an immutable snapshot of the cached objects.</summary>
    public Store<T> Store => Cache.Store;

    /// <summary>The retry delays after a 403 for an optional permission, which must not fill the audit log.</summary>
    public Backoff? ForbiddenBackoff { get; init; }

    internal InformerCache<T> Cache { get; } = new(kind);

    private string? FieldSelector => isFieldSelectorUnsupported ? null : scope.FieldSelector;

    /// <summary>Adds an index to the store. Call this only before <see cref="RunAsync"/>.</summary>
    /// <param name="name">The name to pass to <see cref="Store{T}.Find"/>.</param>
    /// <param name="getValue">Returns an object's index value, or null to leave the object out of the index.</param>
    public void AddIndex(string name, Func<T, string?> getValue) => Cache.AddIndex(name, getValue);

    /// <summary>
    /// Sets a function that strips unneeded fields from objects before they are cached. Call this only before
    /// <see cref="RunAsync"/>.
    /// </summary>
    /// <param name="transform">The function. It must keep the name, namespace, UID and resourceVersion.</param>
    public void SetTransform(Func<T, T> transform) => Cache.SetTransform(transform);

    /// <summary>
    /// Subscribes to changes. The existing objects are delivered first, in key order and with a null
    /// <see cref="ObjectChange{T}.Before"/>.
    /// </summary>
    /// <param name="notify">
    /// Called when the subscription becomes non-empty and when the initial sync completes. It usually runs on the
    /// informer's loop, but the first call can happen inside this method. It must not block.
    /// </param>
    public Subscription<T> Subscribe(Action notify) => Cache.Subscribe(notify);

    /// <summary>Takes all pending changes, and returns the store that has exactly these changes.</summary>
    /// <param name="onChange">Called for each change while the informer waits. It must not block.</param>
    public Store<T> TakeAll(Subscription<T> subscription, Action<ObjectChange<T>> onChange) =>
        Cache.TakeAll(subscription, onChange);

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => Cache.Synced.WaitAsync(cancellationToken);

    public void Save(Stream stream) =>
        JsonSerializer.Serialize(stream, new ObjectList<T> { Items = [.. Store.Objects] }, kind.ListJson);

    public void Restore(string snapshotJson) =>
        Cache.Restore(JsonSerializer.Deserialize(snapshotJson, kind.ListJson)!.Items);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        resourceVersion = null;
        consecutiveFailures = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                // Capture the signal before the request, so that a CRD installed during the request is not missed.
                var crdInstalled = client.CrdInstalled.Next;
                var retryDelay = await ListAndWatchAsync(cancellationToken);
                await WaitBeforeRetryAsync(retryDelay, crdInstalled, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                logger.InformerCrashed(kind.Resource, exception);
                resourceVersion = null;
                await Task.Delay(ClientLimits.RetryBackoff.MaxDelay, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task WaitBeforeRetryAsync(TimeSpan retryDelay, Task crdInstalled, CancellationToken cancellationToken)
    {
        using var delaySource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var delay = Task.Delay(retryDelay, time, delaySource.Token);
        var wakeUp = missingCrdAttempts == 0 ? Task.WhenAny(delay) : Task.WhenAny(delay, crdInstalled);
        if (await health.WaitWithHeartbeatAsync(wakeUp) == crdInstalled)
            missingCrdAttempts = 0;
        await delaySource.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>
    /// Lists the objects if there is no resourceVersion to resume at, then watches until the watch ends.
    /// </summary>
    /// <returns>The delay before the next attempt.</returns>
    private async Task<TimeSpan> ListAndWatchAsync(CancellationToken cancellationToken)
    {
        if (resourceVersion is null && shouldUseList)
        {
            var cause = streamingError;
            streamingError = null;
            if (await ListAsync(cancellationToken) is { } listError)
                return OnError(listError);
            if (cause is not null)
                health.ReportListFallback(cause);
            shouldUseList = isWatchListUnsupported;
        }

        var resumeVersion = resourceVersion;
        // Set this in advance, so that any failure of the streaming list, even an unexpected one, falls back to LIST.
        if (resumeVersion is null)
            shouldUseList = true;
        var request = new ApiRequest(ApiOperation.Create("watch", Kind, new ObjectKey(scope.Namespace ?? "", "")))
        {
            Query = CreateWatchQuery(resumeVersion),
        };
        var openResult =
            await health.WaitWithHeartbeatAsync(client.RequestSender.OpenWatchAsync(request, cancellationToken));
        if (!openResult.TryGet(out var watch, out var error))
            return resumeVersion is null ? OnStreamingListFailed(error) : OnError(error);

        MarkKindServed();
        using (watch)
            return await ReadWatchAsync(watch, request.Operation, resumeVersion, cancellationToken);
    }

    private void MarkKindServed()
    {
        if (missingCrdAttempts > 0)
            client.CrdInstalled.Signal();
        missingCrdAttempts = 0;
        failedApiVersions = 0;
    }

    /// <summary>
    /// Handles a streaming list that did not complete. The informer stays healthy and sends the LIST immediately,
    /// unless the error shows that any request would fail now.
    /// </summary>
    /// <param name="error">The server's error, or null if the stream lacked the initial-events-end bookmark.</param>
    /// <returns>How long to wait before the LIST.</returns>
    private TimeSpan OnStreamingListFailed(ApiError? error)
    {
        // A missing CRD is not a streaming failure, because a LIST would fail too.
        if (error?.Reason == ApiErrorReason.KindNotServed)
            shouldUseList = false;
        var gotNoResponse = error?.Code == 0;
        var listWouldFail = error?.Reason is ApiErrorReason.KindNotServed or ApiErrorReason.TooManyRequests;
        if (error is not null && (gotNoResponse || listWouldFail))
            return OnError(error);
        if (error?.Reason is ApiErrorReason.Invalid or ApiErrorReason.BadRequest)
            isWatchListUnsupported = true;
        streamingError = error?.Message ?? "the API server did not send the initial-events-end bookmark";
        return TimeSpan.Zero;
    }

    /// <summary>Lists all objects with a paginated LIST. This is the fallback for a failed streaming list.</summary>
    private async Task<ApiError?> ListAsync(CancellationToken cancellationToken)
    {
        var query = new ListQuery(scope.Namespace, scope.LabelSelector, FieldSelector);
        ListPage<T>? page = null;
        Cache.BeginRelist();
        do
        {
            var pageTask = client.Lister.GetPageAsync(Kind, query, page?.Continue, cancellationToken);
            if (!(await health.WaitWithHeartbeatAsync(pageTask)).TryGet(out page, out var error))
            {
                Cache.AbortRelist();
                return error;
            }

            MarkKindServed();
            foreach (var item in page.Items)
            {
                Cache.Put(item);
                health.WarnIfUnreadable(item.Metadata);
            }

            Cache.SignalSubscribers();
        }
        while (page.Continue is not null);
        Cache.CompleteRelist();
        // RBAC can allow list and forbid watch. Only a successful watch clears that error.
        if (health.Error?.Reason != ApiErrorReason.Forbidden)
            health.ReportHealthy(Cache.Store.Count);
        Cache.SignalSubscribers();
        resourceVersion = page.ResourceVersion;
        return null;
    }

    /// <param name="resumeVersion">The resourceVersion to resume at, or null to request a streaming list.</param>
    private List<(string Name, string? Value)> CreateWatchQuery(string? resumeVersion) =>
    [
        ("watch", "true"),
        ("allowWatchBookmarks", "true"),
        ("timeoutSeconds", $"{Math.Ceiling((ClientLimits.MinWatchTimeout * (1 + client.Jitter.Next())).TotalSeconds)}"),
        ("labelSelector", scope.LabelSelector),
        ("fieldSelector", FieldSelector),
        ("resourceVersion", resumeVersion),
        ("sendInitialEvents", resumeVersion is null ? "true" : null),
        ("resourceVersionMatch", resumeVersion is null ? "NotOlderThan" : null),
    ];

    private async Task<TimeSpan> ReadWatchAsync(
        WatchResponse watch, ApiOperation operation, string? resumeVersion, CancellationToken cancellationToken)
    {
        var startedAt = Instant.Now(time);
        var reader = new WatchReader<T>(kind, Cache, health, time);
        if (resumeVersion is null)
            Cache.BeginRelist();
        else
            health.ReportHealthy(Cache.Store.Count);
        var canResume = await reader.ReadAsync(watch, operation, resumeVersion, cancellationToken);
        Cache.AbortRelist();
        resourceVersion = canResume && reader.HasReadInitialEvents ? reader.ResourceVersion : null;
        if (!reader.HasReadInitialEvents)
            return OnStreamingListFailed(reader.Error);
        if (resumeVersion is null)
            shouldUseList = false;
        if (reader.Error is { Reason: not ApiErrorReason.Expired } error)
            return OnError(error);
        consecutiveFailures = Instant.Now(time) - startedAt < ClientLimits.ShortWatchThreshold
            ? consecutiveFailures + 1
            : 0;
        // During a longer backoff, the API server can be restored from a backup without refusing any connection.
        if (consecutiveFailures > 1)
            resourceVersion = null;
        var jitter = client.Jitter.Next();
        return consecutiveFailures == 0
            ? ClientLimits.RetryBackoff.InitialDelay * jitter
            : ClientLimits.RetryBackoff.GetDelay(consecutiveFailures - 1, jitter);
    }

    /// <summary>
    /// Records a failure and returns the retry delay. The resourceVersion is kept only after a 429 response. After any
    /// other error, the API server may have been replaced.
    /// </summary>
    private TimeSpan OnError(ApiError error)
    {
        if (error.Reason == ApiErrorReason.BadRequest && scope.IsFieldSelectorOptional && !isFieldSelectorUnsupported)
        {
            isFieldSelectorUnsupported = true;
            resourceVersion = null;
            return TimeSpan.Zero;
        }

        if (error.Reason == ApiErrorReason.KindNotServed)
        {
            // Try the next API version. The CRD counts as missing only after all versions have failed.
            apiVersionIndex = (apiVersionIndex + 1) % apiVersions.Count;
            resourceVersion = null;
            failedApiVersions++;
            if (failedApiVersions % apiVersions.Count != 0)
                return TimeSpan.Zero;
        }

        var lacksOptionalCrd = IsOptional && error.Reason == ApiErrorReason.KindNotServed;
        var lacksOptionalPermission = ForbiddenBackoff is not null && error.Reason == ApiErrorReason.Forbidden;
        health.ReportError(error, isExpected: lacksOptionalCrd || lacksOptionalPermission);
        if (error.Reason != ApiErrorReason.TooManyRequests)
            resourceVersion = null;
        var jitter = client.Jitter.Next();
        if (error.Reason == ApiErrorReason.Forbidden && ForbiddenBackoff is { } backoff)
            return backoff.GetDelay(consecutiveFailures++, jitter);
        return error.Reason == ApiErrorReason.KindNotServed
            ? ClientLimits.MissingCrdBackoff.GetDelay(missingCrdAttempts++, jitter)
            : error.GetRetryDelay(consecutiveFailures++, jitter);
    }
}
