using System.Text.Json.Nodes;
using Clarion.Api.Views;
using static Clarion.Inspection.TrafficNumbers;

namespace Clarion.Inspection.Sites;

/// <summary>Builds the table with the recent rate, errors and latency of each backend of a site.</summary>
internal static class BackendTable
{
    private static readonly Column[] Columns =
    [
        new Column("BACKEND", "backend"),
        new Column("RATE", "requestsPerSecond") { IsNumber = true, IsOptional = true },
        new Column("ERRORS", "errorShare") { IsNumber = true }, new Column("P95", "p95MaxSeconds") { IsNumber = true },
        new Column("AVERAGE WAIT FOR", "averageSeconds"),
    ];

    /// <param name="reports">The traffic of the site, from each proxy that measures it.</param>
    public static TableSection Create(IEnumerable<SiteTrafficView> reports) =>
        new("backends", Columns, [.. BackendTraffic.FindAll(reports).Select(CreateRow)])
        {
            Title = "Backends (last 1 to 2 minutes)",
        };

    private static Cell[] CreateRow(BackendTraffic traffic)
    {
        var errorShare = (double)traffic.Failures / traffic.Requests;
        var p95 = GetP95(traffic.Latencies);
        return
        [
            traffic.Backend.Text, new Cell($"{FormatNumber(traffic.Rate)}/s", traffic.Rate),
            new Cell(FormatShare(errorShare), errorShare).WithTone(GetErrorTone(errorShare)),
            p95 == 0 ? Cell.None : new Cell(FormatP95(p95), p95 / 1000),
            traffic.Failures == traffic.Requests ? Cell.None : CreateWaitsCell(traffic),
        ];
    }

    /// <summary>Lists the longest wait first, and omits those below a twentieth of it.</summary>
    private static Cell CreateWaitsCell(BackendTraffic traffic)
    {
        var waits = traffic.Waits.OrderByDescending(wait => wait.Seconds)
            .Select(wait => (Name: wait.Party.ToString().ToLowerInvariant(), wait.Seconds)).ToList();
        var parts = waits.Where(wait => wait.Seconds > waits[0].Seconds / 20)
            .Select(wait => $"{wait.Name} {FormatDuration(wait.Seconds)}").ToList();
        if (traffic.Requests - traffic.Failures - traffic.Latencies.Sum() is > 0 and var untimed)
            parts.Add($"without {untimed} streams or long polls");
        var values = waits.Select(wait => KeyValuePair.Create(wait.Name, (JsonNode?)wait.Seconds));
        return Cell.FromList(parts) with { Value = new JsonObject(values) };
    }
}
