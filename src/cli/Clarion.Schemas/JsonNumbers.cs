using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Schemas;

/// <summary>Reads JSON numbers, whether the node was parsed from text or created from a .NET number.</summary>
public static class JsonNumbers
{
    /// <summary>Reads a number that has an integer value, including one written as 80.0.</summary>
    public static bool TryGetInt64(JsonValue value, out long number)
    {
        number = 0;
        if (!TryGetDecimal(value, out var parsed) || parsed != decimal.Truncate(parsed)
            || parsed is > long.MaxValue or < long.MinValue)
            return false;
        number = (long)parsed;
        return true;
    }

    /// <summary>Reads any number that fits in a decimal.</summary>
    public static bool TryGetDecimal(JsonValue value, out decimal number)
    {
        number = 0;
        return value.GetValueKind() == JsonValueKind.Number && decimal.TryParse(
            value.ToJsonString(), NumberStyles.Float, CultureInfo.InvariantCulture, out number);
    }
}
