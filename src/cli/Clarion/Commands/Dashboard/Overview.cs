using Clarion.Api.Core;
using Clarion.Commands.Explain;
using Clarion.Commands.Gateways;
using Clarion.Commands.Summaries;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// The content of the dashboard at one point in time. It reads the cluster's state only while it is constructed, so
/// concurrent requests can get their pages from it.
/// </summary>
internal sealed class Overview
{
    /// <summary>The number of sites and of Services on the first page.</summary>
    public const int MaxPreviewRows = 8;

    private readonly PageContent verdict;
    private readonly List<SitePage> sites = [];
    private readonly List<ServicePage> services = [];
    private readonly Dictionary<string, Section[]> sectionsByPage = [];
    private readonly ClusterSnapshot snapshot;
    private readonly TableSection events;
    private readonly Section notChecked;

    public Overview(ClusterView cluster, PolledState polled, ListResult<Event> recentEvents)
    {
        snapshot = cluster.Snapshot;
        var now = snapshot.Timestamp;
        var gateways = polled.Gateways;
        var findings = Finding.FindAll(cluster, gateways, polled.Vips);
        notChecked = cluster.CreateNotCheckedSection(
        [
            .. cluster.GetUncheckedHealth(), .. polled.SpeakerErrors.Union(gateways.ReadErrors),
            .. polled.Vips.Unchecked,
        ]);
        var findCauses = Finding.CreateCauseFinder(cluster, gateways);
        var traffic = gateways.Failures.Traffic;
        sites.AddRange(
            from site in Site.FindAll(cluster, gateways)
            select new SitePage(site, Trace(TrafficPath.ForSite(cluster, gateways, site)), [.. traffic[site.Host]])
            {
                Addresses = site.GetAddresses(gateways),
            });
        services.AddRange(
            from service in cluster.Services
            select new ServicePage(service, Trace(TrafficPath.ForService(cluster, service))));
        events = DetailTables.CreateEvents(recentEvents, now);
        var siteTable = SitePage.CreateTable(sites, now);
        var serviceTable = ServicePage.CreateTable(services);
        var findingTable = PathCells.CreateFindings(findings);
        sectionsByPage = new Dictionary<string, Section[]>
        {
            [""] = [siteTable with { EmptyText = null }, serviceTable, findingTable, notChecked],
            ["sites"] = [siteTable, notChecked],
            ["services"] = [serviceTable, notChecked],
            ["routing"] =
            [
                GatewayCommand.CreateTable(gateways, gateways.Gateways) with { Title = "Gateways" },
                RouteReport.CreateTable(gateways) with { Title = "Routes" },
                IngressReport.CreateTable(gateways, gateways.Ingresses), TrafficPolicyReport.CreateTable(gateways),
                notChecked,
            ],
            ["network"] =
            [
                new FactsSection("summary", StatusCommand.GetSummaryFacts(cluster, gateways, polled.Vips)),
                PoolsCommand.CreateTable(cluster) with { Title = "Pools" },
                NodesCommand.CreateTable(cluster) with { Title = "Nodes" },
                DetailTables.CreateOwners(cluster, polled), DetailTables.CreateBgpSessions(cluster, polled), notChecked,
            ],
            ["events"] = [events],
        };
        var paths = sites.Select(site => site.Path).Concat(services.Select(service => service.Path));
        var (tone, headline, detail) =
            Summarize(cluster, findings, paths.MaxBy(path => path.State), notChecked.IsEmpty);
        var namespaces = sectionsByPage.Values.SelectMany(sections => sections).OfType<TableSection>()
            .SelectMany(table => table.Rows.SelectMany(row => RowSelector.GetNamespaces(table, row)));
        verdict = new PageContent(tone, headline, detail, new Document(), now)
        {
            Namespaces = [.. namespaces.Distinct().Order(StringComparer.Ordinal)],
        };

        TrafficPath Trace(TrafficPath path) => path with { Findings = findCauses(path.Findings) };
    }

