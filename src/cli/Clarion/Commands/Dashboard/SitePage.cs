using System.Globalization;
using System.Net;
using Clarion.Api.Views;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Dashboard;

/// <summary>Shows a site as a table row and as a page.</summary>
/// <param name="Reports">The traffic of the site, from each proxy that measures it.</param>
internal sealed record SitePage(Site Site, TrafficPath Path, IReadOnlyList<SiteTrafficView> Reports)
{
    private static readonly Column[] Columns =
    [
        new Column("SITE", "host"), new Column("HEALTH", "health"), new Column("NAMESPACE", "namespace"),
        new Column("CERTIFICATE", "certificate"), new Column("PROTECTION", "protection"),
        new Column("ENDPOINTS", "endpoints"), new Column("REQUESTS", "requests") { IsNumber = true },
        new Column("5XX ERRORS", "errors") { IsNumber = true }, new Column("P95", "latency") { IsNumber = true },
    ];

    private static readonly Column[] FailureColumns =
    [
        new Column("TIME (UTC)", "time"), new Column("STATUS", "status"), new Column("REASON", "reason"),
        new Column("POD", "pod"), new Column("PATH STARTS WITH", "path"),
    ];

    private static readonly Column[] RuleColumns =
    [
        new Column("OBJECT", "object"), new Column("LISTENER", "listener"), new Column("MATCH", "match"),
        new Column("ACTION", "action"), new Column("BACKENDS", "backends"), new Column("PROTECTION", "protection"),
    ];

    /// <summary>The IPs by which the filter finds the site.</summary>
    public IReadOnlyList<IpAddress> Addresses { get; init; } = [];

    /// <summary>Creates the table of sites, which starts with those that are broken and those with traffic.</summary>
    public static TableSection CreateTable(IEnumerable<SitePage> sites, DateTimeOffset now) => new(
        "sites", Columns,
        [
            .. from site in sites
               let isIdle = site.Reports.All(report => report.Intervals.All(entry => entry.Statuses.Count == 0))
               orderby site.Path.State descending, isIdle
               select site.CreateRow(now),
        ])
    {
        Title = "Sites",
        EmptyText = "No sites found. The hostnames of Ingresses and routes appear here.",
    };

    public PageContent CreateContent(ClusterSnapshot snapshot)
    {
        var failures = Reports.SelectMany(report => report.FailedRequests).OrderByDescending(request => request.Time)
            .Take(SiteTrafficView.MaxFailedRequests).Select(request => CreateFailureRow(request, snapshot));
        var rules = Site.Rules.Select(rule => new Cell[]
        {
            ObjectCells.CreateLink(rule.Route), $"{rule.Protocol.ToString().ToUpperInvariant()} {rule.Port}",
            rule.Match, rule.Action.ToString(),
            Cell.FromList(rule.Backends.Select(backend => backend.Name?.Text ?? "invalid")),
            LoginText.Describe(Site, rule),
        });
        return PathCells.CreateContent(
            Path, snapshot.Timestamp, new FactsSection("tiles", TrafficCells.Create(Reports).ToFacts()),
            BackendTable.Create(Reports),
            new TableSection("failures", FailureColumns, [.. failures]) { Title = "Last failed requests" },
            new TableSection("rules", RuleColumns, [.. rules]) { Title = "Rules" });
    }

    private static Cell[] CreateFailureRow(RequestView request, ClusterSnapshot snapshot)
    {
        var pod = IPEndPoint.TryParse(request.Endpoint ?? "", out var endpoint)
            ? snapshot.FindPod($"{endpoint.Address}", request.Route?.Namespace ?? "")
            : null;
        return
        [
            request.Time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture),
            request.Status == 0 ? "none" : $"{request.Status}",
            Cell.FromList(new[] { request.Reason, request.Cause }.OfType<string>().Distinct()),
            pod?.Name ?? request.Endpoint, request.Path,
        ];
    }

    private Cell[] CreateRow(DateTimeOffset now)
    {
        var traffic = TrafficCells.Create(Reports);
        return
        [
            (Cell)Site.Host with { Subject = Site.Host, Keywords = [.. Addresses.Select(address => $"{address}")] },
            PathCells.CreateHealth(Path), Cell.FromList(Site.Namespaces),
            PathSections.CreateCertificateCell(Site, Path, now), Site.Protection,
            Site.ReadyEndpoints is { } count ? count : Cell.None, traffic.Requests, traffic.Errors, traffic.Latency,
        ];
    }
}
