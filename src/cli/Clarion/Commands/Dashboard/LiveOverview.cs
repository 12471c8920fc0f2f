using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// Keeps the dashboard's overview up to date. A single loop computes the overview for all connected browsers.
/// </summary>
internal sealed class LiveOverview : IAsyncDisposable
{
    /// <summary>The refresh interval for data that cannot be watched: <see cref="PolledState"/> and ages.</summary>
    public static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The delay before a refresh. It batches bursts of changes and hides transient states, such as a new Service that
    /// has no address yet.
    /// </summary>
    private static readonly TimeSpan DebounceInterval = TimeSpan.FromMilliseconds(100);

    private static readonly string[] EventSources =
        ["metallb-controller", "metallb-speaker", GatewayReader.EventSource];

    private readonly ClusterSession session;
    private readonly LoopSignal signal;
    private readonly WatchCache cache;
    private ClusterView? cluster;
    private PolledState? polled;
    private volatile Publication? publication;

    public LiveOverview(ClusterSession session)
    {
        this.session = session;
        signal = new LoopSignal(session.Time);
        cache = new WatchCache(session.Client, session.Time, signal.Set);
        session.Cache = cache;
    }

    /// <summary>Computes the first overview. Returns null on success, or the error.</summary>
    public Task<ApiError?> InitializeAsync(CancellationToken cancellationToken) => RefreshAsync(cancellationToken);

    /// <summary>
    /// Refreshes the overview until cancellation. Pods are queried in the background, because a query to a dead node
    /// takes seconds to time out.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var poll = PollAfterDelayAsync(cancellationToken);
        while (true)
        {
            await signal.WaitAsync(null, cancellationToken);
            await Task.Delay(DebounceInterval, session.Time, cancellationToken);
            var hasResponses = poll.IsCompleted;
            if (hasResponses)
            {
                polled = await poll;
                poll = PollAfterDelayAsync(cancellationToken);
            }

            var hasChanges = cache.ConsumeChanges();
            if ((hasChanges || hasResponses) && await RefreshAsync(cancellationToken) is { } error)
                Publish(new Overview(error.Message, session.Time.GetUtcNow()));
        }
    }

    /// <summary>Returns the overview as soon as its version differs from the browser's version.</summary>
    public async Task<Overview> WaitForNextAsync(string? version, CancellationToken cancellationToken)
    {
        if (publication is { } current && current.Overview.Version == version)
            await current.Replaced.Task.WaitAsync(cancellationToken);
        return publication!.Overview;
    }

    public async ValueTask DisposeAsync()
    {
        await cache.DisposeAsync();
        signal.Dispose();
    }

    private async Task<PolledState> PollAfterDelayAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(RefreshInterval, session.Time, cancellationToken);
        return await PolledState.QueryAsync(session, cluster!, cancellationToken);
    }

    private async Task<ApiError?> RefreshAsync(CancellationToken cancellationToken)
    {
        var result = await new ClusterSnapshotReader(session).ReadAsync(cancellationToken);
        if (!result.TryGet(out var snapshot, out var error))
            return error;
        // An idle watch does not reveal that the API server is unavailable. Reading the Lease does, because the Lease
        // is not cached and is fetched on every refresh.
        if (snapshot.Lease.Error is { IsTransient: true } connectionError)
            return connectionError;
        var events = await ListEventsAsync(cancellationToken);
        var current = new ClusterView(snapshot);
        polled ??= await PolledState.QueryAsync(session, current, cancellationToken);
        Publish(new Overview(current, polled, events));
        cluster = current;
        return null;
    }

    private async Task<ListResult<Event>> ListEventsAsync(CancellationToken cancellationToken)
    {
        var events = new List<Event>();
        foreach (var source in EventSources)
        {
            var result = await session.ListAsync(
                Kinds.Event, new ListQuery(FieldSelector: $"source={source}"), cancellationToken);
            if (!result.TryGet(out var list, out var error))
                return new ListResult<Event>([], error);
            events.AddRange(list.Items);
        }

        return new ListResult<Event>(events, null);
    }

    private void Publish(Overview overview)
    {
        var previous = publication;
        publication = new Publication(
            overview, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        previous?.Replaced.SetResult();
    }

    private sealed record Publication(Overview Overview, TaskCompletionSource Replaced);
}
