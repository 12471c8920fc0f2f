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
internal sealed class SiteCheck
{
    /// <summary>The limit for the sites of one Ingress or route, whose requests are sent at the same time.</summary>
    private const int MaxSites = 8;

    /// <summary>The limit for the rules of one site that are visited in addition, because they have a login.</summary>
    private const int MaxLoginRules = 8;

    private readonly ClusterView cluster;
    private readonly GatewayView view;
    private readonly List<(Site Site, TrafficPath Path)> sites;

    /// <summary>The hostname or URL on the command line, or null for an Ingress or a route.</summary>
    private readonly SiteArgument? argument;

    private SiteCheck(ClusterView cluster, GatewayView view, List<(Site, TrafficPath)> sites, SiteArgument? argument)
    {
        this.cluster = cluster;
        this.view = view;
        this.sites = sites;
        this.argument = argument;
    }

    /// <summary>The load balancer Services through which clients reach the sites.</summary>
    public List<ServiceView> Services =>
        [.. sites.SelectMany(entry => entry.Path.Services).DistinctBy(service => service.Name)];

    /// <summary>The hostname for the requests of step 5, or null if the sites match every host.</summary>
    public string? Hostname => sites.Select(entry => GetHostname(entry.Site)).FirstOrDefault(name => name is not null);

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
        var paths = await Task.WhenAll(sites.Select((site, index) => DnsStep.AddAsync(
            TrafficPath.ForSite(cluster, view, site), site.Host, index < MaxSites ? site.GetAddresses(view) : [],
            cluster.Snapshot, session.Time, cancellationToken)));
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
        var sites = Site.FindAll(view).Where(site => ns is null || site.Namespaces.Contains(ns)).ToList();
        report.Sections.Add(PathSections.CreateSitesTable(cluster, view, sites));
        var isUnread = view.ErrorsByKind.Keys.Any(kind => kind != "Event" && !view.IsListed(kind));
        if (isUnread || view.Served.Error is not null)
        {
            var step = new StepResult(CheckStep.Site, StepStatus.Inconclusive, "Their rules could not be read.");
            report.Subjects.Add(CheckedSubject.ForSite(CheckedSubject.AllSites, [step]));
        }

