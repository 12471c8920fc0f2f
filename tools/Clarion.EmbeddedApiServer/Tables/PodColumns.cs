using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Schemas;
using static Clarion.EmbeddedApiServer.Tables.TableColumn;

namespace Clarion.EmbeddedApiServer.Tables;

/// <summary>The table columns of Pods.</summary>
internal static class PodColumns
{
    public static IReadOnlyList<TableColumn> All { get; } =
    [
        NameColumn(),
        TextColumn("Ready", "The number of ready containers.", FormatReady),
        TextColumn("Status", "The phase, or the reason why the Pod is not running.", FormatStatus),
        new TableColumn("Restarts", "string", FormatRestarts) { Description = "The number of container restarts." },
        AgeColumn(),
        WideColumn("IP", "The Pod IP.", value => CoreColumns.OrNone(value.GetObject("status").GetString("podIP"))),
        WideColumn(
            "Node", "The assigned node.", value => CoreColumns.OrNone(value.GetObject("spec").GetString("nodeName"))),
        WideColumn("Nominated Node", "The node that the scheduler nominated.",
            value => CoreColumns.OrNone(value.GetObject("status").GetString("nominatedNodeName"))),
        WideColumn("Readiness Gates", "The number of satisfied readiness gates.", FormatReadinessGates),
    ];

    private static IEnumerable<JsonObject> GetContainerStatuses(JsonObject value) =>
        value.GetObject("status").GetArray("containerStatuses").EnumerateObjects();

    private static string FormatReady(JsonObject value)
    {
        var ready = GetContainerStatuses(value).Count(status => status.GetBoolean("ready") == true);
        return $"{ready}/{value.GetObject("spec").GetArray("containers")?.Count ?? 0}";
    }

    private static string FormatStatus(JsonObject value)
    {
        var status = value.GetObject("status");
        if (value.GetObject("metadata").GetString("deletionTimestamp") is not null)
            return status.GetString("reason") == "NodeLost" ? "Unknown" : "Terminating";
        var containerReason = GetContainerStatuses(value).Reverse().Select(container => container.GetObject("state"))
            .Select(state =>
                state.GetObject("waiting").GetString("reason") ?? state.GetObject("terminated").GetString("reason"))
            .OfType<string>().FirstOrDefault();
        return containerReason ?? status.GetString("reason") ?? status.GetString("phase") ?? "Unknown";
    }

    private static JsonNode FormatRestarts(JsonObject value, DateTimeOffset now)
    {
        var count = GetContainerStatuses(value).Sum(status => status.GetInt64("restartCount") ?? 0);
        var lastRestart = GetContainerStatuses(value)
            .Select(status => status.GetObject("lastState").GetObject("terminated").GetString("finishedAt"))
            .OfType<string>().Max();
        return count == 0 || lastRestart is null
            ? count.ToString(CultureInfo.InvariantCulture)
            : $"{count} ({HumanDuration.FormatSince(lastRestart, now)} ago)";
    }

    private static string FormatReadinessGates(JsonObject value)
    {
        var gates = value.GetObject("spec").GetArray("readinessGates").EnumerateObjects().ToList();
        var satisfied = gates.Count(
            gate => value.GetObject("status").GetArray("conditions").EnumerateObjects().Any(condition =>
            condition.GetString("type") == gate.GetString("conditionType") && condition.GetString("status") == "True"));
        return gates.Count == 0 ? "<none>" : $"{satisfied}/{gates.Count}";
    }
}
