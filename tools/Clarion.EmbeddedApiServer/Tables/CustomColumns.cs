using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Tables;

/// <summary>The table columns of custom resources, from the <c>additionalPrinterColumns</c> of their CRDs.</summary>
internal static class CustomColumns
{
    private static readonly Dictionary<ServedKind, IReadOnlyList<TableColumn>> ColumnsByKind =
        CustomDefinitions.All.ToDictionary(definition => definition.Kind, CreateColumns);

    public static IReadOnlyList<TableColumn> Get(ServedKind kind) => ColumnsByKind[kind];

    private static IReadOnlyList<TableColumn> CreateColumns(CustomResourceVersion definition) =>
    [
        TableColumn.NameColumn(),
        .. definition.Columns.Count == 0
            ? [CreateColumn("Age", "date", ".metadata.creationTimestamp")]
            : definition.Columns.Select(column => CreateColumn(
                (string)column!["name"]!, (string)column["type"]!, (string)column["jsonPath"]!) with
            {
                Priority = (int?)column["priority"] ?? 0,
            }),
    ];

    private static TableColumn CreateColumn(string name, string type, string path)
    {
        // Only simple field paths are supported. A test verifies that no CRD column uses a JSONPath filter.
        var segments = path.TrimStart('.').Split('.');
        return new TableColumn(name, type, (value, now) => FormatCell(Find(value, segments), type, now))
        {
            Description = $"Custom resource definition column (in JSONPath format): {path}",
        };
    }

    private static JsonNode? Find(JsonNode? value, string[] segments)
    {
        foreach (var segment in segments)
            value = (value as JsonObject)?[segment];
        return value;
    }

    private static JsonNode? FormatCell(JsonNode? value, string type, DateTimeOffset now) => (type, value) switch
    {
        (_, null) => null,
        ("date", _) => HumanDuration.FormatSince(value.AsString(), now),
        ("string", JsonObject or JsonArray) => FieldFailureList.FormatValue(value),
        ("string", _) => value.AsString() ?? value.ToJsonString(),
        ("integer" or "number", JsonValue) when value.GetValueKind() == JsonValueKind.Number => value.DeepClone(),
        ("boolean", JsonValue) when value.GetValueKind() is JsonValueKind.True or JsonValueKind.False =>
            value.DeepClone(),
        _ => null,
    };
}
