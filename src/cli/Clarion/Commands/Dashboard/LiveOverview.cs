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
    /// The time without a refresh after which the overview is stale. A request whose packets are dropped takes longer
    /// to fail.
    /// </summary>
    public static readonly TimeSpan StaleAfter = 2 * RefreshInterval;

    /// <summary>The time after which the overview is refreshed even if the poll is still running.</summary>
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(6);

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
                // The responses from an outage are errors, so the first refresh after it polls again.
                var responses = await poll;
                polled = publication!.Error is null ? responses : null;
                poll = PollAfterDelayAsync(cancellationToken);
            }

            // A slow poll must not make the overview stale while the API server responds.
            var isDue = hasResponses || GetAge(publication!) > MaxIdleTime;
            if ((cache.ConsumeChanges() || isDue) && await RefreshAsync(cancellationToken) is { } error)
                Publish(publication!.Overview, CommandOutcome.ToSentence(error.Message));
        }
    }

    /// <summary>
    /// Returns the overview as soon as its version differs from the browser's version, or it becomes stale. A stale
    /// overview is returned again after <see cref="RefreshInterval"/>, so that the browser updates its age.
    /// </summary>
    /// <returns>The last overview, and a sentence that explains why it is stale, or null if it is current.</returns>
    public async Task<(Overview Overview, string? Outage)> WaitForNextAsync(
        string? version, CancellationToken cancellationToken)
    {
        if (publication is { } known && known.Overview.Version == version)
            await WaitForChangeAsync(known, cancellationToken);
        var current = publication!;
        return (current.Overview, FindOutage(current));
    }

    /// <summary>Waits until the overview is stale, and returns a sentence with the cause.</summary>
    public async Task<string> WaitForOutageAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var current = publication!;
            if (FindOutage(current) is { } outage)
                return outage;
            await WaitForChangeAsync(current, cancellationToken);
        }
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
        Publish(new Overview(current, polled, events), error: null);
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

    private TimeSpan GetAge(Publication item) => session.Time.GetElapsedTime(item.PublishedAt);

    private string? FindOutage(Publication item) =>
        item.Error ?? (GetAge(item) >= StaleAfter ? "The API server has not responded since then." : null);

    private async Task WaitForChangeAsync(Publication known, CancellationToken cancellationToken)
    {
        var untilStale = StaleAfter - GetAge(known) + DebounceInterval;
        var timeout = known.Error is null && untilStale > DebounceInterval ? untilStale : RefreshInterval;
        await known.Replaced.Task.WaitAsync(timeout, session.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private void Publish(Overview overview, string? error)
    {
        var previous = publication;
        publication = new Publication(overview, error, session.Time.GetTimestamp());
        previous?.Replaced.SetResult();
    }

    /// <param name="Error">Why the last refresh has failed, or null if it has produced the overview.</param>
    private sealed record Publication(Overview Overview, string? Error, long PublishedAt)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
