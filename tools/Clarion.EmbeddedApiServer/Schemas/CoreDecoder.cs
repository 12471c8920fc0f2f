using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Patching;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>
/// Decodes the JSON of a built-in resource with the same results and error messages as the Go decoder.
/// </summary>
internal sealed class CoreDecoder(string rootTypeName)
{
    private readonly ReportedFields unknownFields = new();
    private string? error;

    public IReadOnlyList<string> UnknownFields => unknownFields.Paths;

    /// <summary>Decodes an object in place. <c>apiVersion</c> and <c>kind</c> are left unchanged.</summary>
    /// <returns>The first decoding error, or <c>null</c> on success.</returns>
    public string? Decode(JsonObject value, SchemaNode schema)
    {
        DecodeObject(value, schema, "", "", isRoot: true);
        return error;
    }

    /// <summary>
    /// Decodes only the metadata of an object of any kind. Returns the first decoding error, or <c>null</c> on success.
    /// </summary>
    public string? DecodeMetadata(JsonObject value)
    {
        if (value["metadata"] is not JsonObject metadata)
        {
            if (value["metadata"] is { } invalidMetadata)
                error =
                    $"json: cannot unmarshal {MergePatch.GetJsonTypeName(invalidMetadata)} into Go value of type "
                        + "v1.ObjectMeta";
            return error;
        }

        DecodeObject(metadata, CoreSchemas.ObjectMeta, "metadata", "", isRoot: false);
        return error;
    }

    private void DecodeObject(JsonObject value, SchemaNode schema, string path, string goPath, bool isRoot)
    {
        List<string> fieldsToRemove = [];
        foreach (var (name, field) in value.ToList())
        {
            if (error is not null)
                return;
            if (isRoot && name is "apiVersion" or "kind")
                continue;
            if (!schema.Fields.TryGetValue(name, out var node))
            {
                unknownFields.Add(path, name);
                fieldsToRemove.Add(name);
            }
            else if (field is null
                || (node is { Type: SchemaType.String, PreservesZeroValue: false } && field.AsString() is ""))
            {
                fieldsToRemove.Add(name);
            }
            else
            {
                var location = new FieldLocation(FieldPath.AppendField(path, name), FieldPath.AppendField(goPath, name),
                    schema.Name ?? rootTypeName);
                DecodeValue(field, node, location);
                if (error is null && WireTime.Normalize(field.AsString(), node.Format) is { } time)
                    value[name] = time;
            }
        }

        value.RemoveAll(fieldsToRemove);
    }

    private void DecodeValue(JsonNode value, SchemaNode schema, FieldLocation location)
    {
        switch (schema.Type)
        {
            case SchemaType.Object when value is JsonObject fields:
                DecodeObject(fields, schema, location.Path, location.GoPath, isRoot: false);
                break;
            case SchemaType.Map when value is JsonObject map:
                DecodeMap(map, schema.Items!, location);
                break;
            case SchemaType.Array when value is JsonArray list:
                DecodeArray(list, schema.Items!, location);
                break;
            case SchemaType.Any:
                break;
            default:
                DecodeScalar(value, schema, location);
                break;
        }
    }

    private void DecodeMap(JsonObject map, SchemaNode valueSchema, FieldLocation location)
    {
        foreach (var (key, value) in map.ToList())
        {
            // Go decodes a null map value as the zero value of its type.
            if (value is null && valueSchema.Type == SchemaType.String)
                map[key] = "";
            else if (value is not null && error is null)
                DecodeValue(value, valueSchema, location with { Path = FieldPath.AppendField(location.Path, key) });
        }
    }

    private void DecodeArray(JsonArray list, SchemaNode itemSchema, FieldLocation location)
    {
        for (var i = 0; i < list.Count && error is null; i++)
        {
            if (list[i] is { } item)
                DecodeValue(item, itemSchema, location with { Path = FieldPath.AppendIndex(location.Path, i) });
            else
                list[i] = itemSchema.Type == SchemaType.Object ? new JsonObject() : "";
        }
    }

