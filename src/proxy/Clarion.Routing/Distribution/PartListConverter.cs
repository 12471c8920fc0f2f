using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Clarion.Routing.Distribution;

/// <summary>
/// Reads the parts of a message with <see cref="StrictJson"/>, and replaces each unreadable part with its
/// <see cref="PartGuard"/>. A guard is written as the JSON that it replaces, so that the snapshot file loses nothing.
/// </summary>
internal sealed class PartListConverter : JsonConverter<IReadOnlyList<SnapshotPart>>
{
    public override IReadOnlyList<SnapshotPart> Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var parts = new List<SnapshotPart>();
        var isArray = reader.TokenType == JsonTokenType.StartArray;
        while (isArray && reader.Read() && reader.TokenType == JsonTokenType.StartObject)
            parts.Add(ReadPart(ref reader));
        return reader.TokenType == JsonTokenType.EndArray
            ? parts
            : throw new JsonException("The field parts is not a list of objects.");
    }

    public override void Write(Utf8JsonWriter writer, IReadOnlyList<SnapshotPart> value, JsonSerializerOptions options)
    {
        writer.WriteStartArray();
        foreach (var part in value)
        {
            if (part.Unreadable is { } original)
                original.Json.WriteTo(writer);
            else
                JsonSerializer.Serialize(writer, part, SnapshotJson.Default.SnapshotPart);
        }

        writer.WriteEndArray();
    }

    private static SnapshotPart ReadPart(ref Utf8JsonReader reader)
    {
        var start = reader;
        try
        {
            return JsonSerializer.Deserialize(ref reader, StrictJson.GetContract<SnapshotPart>())!;
        }
        catch (JsonException exception)
        {
            reader = start;
            var json = JsonElement.ParseValue(ref reader);
            return PartGuard.Create(JsonObject.Create(json)!) with
            {
                Unreadable = new UnreadablePart(json, exception.Path ?? "$", exception.Message),
            };
        }
    }
}
