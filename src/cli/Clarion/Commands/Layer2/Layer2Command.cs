using Clarion.Health;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Layer2;

/// <summary>
/// Implements <c>clarion l2 owners</c>. For each load balancer IP, it shows which node replies to ARP and NDP requests
/// and which node would take over.
/// </summary>
internal static class Layer2Command
{
    private static readonly Column[] Columns =
    [
        new Column("ADDRESS", "addresses"), new Column("SERVICE", "services"),
        new Column("OWNER", "owner"), new Column("SINCE", "since"), new Column("REASON", "reason"),
        new Column("NEXT", "next"), new Column("HEALTH", "health"),
    ];

    public static Command Create(Invocation invocation) => new DocumentedCommand(
        "l2", "Inspect layer 2 (ARP and NDP) announcements.", "clarion l2 owners")
    {
        new QueryCommand(
            invocation,
            ("owners", "List load balancer IPs with their announcing node and their failover node.",
                ["clarion l2 owners", "clarion l2 owners -o json", "clarion l2 owners -w"]),
            (session, _, cancellationToken) => Inspector.InspectAsync(
                session,
                async dryRun =>
                    Report(dryRun, await Layer2QueryResult.QueryAllAsync(session, dryRun, cancellationToken)),
                cancellationToken)),
    };

    public static CommandOutcome Report(DryRun dryRun, Layer2QueryResult speakers)
    {
        var reasons = GetPlacementReasons(speakers);
        var groups = dryRun.Groups;
        var rows = groups.Select(group => CreateRow(dryRun, group, reasons));
        var table = new TableSection("owners", Columns, [.. rows])
        {
            IdentityColumnCount = 2,
            EmptyText = dryRun.Snapshot.CanComputePlacement ? "No Service has a load balancer IP." : null,
        };
        return CommandOutcome.FromDocument(
            new Document(table, dryRun.CreateNotCheckedSection([.. dryRun.GetUncheckedHealth(), .. speakers.Errors])),
            hasProblem: dryRun.Health.Addresses.Values.Any(verdict => verdict.State >= HealthState.Degraded));
    }

    private static Cell[] CreateRow(DryRun dryRun, PlacedGroup group, Dictionary<string, string> reasons)
    {
        var verdicts = group.Addresses.Select(address => dryRun.Health.Addresses[address]).ToList();
        var worst = verdicts.MaxBy(verdict => verdict.State)!;
        var owners = verdicts.SelectMany(verdict => verdict.Layer2Nodes).Distinct().Order().ToList();
        var text = PlacementReasons.Catalog[group.Reason];
        var reason = group.Owner is null ? new Cell(text.Sentence, text.Code) { Tone = Tone.Bad } : text.Code;
        if (owners.Count == 0 && worst.State != HealthState.Announced)
        {
            var cause = worst.Findings[0].Diagnostic.Reason;
            reason = new Cell(cause.Sentence, cause.Code) { Tone = Tone.Bad };
        }
        else if (reasons.TryGetValue($"{group.Services[0]} {group.Owner}", out var reportedReason))
        {
            reason = reportedReason;
        }

        var services = group.Services.Select(service => service.ToString()).ToList();
        return
        [
            Cell.FromList(group.Addresses.Select(address => address.ToString())),
            Cell.FromList(services) with { Subject = services[0] },
            owners.Count == 0 ? new Cell("none", null) : string.Join(", ", owners),
            Cell.FromAge(GetAnnouncedSince(owners, dryRun.GetService(group.Services[0])), dryRun.Snapshot.Timestamp),
            reason,
            group.Successor?.Value,
            HealthCells.Create(worst.State),
        ];
    }

    /// <summary>
    /// Returns the time when the current owner started to announce the group. This is the creation time of the owner's
    /// ServiceL2Status, which exists only while the speaker announces the Service.
    /// </summary>
    private static DateTimeOffset? GetAnnouncedSince(List<NodeName> owners, ServiceView service) => service.Statuses
        .FirstOrDefault(status => owners.Exists(owner => owner.Value == status.Status?.Node))
        ?.Metadata.CreationTimestamp;

    /// <summary>
    /// Returns why each node was chosen, keyed by "SERVICE NODE". Only the speakers know the original reason. A dry run
    /// can only report that the current owner keeps the Service.
    /// </summary>
    private static Dictionary<string, string> GetPlacementReasons(Layer2QueryResult speakers) => (
        from view in speakers.Responses
        from decision in view.Decisions
        where decision.Owner == view.Node && decision.Reason != nameof(PlacementReason.Claimed)
        group decision by $"{decision.Service} {view.Node}")
        .ToDictionary(group => group.Key, group => group.MaxBy(decision => decision.Time)!.Reason);
}
