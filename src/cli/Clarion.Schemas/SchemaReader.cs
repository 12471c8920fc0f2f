using System.Text.Json.Nodes;
using Clarion.Schemas.Cel;

namespace Clarion.Schemas;

/// <summary>Reads the <c>openAPIV3Schema</c> of a CustomResourceDefinition.</summary>
public static class SchemaReader
{
    private static readonly string[] JunctionKeywords = ["allOf", "anyOf", "oneOf", "not"];

    private static readonly HashSet<string> SupportedKeywords = new(StringComparer.Ordinal)
    {
        "additionalProperties", "default", "description", "enum", "format", "items", "maxItems", "maxLength",
        "maxProperties", "maximum", "minItems", "minLength", "minProperties", "minimum", "pattern", "properties",
        "required", "type", "x-kubernetes-int-or-string", "x-kubernetes-list-map-keys", "x-kubernetes-list-type",
        "x-kubernetes-map-type", "x-kubernetes-preserve-unknown-fields", "x-kubernetes-validations",
    };

    /// <summary>Converts an OpenAPI schema to a <see cref="SchemaNode"/>.</summary>
    /// <exception cref="InvalidOperationException">
    /// The schema uses an unsupported keyword. Only the keywords in Clarion's CRDs and the Gateway API CRDs are
    /// supported.
    /// </exception>
    public static SchemaNode Read(JsonObject schema)
    {
        if (schema.Select(keyword => keyword.Key).Except(SupportedKeywords).Except(JunctionKeywords).FirstOrDefault()
            is { } unsupportedKeyword)
            throw new InvalidOperationException($"Unsupported schema keyword \"{unsupportedKeyword}\".");
        var additionalProperties = schema["additionalProperties"] as JsonObject;
        var pattern = (string?)schema["pattern"];
        return new SchemaNode()
        {
            Type = additionalProperties is null ? ReadType(schema) : SchemaType.Map,
            Format = (string?)schema["format"],
            Fields = schema["properties"]?.AsObject().ToDictionary(
                field => field.Key, field => Read(field.Value!.AsObject()), StringComparer.Ordinal) ?? [],
            Items = (additionalProperties ?? schema["items"] as JsonObject) is { } items ? Read(items) : null,
            Required = ReadStrings(schema["required"]),
            AllowedValues = ReadStrings(schema["enum"]),
            Minimum = ReadNumber(schema["minimum"]),
            Maximum = ReadNumber(schema["maximum"]),
            MinItems = (int?)ReadNumber(schema["minItems"] ?? schema["minProperties"]),
            MaxItems = (int?)ReadNumber(schema["maxItems"] ?? schema["maxProperties"]),
            MinLength = (int?)ReadNumber(schema["minLength"]),
            MaxLength = (int?)ReadNumber(schema["maxLength"]),
            Pattern = pattern is null ? null : Re2.Compile(pattern),
            PatternText = pattern,
            Junctions = [.. JunctionKeywords.Where(schema.ContainsKey).Select(
                keyword => ReadJunction(keyword, schema[keyword]!))],
            Default = schema["default"],
            PreservesUnknownFields = (bool?)schema["x-kubernetes-preserve-unknown-fields"] ?? false,
            ItemKeys = ReadStrings(schema["x-kubernetes-list-map-keys"]),
            IsSet = (string?)schema["x-kubernetes-list-type"] == "set",
            Rules = schema["x-kubernetes-validations"] is JsonArray rules ? [.. rules.Select(ReadRule)] : [],
        };
    }

    private static CelRule ReadRule(JsonNode? rule) =>
        CelRule.Parse((string)rule!["rule"]!, (string?)rule["message"]) with
        {
            HasOptionalOldSelf = (bool?)rule["optionalOldSelf"] ?? false,
        };

    private static SchemaJunction ReadJunction(string keyword, JsonNode subschemas) => new(
        keyword,
        subschemas is JsonArray list
            ? [.. list.Select(subschema => Read(subschema!.AsObject()))]
            : [Read(subschemas.AsObject())]);

    private static SchemaType ReadType(JsonObject schema) => (string?)schema["type"] switch
    {
        "object" => SchemaType.Object,
        "array" => SchemaType.Array,
        "string" => SchemaType.String,
        "integer" => SchemaType.Integer,
        "number" => SchemaType.Number,
        "boolean" => SchemaType.Boolean,
        null => schema.ContainsKey("x-kubernetes-int-or-string") ? SchemaType.IntegerOrString : SchemaType.Any,
        var other => throw new InvalidOperationException($"Unsupported schema type \"{other}\"."),
    };

    private static decimal? ReadNumber(JsonNode? node) =>
        node is JsonValue value && JsonNumbers.TryGetDecimal(value, out var number) ? number : null;

    private static IReadOnlyList<string> ReadStrings(JsonNode? list) =>
        list is JsonArray array ? [.. array.Select(text => text.AsString() ?? text!.ToJsonString())] : [];
}
