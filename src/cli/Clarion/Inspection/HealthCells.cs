using System.Text.Json.Nodes;
using Clarion.Health;

namespace Clarion.Inspection;

/// <summary>Formats health verdicts, so that every command and the dashboard show them in the same way.</summary>
internal static class HealthCells
{
    public static Cell Create(HealthState state) => ((Cell)state.ToString()).WithTone(GetTone(state));

    /// <summary>Creates a cell with the number of IPs in each state, such as <c>3 Announced, 1 Down</c>.</summary>
    /// <param name="verdicts">At least one verdict.</param>
    public static Cell Summarize(IEnumerable<AddressHealth> verdicts)
    {
        var counts = verdicts.CountBy(verdict => verdict.State).ToDictionary();
        var value = new JsonObject();
        foreach (var state in Enum.GetValues<HealthState>())
            value[state.ToString().ToLowerInvariant()] = counts.GetValueOrDefault(state);
        var text = string.Join(", ", counts.OrderBy(count => count.Key).Select(count => $"{count.Value} {count.Key}"));
        return new Cell(text, value) { Tone = GetTone(counts.Keys.Max()) };
    }

    /// <summary>Creates the table with the verdict of each IP and the finding that explains it.</summary>
    public static TableSection CreateTable(IEnumerable<AddressHealth> verdicts) => new(
        "health",
        [
            new Column("ADDRESS", "address"), new Column("HEALTH", "health"), new Column("LAYER 2", "layer2Nodes"),
            new Column("BGP", "bgpNodes"), new Column("CAUSE", "cause"),
        ],
        [
            .. verdicts.Select(verdict => new Cell[]
            {
                verdict.Address.ToString(), Create(verdict.State),
                Cell.FromList(verdict.Layer2Nodes.Select(node => node.Value)),
                Cell.FromList(verdict.BgpNodes.Select(node => node.Value)),
                verdict.State == HealthState.Announced ? null : verdict.Findings[0].Code,
            }),
        ])
    {
        Title = "Health",
    };

    private static Tone GetTone(HealthState state) => state switch
    {
        HealthState.Announced => Tone.Good,
        HealthState.Unverified or HealthState.Unknown => Tone.Warning,
        _ => Tone.Bad,
    };
}
