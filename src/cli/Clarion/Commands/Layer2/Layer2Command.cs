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
                async cluster =>
                    Report(cluster, await Layer2QueryResult.QueryAllAsync(session, cluster, cancellationToken)),
                cancellationToken)),
    };

    public static CommandOutcome Report(ClusterView cluster, Layer2QueryResult speakers)
    {
        var placements = cluster.Services.ToDictionary(
            service => service.Name,
            service => new ServicePlacement(service.Name, service.Owner, PlacementReason.Claimed));
        var groups = cluster.Snapshot.IsComplete ? PlacedGroup.GetAll(cluster.State, placements) : [];
        var rows = groups.Select(group => CreateRow(cluster, group, speakers));
        var table = new TableSection("owners", Columns, [.. rows])
        {
            IdentityColumnCount = 2,
            EmptyText = cluster.Snapshot.IsComplete ? "No Service has a load balancer IP." : null,
        };
        return CommandOutcome.FromDocument(
            new Document(table, cluster.CreateNotCheckedSection([.. cluster.GetUncheckedHealth(), .. speakers.Errors])),
            hasProblem: cluster.Health.Addresses.Values.Any(verdict => verdict.State >= HealthState.Degraded));
    }

    private static Cell[] CreateRow(ClusterView cluster, PlacedGroup group, Layer2QueryResult speakers)
    {
        var verdicts = group.Addresses.Select(address => cluster.Health.Addresses[address]).ToList();
        var worst = verdicts.MaxBy(verdict => verdict.State)!;
        var owners = verdicts.SelectMany(verdict => verdict.Layer2Nodes).Distinct().Order().ToList();
        var (text, isProblem) = speakers.GetReason(cluster.GetService(group.Services[0]));
        var reason = isProblem || owners.Count == 0
            ? new Cell(text.Sentence, text.Code) { Tone = Tone.Bad }
            : text.Code;
        var services = group.Services.Select(service => service.ToString()).ToList();
        return
        [
            Cell.FromList(group.Addresses.Select(address => address.ToString())),
            Cell.FromList(services) with { Subject = services[0] },
            owners.Count == 0 ? new Cell("none", null) : string.Join(", ", owners),
            Cell.FromAge(GetAnnouncedSince(owners, cluster.GetService(group.Services[0])), cluster.Snapshot.Timestamp),
            reason,
            group.Owner is null ? null : group.Successor?.Value,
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
}
