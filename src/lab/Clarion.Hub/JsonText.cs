using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Hub;

/// <summary>JSON nodes to and from what the server keeps.</summary>
internal static class JsonText
{
    // The readers are programs and terminals, not web pages: <, > and ' stay themselves.
    private static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = 2 * HubLimits.DepthMax,
    };

    /// <summary>A node as UTF-8 JSON without blanks.</summary>
    public static byte[] Utf8(JsonNode node)
    {
        var buffer = new ArrayBufferWriter<byte>(1024);
        using (var writer = new Utf8JsonWriter(buffer, Options))
            node.WriteTo(writer);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Whether a value has more levels than <see cref="HubLimits.DepthMax"/>.</summary>
    public static bool IsTooDeep(JsonNode? node, int levels = HubLimits.DepthMax) => node switch
    {
        JsonObject fields => levels == 0 || fields.Any(field => IsTooDeep(field.Value, levels - 1)),
        JsonArray items => levels == 0 || items.Any(item => IsTooDeep(item, levels - 1)),
        _ => false,
    };

    /// <summary>The string under a name; empty when there is none or it is no string.</summary>
    public static string TextOrEmpty(this JsonObject? fields, string name) => fields.TextOf(name) ?? "";

    /// <summary>The metadata of an object; made when there is none.</summary>
    public static JsonObject Metadata(this JsonObject content) => content.Make("metadata");

    /// <summary>Makes a field be as it is in another object: a copy of it, or absent.</summary>
    public static void CopyFrom(this JsonObject fields, JsonObject from, string name)
    {
        if (from[name] is { } value)
            fields[name] = value.DeepClone();
        else
            fields.Remove(name);
    }

    public static JsonArray ToJson(this IEnumerable<string> texts) =>
        new([.. texts.Select(text => (JsonNode)text)]);
}
