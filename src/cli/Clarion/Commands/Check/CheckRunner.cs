using Clarion.Checks.Evaluation;
using Clarion.Commands.Check.Sites;
using Clarion.Health;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Check;

/// <summary>Runs the checks that apply to each kind of subject. An instance serves one run.</summary>
/// <param name="connects">False with <c>--no-connect</c>.</param>
internal sealed class CheckRunner(
    ClusterSession session, ClusterView cluster, bool connects, CancellationToken cancellationToken)
{
    private readonly CheckReport report = new(cluster);

    /// <summary>The Services whose check has failed in this run.</summary>
    public List<ServiceView> FailedServices => FindServices(subject => subject.Result.Outcome == CheckOutcome.Failed);

    /// <summary>The Services with an IP whose verdict was unknown in this run.</summary>
    public List<ServiceView> UnknownServices => FindServices(subject => subject.Verdict == HealthState.Unknown);

    /// <param name="argument">The subject, or null to check everything.</param>
    /// <param name="ns">The value of <c>-n</c>, or null.</param>
    public async Task<CommandOutcome> RunAsync(CheckArgument? argument, string? ns) =>
        argument?.Resolve(ns, cluster) switch
        {
            CheckArgument.ForAddress(var address) => await CheckAddressAsync(address, ns),
            CheckArgument.ForService(var service) => await CheckServiceAsync(service),
            CheckArgument.ForRoute(var route, _) => await CheckSitesAsync(
                await SiteCheck.CreateAsync(session, cluster, route, connects, cancellationToken)),
            CheckArgument.ForSite(var site) => await CheckSitesAsync(
                await SiteCheck.CreateAsync(session, cluster, site, connects, cancellationToken)),
            _ => await CheckEverythingAsync(ns),
        };

    private static CommandOutcome FailWithoutService(string problem) =>
        CommandOutcome.Failed($"{problem} Run \"clarion services\" to list them.", ExitCode.ProblemFound);

    private async Task<CommandOutcome> CheckAddressAsync(IpAddress address, string? ns)
    {
        var services = GetServices(ns).FindAll(service => service.Request.AssignedAddresses.Contains(address));
        return services.Count == 0
            ? FailWithoutService($"No Service that Clarion manages has the IP {address}.")
            : await CheckNamedServicesAsync(services, address);
    }

    /// <summary>A name that exists in several namespaces refers to the current one, if possible.</summary>
    private async Task<CommandOutcome> CheckServiceAsync(ServiceArgument argument)
    {
        var matches = cluster.Services
            .Where(service => argument.Matches(service.Name.Namespace, service.Name.Name)).ToList();
        if (matches.Find(service => service.Name.Namespace == session.CurrentNamespace) is { } current)
            matches = [current];
        if (matches.Count == 0)
            return FailWithoutService($"Service {argument} is not a LoadBalancer Service that Clarion manages.");
        if (matches.Count == 1)
            return await CheckNamedServicesAsync(matches, address: null);

        var namespaces = string.Join(", ", matches.Select(service => service.Name.Namespace));
        return CommandOutcome.Failed(
            $"Service \"{argument}\" exists in namespaces {namespaces}. Choose one with -n.", ExitCode.UsageError);
    }

    private async Task<CommandOutcome> CheckNamedServicesAsync(List<ServiceView> services, IpAddress? address)
    {
        var check = new ServiceCheck(session, cluster, connects) { Address = address };
        await check.RunAsync(report, services, cancellationToken);
        report.Findings.AddRange(Finding.FindCauses(cluster, null, services.SelectMany(ServiceFindings.Find)));
        return report.Create();
    }

    private async Task<CommandOutcome> CheckSitesAsync((SiteCheck? Check, CommandOutcome? Error) selection)
    {
        if (selection.Check is not { } sites)
            return selection.Error!;
        var check = new ServiceCheck(session, cluster, connects) { GetHostname = _ => sites.Hostname };
        await check.RunAsync(report, sites.Services, cancellationToken);
        await sites.RunAsync(report, session, connects, cancellationToken);
        return report.Create();
    }

    private async Task<CommandOutcome> CheckEverythingAsync(string? ns)
    {
        report.Subjects.Add(InstallationCheck.Run(cluster));
        var gateways = await new GatewayReader(session, cancellationToken).ReadWithFailuresAsync();
        var hostnames = SiteCheck.FindTlsHostnames(cluster, gateways);
        var check = new ServiceCheck(session, cluster, connects)
        {
            GetHostname = service => hostnames.GetValueOrDefault(service),
            OmitsHttpRequests = true,
        };
        await check.RunAsync(report, GetServices(ns).FindAll(service => !service.IsScaledToZero), cancellationToken);
        await AddAllFindingsAsync(gateways, ns);
        SiteCheck.AddAll(report, cluster, gateways, ns);
        return report.Create();
    }

    /// <summary>Adds the findings of <c>clarion warnings</c>.</summary>
    /// <param name="ns">The only tenant namespace whose objects are of interest, or null for all.</param>
    private async Task AddAllFindingsAsync(GatewayView gateways, string? ns)
    {
        var vips = await new VipReader(session, cluster).ReadAsync(cancellationToken);
        var findings = Finding.FindAll(cluster, gateways, vips);
        if (ns is not null)
        {
            // The objects on the path of a namespace's sites, such as a shared Gateway, can be in other namespaces.
            var onPath = Site.FindAll(cluster, gateways).Where(site => site.Namespaces.Contains(ns))
                .SelectMany(site => TrafficPath.ForSite(cluster, gateways, site).Findings, (_, item) => item.Subject)
                .ToHashSet();
            findings = findings.FindAll(finding => Concerns([finding.Subject, .. finding.Affected], onPath));
        }

        report.Findings.AddRange(findings);

        // The snapshot has the Events if a speaker is missing, and that finding already names the rejection.
        var pods = cluster.Pods.Where(pod => !pod.IsSpeaker || cluster.Snapshot.CreationFailures.Count == 0);
        await new RejectedRollouts(report, session, cancellationToken).CheckAsync([.. pods, .. gateways.Pods ?? []]);
        report.Gaps.AddRange([.. gateways.ReadErrors, .. vips.Unchecked]);

        bool Concerns(ObjectId[] objects, HashSet<ObjectId> onPath) =>
            objects.Any(item => item.Namespace == ns || onPath.Contains(item))
            || objects.All(item => item.Namespace is "" || item.Namespace == session.Namespace);
    }

    private List<ServiceView> GetServices(string? ns) =>
        [.. cluster.Services.Where(service => ns is null || service.Name.Namespace == ns)];

    private List<ServiceView> FindServices(Func<CheckedSubject, bool> matches) =>
    [
        .. from subject in report.Subjects
           where subject is { Service: not null, Site: null } && matches(subject)
           select cluster.GetService(subject.Service!.Value),
    ];
}
