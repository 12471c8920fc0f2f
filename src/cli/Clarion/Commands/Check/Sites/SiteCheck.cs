using Clarion.Api.Networking;
using Clarion.Checks.Evaluation;
using Clarion.Commands.Explain;
using Clarion.Health;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Model.Services;
using Clarion.Translation.Views;

namespace Clarion.Commands.Check.Sites;

/// <summary>Checks the sites that the user has named, and visits each of their ports like a browser.</summary>
/// <remarks>
/// <list type="number">
/// <item><see cref="VisitPlanner"/> chooses the first requests.</item>
/// <item><see cref="SiteVisitor"/> and <see cref="VisitEvidence"/> do the I/O, and return a <see cref="Visit"/>.</item>
/// <item><see cref="VisitEvaluator"/> turns the visit into a <see cref="VisitVerdict"/>.</item>
/// <item><see cref="VisitText"/> words the verdict, and <see cref="VisitResults"/> combines those of a site.</item>
/// </list>
/// </remarks>
internal sealed class SiteCheck
{
    /// <summary>The limit for the sites of one Ingress or route, whose requests are sent at the same time.</summary>
    private const int MaxSites = 8;

    private readonly ClusterView cluster;
    private readonly GatewayView view;
    private readonly List<(Site Site, TrafficPath Path)> sites;
    private readonly VisitPlanner planner;

    /// <summary>The hostname or URL on the command line, or null for an Ingress or a route.</summary>
    private readonly SiteArgument? argument;

    private SiteCheck(ClusterView cluster, GatewayView view, List<(Site, TrafficPath)> sites, SiteArgument? argument)
    {
        this.cluster = cluster;
        this.view = view;
        this.sites = sites;
        this.argument = argument;
        planner = new VisitPlanner(cluster.Snapshot, view, argument);
    }

    /// <summary>The load balancer Services through which clients reach the sites.</summary>
    public List<ServiceView> Services =>
        [.. sites.SelectMany(entry => entry.Path.Services).DistinctBy(service => service.Name)];

    /// <summary>The hostname for the requests of step 5, or null if the sites match every host.</summary>
    public string? Hostname =>
        sites.Select(entry => planner.GetHostname(entry.Site)).FirstOrDefault(name => name is not null);

    /// <returns>The check, or the outcome if there is no site.</returns>
    public static async Task<(SiteCheck? Check, CommandOutcome? Error)> CreateAsync(
        ClusterSession session, ClusterView cluster, SiteArgument argument, bool connects,
        CancellationToken cancellationToken)
    {
        var reader = new GatewayReader(session, cancellationToken) { IncludesUnattachedObjects = true };
        var view = await ReadAsync(reader, argument.Query, connects);
        var (site, error) = SiteReport.FindSite(view, argument);
        if (site is null)
            return (null, error);
        var path = await SiteReport.FollowAsync(session, cluster, view, site, argument, cancellationToken);
        return (new SiteCheck(cluster, view, [(site, path)], argument), null);
    }

    /// <returns>The check, or the outcome if the Ingress or route does not exist or has no site.</returns>
    public static async Task<(SiteCheck? Check, CommandOutcome? Error)> CreateAsync(
        ClusterSession session, ClusterView cluster, RoutingObjectArgument subject, bool connects,
        CancellationToken cancellationToken)
    {
        var reader = new GatewayReader(session, cancellationToken);
        var view = await ReadAsync(reader, ServedQuery.None, connects);
        var (match, error) = ExplainCommand.FindObject(session, view, subject);
        if (match is null)
            return (null, error);
        var id = match.Metadata.Key.ToObjectId(subject.Kind);
        if (match is Ingress ingress && view.FindClass(ingress) is null)
        {
            var cause = DiagnosticText.Format(MissingClassFindings.DescribeUnserved(cluster, view, ingress));
            return (null, CommandOutcome.Failed($"Clarion does not serve {id}. {cause}", ExitCode.ProblemFound));
        }

        // A canary has no rules, so its site is checked as a whole.
        var sites = (
            from site in Site.FindAll(view, id)
            let rules = site.Rules.Where(rule => rule.Route == id).ToList()
            select rules.Count == 0
                ? site with { NamedRoute = id }
                : site with { Rules = rules, Routes = [(id, match)] }).ToList();
        var paths = await Task.WhenAll(sites.Select((site, index) =>
        {
            var path = TrafficPath.ForSite(cluster, view, site);
            return index < MaxSites
                ? DnsStep.AddAsync(path, site.Host, site, cluster.Snapshot, view, session.Time, cancellationToken)
                : Task.FromResult(path);
        }));
        return sites.Count > 0
            ? (new SiteCheck(cluster, view, [.. sites.Zip(paths)], argument: null), null)
            : (null, CommandOutcome.Failed(
                $"Clarion serves no rule of {id}. Run \"clarion explain {id}\".", ExitCode.ProblemFound));
    }

