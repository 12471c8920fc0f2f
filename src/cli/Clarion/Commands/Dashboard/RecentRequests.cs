using Clarion.Inspection.Logs;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// Provides the recent requests and the top clients for the page of a site. It reads the end of the proxies' logs in
/// the background, and only while such a page is open. All sites share one read. This class is thread-safe.
/// </summary>
internal sealed class RecentRequests(ClusterSession session) : IAsyncDisposable
{
    /// <summary>The number of lines that one read takes from all logs together.</summary>
    public const int MaxLines = 5_000;

    private const int RequestRows = 15;
    private const int ClientRows = 5;
    private const int MaxTextWidth = 120;

    /// <summary>How long a page waits for a read if it would otherwise show nothing.</summary>
    private static readonly TimeSpan FirstReadTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>The age from which a read is no longer shown, because no page has requested a newer one.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private static readonly Column[] RequestColumns =
    [
        new Column("TIME (UTC)", "time"), new Column("STATUS", "status"),
        new Column("DURATION", "duration") { IsNumber = true }, new Column("CLIENT", "client"),
        new Column("REQUEST", "request"), new Column("USER", "user"), new Column("RESULT", "result"),
        new Column("USER AGENT", "agent"),
    ];

    private readonly Lock gate = new();
    private readonly CancellationTokenSource stop = new();
    private Task reading = Task.CompletedTask;
    private Instant? nextRead;
    private volatile Sample? latest;

    /// <summary>Adds the requests above the rules of a site's page. Other pages are returned unchanged.</summary>
    /// <param name="isStale">Whether the API server is unavailable, so that the page keeps the last read.</param>
    public async Task<PageContent> AddToAsync(
        PageContent page, IEnumerable<Site> sites, bool isStale, CancellationToken cancellationToken)
    {
        if (sites.FirstOrDefault(site => site.Host == page.Path?.Name) is not { } site)
            return page;
        var sample = isStale ? latest : await RefreshAsync(cancellationToken);
        var sections = page.Document.Sections.ToList();
        var position = sections.TakeWhile(section => section.Key != "rules").Count();
        sections.InsertRange(position, GetSections(sample, site, [.. sites]));
        return page with { Document = new Document(sections) };
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.Dispose();
    }

    private static Section[] GetSections(Sample? sample, Site site, IReadOnlyList<Site> allSites)
    {
        if (sample is null)
            return [CreateNotes([LogNotes.CreateNote(Tone.Faint, "Reading the logs of the proxies.")])];
        if (sample.Logs is not [_, ..] logs)
            return [CreateNotes([sample.Logs is null ? MergedLog.UnlistedPodsMessage : "No proxy is running."])];

        var narrower = allSites.Select(other => other.Host)
            .Where(host => host != site.Host && SiteFilter.Covers(site.Host, host));
        var filter = new SiteFilter(site.Host) { ExcludedHosts = [.. narrower] }.AddSites([site], allSites);
        return CreateSections(sample, logs, filter);
    }

    private static Section[] CreateSections(Sample sample, IReadOnlyList<ProxyLog> logs, SiteFilter filter)
    {
        var requests = sample.Requests.Where(filter.Matches).ToList();
        var clients = new TopCounter(TopField.Client);
        requests.ForEach(clients.Add);
        var rows = requests.TakeLast(RequestRows).Reverse().Select(request => CreateRow(request, filter, sample.Time));
        var notes = LogNotes.DescribeGaps(logs).Concat(LogNotes.DescribeSite(logs, filter)).ToList();
        if (LogNotes.GetStart(logs) is not null && !logs.All(LogNotes.IsOff))
        {
            notes.AddRange(LogNotes.DescribeReach(logs, sample.Window, sample.Time));
            var count = Cell.FormatCount(requests.Count, "request");
            notes.Add(LogNotes.CreateNote(
                Tone.Faint,
                $"They contain {count} for this site. To read all lines, run \"clarion logs {filter.Host}\"."));
        }

        return
        [
            new TableSection("requests", RequestColumns, [.. rows]) { Title = "Recent requests", KeepsOrder = true },
            CreateClientTable(clients.CreateTable(ClientRows, sample.Time)),
            CreateNotes(notes),
        ];
    }

    /// <summary>Moves the client to the first column, which stays visible in a narrow window.</summary>
    private static TableSection CreateClientTable(TableSection top) => top with
    {
        Title = "Top clients",
        KeepsOrder = true,
        Columns = [top.Columns[^1], .. top.Columns.SkipLast(1)],
        Rows = [.. top.Rows.Select(row => (Cell[])[row[^1], .. row[..^1]])],
    };

    private static TextSection CreateNotes(IReadOnlyList<Cell> notes) =>
        new("accessLog", notes) { Title = "Access log" };

    private static Cell[] CreateRow(LoggedRequest request, SiteFilter filter, DateTimeOffset now) =>
    [
        RequestText.CreateTimeCell(request.Time, now),
        Shorten(RequestText.FormatStatus(request)).WithTone(RequestText.GetTone(request)),
        new Cell(RequestText.FormatDuration(request.Micros), request.Micros),
        Shorten(request.Client), Shorten(RequestText.FormatTarget(request, showsHost: filter.Host.StartsWith('*'))),
        Shorten(request.User), Shorten(RequestText.FormatProblem(request) ?? request.Backend),
        Shorten(request.UserAgent),
    ];

    private static Cell Shorten(string? text) =>
        text is null ? Cell.None : TextWidth.Truncate(TextWidth.Sanitize(text), MaxTextWidth);

    /// <summary>Starts a read if it is due, and returns the latest completed read, or null if there is none.</summary>
    private async Task<Sample?> RefreshAsync(CancellationToken cancellationToken)
    {
        if (StartReadIfDue() is { } started && FindSample() is null)
            await Task.WhenAny(started, Task.Delay(FirstReadTimeout, session.Time, cancellationToken));
        return FindSample();
    }

    private Sample? FindSample() =>
        latest is { } sample && session.Time.GetUtcNow() - sample.Time < MaxAge ? sample : null;

    /// <returns>The read, or null if this call has started none.</returns>
    private Task? StartReadIfDue()
    {
        lock (gate)
        {
            var now = Instant.Now(session.Time);
            if (!reading.IsCompleted || now < nextRead)
                return null;

            // A page refreshes at about this interval, so a longer pause would skip every second read.
            nextRead = now + (LiveOverview.RefreshInterval * 0.8);
            reading = Task.Run(() => ReadAsync(stop.Token));
            return reading;
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var pods = await MergedLog.ListProxiesAsync(session, cancellationToken);
        var window = new LogWindow(TailLines: Math.Max(MaxLines / Math.Max(pods?.Count ?? 0, 1), 1));
        var logs = pods?.ConvertAll(pod => new ProxyLog(session, pod, window));
        var requests = new Queue<LoggedRequest>();
        await MergedLog.ReadAsync(logs ?? [], Keep, cancellationToken);

        // A short outage of the API server does not empty the page.
        if (logs?.TrueForAll(log => log.Error is not null) == false || FindSample() is null)
            latest = new Sample(session.Time.GetUtcNow(), window, logs, requests);

        // The kubelet also sends the lines that arrive during the read.
        void Keep(LoggedRequest request)
        {
            requests.Enqueue(request);
            if (requests.Count > MaxLines)
                requests.Dequeue();
        }
    }

    /// <param name="Logs">The logs that were read, or null if the pods could not be listed.</param>
    private sealed record Sample(
        DateTimeOffset Time, LogWindow Window, IReadOnlyList<ProxyLog>? Logs, IEnumerable<LoggedRequest> Requests);
}
