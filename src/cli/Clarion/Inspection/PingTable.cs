using System.Globalization;

namespace Clarion.Inspection;

/// <summary>Builds the table that shows the ping results between nodes and each speaker's scheduling delay.</summary>
internal static class PingTable
{
    private static readonly Column[] Columns =
    [
        new Column("NODE", "node"), new Column("UNANSWERED", "pingTimeouts") { IsNumber = true },
        new Column("PINGS", "pingsSent") { IsNumber = true },
        new Column("SLOWEST REPLY", "latencyMillis") { IsNumber = true },
        new Column("SCHEDULING DELAY", "schedulingDelayMillis") { IsNumber = true },
    ];

    /// <summary>
    /// Creates a row for each node that is pinged or whose speaker responded. The table is empty in a single-node
    /// cluster.
    /// </summary>
    public static TableSection Create(Layer2QueryResult speakers)
    {
        var peers = speakers.Responses.SelectMany(response => response.Peers).ToLookup(peer => peer.Node);
        var viewsByNode = speakers.Responses.ToDictionary(response => response.Node);
        IEnumerable<string> nodes = peers.Count == 0 ? [] : peers.Select(node => node.Key).Union(viewsByNode.Keys);
        return new TableSection(
            "pings",
            Columns,
            [
                .. nodes.Order(StringComparer.Ordinal).Select(node => new Cell[]
                {
                    node,
                    peers[node].Sum(peer => peer.PingTimeouts),
                    ((Cell)peers[node].Sum(peer => peer.PingsSent)) with { IsVolatile = true },
                    peers.Contains(node) ? FormatMilliseconds(peers[node].Max(peer => peer.LatencyMillis)) : Cell.None,
                    viewsByNode.TryGetValue(node, out var view)
                        ? FormatMilliseconds(view.SchedulingDelayMillis)
                        : Cell.None,
                }),
            ])
        {
            Title = "Pings between nodes, as reported by the speakers",
        };
    }

    private static Cell FormatMilliseconds(double value) =>
        new Cell(string.Create(CultureInfo.InvariantCulture, $"{value:0.0}ms"), value) { IsVolatile = true };
}
