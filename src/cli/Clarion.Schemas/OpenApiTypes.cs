using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Schemas;

/// <summary>Checks JSON values against OpenAPI types and formats.</summary>
public static class OpenApiTypes
{
    public static bool HasType(JsonNode value, SchemaType type)
    {
        var kind = value.GetValueKind();
        return type switch
        {
            SchemaType.Any => true,
            SchemaType.Object or SchemaType.Map => kind == JsonValueKind.Object,
            SchemaType.Array => kind == JsonValueKind.Array,
            SchemaType.String => kind == JsonValueKind.String,
            SchemaType.Boolean => kind is JsonValueKind.True or JsonValueKind.False,
            SchemaType.Number => kind == JsonValueKind.Number,
            SchemaType.Integer => kind == JsonValueKind.Number && value.AsInt64() is not null,
            _ => kind == JsonValueKind.String || value.AsInt64() is not null,
        };
    }

    /// <summary>Returns the OpenAPI name of a value's type.</summary>
    public static string GetTypeName(JsonNode? value) => value?.GetValueKind() switch
    {
        null or JsonValueKind.Null => "null",
        JsonValueKind.Object => "object",
        JsonValueKind.Array => "array",
        JsonValueKind.String => "string",
        JsonValueKind.Number => value.AsInt64() is null ? "number" : "integer",
        _ => "boolean",
    };

    /// <summary>
    /// Returns whether a string matches an OpenAPI format. Unknown formats are ignored, as on the API server.
    /// </summary>
    internal static bool HasFormat(string text, string? format) => format switch
    {
        "date-time" => WireTime.IsValidTime(text),
        "ipv4" => IpAddress.TryParse(text, out var address) && address.Family == IpFamily.IPv4,
        "ipv6" => IpAddress.TryParse(text, out var address) && address.Family == IpFamily.IPv6,
        _ => true,
    };
}