    private void DecodeScalar(JsonNode value, SchemaNode schema, FieldLocation location)
    {
        var kind = value.GetValueKind();
        error = (schema.Type, kind) switch
        {
            (SchemaType.String, JsonValueKind.String) => ValidateFormat(value.GetValue<string>(), schema.Format),
            (SchemaType.Boolean, JsonValueKind.True or JsonValueKind.False) => null,
            (SchemaType.Number, JsonValueKind.Number) => null,
            (SchemaType.Integer, JsonValueKind.Number) => ValidateInteger(value, schema, location),
            (SchemaType.IntegerOrString, JsonValueKind.String) => null,
            (SchemaType.IntegerOrString, JsonValueKind.Number) => ValidateInteger(value, schema, location),
            _ => DescribeTypeMismatch(MergePatch.GetJsonTypeName(value), schema, location),
        };
    }

    private static string? ValidateInteger(JsonNode value, SchemaNode schema, FieldLocation location)
    {
        if (schema.Format == "quantity")
            return null;
        var isInRange = JsonNumbers.TryGetInt64(value.AsValue(), out var number)
            && (schema.Format == "int64" || number is >= int.MinValue and <= int.MaxValue);
        return isInRange ? null : DescribeTypeMismatch($"number {value.ToJsonString()}", schema, location);
    }

    private static string DescribeTypeMismatch(string actualType, SchemaNode schema, FieldLocation location) =>
        $"json: cannot unmarshal {actualType} into Go struct field {location.GoStruct}.{location.GoPath} of type "
            + $"{GetGoTypeName(schema)}";

    private static string? ValidateFormat(string text, string? format) => format switch
    {
        "byte" => ValidateBase64(text),
        "date-time" when text.Length > 0 && !OpenApiTypes.IsValidTime(text) =>
            $"parsing time {FieldFailureList.FormatValue(text)} as \"2006-01-02T15:04:05Z07:00\": "
                + $"cannot parse {FieldFailureList.FormatValue(text)} as \"2006\"",
        "date-time-micro" when text.Length > 0 && !WireTime.IsValidMicroTime(text) =>
            $"parsing time {FieldFailureList.FormatValue(text)} as \"2006-01-02T15:04:05.000000Z07:00\": "
                + DescribeMicroTimeError(text),
        _ => null,
    };

    // Go reports the part of the input at which parsing failed.
    private static string DescribeMicroTimeError(string text) => text.Length >= 19 && OpenApiTypes.IsValidTime(text)
        ? $"cannot parse {FieldFailureList.FormatValue(text[19..])} as \".000000\""
        : $"cannot parse {FieldFailureList.FormatValue(text)} as \"2006\"";

    private static string? ValidateBase64(string text)
    {
        if (Convert.TryFromBase64String(text, new byte[(text.Length * 3 / 4) + 3], out _))
            return null;
        var offset = text.TakeWhile(c => char.IsAsciiLetterOrDigit(c) || c is '+' or '/').Count();
        return $"illegal base64 data at input byte {offset}";
    }

    private static string GetGoTypeName(SchemaNode schema) => schema.Type switch
    {
        SchemaType.Object => $"v1.{schema.Name}",
        SchemaType.Array => $"[]{GetGoTypeName(schema.Items!)}",
        SchemaType.Map => $"map[string]{GetGoTypeName(schema.Items!)}",
        SchemaType.Boolean => "bool",
        SchemaType.Integer => schema.Format ?? "int64",
        SchemaType.IntegerOrString => "int32",
        SchemaType.Number => "float64",
        _ => "string",
    };

    /// <summary>
    /// The location of a value: its field path, its path in Go error messages, and the enclosing Go struct.
    /// </summary>
    private readonly record struct FieldLocation(string Path, string GoPath, string GoStruct);
}
