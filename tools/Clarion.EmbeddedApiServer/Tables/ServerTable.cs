using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;

namespace Clarion.EmbeddedApiServer.Tables;

/// <summary>A column of a Table and the function that computes its cells.</summary>
/// <param name="Type">
/// The OpenAPI type: <c>string</c>, <c>integer</c>, <c>number</c>, <c>boolean</c> or <c>date</c>.
/// </param>
internal sealed record TableColumn(string Name, string Type, Func<JsonObject, DateTimeOffset, JsonNode?> GetCell)
{
    /// <summary><c>name</c> for the column that contains the object name, otherwise empty.</summary>
    public string Format { get; init; } = "";

    public string Description { get; init; } = "";

    /// <summary>The display priority. Columns with a value above 0 are displayed only with <c>-o wide</c>.</summary>
    public int Priority { get; init; }

    public JsonObject ToDefinitionJson() => new()
    {
        ["name"] = Name,
        ["type"] = Type,
        ["format"] = Format,
        ["description"] = Description,
        ["priority"] = Priority,
    };

    public static TableColumn TextColumn(string name, string description, Func<JsonObject, string> getText) =>
        new TableColumn(name, "string", (value, _) => getText(value)) { Description = description };

    /// <summary>Creates a text column that is displayed only with <c>-o wide</c>.</summary>
    public static TableColumn WideColumn(string name, string description, Func<JsonObject, string> getText) =>
        TextColumn(name, description, getText) with { Priority = 1 };

    public static TableColumn NameColumn() => TextColumn("Name", "The object's name.",
        value => (string?)value["metadata"]?["name"] ?? "") with { Format = "name" };

    public static TableColumn AgeColumn() => new("Age", "string",
        (value, now) => HumanDuration.FormatSince((string?)value["metadata"]?["creationTimestamp"], now))
    {
        Description = "The time since the object was created.",
    };
}

/// <summary>
/// The object data that a table row contains besides its cells: a PartialObjectMetadata, the whole object, or nothing.
/// </summary>
internal enum IncludedObject
{
    Metadata,
    Object,
    None,
}

/// <summary>The options of a request for a Table.</summary>
/// <param name="ApiVersion"><c>meta.k8s.io/v1</c> or <c>meta.k8s.io/v1beta1</c>.</param>
internal sealed record TableRequest(string ApiVersion, IncludedObject Include);

/// <summary>Builds the Table responses that <c>kubectl get</c> prints (server-side printing).</summary>
internal static class ServerTable
{
    /// <summary>
    /// Creates the table for a list and takes ownership of its metadata. The items must be in the requested version.
    /// </summary>
    public static JsonObject FromList(
        ServedKind kind, JsonObject listMetadata, IEnumerable<JsonObject> items, TableRequest request,
        DateTimeOffset now)
    {
        var columns = GetColumns(kind);
        return CreateTable(
            request, listMetadata, columns, items.Select(item => CreateRow(item, columns, request, now)));
    }

    /// <summary>Creates the table for a single object, with that object's resourceVersion.</summary>
    public static JsonObject FromObject(ServedKind kind, JsonObject value, TableRequest request, DateTimeOffset now) =>
        FromWatchEvent(kind, value, true, request, now);

    /// <summary>
    /// Creates the table for a watch event. Only the first event of a watch includes the column definitions.
    /// </summary>
    public static JsonObject FromWatchEvent(
        ServedKind kind, JsonObject value, bool isFirst, TableRequest request, DateTimeOffset now)
    {
        var columns = GetColumns(kind);
        return CreateTable(
            request, CreateMetadata(value), isFirst ? columns : null, [CreateRow(value, columns, request, now)]);
    }

    /// <summary>Converts the object of a BOOKMARK event to a table.</summary>
    public static JsonObject FromBookmark(ServedKind kind, JsonObject bookmark, bool isFirst, TableRequest request)
    {
        var columns = GetColumns(kind);
        var row = new JsonObject
        {
            ["cells"] = columns.Select(_ => "").ToJson(), ["object"] = CreateIncludedObject(bookmark, request),
        };
        return CreateTable(request, CreateMetadata(bookmark), isFirst ? columns : null, [row]);
    }

    private static IReadOnlyList<TableColumn> GetColumns(ServedKind kind) =>
        kind.IsCustom ? CustomColumns.Get(kind) : CoreColumns.Get(kind);

    private static JsonObject CreateTable(
        TableRequest request, JsonObject metadata, IReadOnlyList<TableColumn>? columns,
        IEnumerable<JsonObject> rows) => new()
    {
        ["kind"] = "Table",
        ["apiVersion"] = request.ApiVersion,
        ["metadata"] = metadata,
        ["columnDefinitions"] = columns is null
            ? null
            : new JsonArray([.. columns.Select(column => column.ToDefinitionJson())]),
        ["rows"] = new JsonArray([.. rows]),
    };

    private static JsonObject CreateMetadata(JsonObject value) =>
        new JsonObject() { ["resourceVersion"] = value["metadata"]?["resourceVersion"]?.DeepClone() };

    private static JsonObject CreateRow(
        JsonObject value, IReadOnlyList<TableColumn> columns, TableRequest request, DateTimeOffset now) => new()
    {
        ["cells"] = new JsonArray([.. columns.Select(column => column.GetCell(value, now))]),
        ["object"] = CreateIncludedObject(value, request),
    };

    private static JsonNode? CreateIncludedObject(JsonObject value, TableRequest request) => request.Include switch
    {
        IncludedObject.Object => value.DeepClone(),
        IncludedObject.Metadata => new JsonObject
        {
            ["kind"] = "PartialObjectMetadata",
            ["apiVersion"] = request.ApiVersion,
            ["metadata"] = value["metadata"]?.DeepClone(),
        },
        _ => null,
    };
}
