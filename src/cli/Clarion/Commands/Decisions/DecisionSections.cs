using System.Text.Json.Nodes;
using Clarion.Health;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Decisions;

/// <summary>Builds the report sections that explain a Service's layer 2 placement.</summary>
internal static class DecisionSections
{
    /// <param name="speakers">The speakers' responses, which contain the reason for the owner.</param>
    public static FactsSection CreateAnnouncementSection(ServiceView service, Layer2QueryResult speakers)
    {
        var facts = new List<Fact>();
        if (service.HasAddress)
        {
            var isUnknown = service is { Announcers.Count: 0, Health.State: HealthState.Unknown };
            facts.Add(new Fact("Announced by", "announcedBy",
                isUnknown ? new Cell("unknown", null) : Cell.FromList(service.Announcers)));
            var (reason, isProblem) = speakers.GetReason(service);
            var tone = isProblem ? Tone.Bad : Tone.Good;
            facts.Add(new Fact("Reason", "reason", new Cell(reason.Sentence, reason.Code) { Tone = tone }));
        }

        return new FactsSection("announcement", facts) { Title = "Announcement" };
    }

    public static TableSection CreateNodesTable(ClusterView cluster, ServiceView service) => new(
        "nodes",
        [
            new Column("NODE", "node"), new Column("REASON", "reason"),
            new Column("WEIGHT", "weight") { IsNumber = true },
            new Column("EXPLANATION", "explanation"),
        ],
        [
            .. from verdict in cluster.ExplainPlacement(service)?.Nodes ?? []
               let role = NodeRole.ForLayer2(service, cluster.Health.Nodes[verdict.Node], verdict.Reason)
               select new Cell[]
               {
                   verdict.Node.Value, role.CreateCodeCell(), verdict.Weight,
                   role.CreateExplanationCell(cluster.Snapshot),
               },
        ])
    {
        Title = "Nodes",
        Limit = TableSection.NodeLimit,
    };

    public static TableSection CreateL2AdvertisementsTable(ClusterView cluster, ServiceView service)
    {
        var table = CreateAdvertisementsTable(
            "l2Advertisements", "L2Advertisement", cluster.ExplainPlacement(service)?.Advertisements ?? []);
        var lacksAdvertisements = cluster.Snapshot.IsComplete && service.HasAddress
            && cluster.Configuration is { L2Rules.IsEmpty: true, BgpRules.IsEmpty: true };
        return table with { EmptyText = lacksAdvertisements ? "There are no L2Advertisements." : null };
    }

    /// <summary>Creates the table that shows whether each advertisement of one protocol applies to a Service.</summary>
    public static TableSection CreateAdvertisementsTable(
        string key, string kind, IEnumerable<AdvertisementVerdict> verdicts) => new TableSection(
        key,
        [new Column(kind.ToUpperInvariant(), "name"), new Column("REASON", "reason"),
            new Column("EXPLANATION", "explanation")],
        [
            .. from verdict in verdicts
               let text = AdvertisementReasons.Catalog[verdict.Reason]
               let isSuccess = verdict.Reason == AdvertisementReason.Applies
               select new Cell[]
               {
                   verdict.Advertisement, ((Cell)text.Code).WithTone(isSuccess ? Tone.Good : Tone.Plain),
                   CreateExplanationCell(text, null, isSuccess),
               },
        ])
    {
        Title = $"{kind}s",
    };

    /// <summary>Creates a cell with a reason's message and remedy.</summary>
    /// <param name="isSuccess">
    /// True to omit the remedy from the human-readable text. JSON and YAML always include it.
    /// </param>
    public static Cell CreateExplanationCell(ReasonText text, string? detail, bool isSuccess)
    {
        var message = text.FormatMessage(detail);
        return new Cell(isSuccess ? message : $"{message} {text.Remedy}", new JsonObject
        {
            ["message"] = message,
            ["remedy"] = text.Remedy,
            ["docs"] = text.Link,
        });
    }
}
