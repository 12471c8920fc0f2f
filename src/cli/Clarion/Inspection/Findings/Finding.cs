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
    public static IEnumerable<Diagnostic> FindInObjects(DryRun dryRun) => InstallationFindings.Find(dryRun)
        .Concat(ConfigurationFindings.Find(dryRun))
        .Concat(dryRun.Services.Select(ServiceFindings.CheckAssignedAddresses).OfType<Diagnostic>());

    /// <summary>Returns all findings, errors first.</summary>
    public static List<Diagnostic> FindAll(DryRun dryRun, GatewayView gateways, VipView vips)
    {
        // An Unknown verdict is listed among the checks that could not be made.
        var health = dryRun.Health.GetAllFindings().Where(finding => finding.Effect != DiagnosticEffect.Unknown);
        return
        [
            .. FindInObjects(dryRun).Concat(health.Select(finding => finding.Diagnostic).Distinct())
                .Concat(vips.Findings)
                .Concat(UnmanagedServiceFindings.Find(dryRun, gateways))
                .Concat(MissingClassFindings.Find(dryRun, gateways))
                .Concat(GatewayFindings.Find(gateways))
                .Concat(GatewayFindings.CheckDeadEndpointRemoval(dryRun.Snapshot, gateways))
                .Select(dryRun.Snapshot.WithNamespace)
                .OrderBy(finding => finding.Severity),
        ];
    }
}