    /// <summary>Returns a hostname with a certificate for each Service through which clients reach one.</summary>
    public static Dictionary<ServiceName, string> FindTlsHostnames(ClusterView cluster, GatewayView view)
    {
        var hostnames =
            from rule in view.Served.Rules.Where(rule => rule is { Certificates: not null, Hosts: [[not '*', ..], ..] })
                .DistinctBy(rule => rule.Owner)
            let service = view.FindService(cluster, rule.Owner)
            where service is not null
            select (service.Name, Host: rule.Hosts[0]);
        return hostnames.DistinctBy(entry => entry.Name).ToDictionary();
    }

    /// <summary>Adds the sites of a plain <c>clarion check</c>, which get no request, to a report.</summary>
    public static void AddAll(CheckReport report, ClusterView cluster, GatewayView view, string? ns)
    {
        var sites = Site.FindAll(cluster, view).Where(site => ns is null || site.Namespaces.Contains(ns)).ToList();
        report.Sections.Add(PathSections.CreateSitesTable(cluster, view, sites));
        var isUnread = view.ErrorsByKind.Keys.Any(kind => kind != "Event" && !view.IsListed(kind));
        if (isUnread || view.Served.Error is not null)
        {
            var step = new StepResult(CheckStep.Site, StepStatus.Inconclusive, "Their rules could not be read.");
            report.Subjects.Add(CheckedSubject.ForAllSites(SiteEvaluator.Conclude([step])));
        }

        // A site that is neither served nor known to be down can belong to another controller.
        report.Subjects.AddRange(
            from site in sites
            let path = TrafficPath.ForSite(cluster, view, site)
            where site.Rules.Count > 0 || path.State == StepState.Down
            select CheckedSubject.ForSite(site.Host, SiteEvaluator.Evaluate(path, visits: [])));
        if (sites.Count > 0)
            report.Gaps.Add("No request was sent to a site. To send one, run \"clarion check HOSTNAME\".");
    }

    /// <summary>Visits the sites, and adds the results to a report that already has those of the IPs.</summary>
    /// <param name="connects">False with <c>--no-connect</c>.</param>
    public async Task RunAsync(
        CheckReport report, ClusterSession session, bool connects, CancellationToken cancellationToken)
    {
        var hasFailedAddress = report.Subjects.Exists(subject => subject.Result.Outcome == CheckOutcome.Failed);
        var evidence = new VisitEvidence(session, cluster.Snapshot, view, cancellationToken);
        var visitor = new SiteVisitor(cluster.Snapshot, view, session.Time);
        session.Progress.Report("sending requests");
        var visits = await Task.WhenAll(sites.Select((entry, index) =>
        {
            var isVisited = connects && index < MaxSites && !IsScaledToZero(entry.Path);
            var starts = isVisited ? planner.Plan(entry.Site, entry.Path) : [];
            return Task.WhenAll(starts.Select(start => visitor.VisitAsync(start, cancellationToken)));
        }));
        await evidence.ReadRecordsAsync(visits.SelectMany(list => list));

        var findings = sites.SelectMany(entry => entry.Path.Findings).Distinct();
        report.Findings.AddRange(Finding.FindCauses(cluster, view, findings));
        foreach (var ((site, path), siteVisits) in sites.Zip(visits))
        {
            var completed = await Task.WhenAll(siteVisits.Select(evidence.CompleteAsync));
            var results = new VisitResults(completed.Select(visit => Evaluate(site, path, visit)));
            AddResults(report, site, path, results, hasFailedAddress);
            report.Gaps.AddRange(DescribeUnvisitedRules(site, siteVisits));
        }

        if (argument is null)
            report.Sections.Add(PathSections.CreateSitesTable(cluster, view, sites.Select(entry => entry.Site)));
        report.Gaps.AddRange([.. evidence.Gaps.Distinct(), .. view.ReadErrors, .. DescribeGaps(connects)]);
    }

