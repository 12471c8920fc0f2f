using System.Text.Json;
using System.Text.Json.Nodes;

namespace Clarion.Schemas;

/// <summary>
/// Extension methods for reading untrusted JSON. A field that is absent or has a different type yields null.
/// </summary>
public static class JsonNodeExtensions
{
    public static JsonObject? GetObject(this JsonObject? value, string name) => value?[name] as JsonObject;

    public static JsonArray? GetArray(this JsonObject? value, string name) => value?[name] as JsonArray;

    /// <summary>Returns a string field, or null if the field is absent, empty or not a string.</summary>
    public static string? GetString(this JsonObject? value, string name) =>
        value?[name].AsString() is { Length: > 0 } text ? text : null;

    /// <summary>Returns an integer field, or null if the field is absent or not an integer.</summary>
    public static long? GetInt64(this JsonObject? value, string name) => value?[name].AsInt64();

    public static bool? GetBoolean(this JsonObject? value, string name) =>
        (value?[name] as JsonValue)?.GetValueKind() switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => null,
        };

    public static string? AsString(this JsonNode? node) =>
        node is JsonValue value && value.GetValueKind() == JsonValueKind.String ? value.GetValue<string>() : null;

    public static long? AsInt64(this JsonNode? node) => node is JsonValue value
        && value.GetValueKind() == JsonValueKind.Number && JsonNumbers.TryGetInt64(value, out var number)
            ? number
            : null;

    /// <summary>
    /// Returns an object field. If the field is absent or not an object, it is set to a new empty object.
    /// </summary>
    public static JsonObject GetOrAddObject(this JsonObject value, string name)
    {
        if (value[name] is JsonObject existing)
            return existing;
        var created = new JsonObject();
        value[name] = created;
        return created;
    }

    /// <summary>
    /// Removes several fields in one pass. Removing them one by one would shift the following fields each time.
    /// </summary>
    public static void RemoveAll(this JsonObject value, IReadOnlyCollection<string> names)
    {
        if (names.Count == 0)
            return;
        var namesToRemove = names.ToHashSet(StringComparer.Ordinal);
        var remaining = value.Where(field => !namesToRemove.Contains(field.Key)).ToList();
        value.Clear();
        foreach (var (name, field) in remaining)
            value.Add(name, field);
    }

    /// <summary>Sets a field to a default value if it is absent, null or an empty string.</summary>
    public static void SetDefault(this JsonObject value, string name, JsonNode defaultValue)
    {
        if (value[name] is null || value[name].AsString() is "")
            value[name] = defaultValue;
    }

    public static IEnumerable<JsonObject> EnumerateObjects(this JsonArray? list) => list?.OfType<JsonObject>() ?? [];

    public static IEnumerable<string> EnumerateStrings(this JsonArray? list) =>
        list?.Select(item => item.AsString()).OfType<string>() ?? [];
}
