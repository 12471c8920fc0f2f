using Clarion.Commands.Gateways;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Explain;

/// <summary>Builds the <c>clarion explain</c> report for a hostname or a URL.</summary>
internal static class SiteReport
{
    public static async Task<CommandOutcome> CreateAsync(
        ClusterSession session, ClusterView cluster, SiteArgument argument, CancellationToken cancellationToken)
    {
        var reader = new GatewayReader(session, cancellationToken) { IncludesUnattachedObjects = true };
        var view = await reader.AddServedAsync(await reader.ReadObjectsAsync(), argument.Query);
        var (site, error) = FindSite(view, argument);
        if (site is null)
            return error!;

        view = view with
        {
            Failures = await ProxyFailures.QueryAsync(
                session, view, site.Routes.Select(route => route.Id), cancellationToken, site.Host),
        };
        var path = await FollowAsync(session, cluster, view, site, argument, cancellationToken);
        var backends = view.Served.GetBackends(site.Rules).Select(entry => entry.Name).ToList();
        var (findings, gaps) = await new SilentPods(session, cluster.Snapshot, view, cancellationToken)
            .AddBarrierAsync(path.Findings, backends);
        var hasProblem = path.State >= StepState.Degraded || findings.Any(finding => finding.IsError);
        var traffic = BackendTraffic.FindAll(view.Failures.Traffic[site.Host]).ToList();
        var unproven = backends.Except(
            traffic.Where(entry => entry.Failures < entry.Requests).Select(entry => entry.Backend));
        var notes = await TargetPortNotes.ReadAsync(session, cluster, site.Host, unproven, cancellationToken);
        if (!hasProblem && backends.Count > 0 && traffic.Count == 0 && view.Failures.RespondingProxies > 0)
            notes = [.. notes, "No running proxy has recently forwarded a request, so the backends are not verified."];
        if (!findings.Any(finding => finding.Effect == DiagnosticEffect.FailsClosed))
        {
            var advice = site.Routes.Select(route => view.Served.Find(route.Id)?.AuthAdvice).OfType<string>();
            notes = [.. notes, .. advice.Distinct().Select(text => $"The auth-url is resolved with DNS. {text}")];
        }

        var title = site.Host == argument.Host ? $"{argument}" : $"{argument} (as {site.Host})";
        return ExplainCommand.CreateOutcome(
            [.. PathSections.Create(title, path), BackendTable.Create(view.Failures.Traffic[site.Host])],
            RouteReport.GetAdvice(cluster, view, findings, view.Failures),
            [
                HealthCells.CreateTable(path.Services.SelectMany(service => service.Health.Addresses)),
                GatewayRoutesCommand.CreateTable(view) with { Title = $"Rules for GET {argument.Path ?? "/"}" },
                .. LoginTable.Create(view with { Failures = view.Failures with { Site = site.Host } }, site.Rules),
                EffectivePolicyTable.Create(view.Served),
                RouteReport.CreateFailuresTable(view.Failures, view.Now),
            ],
            [
                new TextSection("notes", [.. notes.Select(note => (Cell)note)]) { Title = "Notes" },
                cluster.CreateNotCheckedSection([.. cluster.Health.Unchecked, .. view.ReadErrors, .. gaps]),
                ClusterView.CreateUntestedPathSection(hasProblem),
            ],
            hasProblem);
    }

    /// <param name="view">A view that was read with <see cref="SiteArgument.Query"/>.</param>
    /// <returns>The site with the rules for the argument's port and path, or the outcome if there is no site.</returns>
    public static (Site? Site, CommandOutcome? Error) FindSite(GatewayView view, SiteArgument argument)
    {
        if (Site.Find(view, argument.Host) is { } site)
            return (site.Narrow(view, argument), null);
        if (view.ReadErrors is [var readError, ..])
            return (null, CommandOutcome.Failed(CommandOutcome.ToSentence(readError), ExitCode.Unreachable));

        var logins = view.Served.GetLogins(view.Served.Rules);
        var cause = logins.FirstOrDefault(login => login.RedirectHost == argument.Host) is { } signIn
            ? $"Host {argument.Host} serves only the redirectURL of {signIn.Provider}, and needs no Ingress or route."
            : $"No Ingress or route has a rule for host {argument.Host}.";
        return (null, CommandOutcome.Failed(
            $"{cause} Run \"clarion status\" to list the sites.", ExitCode.ProblemFound));
    }

    /// <summary>Returns the path of a site, starting with the DNS lookup of the argument's host.</summary>
    public static async Task<TrafficPath> FollowAsync(
        ClusterSession session,
        ClusterView cluster,
        GatewayView view,
        Site site,
        SiteArgument argument,
        CancellationToken cancellationToken)
    {
        var path = TrafficPath.ForSite(cluster, view, site);
        if (path.Steps is [{ State: StepState.Down } step] && !step.Findings.Any(finding => finding.IsError))
        {
            var url = argument.Scheme is null ? $"{argument}" : $"{argument.Scheme}://{argument}";
            var finding = Finding.Create(
                DiagnosticSeverity.Error, FindingReason.RequestsFailing, site.Routes[0].Id,
                $"No rule or listener serves {url}");
            finding = finding with { Fix = "Add a rule for the path, or a listener or certificate for the port." };
            path = path with { Steps = [step with { Findings = [finding, .. step.Findings] }] };
        }

        return await DnsStep.AddAsync(
            path, argument.Host, site, cluster.Snapshot, view, session.Time, cancellationToken);
    }
}
