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
    private static IEnumerable<Diagnostic> FindInObjects(ClusterView cluster) => InstallationFindings.Find(cluster)
        .Concat(ConfigurationFindings.Find(cluster))
        .Concat(cluster.Services.Select(ServiceFindings.CheckAssignedAddresses).OfType<Diagnostic>());

    /// <summary>Returns one finding for each cause, errors first. It is about the object that must be edited.</summary>
    public static List<Diagnostic> FindAll(ClusterView cluster, GatewayView gateways, VipView vips)
    {
        var downNodes = new DownNodes(cluster, gateways);
        var findings = Collect(cluster, gateways, vips, downNodes);
        var routing = new RoutingCauses(cluster, gateways, findings);
        var merged = FindingGroups.Merge(
            findings.Where(finding => !EndpointFindings.IsScaledToZero(finding)).Select(routing.AddRoutes),
            CreateRule(cluster, routing, downNodes, findings));
        return merged.ConvertAll(cluster.Snapshot.WithNamespace);
    }

    /// <summary>Replaces the findings of one site or object with their causes, as in <see cref="FindAll"/>.</summary>
    /// <param name="gateways">The view, or null for a Service, whose causes are in the load balancer.</param>
    public static List<Diagnostic> FindCauses(
        ClusterView cluster, GatewayView? gateways, IEnumerable<Diagnostic> findings) =>
        CreateCauseFinder(cluster, gateways ?? new GatewayView(cluster.Snapshot.Timestamp, []))(findings);

    /// <summary>Returns <see cref="FindCauses"/> as a function that examines the cluster only once.</summary>
    public static Func<IEnumerable<Diagnostic>, List<Diagnostic>> CreateCauseFinder(
        ClusterView cluster, GatewayView gateways)
    {
        var downNodes = new DownNodes(cluster, gateways);
        var candidates = Collect(cluster, gateways, VipView.Empty, downNodes);
        var rule = CreateRule(cluster, new RoutingCauses(cluster, gateways, candidates), downNodes, candidates);
        return findings =>
            FindingGroups.Merge(findings, rule, isComplete: false).ConvertAll(cluster.Snapshot.WithNamespace);
    }

    private static Diagnostic[] Collect(ClusterView cluster, GatewayView gateways, VipView vips, DownNodes downNodes) =>
    [
        .. downNodes.Findings,
        .. FindInObjects(cluster),
        .. ServiceFindings.FindInVerdicts(cluster),
        .. vips.Findings,
        .. UnmanagedServiceFindings.Find(cluster, gateways),
        .. MissingClassFindings.Find(cluster, gateways),
        .. GatewayFindings.Find(gateways),
        .. BackendFindings.FindFailing(gateways),
        .. CertificateFindings.Find(gateways),
        .. GatewayFindings.CheckDeadEndpointRemoval(cluster.Snapshot, gateways),
    ];

    /// <summary>Returns the function that finds the direct cause of a finding among the candidates.</summary>
    private static Func<Diagnostic, Diagnostic?> CreateRule(
        ClusterView cluster, RoutingCauses routing, DownNodes downNodes, Diagnostic[] candidates)
    {
        var loadBalancer = new LoadBalancerCauses(cluster, candidates);
        return finding => routing.FindCause(finding) ?? downNodes.FindCause(finding)
            ?? loadBalancer.FindCause(finding) ?? routing.FindRequester(finding);
    }
}
