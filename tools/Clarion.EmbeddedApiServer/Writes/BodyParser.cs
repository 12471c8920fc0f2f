using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Writes;

/// <summary>A parsed JSON request body.</summary>
/// <param name="Value">The parsed value. For a duplicate field, the last value is used.</param>
/// <param name="Duplicates">The paths of duplicate fields, for example <c>data.a</c>.</param>
internal sealed record ParsedBody(JsonNode? Value, IReadOnlyList<string> Duplicates);

/// <summary>Parses JSON as Kubernetes does: duplicate fields are accepted and recorded.</summary>
internal sealed class BodyParser
{
    private static readonly JsonDocumentOptions Options = new() { MaxDepth = ApiServerLimits.MaxJsonDepth };

    // The path to the current field or array item. It is formatted only when a duplicate is found.
    private readonly Stack<(string? Field, int Index)> pathSegments = new();
    private readonly ReportedFields duplicates = new();

    public static ParsedBody Parse(ReadOnlyMemory<byte> json, out string? error)
    {
        try
        {
            using var document = JsonDocument.Parse(json, Options);
            var parser = new BodyParser();
            error = null;
            return new ParsedBody(parser.ParseValue(document.RootElement), parser.duplicates.Paths);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            error = json.IsEmpty ? "unexpected end of JSON input" : exception.Message;
            return new ParsedBody(null, []);
        }
    }

    private JsonNode? ParseValue(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => ParseObject(value),
        JsonValueKind.Array => ParseArray(value),
        JsonValueKind.String => value.GetString(),
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        JsonValueKind.Number when value.TryGetInt64(out var integer) => integer,
        JsonValueKind.Number when value.TryGetDouble(out var number) && double.IsFinite(number) => number,
        JsonValueKind.Number => throw new JsonException("a number is too large for a float64"),
        _ => null,
    };

    private JsonObject ParseObject(JsonElement value)
    {
        var fields = new JsonObject();
        foreach (var field in value.EnumerateObject())
        {
            if (fields.ContainsKey(field.Name) && !duplicates.IsFull)
                duplicates.Add(FormatCurrentPath(), field.Name);
            pathSegments.Push((field.Name, 0));
            fields[field.Name] = ParseValue(field.Value);
            pathSegments.Pop();
        }

        return fields;
    }

    private JsonArray ParseArray(JsonElement value)
    {
        var items = new JsonArray();
        foreach (var item in value.EnumerateArray())
        {
            pathSegments.Push((null, items.Count));
            items.Add(ParseValue(item));
            pathSegments.Pop();
        }

        return items;
    }

    private string FormatCurrentPath() => pathSegments.Reverse().Aggregate("", (path, segment) =>
        segment.Field is { } field ? FieldPath.AppendField(path, field) : FieldPath.AppendIndex(path, segment.Index));
}
