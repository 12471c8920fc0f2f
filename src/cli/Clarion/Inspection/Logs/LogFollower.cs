using System.Threading.Channels;

namespace Clarion.Inspection.Logs;

/// <summary>
/// Follows the logs of the proxies, and merges their new requests. One task reads each log into a shared queue. The
/// caller's loop owns all other state, and calls the two methods at intervals.
/// </summary>
internal sealed class LogFollower(ClusterSession session, IEnumerable<ProxyLog> logs, LogWindow window)
    : IAsyncDisposable
{
    /// <summary>The interval for <see cref="TakeRequests"/>. A request this late is still put in order.</summary>
    public static readonly TimeSpan MergeInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The limit on the requests that arrive in one interval. Beyond it, the readers wait.</summary>
    private const int MaxQueuedRequests = 20_000;

    /// <summary>How long the last lines of a deleted pod may take to arrive.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(10);

    private readonly Channel<LoggedRequest> arrivals = Channel.CreateBounded<LoggedRequest>(MaxQueuedRequests);
    private readonly PriorityQueue<LoggedRequest, (DateTimeOffset Time, long Sequence)> held = new();
    private readonly List<Source> sources = [.. logs.Select(log => new Source(log, session.Time))];
    private DateTimeOffset releaseTime = DateTimeOffset.MinValue;
    private long sequence;

    public IReadOnlyList<ProxyLog> Logs => sources.ConvertAll(source => source.Log);

    /// <summary>Starts to read the logs of new pods, and reopens the logs that have ended.</summary>
    /// <param name="pods">The current proxies.</param>
    public async Task UpdateAsync(IReadOnlyList<ComponentPod> pods)
    {
        var unmatched = pods.ToDictionary(GetIdentity);
        foreach (var source in sources.ToList())
        {
            if (unmatched.Remove(GetIdentity(source.Log.Pod), out var pod))
            {
                source.Log.Pod = pod;
                await ResumeAsync(source);
            }
            else if (source.Reading.IsCompleted)
            {
                sources.Remove(source);
                await source.DisposeAsync();
            }
            else if (!source.IsDeleted)
            {
                source.IsDeleted = true;
                source.Stop.Restart(DrainTimeout);
            }
        }

        foreach (var pod in unmatched.Values)
        {
            var source = new Source(new ProxyLog(session, pod, window with { TailLines = null }), session.Time);
            sources.Add(source);
            await ResumeAsync(source);
        }
    }

    /// <summary>
    /// Returns the requests that arrived before the previous call, and the later arrivals that belong among them, in
    /// order. No clock is compared with another, so a node with a wrong clock cannot hold requests back.
    /// </summary>
    /// <param name="takesAll">Whether to hold nothing back, because no call follows.</param>
    public IEnumerable<LoggedRequest> TakeRequests(bool takesAll = false)
    {
        var newest = DateTimeOffset.MinValue;
        for (var count = 0; count < MaxQueuedRequests && arrivals.Reader.TryRead(out var request); count++)
        {
            held.Enqueue(request, (request.Time, sequence++));
            newest = request.Time > newest ? request.Time : newest;
        }

        while (held.TryPeek(out var request, out _) && (takesAll || request.Time <= releaseTime))
            yield return held.Dequeue();
        releaseTime = newest;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var source in sources)
            await source.DisposeAsync();
    }

    private static (string Name, string? Uid) GetIdentity(ComponentPod pod) => (pod.Name, pod.Object.Metadata.Uid);

    private async Task ResumeAsync(Source source)
    {
        if (!source.Reading.IsCompleted)
            return;
        await source.Reading;
        source.Reading = Task.Run(() => ReadAsync(source.Log, source.Stop.Token));
    }

    private async Task ReadAsync(ProxyLog log, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var request in log.ReadAsync(follows: true, cancellationToken))
                await arrivals.Writer.WriteAsync(request, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The pod was deleted, or the command is ending.
        }
    }

    private sealed class Source(ProxyLog log, TimeProvider time) : IAsyncDisposable
    {
        public ProxyLog Log => log;

        public TimeoutSource Stop { get; } = new(Timeout.InfiniteTimeSpan, time, CancellationToken.None);

        public Task Reading { get; set; } = Task.CompletedTask;

        public bool IsDeleted { get; set; }

        public async ValueTask DisposeAsync()
        {
            await Stop.CancelAsync();
            await Reading;
            Stop.Dispose();
        }
    }
}