    /// <summary>Earlier failures count only if the check sends no requests, whose results would be newer.</summary>
    private static Task<GatewayView> ReadAsync(GatewayReader reader, ServedQuery query, bool connects) =>
        connects ? reader.ReadWithLoginFailuresAsync(query) : reader.ReadWithFailuresAsync(query);

    private static bool IsScaledToZero(TrafficPath path) =>
        path.Steps.Any(step => step is { Stage: PathStage.Pods, State: StepState.Idle });

    private VisitVerdict Evaluate(Site site, TrafficPath path, Visit visit)
    {
        var evaluator = new VisitEvaluator(cluster.Snapshot, view, site, visit)
        {
            IsBehindOtherProxy = path.ResolvedAddresses.Count > 0 && path.ResolvedAddresses.All(
                address => !site.GetAddresses(view).Contains(address) && cluster.Snapshot.FindOwner(address).IsEmpty),
            RequiresHttps = argument?.Scheme == "https",
            RequiresPath = argument?.Path is not (null or "/"),
        };
        return evaluator.Evaluate();
    }

    private void AddResults(
        CheckReport report, Site site, TrafficPath path, VisitResults results, bool hasFailedAddress)
    {
        var subject = CheckedSubject.ForSite(site.Host, SiteEvaluator.Evaluate(path, results.Steps));
        if (IsScaledToZero(path) && subject.Result.Outcome != CheckOutcome.Failed)
            subject = subject.AsScaledToZero();
        report.Subjects.Add(subject with { Service = path.Services is [var service, ..] ? service.Name : null });
        report.Findings.AddRange(results.FindUnexplained(path, hasFailedAddress));
        if (argument is not null)
            report.Sections.AddRange(PathSections.Create($"{argument}", results.AddTo(path, hasFailedAddress)));
    }

    private IEnumerable<string> DescribeUnvisitedRules(Site site, Visit[] visits)
    {
        var unvisited = site.MainRules.Select(rule => rule.Match).OfType<string>()
            .Except(visits.Select(visit => visit.Rule.Match ?? "")).ToList();
        if (argument?.Path is null && visits.Length > 0 && unvisited.Count > 0)
        {
            yield return $"No request was sent for these rules of {site.Host}: {NameList.Format(unvisited)}. "
                + "To test a rule, pass a URL that it matches.";
        }
    }

    private IEnumerable<string> DescribeGaps(bool connects)
    {
        if (sites.Exists(entry => entry.Path.ResolvesElsewhere))
            yield return "Access by name was not tested, because the name does not resolve to the site's IPs.";

        // The report of an Ingress or a route shows no steps.
        foreach (var line in argument is null ? sites.SelectMany(site => site.Path.UnresolvedSignIns).Distinct() : [])
            yield return $"Signing in was not tested: {line}";
        if (argument is { Scheme: null, Port: null } && sites[0].Site.Rules is [_, ..] rules
            && rules.All(rule => rule.Protocol == ServedProtocol.Https))
            yield return $"No rule serves http://{argument}, so visitors must start at https://.";
        if (connects && sites.Count > MaxSites)
            yield return $"Requests were sent to only {MaxSites} of the {sites.Count} sites.";
    }
}
