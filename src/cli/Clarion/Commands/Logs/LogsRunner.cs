using Clarion.Inspection.Logs;
using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Logs;

/// <summary>Runs <c>clarion logs</c> once: it reads the existing requests, and then follows the new ones.</summary>
internal sealed class LogsRunner(Invocation invocation, ClusterSession session, LogsQuery query)
{
    private readonly IRequestOutput output = query.Top is { } field
        ? new TopOutput(invocation.Terminal, session.Time, query, field)
        : new LineOutput(invocation.Terminal, session.Time, query);

    private LogFilter filter = query.Filter;
    private bool isSiteLookedUp;
    private bool hasMatches;

    /// <summary>The notes that are in effect and have been printed.</summary>
    private HashSet<string> printedNotes = [];

    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        if (await session.ConnectAsync(cancellationToken) is { } error)
            return Fail(CommandOutcome.Failed(error));
        if (await session.CheckInstalledAsync(cancellationToken) is { } failure)
            return Fail(failure);
        if (await ListProxiesAsync(cancellationToken) is not { } pods)
            return Fail(CommandOutcome.Failed(MergedLog.UnlistedPodsMessage, ExitCode.Unreachable));
        if (pods.Count == 0 && !query.Follows)
            return Fail(CommandOutcome.Failed(DescribeMissingProxies(), ExitCode.ProblemFound));

        var logs = pods.ConvertAll(pod => new ProxyLog(session, pod, query.Window));
        await ReadExistingAsync(logs, cancellationToken);
        var isHopeless = logs.TrueForAll(
            log => log is { Error: { } cause, Start: null }
                && (!query.Follows || cause.Reason is ApiErrorReason.Forbidden or ApiErrorReason.Unauthorized));
        if (isHopeless && logs is [{ Error: { } firstError }, ..])
            return Fail(CommandOutcome.Failed(CommandOutcome.ToSentence(firstError.Message), ExitCode.Unreachable));

        output.Flush();
        var reach = query.Window.TailLines is null
            ? LogNotes.DescribeReach(logs, query.Window, session.Time.GetUtcNow())
            : [];
        PrintNotes([.. reach, .. Describe(logs)]);
        if (query.Follows)
            return await FollowAsync(logs, cancellationToken);
        if (logs.TrueForAll(LogNotes.IsOff))
            return ExitCode.ProblemFound;
        return logs.Exists(log => log.Error is not null) ? ExitCode.Inconclusive : ExitCode.Success;
    }

    private int Fail(CommandOutcome failure)
    {
        session.Progress.Dispose();
        return invocation.Print(failure, query.Format);
    }

    private string DescribeMissingProxies() => query.Node is { } node
        ? $"No proxy is running on node \"{node}\"."
        : "No proxy is running. Only sites have an access log, and \"clarion check\" shows their state.";

    private async Task<List<ComponentPod>?> ListProxiesAsync(CancellationToken cancellationToken) =>
        (await MergedLog.ListProxiesAsync(session, cancellationToken))?
            .FindAll(pod => query.Node is null || pod.Node == query.Node);

    private async Task ReadExistingAsync(List<ProxyLog> logs, CancellationToken cancellationToken)
    {
        if (LogNotes.HasNginxFormat(logs))
            await LookUpSiteAsync(cancellationToken);
        session.Progress.Report($"reading the logs of {LogNotes.FormatProxies(logs.Count)}");
        var last = new Queue<LoggedRequest>();
        await MergedLog.ReadAsync(logs, OnRequest, cancellationToken);

        // The site's configuration explains an empty result: a misspelled host, or a log that is off.
        if (!hasMatches)
            await LookUpSiteAsync(cancellationToken);
        session.Progress.Dispose();
        foreach (var request in last)
            output.Add(request);

        void OnRequest(LoggedRequest request)
        {
            if (!filter.Matches(request))
                return;
            if (!hasMatches && query is { Top: null, Tail: null })
                session.Progress.Dispose();
            hasMatches = true;
            if (query.Tail is null)
                output.Add(request);
            else
                last.Enqueue(request);
            if (last.Count > query.Tail)
                last.Dequeue();
        }
    }

    private async Task LookUpSiteAsync(CancellationToken cancellationToken)
    {
        if (filter.Site is not { } site || isSiteLookedUp)
            return;
        filter = filter with { Site = await site.LookUpAsync(session, cancellationToken) };
        isSiteLookedUp = true;
    }

    private async Task<int> FollowAsync(List<ProxyLog> logs, CancellationToken cancellationToken)
    {
        await using var follower = new LogFollower(session, logs, query.Window);
        await follower.UpdateAsync(logs.ConvertAll(log => log.Pod));
        try
        {
            // The pods are listed in the background, so that a slow API server does not hold up the output.
            var poll = PollAsync(cancellationToken);
            while (true)
            {
                await Task.Delay(LogFollower.MergeInterval, session.Time, cancellationToken);
                if (poll.IsCompleted)
                {
                    await UpdateAsync(follower, await poll, cancellationToken);
                    poll = PollAsync(cancellationToken);
                }

                Show(follower.TakeRequests());
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            Show(follower.TakeRequests(takesAll: true));
            return ExitCode.Success;
        }
    }

    private async Task<List<ComponentPod>?> PollAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(QueryCommand.PollInterval, session.Time, cancellationToken);
        return await ListProxiesAsync(cancellationToken);
    }

    /// <param name="pods">The current proxies, or null if they could not be listed.</param>
    private async Task UpdateAsync(LogFollower follower, List<ComponentPod>? pods, CancellationToken cancellationToken)
    {
        await follower.UpdateAsync(pods ?? [.. follower.Logs.Select(log => log.Pod)]);
        if (LogNotes.HasNginxFormat(follower.Logs))
            await LookUpSiteAsync(cancellationToken);
        var notes = Describe(follower.Logs).ToList();
        if (pods is null)
            notes.Add(LogNotes.CreateNote(Tone.Warning, "Cannot list the pods, so new proxies are not followed."));
        PrintNotes(notes);
    }

    private void Show(IEnumerable<LoggedRequest> requests)
    {
        foreach (var request in requests.Where(filter.Matches))
            output.Add(request);
        output.Flush();
    }

    private List<Cell> Describe(IReadOnlyList<ProxyLog> logs)
    {
        var notes = LogNotes.DescribeGaps(logs).ToList();
        if (filter.Site is { } site)
            notes.AddRange(LogNotes.DescribeSite(logs, site));
        if (query.Follows)
            notes.Add(LogNotes.CreateNote(Tone.Faint, $"Following {LogNotes.FormatProxies(logs.Count)}."));
        else if (!hasMatches)
            notes.Add("No request matches.");
        return notes;
    }

    /// <summary>Prints the notes that have changed to standard error, so that a pipe receives only requests.</summary>
    private void PrintNotes(List<Cell> notes)
    {
        var changed = notes.FindAll(note => !printedNotes.Contains(note.Text));
        printedNotes = [.. notes.Select(note => note.Text)];
        if (output.ShowNotes(notes))
            return;
        var terminal = invocation.Terminal;
        var renderer = new TableRenderer(terminal with { HasColors = terminal.HasColors && terminal.ShowsProgress });
        terminal.Error.Write(renderer.Write(new Document(new TextSection("notes", changed))));
    }
}
