using System.Text.Json;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.Informers;

/// <summary>
/// Follows the objects of a kind. It streams the list and the changes (WatchList, else a paged list and a watch),
/// goes on where it stopped when it can, and reads everything anew when it cannot. Its own loop is the only one that
/// changes what it knows; everything else here may be used from any thread.
/// </summary>
public sealed class Informer<T>(
    KubernetesClient client, ObjectKind<T> kind, InformerScope scope, TimeProvider time, ILogger logger) : IInformer
    where T : class, IObject
{
    private readonly InformerHealth health = new(kind.Resource, time, logger);
    private readonly IReadOnlyList<string> versions = kind.Versions;
    private int version;
    private int versionsMissed;
    private string? position;
    private bool refusesWatchList;
    private bool listsNext;
    private string? streamingProblem;
    private int failures;
    private int absences;

    public string Resource => kind.Resource;

    /// <summary>In the version that the API server serves, once <see cref="IsSynced"/>.</summary>
    public ObjectKind<T> Kind => kind with { Version = versions[Volatile.Read(ref version)] };

    public bool IsSynced => Cache.Synced.IsCompleted;

    public bool IsAbsent => Volatile.Read(ref absences) > 0;

    /// <summary>Whether many clusters lack the kind, so that its absence is worth no warning.</summary>
    public bool IsOptional { get; init; }

    public int ViewCount => Cache.ViewCount;

    public InformerCounts Counts => Cache.Counts;

    public Instant LastIteration => health.LastIteration;

    public string? Problem => Error?.Message;

    /// <summary>What keeps it from following now; null when all is well.</summary>
    public ApiError? Error => health.Error;

    /// <summary>All objects as of now; immutable, replaced by reference.</summary>
    public Store<T> Store => Cache.Store;

    internal Cache<T> Cache { get; } = new(kind);

    /// <summary>Adds an index to the store; before <see cref="RunAsync"/> only.</summary>
    /// <param name="name">Its name, for <see cref="Store{T}.Find"/>.</param>
    /// <param name="valueOf">The value under which an object is found, or null for none.</param>
    public void AddIndex(string name, Func<T, string?> valueOf) => Cache.AddIndex(name, valueOf);

    /// <summary>Keeps less of each object than its kind declares; before <see cref="RunAsync"/> only.</summary>
    /// <param name="reduce">What is kept of an object: name, namespace, uid and resourceVersion at least.</param>
    public void SetTransform(Func<T, T> reduce) => Cache.SetTransform(reduce);

    /// <summary>
    /// Subscribes to changes. All objects present come first, in the order of their keys, with no
    /// <see cref="ObjectChange{T}.Before"/>.
    /// </summary>
    /// <param name="notify">
    /// Called when the subscription becomes non-empty and when it reaches the first complete view, mostly from the
    /// informer's loop (the first time perhaps from within this call). It must not block.
    /// </param>
    public Subscription<T> Subscribe(Action notify) => Cache.Subscribe(notify);

    public Task WaitForSyncAsync(CancellationToken cancellationToken) => Cache.Synced.WaitAsync(cancellationToken);

    public void Save(Stream stream) =>
        JsonSerializer.Serialize(stream, new ObjectList<T> { Items = [.. Store.Objects] }, kind.ListJson);

    public void Restore(string saved) => Cache.Restore(JsonSerializer.Deserialize(saved, kind.ListJson)!.Items);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        (position, failures) = (null, 0);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                // Taken before asking: what comes while the answer is on its way counts too.
                var arrival = client.KindArrival.Next;
                var wait = await FollowAsync(cancellationToken);
                await WaitAsync(wait, arrival, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                logger.FollowingFailed(kind.Resource, exception);
                position = null;
                await Task.Delay(ClientLimits.Retries.Longest, time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task WaitAsync(TimeSpan wait, Task arrival, CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var delay = Task.Delay(wait, time, waiting.Token);
        var end = absences == 0 ? Task.WhenAny(delay) : Task.WhenAny(delay, arrival);
        if (await health.IterateUntilAsync(end) == arrival)
            absences = 0;
        await waiting.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Gets a complete view if there is none to go on from, and follows until that ends.</summary>
    /// <returns>How long to wait before the next time.</returns>
    private async Task<TimeSpan> FollowAsync(CancellationToken cancellationToken)
    {
        if (position is null && listsNext)
        {
            var cause = streamingProblem;
            streamingProblem = null;
            if (await ListAsync(cancellationToken) is { } problem)
                return Failed(problem);
            if (cause is not null)
                health.ReportListFallback(cause);
            listsNext = refusesWatchList;
        }

        var resumedAt = position;
        // Set in advance, so that every failure of the streaming list leads to a LIST, even an unforeseen one.
        if (resumedAt is null)
            listsNext = true;
        var request = new ApiRequest(ApiOperation.Of("watch", Kind, new(scope.Namespace ?? "", "")))
        {
            Query = QueryFrom(resumedAt),
        };
        var opened = await health.IterateUntilAsync(client.Requester.OpenAsync(request, cancellationToken));
        if (!opened.TryGet(out var watch, out var error))
            return resumedAt is null ? OnStreamingListFailed(error) : Failed(error);

        MarkKindServed();
        using (watch)
            return await ReadAsync(watch, request.Operation, resumedAt, cancellationToken);
    }

    private void MarkKindServed()
    {
        if (absences > 0)
            client.KindArrival.Tell();
        absences = 0;
        versionsMissed = 0;
    }

    /// <summary>
    /// Handles a streaming list that did not complete. The informer stays healthy and sends the LIST immediately,
    /// unless the error shows that any request would fail now.
    /// </summary>
    /// <param name="error">The server's error, or null if the stream lacked the initial-events-end bookmark.</param>
    /// <returns>How long to wait before the LIST.</returns>
    private TimeSpan OnStreamingListFailed(ApiError? error)
    {
        // A missing CRD is no failure of streaming: the resource cannot be listed either.
        if (error?.Reason == ApiErrorReason.KindNotServed)
            listsNext = false;
        var gotNoResponse = error?.Code == 0;
        var listWouldFail = error?.Reason is ApiErrorReason.KindNotServed or ApiErrorReason.TooManyRequests;
        if (error is not null && (gotNoResponse || listWouldFail))
            return Failed(error);
        if (error?.Reason is ApiErrorReason.Invalid or ApiErrorReason.BadRequest)
            refusesWatchList = true;
        streamingProblem = error?.Message ?? "the API server did not send the initial-events-end bookmark";
        return TimeSpan.Zero;
    }

    /// <summary>Reads a complete view by pages, where the API server does not stream one.</summary>
    private async Task<ApiError?> ListAsync(CancellationToken cancellationToken)
    {
        var query = new ListQuery(scope.Namespace, scope.LabelSelector, scope.FieldSelector);
        ListPage<T>? page = null;
        Cache.BeginView();
        do
        {
            var reading = client.Lister.PageAsync(Kind, query, page?.Continue, cancellationToken);
            if (!(await health.IterateUntilAsync(reading)).TryGet(out page, out var error))
            {
                Cache.AbandonView();
                return error;
            }

            MarkKindServed();
            foreach (var item in page.Items)
            {
                Cache.Put(item);
                health.Look(item.Metadata);
            }

            Cache.SignalSubscribers();
        }
        while (page.Continue is not null);
        Cache.EndView();
        // RBAC can allow list and forbid watch. Only a successful watch clears that error.
        if (health.Error?.Reason != ApiErrorReason.Forbidden)
            health.Works(Cache.Store.Count);
        Cache.SignalSubscribers();
        position = page.ResourceVersion;
        return null;
    }

    /// <param name="resumedAt">The version to resume at; null to begin with all objects.</param>
    private List<(string Name, string? Value)> QueryFrom(string? resumedAt) =>
    [
        ("watch", "true"),
        ("allowWatchBookmarks", "true"),
        ("timeoutSeconds", $"{Math.Ceiling((ClientLimits.WatchSpanMin * (1 + client.Jitter.Next())).TotalSeconds)}"),
        ("labelSelector", scope.LabelSelector),
        ("fieldSelector", scope.FieldSelector),
        ("resourceVersion", resumedAt),
        ("sendInitialEvents", resumedAt is null ? "true" : null),
        ("resourceVersionMatch", resumedAt is null ? "NotOlderThan" : null),
    ];

    private async Task<TimeSpan> ReadAsync(
        OpenWatch watch, ApiOperation operation, string? resumedAt, CancellationToken cancellationToken)
    {
        var begin = Instant.Now(time);
        var reader = new WatchReader<T>(kind, Cache, health, time);
        if (resumedAt is null)
            Cache.BeginView();
        else
            health.Works(Cache.Store.Count);
        var goesOn = await reader.ReadAsync(watch, operation, resumedAt, cancellationToken);
        Cache.AbandonView();
        position = goesOn && reader.IsPastInitial ? reader.ResourceVersion : null;
        if (!reader.IsPastInitial)
            return OnStreamingListFailed(reader.Error);
        if (resumedAt is null)
            listsNext = false;
        if (reader.Error is { Reason: not ApiErrorReason.Expired } error)
            return Failed(error);
        failures = Instant.Now(time) - begin < ClientLimits.WatchShortLife ? failures + 1 : 0;
        var jitter = client.Jitter.Next();
        return failures == 0 ? ClientLimits.Retries.First * jitter : ClientLimits.Retries.Delay(failures - 1, jitter);
    }

    /// <summary>Notes a failure. Only one that shows the API server to be the same lets the position stand.</summary>
    private TimeSpan Failed(ApiError error)
    {
        if (error.Reason == ApiErrorReason.KindNotServed)
        {
            (version, position) = ((version + 1) % versions.Count, null);
            // It is absent only if it is in all versions.
            if (++versionsMissed % versions.Count != 0)
                return TimeSpan.Zero;
        }

        health.Fails(error, isExpected: IsOptional && error.Reason == ApiErrorReason.KindNotServed);
        if (error.Reason != ApiErrorReason.TooManyRequests)
            position = null;
        var jitter = client.Jitter.Next();
        return error.Reason == ApiErrorReason.KindNotServed
            ? ClientLimits.AbsentKind.Delay(absences++, jitter) : error.RetryDelay(failures++, jitter);
    }
}
