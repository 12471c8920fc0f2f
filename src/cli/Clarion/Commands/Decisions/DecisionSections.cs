using System.Text.Json.Nodes;
using Clarion.Health;
using Clarion.Ipam.Reasons;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Decisions;

/// <summary>Builds the report sections that explain a Service's pool selection and layer 2 placement.</summary>
internal static class DecisionSections
{
    public static TableSection CreatePoolsTable(DryRun dryRun, ServiceView service) => new(
        "pools",
        [new Column("POOL", "pool"), new Column("REASON", "reason"), new Column("EXPLANATION", "explanation")],
        [
            .. from verdict in dryRun.Allocator.Explain(service.Name)
               let catalogText = PoolReasons.Catalog[verdict.Reason]
               let text = catalogText with { Remedy = verdict.Fix ?? catalogText.Remedy }
               let tone = verdict.Reason switch
               {
                   PoolReason.Selected => Tone.Good,
                   PoolReason.PoolInvalid or PoolReason.PoolExhausted or PoolReason.InvalidRequest => Tone.Bad,
                   _ => Tone.Plain,
               }
               select new Cell[]
               {
                   verdict.Pool.Value.Length == 0 ? "(no name)" : verdict.Pool.Value, ((Cell)text.Code).WithTone(tone),
                   CreateExplanationCell(text, verdict.Detail, verdict.Reason == PoolReason.Selected),
               },
        ])
    {
        Title = "Pools",
        EmptyText = dryRun.Snapshot.CanComputeAllocation ? "There are no address pools." : null,
    };

    public static FactsSection CreateAnnouncementSection(ServiceView service)
    {
        var facts = new List<Fact>();
        if (service.HasAddress)
        {
            var isUnknown = service is { Announcers.Count: 0, Health.State: HealthState.Unknown };
            facts.Add(new Fact("Announced by", "announcedBy",
                isUnknown ? new Cell("unknown", null) : Cell.FromList(service.Announcers)));
        }

        if (service.Placement is { } placement)
        {
            // The predicted reason must not imply an announcement that no speaker reports.
            var isMissing = placement.IsAnnounced && service.Announcers.Count == 0 && !service.Health.Findings.IsEmpty;
            var text = isMissing
                ? service.Health.Findings[0].Diagnostic.Reason
                : PlacementReasons.Catalog[placement.Reason];
            var tone = placement.IsAnnounced && !isMissing ? Tone.Good : Tone.Bad;
            if (placement.Owner is not null || !placement.IsAnnounced)
                facts.Add(new Fact("Expected node", "owner", placement.Owner?.Value));
            facts.Add(new Fact("Reason", "reason", new Cell(text.Sentence, text.Code) { Tone = tone }));
            if (placement.Owner is not null)
            {
                facts.Add(new Fact("Interfaces", "interfaces", placement.Interfaces.IsEmpty
                    ? new Cell("all usable interfaces", new JsonArray()) : Cell.FromList(placement.Interfaces)));
            }
        }

        return new FactsSection("announcement", facts) { Title = "Announcement" };
    }

    public static TableSection CreateNodesTable(DryRun dryRun, ServiceView service) => new(
        "nodes",
        [
            new Column("NODE", "node"), new Column("REASON", "reason"),
            new Column("WEIGHT", "weight") { IsNumber = true },
            new Column("LOAD", "load") { IsNumber = true },
            new Column("EXPLANATION", "explanation"),
        ],
        [
            .. from verdict in dryRun.ExplainPlacement(service.Name)?.Nodes ?? []
               let role = NodeRole.ForLayer2(service, dryRun.Health.Nodes[verdict.Node], verdict.Reason)
               select new Cell[]
               {
                   verdict.Node.Value, role.CreateCodeCell(), verdict.Weight, dryRun.Planner.GetLoad(verdict.Node),
                   role.CreateExplanationCell(dryRun.Snapshot),
               },
        ])
    {
        Title = "Nodes",
        Limit = TableSection.NodeLimit,
    };

    public static TableSection CreateL2AdvertisementsTable(DryRun dryRun, ServiceView service)
    {
        var table = CreateAdvertisementsTable(
            "l2Advertisements", "L2Advertisement", dryRun.ExplainPlacement(service.Name)?.Advertisements ?? []);
        var lacksAdvertisements = dryRun.Snapshot.CanComputePlacement && service.HasAddress
            && dryRun.Configuration is { L2Rules.IsEmpty: true, BgpRules.IsEmpty: true };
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