        report.Subjects.AddRange(sites.Select(
            site => CheckedSubject.ForSite(site.Host, [EvaluatePath(TrafficPath.ForSite(cluster, view, site))])));
        if (sites.Count > 0)
            report.Gaps.Add("No request was sent to a site. To send one, run \"clarion check HOSTNAME\".");
    }

    /// <summary>Visits the sites, and adds the results to a report that already has those of the IPs.</summary>
    /// <param name="connects">False with <c>--no-connect</c>.</param>
    public async Task RunAsync(
        CheckReport report, ClusterSession session, bool connects, CancellationToken cancellationToken)
    {
        var hasFailedAddress = report.Subjects.Exists(subject => subject.Result.Outcome == CheckOutcome.Failed);
        var visitor = new SiteVisitor(cluster.Snapshot, view, session.Time);
        session.Progress.Report("sending requests");
        var visits = await Task.WhenAll(sites.Select((entry, index) => connects && index < MaxSites
            ? VisitAllAsync(entry.Site, entry.Path, visitor, cancellationToken)
            : Task.FromResult<Visit[]>([])));
        var evidence = new VisitEvidence(session, cluster.Snapshot, view, cancellationToken);
        await evidence.ReadRecordsAsync(visits.SelectMany(list => list));

        var findings = sites.SelectMany(entry => entry.Path.Findings).Distinct();
        report.Findings.AddRange(Finding.FindCauses(cluster, view, findings));
        foreach (var ((site, path), siteVisits) in sites.Zip(visits))
        {
            var completed = await Task.WhenAll(siteVisits.Select(evidence.CompleteAsync));
            var results = new VisitResults(completed.Select(visit => CreateEvaluator(site, path, visit)));
            var subject = CheckedSubject.ForSite(site.Host, [EvaluatePath(path), .. results.Steps]);
            if (IsScaledToZero(path) && subject.Result.Outcome != CheckOutcome.Failed)
                subject = subject.AsScaledToZero();
            report.Subjects.Add(subject with { Service = path.Services is [var service, ..] ? service.Name : null });
            report.Findings.AddRange(results.FindUnexplained(path, hasFailedAddress));
            var unvisited = site.MainRules.Select(rule => rule.Match).OfType<string>()
                .Except(siteVisits.Select(visit => visit.Rule.Match ?? "")).ToList();
            if (argument?.Path is null && siteVisits.Length > 0 && unvisited.Count > 0)
            {
                report.Gaps.Add($"No request was sent for these rules of {site.Host}: {NameList.Format(unvisited)}. "
                    + "To test a rule, pass a URL that it matches.");
            }

            if (argument is not null)
                report.Sections.AddRange(PathSections.Create($"{argument}", results.AddTo(path, hasFailedAddress)));
        }

        if (argument is null)
            report.Sections.Add(PathSections.CreateSitesTable(cluster, view, sites.Select(entry => entry.Site)));
        report.Gaps.AddRange([.. evidence.Gaps.Distinct(), .. view.ReadErrors]);
        if (sites.Exists(entry => entry.Path.Steps[0] is { Stage: PathStage.Dns, State: not StepState.Ok }))
            report.Gaps.Add("Access by name was not tested, because the name does not resolve to the site's IPs.");
        if (argument is { Scheme: null, Port: null } && sites[0].Site.Rules is [_, ..] rules
            && rules.All(rule => rule.Protocol == ServedProtocol.Https))
            report.Gaps.Add($"No rule serves http://{argument}, so visitors must start at https://.");
        if (connects && sites.Count > MaxSites)
            report.Gaps.Add($"Requests were sent to only {MaxSites} of the {sites.Count} sites.");
    }

    /// <summary>Earlier failures count only if the check sends no requests, whose results would be newer.</summary>
    private static Task<GatewayView> ReadAsync(GatewayReader reader, ServedQuery query, bool connects) =>
        connects ? reader.ReadWithDnsFailuresAsync(query) : reader.ReadWithFailuresAsync(query);

    private static bool IsScaledToZero(TrafficPath path) =>
        path.Steps.Any(step => step is { Stage: PathStage.Pods, State: StepState.Idle });

    private static StepResult EvaluatePath(TrafficPath path)
    {
        // The requests go to the site's IPs, and a name can resolve to a router with NAT or to a CDN.
        var worst = path.Steps.Where(step => step.Stage != PathStage.Dns).MaxBy(step => step.State)!;
        var message = $"The step {worst.Label} is {worst.State.ToString().ToLowerInvariant()}: {worst.Lines[0]}.";
        return worst.State switch
        {
            StepState.Ok => new StepResult(CheckStep.Site, StepStatus.Passed, "The configuration has no problem."),
            >= StepState.Degraded => new StepResult(CheckStep.Site, StepStatus.Failed, message),
            // The checks of the IPs decide about a path through Clarion's load balancer.
            StepState.Unverified when path.Services.Count == 0 =>
                new StepResult(CheckStep.Site, StepStatus.Skipped, message),
            _ => new StepResult(CheckStep.Site, StepStatus.Notice, message),
        };
    }

    /// <summary>Returns a name that matches the site, or null if any name does.</summary>
    private string? GetHostname(Site site) => (argument?.Host ?? site.Host) switch
    {
        ServedRule.AnyHost => null,
        var host => host.Replace("*", "clarion-check", StringComparison.Ordinal),
    };

    private VisitEvaluator CreateEvaluator(Site site, TrafficPath path, Visit visit) =>
        new(cluster.Snapshot, view, site, visit)
        {
            IsBehindOtherProxy = path.ResolvedAddresses.Count > 0 && path.ResolvedAddresses.All(
                address => !site.GetAddresses(view).Contains(address) && cluster.Snapshot.FindOwner(address).IsEmpty),
            RequiresHttps = argument?.Scheme == "https",
            RequiresPath = argument?.Path is not (null or "/"),
        };

    /// <summary>Visits the shortest path on each port, and one path of each route that has a login.</summary>
    private async Task<Visit[]> VisitAllAsync(
        Site site, TrafficPath path, SiteVisitor visitor, CancellationToken cancellationToken)
    {
        if (IsScaledToZero(path))
            return [];

        var rules = site.Rules.Where(rule => argument?.Scheme != "http" || rule.Protocol == ServedProtocol.Http)
            .OrderBy(rule => (rule.IsConditional, rule.Path?.Length)).ToList();
        var logins = rules.Where(rule => !rule.IsConditional
            && (rule.AuthBackends is not null || VisitEvaluator.FindProtectedTwin(site, rule) is not null));
        var starts = rules.DistinctBy(rule => (rule.Owner, rule.Port))
            .Union(logins.DistinctBy(rule => (rule.Owner, rule.Port, rule.Route)).Take(MaxLoginRules));
        var otherAddresses = path.ResolvedAddresses.Except(site.GetAddresses(view))
            .Where(address => address.IsPrivate || !cluster.Snapshot.FindOwner(address).IsEmpty).Take(1).ToList();
        return await Task.WhenAll(
            from rule in starts
            from address in IpAddress.ParseDistinct(view.GetAddresses(rule.Owner)).Concat(otherAddresses)
            let url = CreateUrl(site, rule, address)
            where url is not null
            select visitor.VisitAsync(rule, address, url, cancellationToken));
    }

    private Uri? CreateUrl(Site site, ServedRule rule, IpAddress address)
    {
        var scheme = rule.Protocol == ServedProtocol.Http ? "http" : "https";
        var host = GetHostname(site) ?? (address.Family == IpFamily.IPv4 ? $"{address}" : $"[{address}]");
        // The owner of a route chooses its path and its DNS record, so a node or a LAN host gets only a request for /.
        // A Service's IP is trusted, because the owner of a route cannot write the status that names it.
        var isService = site.GetAddresses(view).Contains(address)
            || cluster.Snapshot.FindOwner(address).Kind == "Service";
        var text = $"{scheme}://{host}:{rule.Port}{argument?.Path ?? (isService ? rule.Path : "/")}";
        return Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null;
    }
}
