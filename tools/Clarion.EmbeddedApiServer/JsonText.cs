using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer;

/// <summary>Helpers for serializing and editing the JSON nodes of API objects.</summary>
internal static class JsonText
{
    // The output is never embedded in HTML, so <, > and ' need no escaping.
    private static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = 2 * ApiServerLimits.MaxJsonDepth,
    };

    /// <summary>Serializes a node as compact UTF-8 JSON.</summary>
    public static byte[] ToUtf8(JsonNode node)
    {
        var buffer = new ArrayBufferWriter<byte>(1024);
        using (var writer = new Utf8JsonWriter(buffer, Options))
            node.WriteTo(writer);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Returns whether a value is nested more deeply than <see cref="ApiServerLimits.MaxJsonDepth"/>.
    /// </summary>
    public static bool IsTooDeep(JsonNode? node, int remainingDepth = ApiServerLimits.MaxJsonDepth) => node switch
    {
        JsonObject fields => remainingDepth == 0 || fields.Any(field => IsTooDeep(field.Value, remainingDepth - 1)),
        JsonArray items => remainingDepth == 0 || items.Any(item => IsTooDeep(item, remainingDepth - 1)),
        _ => false,
    };

    /// <summary>Returns a string field, or an empty string if the field is missing or is not a string.</summary>
    public static string GetStringOrEmpty(this JsonObject? fields, string name) => fields.GetString(name) ?? "";

    /// <summary>Returns the <c>metadata</c> field of an object, adding it if it is missing.</summary>
    public static JsonObject GetOrAddMetadata(this JsonObject content) => content.GetOrAddObject("metadata");

    /// <summary>
    /// Copies a field from another object, or removes the field if the other object does not have it.
    /// </summary>
    public static void CopyFrom(this JsonObject fields, JsonObject source, string name)
    {
        if (source[name] is { } value)
            fields[name] = value.DeepClone();
        else
            fields.Remove(name);
    }

    public static JsonArray ToJson(this IEnumerable<string> values) =>
        new JsonArray([.. values.Select(text => (JsonNode)text)]);
}
