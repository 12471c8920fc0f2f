using Clarion.Api.Networking;
using Clarion.Checks.Evaluation;
using Clarion.Commands.Explain;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Model.Services;
using Clarion.Translation.Views;

namespace Clarion.Commands.Check;

/// <summary>Checks the sites that the user has named, and sends a request to each of their ports.</summary>
internal sealed class SiteCheck
{
    /// <summary>The limit for the sites of one Ingress or route, whose requests are sent at the same time.</summary>
    private const int MaxSites = 8;

    /// <summary>The age up to which a proxy's failure can be that of a request. It exceeds their timeout.</summary>
    private const long MaxCauseAgeSeconds = 15;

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
        ClusterSession session, ClusterView cluster, SiteArgument argument, CancellationToken cancellationToken)
    {
        var reader = new GatewayReader(session, cancellationToken) { IncludesUnattachedObjects = true };
        var view = await reader.ReadWithDnsFailuresAsync(argument.Query);
        var (site, error) = SiteReport.FindSite(view, argument);
        if (site is null)
            return (null, error);
        var path = await SiteReport.FollowAsync(session, cluster, view, site, argument, cancellationToken);
        return (new SiteCheck(cluster, view, [(site, path)], argument), null);
    }

    /// <returns>The check, or the outcome if the Ingress or route does not exist or has no site.</returns>
    public static async Task<(SiteCheck? Check, CommandOutcome? Error)> CreateAsync(
        ClusterSession session, ClusterView cluster, RoutingObjectArgument subject, CancellationToken cancellationToken)
    {
        var reader = new GatewayReader(session, cancellationToken);
        var view = await reader.ReadWithDnsFailuresAsync(ServedQuery.None);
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
        List<(Site, TrafficPath)> sites =
        [
            .. from site in Site.FindAll(view, id)
               let rules = site.Rules.Where(rule => rule.Route == id).ToList()
               let narrowed = rules.Count == 0 ? site : site with { Rules = rules, Routes = [(id, match)] }
               select (narrowed, TrafficPath.ForSite(cluster, view, narrowed)),
        ];
        return sites.Count > 0
            ? (new SiteCheck(cluster, view, sites, argument: null), null)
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

    /// <summary>Sends the requests, and adds the results to a report that already has those of the IPs.</summary>
    /// <param name="client">Sends the requests. It is null with <c>--no-connect</c>.</param>
    public async Task RunAsync(
        CheckReport report, ClusterSession session, SiteClient? client, CancellationToken cancellationToken)
    {
        var hasFailedAddress = report.Subjects.Exists(subject => subject.Result.Outcome == CheckOutcome.Failed);
        var results = await Task.WhenAll(sites.Select((entry, index) =>
            SendAllAsync(entry.Site, entry.Path, index < MaxSites ? client : null, cancellationToken)));
        var findings = sites.SelectMany(entry => entry.Path.Findings).Distinct();
        report.Findings.AddRange(Finding.FindCauses(cluster, view, findings));
        foreach (var ((site, path), requests) in sites.Zip(results))
        {
            var subject = CheckedSubject.ForSite(site.Host, [EvaluatePath(path), .. requests]);
            report.Subjects.Add(subject with { Service = path.Services is [var service, ..] ? service.Name : null });
            var isExplained = hasFailedAddress || path.State >= StepState.Degraded;
            if (!isExplained && requests.FirstOrDefault(step => step.Status == StepStatus.Failed) is { } failure)
                report.Findings.Add(await CreateFindingAsync(session, site, failure, cancellationToken));
        }

        report.Sections.AddRange(argument is null
            ? [PathSections.CreateSitesTable(cluster, view, sites.Select(entry => entry.Site))]
            : PathSections.Create($"{argument}", AddResults(sites[0].Path, results[0], hasFailedAddress)));
        report.Gaps.AddRange(view.ReadErrors);
        if (sites[0].Path.Steps[0] is { Stage: PathStage.Dns, State: not StepState.Ok })
            report.Gaps.Add("Access by name was not tested, because the name does not resolve to the site's IPs.");
        if (client is not null && sites.Count > MaxSites)
            report.Gaps.Add($"Requests were sent to only {MaxSites} of the {sites.Count} sites.");
    }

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

    /// <summary>Describes a failed request, with the cause that the proxies have just recorded for it.</summary>
    private async Task<Diagnostic> CreateFindingAsync(
        ClusterSession session, Site site, StepResult failure, CancellationToken cancellationToken)
    {
        var finding = new Diagnostic(FindingReasons.Catalog[FindingReason.RequestsFailing], failure.Message)
        {
            Subject = site.MainRules[0].Route,
            Fix = $"Run \"clarion explain {site.Host} --verbose\" to see the site's rules.",
            Effect = DiagnosticEffect.Degraded,
        };
        var proxies = await ProxyFailures.QueryAsync(
            session, view, site.Routes.Select(route => route.Id), cancellationToken);
        if (proxies.Failures is not [{ AgeSeconds: <= MaxCauseAgeSeconds } cause, ..])
            return finding;

        finding = finding with { Detail = $"{failure.Message} The proxy reports: {cause.Detail}" };
        if (cause.Cause != "ConnectionRefused" || view.Served.GetBackends(site.MainRules).ToList() is not [var backend])
            return finding;
        return finding with
        {
            Subject = ServedState.GetServiceId(backend.Name),
            Fix = $"Set the Service's targetPort to the port on which the pods listen. It leads to {cause.Endpoint}.",
        };
    }

    /// <summary>Returns a copy of a path with what the probes and the requests have shown.</summary>
    private static TrafficPath AddResults(TrafficPath path, StepResult[] requests, bool hasFailedAddress)
    {
        var steps = path.Steps.Select(step => step.Stage == PathStage.Nodes && hasFailedAddress
            ? TrafficStep.Create(step.Stage, StepState.Degraded > step.State ? StepState.Degraded : step.State,
                step.Lines.Prepend("the check of an IP failed"), step.Findings)
            : step).ToList();
        if (requests.Length == 0)
            return path with { Steps = steps };

        var state = requests.Max(request => request.Status switch
        {
            StepStatus.Passed => StepState.Ok,
            StepStatus.Notice => StepState.Notice,
            StepStatus.Failed => StepState.Degraded,
            _ => StepState.Unverified,
        });
        var lines = requests.OrderBy(request => request.Status == StepStatus.Passed)
            .Select(request => request.Message.TrimEnd('.'));
        return path with { Steps = [.. steps, TrafficStep.Create(PathStage.Request, state, lines, [])] };
    }

    /// <summary>Returns a name that matches the site, or null if any name does.</summary>
    private string? GetHostname(Site site) => (argument?.Host ?? site.Host) switch
    {
        ServedRule.AnyHost => null,
        var host => host.Replace("*", "clarion-check", StringComparison.Ordinal),
    };

    private async Task<StepResult[]> SendAllAsync(
        Site site, TrafficPath path, SiteClient? client, CancellationToken cancellationToken)
    {
        // A workload that was scaled to zero cannot respond.
        if (client is null || path.Steps.Any(step => step is { Stage: PathStage.Pods, State: StepState.Idle }))
            return [];

        // Only the literal start of a regular expression can be requested, and it may not match.
        var rules = site.Rules.OrderBy(rule => (rule.IsPattern, rule.Path?.Length))
            .DistinctBy(rule => (rule.Owner, rule.Port)).ToList();
        return await Task.WhenAll(
            from rule in rules
            where argument?.Scheme != "http" || rule.Protocol == ServedProtocol.Http
            from address in IpAddress.ParseDistinct(view.GetAddresses(rule.Owner))
            select client.SendAsync(CreateRequest(site, rule, address), cancellationToken));
    }

    private SiteRequest CreateRequest(Site site, ServedRule rule, IpAddress address) =>
        new(address, rule.Port, GetHostname(site), argument?.Path ?? rule.Path ?? "/")
        {
            UsesTls = rule.Protocol != ServedProtocol.Http,
            MayNeedClientCertificate = rule.Protocol == ServedProtocol.Tls || rule.RequestsClientCertificate,

            // A host without a TLS section gets the default certificate, which need not match it.
            ExpectsValidCertificate = GetHostname(site) is { } hostname && site.Certificate?.IsSelfSigned != true
                && (argument?.Scheme == "https" || site.Certificate?.Covers(hostname) == true),
        };
}
