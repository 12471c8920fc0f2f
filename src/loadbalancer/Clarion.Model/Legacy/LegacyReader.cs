using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Model.Validation;

namespace Clarion.Model.Legacy;

/// <summary>
/// Reads the fields of one mapping in the legacy YAML and reports an error for each value of the wrong type.
/// </summary>
internal sealed class LegacyReader(JsonObject mapping, string path, DiagnosticCollector errors)
{
    public bool ContainsKey(string key) => mapping.ContainsKey(key);

    /// <summary>Reports an error for each unknown key, as MetalLB's strict parser did.</summary>
    public void RejectUnknownKeys(params ReadOnlySpan<string> knownKeys)
    {
        foreach (var (key, _) in mapping)
        {
            if (!knownKeys.Contains(key))
            {
                errors.Add(GetFieldPath(key), ValidationReason.Malformed,
                    $"unknown field \"{key}\"", $"Use one of {string.Join(", ", knownKeys!)}.");
            }
        }
    }

    /// <summary>Reads a scalar as a string. Returns null if the field is absent or is not a scalar.</summary>
    public string? ReadOptionalString(string key)
    {
        if (mapping[key] is not { } node)
            return null;
        var text = ReadScalar(node);
        if (text is null)
            errors.Add(GetFieldPath(key), ValidationReason.Malformed, $"\"{key}\" must be a string");
        return text;
    }

    /// <summary>Reads an integer within inclusive bounds. Returns null if the field is absent or invalid.</summary>
    public long? ReadNumber(string key, long min, long max)
    {
        if (mapping[key] is not { } node)
            return null;
        if (node is JsonValue value && value.TryGetValue<long>(out var number) && number >= min && number <= max)
            return number;
        errors.Add(GetFieldPath(key), ValidationReason.OutOfRange,
            $"{node.ToJsonString()} is not an integer from {min} to {max}");
        return null;
    }

    /// <summary>
    /// Reads a list of mappings with their field paths. Returns an empty list if the field is absent.
    /// </summary>
    public List<(JsonObject Mapping, string Field)> ReadMappings(string key) =>
        ReadList(key, item => item as JsonObject, "a mapping");

    /// <summary>Reads a required string and reports an error if it is missing or blank. Never returns null.</summary>
    public string ReadRequiredString(string key)
    {
        var text = ReadScalar(mapping[key]);
        if (string.IsNullOrWhiteSpace(text))
            errors.Add(GetFieldPath(key), ValidationReason.Required, $"\"{key}\" is missing", "Add it as a string.");
        return text ?? "";
    }

    public bool ReadBoolean(string key, bool defaultValue)
    {
        switch (mapping[key])
        {
            case null:
                return defaultValue;
            case JsonValue value when value.GetValueKind() is JsonValueKind.True or JsonValueKind.False:
                return value.GetValueKind() == JsonValueKind.True;
            default:
                errors.Add(GetFieldPath(key), ValidationReason.Malformed, $"\"{key}\" must be true or false");
                return defaultValue;
        }
    }

    /// <summary>Reads a list of strings. Returns an empty list if the field is absent.</summary>
    public List<string> ReadStrings(string key) =>
        [.. ReadList(key, ReadScalar, "a string").Select(item => item.Value)];

    /// <summary>
    /// Reads a mapping of scalars and converts each value, including numbers, to a string. Returns an empty map if the
    /// field is absent.
    /// </summary>
    public Dictionary<string, JsonNode?> ReadStringMap(string key)
    {
        var values = new Dictionary<string, JsonNode?>(StringComparer.Ordinal);
        if (mapping[key] is not (null or JsonObject))
            errors.Add(
                GetFieldPath(key), ValidationReason.Malformed, $"\"{key}\" must be a mapping, as in NAME: VALUE");
        foreach (var (name, node) in mapping[key] as JsonObject ?? [])
        {
            if (ReadScalar(node) is { } text)
                values[name] = text;
            else
                errors.Add(
                    $"{GetFieldPath(key)}.{name}", ValidationReason.Malformed,
                    $"the value of \"{name}\" must be a string");
        }

        return values;
    }

    public string GetFieldPath(string key) => path.Length == 0 ? key : $"{path}.{key}";

    private List<(T Value, string Field)> ReadList<T>(string key, Func<JsonNode?, T?> readItem, string expectedType)
        where T : class
    {
        if (mapping[key] is not (null or JsonArray))
            errors.Add(GetFieldPath(key), ValidationReason.Malformed, $"\"{key}\" must be a YAML list");
        var items = new List<(T, string)>();
        foreach (var (i, item) in (mapping[key] as JsonArray ?? []).Index())
        {
            var field = $"{GetFieldPath(key)}[{i}]";
            if (readItem(item) is { } value)
                items.Add((value, field));
            else
                errors.Add(field, ValidationReason.Malformed, $"each item of \"{key}\" must be {expectedType}");
        }

        return items;
    }

    private static string? ReadScalar(JsonNode? node) =>
        node is JsonValue value && value.GetValueKind() is not (JsonValueKind.Object or JsonValueKind.Array)
            ? node.ToString()
            : null;
}
