using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;

namespace Clarion.Verbs.Page;

/// <summary>Keeps the overview up to date. One loop makes it, however many browsers wait for it.</summary>
internal sealed class LiveOverview : IAsyncDisposable
{
    /// <summary>For what cannot be watched: the speakers' answers, and ages.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>Changes come in bursts; and between a Service and its address nothing is wrong.</summary>
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(100);

    private static readonly string[] EventSources = ["metallb-controller", "metallb-speaker"];

    private readonly ClusterSession session;
    private readonly LoopSignal signal;
    private readonly WatchCache cache;
    private DryRun? dryRun;
    private SpeakerAnswers? speakers;
    private volatile Edition? edition;

    public LiveOverview(ClusterSession session)
    {
        this.session = session;
        signal = new(session.Time);
        session.Cache = cache = new(session.Client, session.Time, signal.Set);
    }

    /// <summary>Makes the first overview; null, or why there is none.</summary>
    public Task<ApiError?> BeginAsync(CancellationToken cancellationToken) => RefreshAsync(cancellationToken);

    /// <summary>The speakers are asked beside the loop: a dead node takes seconds not to answer.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var asking = AskLaterAsync(cancellationToken);
        while (true)
        {
            await signal.WaitAsync(null, cancellationToken);
            await Task.Delay(Debounce, session.Time, cancellationToken);
            var hasAnswers = asking.IsCompleted;
            if (hasAnswers)
                (speakers, asking) = (await asking, AskLaterAsync(cancellationToken));
            if ((cache.TryTakeChanges() || hasAnswers) && await RefreshAsync(cancellationToken) is { } error)
                Publish(new(Tone.Bad, "The cluster cannot be read", error.Message, new(), session.Time.GetUtcNow()));
        }
    }

    /// <summary>The overview, as soon as it is another than the version that a browser has.</summary>
    public async Task<PageContent> NextAsync(string? version, CancellationToken cancellationToken)
    {
        if (edition is { } present && present.Page.Version == version)
            await present.Replaced.Task.WaitAsync(cancellationToken);
        return edition!.Page;
    }

    public async ValueTask DisposeAsync()
    {
        await cache.DisposeAsync();
        signal.Dispose();
    }

    private async Task<SpeakerAnswers> AskLaterAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Period, session.Time, cancellationToken);
        return await SpeakerAnswers.AskAsync(session, dryRun!, cancellationToken);
    }

    private async Task<ApiError?> RefreshAsync(CancellationToken cancellationToken)
    {
        var read = await new ClusterSnapshotReader(session).ReadAsync(cancellationToken);
        if (!read.TryGet(out var snapshot, out var error))
            return error;
        // A watch is silent also when the API server is gone; the Lease is asked for each time.
        if (snapshot.Lease.Error is { IsTransient: true } unreachable)
            return unreachable;
        var gateways = await new GatewayReader(session, cancellationToken).ReadIfAnyAsync();
        var events = await ListEventsAsync(cancellationToken);
        dryRun = new(snapshot);
        speakers ??= await SpeakerAnswers.AskAsync(session, dryRun, cancellationToken);
        Publish(Overview.Of(dryRun, speakers, gateways, events));
        return null;
    }

    private async Task<Listing<Event>> ListEventsAsync(CancellationToken cancellationToken)
    {
        var events = new List<Event>();
        foreach (var source in EventSources)
        {
            var read = await session.ListAsync(Kinds.Event, new(FieldSelector: $"source={source}"), cancellationToken);
            if (!read.TryGet(out var list, out var error))
                return new([], error);
            events.AddRange(list.Items);
        }

        return new(events, null);
    }

    private void Publish(PageContent page)
    {
        var before = edition;
        edition = new(page, new(TaskCreationOptions.RunContinuationsAsynchronously));
        before?.Replaced.SetResult();
    }

    private sealed record Edition(PageContent Page, TaskCompletionSource Replaced);
}
