using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Api.Meta;

/// <summary>
/// Reduces <c>metadata.managedFields</c> to the name of the field manager that owns
/// <c>status.loadBalancer.ingress</c>. That list is atomic, so its owner is the client that changed it last.
/// </summary>
public sealed class IngressManagerConverter : JsonConverter<string>
{
    /// <summary>
    /// The depth of <c>f:ingress</c> below the list: the entry, <c>fieldsV1</c>, <c>f:status</c>, <c>f:loadBalancer</c>
    /// and the property itself.
    /// </summary>
    private const int IngressDepth = 5;

    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartArray)
            throw new JsonException("metadata.managedFields must be a list.");
        string? owner = null;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (reader.TokenType == JsonTokenType.StartObject)
                owner = ReadEntry(ref reader) ?? owner;
            else
                reader.TrySkip();
        }

        return owner;
    }

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        throw new NotSupportedException("metadata.managedFields is read-only.");

    /// <summary>Returns the manager of one entry if the entry contains the ingress field, and otherwise null.</summary>
    private static string? ReadEntry(ref Utf8JsonReader reader)
    {
        var listDepth = reader.CurrentDepth - 1;
        var ownsIngress = false;
        // Keep the position of the name instead of the name, because most entries are of no interest.
        var managerReader = default(Utf8JsonReader);
        while (reader.Read() && reader.CurrentDepth > listDepth + 1)
        {
            if (reader.TokenType != JsonTokenType.PropertyName)
                continue;
            if (reader.CurrentDepth == listDepth + IngressDepth && reader.ValueTextEquals("f:ingress"u8))
                ownsIngress = true;
            if (reader.CurrentDepth == listDepth + 2 && reader.ValueTextEquals("manager"u8) && reader.Read())
                managerReader = reader;
        }

        return ownsIngress && managerReader.TokenType == JsonTokenType.String ? managerReader.GetString() : null;
    }
}