    /// <inheritdoc cref="PageContent.Version"/>
    public string Version => verdict.Version;

    public IEnumerable<Site> Sites => sites.Select(page => page.Site);

    /// <summary>Returns a tab or the page of a site or Service, or null if the query names none of these.</summary>
    public PageContent? FindPage(PageQuery query)
    {
        if (query.Page == PageQuery.ExplainPage)
        {
            var now = verdict.Timestamp;
            var page = sites.Find(site => site.Path.Name == query.Subject)?.CreateContent(snapshot)
                ?? services.Find(service => service.Path.Name == query.Subject)?.CreateContent(events, now);
            return page is null ? null : page with { Document = new Document([.. page.Document.Sections, notChecked]) };
        }

        if (!sectionsByPage.TryGetValue(query.Page, out var sections))
            return null;
        Section[] tiles = query.Page.Length == 0 ? [CreateTiles(query.Namespace)] : [];
        return verdict with { Document = new Document([.. tiles, .. sections]) };
    }

    /// <param name="worst">The site or Service in the worst state, or null if there is none.</param>
    private static (Tone, string, string) Summarize(
        ClusterView cluster, List<Diagnostic> findings, TrafficPath? worst, bool isComplete)
    {
        var problems = findings.FindAll(finding => finding.IsError);
        var headline = Cell.FormatCount(Math.Max(problems.Count, 1), "problem");
        if (problems.Find(IsAboutDownNode) is { Subject.Name: var node })
        {
            List<string> sentences = [DownNodes.Describe(cluster, new NodeName(node))];
            if (worst is { Tone: Tone.Bad })
                sentences.Add($"{worst.Name} is {worst.Verdict.ToLowerInvariant()}.");
            var others = problems.Count > 1 ? $", and {Cell.FormatCount(problems.Count - 1, "more problem")}" : "";
            return (Tone.Bad, $"Node {node} is down{others}", string.Join(' ', sentences));
        }

        if (worst is { Tone: Tone.Bad })
        {
            var cause = worst.Findings is [var main, ..] ? $"{main.Subject}: {main.Message}" : "";
            return (Tone.Bad, headline, $"{worst.Name} is {worst.Verdict.ToLowerInvariant()}. {cause}");
        }

        if (problems is [var first, ..])
        {
            var detail = DiagnosticText.FormatProblem(first, FindingCells.GetPrefix(first));
            return (Tone.Bad, headline, $"{first.Subject}: {detail}");
        }

        if (findings.Find(finding => finding.Effect == DiagnosticEffect.Unverified) is { } unverified)
            return (Tone.Warning, "Some IPs are unverified", $"{unverified.Subject}: {unverified.Message}");
        if (!isComplete)
            return (Tone.Warning, "Some checks could not be run", "The remaining checks found no problems.");
        return (Tone.Good, "No problems found", findings.Count == 0
            ? "Clarion's components report no fault."
            : $"See the findings for {Cell.FormatCount(findings.Count, "notice")}.");
    }

    private static bool IsAboutDownNode(Diagnostic finding) =>
        finding is { Code: nameof(FindingReason.NodeDown), Subject.Name.Length: > 0 };

    /// <summary>Creates the totals above the tables. They are omitted if there are no sites.</summary>
    /// <param name="ns">The namespace to summarize, or empty for the whole cluster.</param>
    private FactsSection CreateTiles(string ns)
    {
        var shownSites = sites.FindAll(site => ns.Length == 0 || site.Site.Namespaces.Contains(ns));
        var shownServices = services.Where(service => ns.Length == 0 || service.Service.Name.Namespace == ns);
        return new FactsSection("tiles", shownSites.Count == 0 ? [] :
        [
            new Fact("Sites", "sites", PathCells.Count([.. shownSites.Select(site => site.Path)])),
            new Fact("Services", "services", PathCells.Count([.. shownServices.Select(service => service.Path)])),
            .. TrafficCells.Create([.. shownSites.SelectMany(site => site.Reports)]).ToFacts(),
        ]);
    }
}
