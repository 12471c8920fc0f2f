namespace Clarion.Inspection.Findings;

/// <summary>Creates and collects the diagnostics that the inspection commands report.</summary>
internal static class Finding
{
    /// <param name="detail">
    /// A self-contained sentence that replaces the catalog's generic one, or null to use the catalog's.
    /// </param>
    public static Diagnostic Create(DiagnosticSeverity severity, ObjectId subject, ReasonText reason, string? detail) =>
        new(reason, detail) { Severity = severity, Subject = subject };

    public static Diagnostic Create(
        DiagnosticSeverity severity, FindingReason reason, ObjectId subject, string? detail) =>
        Create(severity, subject, FindingReasons.Catalog[reason], detail);

    /// <summary>
    /// Returns the findings about the installation, the configuration and the allocation of IPs. They precede the
    /// health findings, which they often cause.
    /// </summary>
    private static IEnumerable<Diagnostic> FindInObjects(DryRun dryRun) => InstallationFindings.Find(dryRun)
        .Concat(ConfigurationFindings.Find(dryRun))
        .Concat(dryRun.Services.Select(ServiceFindings.CheckAssignedAddresses).OfType<Diagnostic>());

    /// <summary>Returns one finding for each cause, errors first. It is about the object that must be edited.</summary>
    public static List<Diagnostic> FindAll(DryRun dryRun, GatewayView gateways, VipView vips)
    {
        var findings = Collect(dryRun, gateways, vips);
        var routing = new RoutingCauses(dryRun, gateways, findings);
        var merged = FindingGroups.Merge(
            findings.Where(finding => !EndpointFindings.IsScaledToZero(finding)).Select(routing.AddRoutes),
            CreateRule(dryRun, routing, findings));
        return merged.ConvertAll(dryRun.Snapshot.WithNamespace);
    }

    /// <summary>Replaces the findings of one site or object with their causes, as in <see cref="FindAll"/>.</summary>
    /// <param name="gateways">The view, or null for a Service, whose causes are in the load balancer.</param>
    public static List<Diagnostic> FindCauses(DryRun dryRun, GatewayView? gateways, IEnumerable<Diagnostic> findings) =>
        CreateCauseFinder(dryRun, gateways ?? new GatewayView(dryRun.Snapshot.Timestamp, []))(findings);

    /// <summary>Returns <see cref="FindCauses"/> as a function that examines the cluster only once.</summary>
    public static Func<IEnumerable<Diagnostic>, List<Diagnostic>> CreateCauseFinder(DryRun dryRun, GatewayView gateways)
    {
        var candidates = Collect(dryRun, gateways, VipView.Empty);
        var rule = CreateRule(dryRun, new RoutingCauses(dryRun, gateways, candidates), candidates);
        return findings =>
            FindingGroups.Merge(findings, rule, isComplete: false).ConvertAll(dryRun.Snapshot.WithNamespace);
    }

    private static Diagnostic[] Collect(DryRun dryRun, GatewayView gateways, VipView vips) =>
    [
        .. FindInObjects(dryRun),
        .. ServiceFindings.FindInVerdicts(dryRun),
        .. vips.Findings,
        .. UnmanagedServiceFindings.Find(dryRun, gateways),
        .. MissingClassFindings.Find(dryRun, gateways),
        .. GatewayFindings.Find(gateways),
        .. GatewayFindings.CheckDeadEndpointRemoval(dryRun.Snapshot, gateways),
    ];

    /// <summary>Returns the function that finds the direct cause of a finding among the candidates.</summary>
    private static Func<Diagnostic, Diagnostic?> CreateRule(
        DryRun dryRun, RoutingCauses routing, Diagnostic[] candidates)
    {
        var loadBalancer = new LoadBalancerCauses(dryRun, candidates);
        return finding =>
            routing.FindCause(finding) ?? loadBalancer.FindCause(finding) ?? routing.FindRequester(finding);
    }
}
