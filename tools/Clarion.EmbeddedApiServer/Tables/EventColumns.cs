using System.Text.Json.Nodes;
using Clarion.Schemas;
using static Clarion.EmbeddedApiServer.Tables.TableColumn;

namespace Clarion.EmbeddedApiServer.Tables;

/// <summary>The table columns of Events, for both the core group and <c>events.k8s.io</c>.</summary>
internal static class EventColumns
{
    public static IReadOnlyList<TableColumn> All { get; } =
    [
        new TableColumn("Last Seen", "string", FormatLastSeen) { Description = "The time since the last occurrence." },
        TextColumn("Type", "Normal or Warning.", value => value.GetString("type") ?? ""),
        TextColumn("Reason", "The machine-readable reason.", value => value.GetString("reason") ?? ""),
        TextColumn("Object", "The involved object.", FormatInvolvedObject),
        WideColumn("Subobject", "The field path in the involved object.",
            value => GetInvolvedObject(value).GetString("fieldPath") ?? ""),
        WideColumn("Source", "The reporting component.", FormatSource),
        TextColumn("Message", "The human-readable description.",
            value => (value.GetString("message") ?? value.GetString("note") ?? "").Trim()),
        new TableColumn("First Seen", "string", FormatFirstSeen)
        {
            Description = "The time since the first occurrence.", Priority = 1,
        },
        new TableColumn("Count", "string", (value, _) => GetCount(value))
        {
            Description = "The number of occurrences.", Priority = 1,
        },
        NameColumn() with { Priority = 1 },
    ];

    private static JsonObject? GetInvolvedObject(JsonObject value) =>
        value.GetObject("involvedObject") ?? value.GetObject("regarding");

    private static JsonNode FormatLastSeen(JsonObject value, DateTimeOffset now) => HumanDuration.FormatSince(
        value.GetObject("series").GetString("lastObservedTime") ?? value.GetString("lastTimestamp")
        ?? value.GetString("deprecatedLastTimestamp") ?? GetFirstTimestamp(value), now);

    private static JsonNode FormatFirstSeen(JsonObject value, DateTimeOffset now) =>
        HumanDuration.FormatSince(GetFirstTimestamp(value), now);

    private static string? GetFirstTimestamp(JsonObject value) =>
        value.GetString("firstTimestamp")
        ?? value.GetString("deprecatedFirstTimestamp")
        ?? value.GetString("eventTime");

    private static JsonNode GetCount(JsonObject value) =>
        value.GetObject("series").GetInt64("count")
        ?? value.GetInt64("count")
        ?? value.GetInt64("deprecatedCount")
        ?? (value.GetString("eventTime") is null ? 0L : 1L);

    private static string FormatInvolvedObject(JsonObject value)
    {
        var involvedObject = GetInvolvedObject(value);
        var kind = involvedObject.GetString("kind")?.ToLowerInvariant() ?? "";
        return involvedObject.GetString("name") is { } name ? $"{kind}/{name}" : kind;
    }

    private static string FormatSource(JsonObject value)
    {
        var source = value.GetObject("source") ?? value.GetObject("deprecatedSource");
        var component = source.GetString("component")
            ?? value.GetString("reportingComponent") ?? value.GetString("reportingController");
        var host = source.GetString("host")
            ?? (source.GetString("component") is null ? value.GetString("reportingInstance") : null);
        return host is null ? component ?? "" : $"{component}, {host}";
    }
}
