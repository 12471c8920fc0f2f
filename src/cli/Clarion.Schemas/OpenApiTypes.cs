using System.Globalization;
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

    /// <summary>
    /// Returns whether the text is an RFC 3339 timestamp, with any number of fractional digits. Go accepts year 0 but
    /// .NET does not, so year 0 is checked as year 4, which is also a leap year.
    /// </summary>
    public static bool IsValidTime(string text)
    {
        if (text.Length < 20 || text[10] != 'T')
            return false;
        var parsable = text.StartsWith("0000", StringComparison.Ordinal) ? $"0004{text[4..]}" : text;
        return DateTimeOffset.TryParse(parsable, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out _);
    }

    /// <summary>
    /// Returns whether a string matches an OpenAPI format. Unknown formats are ignored, as on the API server.
    /// </summary>
    internal static bool HasFormat(string text, string? format) => format switch
    {
        "date-time" => IsValidTime(text),
        "ipv4" => IpAddress.TryParse(text, out var address) && address.Family == IpFamily.IPv4,
        "ipv6" => IpAddress.TryParse(text, out var address) && address.Family == IpFamily.IPv6,
        _ => true,
    };
}
