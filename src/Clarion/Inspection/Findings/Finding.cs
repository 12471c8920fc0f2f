using Clarion.Health;

namespace Clarion.Inspection.Findings;

/// <summary>A problem or notice that an inspection command reports, with the affected object and a remedy.</summary>
/// <param name="Subject">The kind and name of the affected object.</param>
/// <param name="Reason">The catalog entry with the reason code and the generic remedy.</param>
internal sealed record Finding(FindingLevel Level, string Subject, ReasonText Reason, string Message)
{
    /// <summary>
    /// Whether <see cref="Message"/> already contains the fix. JSON and YAML output always include the generic remedy
    /// as well.
    /// </summary>
    public bool MessageIncludesRemedy { get; init; }

    /// <summary>The human-readable text: the message, followed by the remedy if needed.</summary>
    public string Text => MessageIncludesRemedy ? Message : $"{Message} {Reason.Remedy}";

    /// <param name="detail">
    /// A self-contained sentence that replaces the catalog's generic one, or null to use the catalog's.
    /// </param>
    public static Finding Create(FindingLevel level, string subject, ReasonText reason, string? detail) =>
        new Finding(level, subject, reason, reason.FormatMessage(detail));

    public static Finding Create(FindingLevel level, FindingReason reason, string subject, string? detail) =>
        Create(level, subject, FindingReasons.Catalog[reason], detail);

    /// <summary>Converts a finding of the health verdict. It is a problem if it makes an IP Degraded or Down.</summary>
    public static Finding FromHealth(HealthFinding finding)
    {
        var level = finding.Impact >= Impact.Degraded ? FindingLevel.Problem : FindingLevel.Notice;
        var hasFix = finding.Fix.Length > 0;
        var reason = hasFix ? finding.Reason with { Remedy = finding.Fix } : finding.Reason;
        return new Finding(level, finding.Subject, reason, finding.Message) { MessageIncludesRemedy = !hasFix };
    }

    /// <summary>
    /// Returns the findings about the installation, the configuration and the allocation of IPs. They precede the
    /// health findings, which they often cause.
    /// </summary>
    public static IEnumerable<Finding> FindInObjects(DryRun dryRun) => InstallationFindings.Find(dryRun)
        .Concat(ConfigurationFindings.Find(dryRun))
        .Concat(dryRun.Services.Select(ServiceFindings.CheckAssignedAddresses).OfType<Finding>());

    /// <summary>Returns all findings, problems first.</summary>
    public static List<Finding> FindAll(DryRun dryRun, Layer2QueryResult speakers, GatewayView gateways)
    {
        // An Unknown verdict is listed among the checks that could not be made.
        var health = dryRun.Health.GetAllFindings().Where(finding => finding.Impact != Impact.Unknown);
        return
        [
            .. FindInObjects(dryRun).Concat(health.Select(FromHealth).Distinct())
                .Concat(FindDroppedRequests(speakers))
                .Concat(UnmanagedServiceFindings.Find(dryRun, gateways))
                .Concat(GatewayFindings.Find(gateways))
                .Concat(GatewayFindings.CheckDeadEndpointRemoval(dryRun.Snapshot, gateways))
                .Select(finding => finding.WithNamespace(dryRun.Snapshot))
                .OrderBy(finding => finding.Level),
        ];
    }

    /// <summary>Returns a copy whose suggested commands use Clarion's actual namespace.</summary>
    public Finding WithNamespace(ClusterSnapshot snapshot) => this with { Reason = snapshot.WithNamespace(Reason) };

    /// <summary>Reports dropped requests. Counters change constantly, so they are not in the SpeakerReports.</summary>
    private static IEnumerable<Finding> FindDroppedRequests(Layer2QueryResult speakers) =>
        from view in speakers.Responses
        where view.DroppedFrames > 0
        select Create(FindingLevel.Notice, FindingReason.NeighborRequestsDropped, $"Node/{view.Node}",
            $"The speaker has dropped {view.DroppedFrames} ARP or NDP requests since it started");
}

/// <summary>The severity of a finding.</summary>
internal enum FindingLevel
{
    /// <summary>Something does not work as configured. The command exits with a nonzero code.</summary>
    Problem,

    /// <summary>Nothing is broken, but the condition needs attention soon.</summary>
    Notice,
}
