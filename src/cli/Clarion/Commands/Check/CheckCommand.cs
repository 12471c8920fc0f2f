using Clarion.Api.Discovery;
using Clarion.Checks.Evaluation;
using Clarion.Checks.Planning;
using Clarion.Commands.Check.Sites;
using Clarion.Health;
using Clarion.Inputs;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Model.Services;

namespace Clarion.Commands.Check;

/// <summary>Implements <c>clarion check</c>, which tests sites and load balancer IPs with real packets.</summary>
internal static class CheckCommand
{
    /// <summary>The number of IPs that are checked at the same time.</summary>
    private const int MaxConcurrentAddresses = 8;

    public static Command Create(Invocation invocation)
    {
        var namespaceFilter = new NamespaceFilter("Namespace of the objects to check. Default: all namespaces.");
        var noConnect = new Setting<bool>(
            "--no-connect", null, "Open no connections. Use it on a machine that is not a client of the IPs.", false,
            OptionParsers.ParseFlag);
        var subject = new Argument<string?>("subject")
        {
            HelpName = "OBJECT",
            Arity = ArgumentArity.ZeroOrOne,
            Description = "A hostname, a URL, a Service (NAME, NAMESPACE/NAME or svc/NAME), ingress/NAME, "
                + "httproute/NAME or a load balancer IP. Default: the installation, all Services and all sites.",
        };
        subject.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && !IsValidSubject(text))
            {
                result.AddError(
                    $"Invalid object \"{text}\". Use a hostname, a URL, NAME, NAMESPACE/NAME, ingress/NAME or an IP.");
            }
        });
        var command = new QueryCommand(
            invocation,
            ("check", "Check that everything works, and test the sites and IPs with real packets.",
                ["clarion check", "clarion check shop.example.com", "clarion check https://shop.example.com/cart",
                    "clarion check ingress/shop/www", "clarion check shop/web --verbose",
                    "clarion check 192.0.2.10 --no-connect -o json"]),
            (session, parsed, cancellationToken) =>
            {
                var options = new CheckOptions(
                    parsed.GetValue(subject), namespaceFilter.GetValue(parsed), !parsed.GetValue(noConnect));
                return Inspector.InspectAsync(
                    session, cluster => CheckAsync(session, cluster, options, cancellationToken), cancellationToken);
            })
        {
            SendsProbes = true,
            Details =
            [
                "For each IP, the command checks (1) that the Service has ready endpoints, (2) that only the owner "
                + "replies to ARP or NDP, (3) that the owner accepts TCP SYNs from another node, (4) that each BGP "
                + "node and the router do so, and (5) that this machine can connect. Steps 3 to 5 also send "
                + "full-size packets, and step 5 sends a TLS ClientHello. Only an object that you name gets an HTTP "
                + "request.",
                "For a hostname or a URL, the command follows the site from DNS to the pods, checks its IPs, and opens "
                + "it like a browser: it sends GET requests to http:// and https://, keeps cookies, and follows "
                + "redirects among the cluster's sites. For an Ingress or a route, it does so for each host.",
                "The exit code is 0 if the path was verified, 1 if a step failed or a problem was found, and 4 "
                + "if nothing failed but the path could not be verified.",
            ],
        };
        command.RemoveWatchOption();
        command.Add(subject);
        command.Options.Insert(0, noConnect);
        command.AddVerboseOption();
        namespaceFilter.AddTo(command);
        return command;
    }

    private static bool IsValidSubject(string text) => IpAddress.TryParse(text, out _)
        || ServiceArgument.Parse(text) is not null || SiteArgument.Parse(text) is not null
        || RoutingObjectArgument.Parse(text) is { Kind: "Ingress" or "HTTPRoute" };

    private static async Task<CommandOutcome> CheckAsync(
        ClusterSession session, ClusterView cluster, CheckOptions options, CancellationToken cancellationToken)
    {
        var (sites, error) = await FindSitesAsync(session, cluster, options, cancellationToken);
        var services = sites?.Services ?? SelectServices(cluster, options, session.CurrentNamespace);
        if ((error ?? (sites is null ? FindSelectionError(options, services) : null)) is { } failure)
            return failure;

        var report = new CheckReport(cluster);
        GatewayView? gateways = null;
        if (options.Subject is null)
        {
            report.Subjects.Add(InstallationCheck.Run(cluster));
            gateways = await new GatewayReader(session, cancellationToken).ReadWithFailuresAsync();
        }

        var hostnames = gateways is null ? [] : SiteCheck.FindTlsHostnames(cluster, gateways);
        options = options with { GetHostname = service => sites?.Hostname ?? hostnames.GetValueOrDefault(service) };
        await CheckServicesAsync(report, session, cluster, options, services, cancellationToken);
        if (sites is not null)
            await sites.RunAsync(report, session, options.Connects, cancellationToken);
        else if (gateways is not null)
            await AddAllFindingsAsync(report, session, cluster, gateways, options.Namespace, cancellationToken);
        else
            report.Findings.AddRange(Finding.FindCauses(cluster, null, services.SelectMany(ServiceFindings.Find)));
        return report.Create();
    }

    /// <returns>The check or the error if the subject names sites. Otherwise, both are null.</returns>
    private static async Task<(SiteCheck? Check, CommandOutcome? Error)> FindSitesAsync(
        ClusterSession session, ClusterView cluster, CheckOptions options, CancellationToken cancellationToken)
    {
        if (options.Subject is not { } subject || options.Address is not null)
            return (null, null);
        if (RoutingObjectArgument.Resolve(subject, options.Namespace, cluster) is
            { Kind: "Ingress" or "HTTPRoute" } route)
            return await SiteCheck.CreateAsync(session, cluster, route, options.Connects, cancellationToken);
        return options.Service is null
            ? await SiteCheck.CreateAsync(
                session, cluster, SiteArgument.Parse(subject)!, options.Connects, cancellationToken)
            : (null, null);
    }

    /// <summary>Adds the findings of <c>clarion warnings</c> and the sites.</summary>
    /// <param name="ns">The only tenant namespace whose objects are of interest, or null for all.</param>
    private static async Task AddAllFindingsAsync(
        CheckReport report, ClusterSession session, ClusterView cluster, GatewayView gateways, string? ns,
        CancellationToken cancellationToken)
    {
        var vips = await new VipReader(session, cluster).ReadAsync(cancellationToken);
        var findings = Finding.FindAll(cluster, gateways, vips);
        if (ns is not null)
        {
            // The objects on the path of a namespace's sites, such as a shared Gateway, can be in other namespaces.
            var onPath = Site.FindAll(gateways).Where(site => site.Namespaces.Contains(ns))
                .SelectMany(site => TrafficPath.ForSite(cluster, gateways, site).Findings, (_, item) => item.Subject)
                .ToHashSet();
            findings = findings.FindAll(finding => Concerns([finding.Subject, .. finding.Affected], onPath));
        }

        report.Findings.AddRange(findings);

        // The snapshot has the Events if a speaker is missing, and that finding already names the rejection.
        var pods = cluster.Pods.Where(pod => !pod.IsSpeaker || cluster.Snapshot.CreationFailures.Count == 0);
        await new RejectedRollouts(report, session, cancellationToken).CheckAsync([.. pods, .. gateways.Pods ?? []]);
        report.Gaps.AddRange([.. gateways.ReadErrors, .. vips.Unchecked]);
        SiteCheck.AddAll(report, cluster, gateways, ns);

        bool Concerns(ObjectId[] objects, HashSet<ObjectId> onPath) =>
            objects.Any(item => item.Namespace == ns || onPath.Contains(item))
            || objects.All(item => item.Namespace is "" || item.Namespace == session.Namespace);
    }

    private static async Task CheckServicesAsync(
        CheckReport report,
        ClusterSession session,
        ClusterView cluster,
        CheckOptions options,
        List<ServiceView> services,
        CancellationToken cancellationToken)
    {
        var health = cluster.Health;
        var reader = new CheckInputReader(
            health, CheckInputReader.ReadPeerAddresses(cluster.Configuration.Peers, cluster.Snapshot.Nodes.Items));
        var targets = (
            from service in services
            from address in service.Request.AssignedAddresses
            where options.Address is null || options.Address == address
            select reader.ReadTarget(service.Object, service.Request, address, GetEndpoints(service, address.Family)))
            .Select(target => target with
            {
                Hostname = options.GetHostname(target.Service),
                OmitsHttpRequests = options.Subject is null,
            })
            .ToList();
        var connector = options.Connects
            ? await ClientConnector.CreateAsync(session, cluster.Snapshot.Nodes.Items, cancellationToken)
            : null;
        var speakers = health.Nodes.Values.Where(node => node.Pod is not null)
            .ToDictionary(node => node.Name.Value, node => new ComponentPod(node.Pod!));
        using var probes = new ProbeClient(session, speakers);
        var checkedAddresses = await CheckAllAsync(
            session, health, targets, target => new AddressCheck(target, reader.Nodes, probes, connector),
            cancellationToken);
        var pending = services.Where(service => !service.HasAddress)
            .Select(service => CheckedSubject.ForPendingService(health.Services[service.Name]));

        report.Subjects.AddRange(
            from subject in checkedAddresses.Concat(pending)
            orderby subject.Service
            let isIdle = subject.Address is not null && cluster.GetService(subject.Service!.Value).IsScaledToZero
            select isIdle ? subject.AsScaledToZero() : subject);
        report.Gaps.AddRange([.. health.Unchecked, .. targets.SelectMany(StepPreconditions.FindCoverageGaps)]);
        report.Gaps.AddRange(CoverageGap.Summarize(
            checkedAddresses.Where(subject => subject.Result.Outcome != CheckOutcome.Failed)
                .SelectMany(subject => subject.Result.Steps).SelectMany(step => step.Gaps)));
        if (services.Count == 0)
            report.Gaps.Add("No IP was probed, because no Service of Clarion's load balancer was found.");
    }

    private static async Task<CheckedSubject[]> CheckAllAsync(
        ClusterSession session,
        ClusterHealth health,
        List<CheckTarget> targets,
        Func<CheckTarget, AddressCheck> createCheck,
        CancellationToken cancellationToken)
    {
        var results = new CheckedSubject[targets.Count];
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = MaxConcurrentAddresses,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, targets.Count, options, async (index, token) =>
        {
            var target = targets[index];
            session.Progress.Report($"probing {target.Address} of {target.Service} ({index + 1} of {targets.Count})");
            var steps = await createCheck(target).RunAsync(token);
            results[index] = CheckedSubject.ForAddress(target.Service, health.Addresses[target.Address], steps);
        });
        return results;
    }

    /// <summary>Selects the Services. A name in several namespaces refers to the current one, if possible.</summary>
    private static List<ServiceView> SelectServices(ClusterView cluster, CheckOptions options, string currentNamespace)
    {
        if (options.Service is { } argument)
        {
            var matches = cluster.Services
                .Where(service => argument.Matches(service.Name.Namespace, service.Name.Name)).ToList();
            return matches.Find(service => service.Name.Namespace == currentNamespace) is { } current
                ? [current]
                : matches;
        }

        return
        [
            .. from service in cluster.Services
               where options.Namespace is null || service.Name.Namespace == options.Namespace
               where options.Address is not { } address || service.Request.AssignedAddresses.Contains(address)
               where options.Subject is not null || !service.IsScaledToZero
               select service,
        ];
    }

    private static CommandOutcome? FindSelectionError(CheckOptions options, List<ServiceView> services)
    {
        if (options.Subject is not null && services.Count == 0)
        {
            var problem = options.Service is { } argument
                ? $"Service {argument} is not a LoadBalancer Service that Clarion manages."
                : $"No Service that Clarion manages has the IP {options.Address}.";
            return CommandOutcome.Failed($"{problem} Run \"clarion services\" to list them.", ExitCode.ProblemFound);
        }

        if (options.Service is null || services.Count == 1)
            return null;
        var namespaces = string.Join(", ", services.Select(service => service.Name.Namespace));
        return CommandOutcome.Failed(
            $"Service \"{options.Service}\" exists in namespaces {namespaces}. Choose one with -n.",
            ExitCode.UsageError);
    }

    private static IEnumerable<Endpoint>? GetEndpoints(ServiceView service, IpFamily family) => service.Slices?
        .Where(slice => slice.AddressType is null || slice.AddressType == family.ToString())
        .SelectMany(slice => slice.Endpoints ?? [])
        .Where(FactsReader.IsUsable);

    /// <param name="Subject">The site, object or IP on the command line, or null to check everything.</param>
    /// <param name="Connects">Whether step 5 runs.</param>
    private sealed record CheckOptions(string? Subject, string? Namespace, bool Connects)
    {
        /// <summary>Returns a Service's hostname for step 5, or null to send only the IP.</summary>
        public Func<ServiceName, string?> GetHostname { get; init; } = _ => null;

        public IpAddress? Address => IpAddress.TryParse(Subject, out var address) ? address : null;

        public ServiceArgument? Service =>
            Subject is null || Address is not null ? null : ServiceArgument.Parse(Subject, Namespace);
    }
}
