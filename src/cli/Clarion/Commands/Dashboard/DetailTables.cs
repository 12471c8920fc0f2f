using Clarion.Api.Core;
using Clarion.Commands.Bgp;
using Clarion.Commands.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Dashboard;

/// <summary>Creates the dashboard's tables that differ from a command's output.</summary>
internal static class DetailTables
{
    public static TableSection CreateBgpSessions(ClusterView cluster, PolledState polled) =>
        GetTable(BgpCommand.ReportSessions(cluster, polled.Bgp, polled.SpeakerErrors)) with
        {
            Title = "BGP sessions",
            EmptyText = null,
        };

    /// <summary>
    /// Creates the layer 2 table with full sentences instead of reason codes. Addresses without an owner are omitted
    /// because the findings cover them.
    /// </summary>
    public static TableSection CreateOwners(ClusterView cluster, PolledState polled)
    {
        var table = GetTable(Layer2Command.Report(cluster, polled.Layer2));
        var reasonIndex = table.Columns.ToList().FindIndex(item => item.Key == "reason");
        var rows = table.Rows.Where(row => row[reasonIndex].Tone != Tone.Bad).ToList();
        foreach (var row in rows)
            row[reasonIndex] = PlacementReasons.Catalog[Enum.Parse<PlacementReason>(row[reasonIndex].Text)].Sentence;

        return table with { Title = "Layer 2 owners", Rows = rows, EmptyText = null };
    }

    public static TableSection CreateEvents(ListResult<Event> events, DateTimeOffset now) => new(
        "events",
        [new Column("AGE", "lastSeen"), new Column("OBJECT", "object"), new Column("REASON", "reason"),
            new Column("MESSAGE", "message")],
        [
            // Timestamps have a resolution of one second, so the resourceVersion breaks ties.
            .. from item in events.Items
               let version = item.Metadata.ResourceVersion ?? ""
               orderby item.LastTimestamp descending, version.Length descending, version descending
               let involvedObject = item.InvolvedObject
               select new Cell[]
               {
                   Cell.FromAge(item.LastTimestamp, now),
                   ObjectCells.CreateLink(
                       new ObjectId(involvedObject.Kind, involvedObject.Namespace ?? "", involvedObject.Name)),
                   ((Cell)item.Reason).WithTone(item.Type == "Warning" ? Tone.Warning : Tone.Plain),
                   RecordedText.Redact(item.Message),
               },
        ])
    {
        Title = "Events",
        EmptyText = events.Error?.Message ?? "No recent Events.",
    };

    private static TableSection GetTable(CommandOutcome result) =>
        result.Document!.Sections.OfType<TableSection>().First();
}
