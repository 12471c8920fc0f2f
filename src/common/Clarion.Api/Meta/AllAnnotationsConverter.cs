using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Api.Meta;

/// <summary>
/// Deserializes metadata with all annotations, except for kubectl's copy of the object. Compare
/// <see cref="RecognizedAnnotationsConverter"/>.
/// </summary>
public sealed class AllAnnotationsConverter : JsonConverter<ObjectMeta>
{
    private const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    public override ObjectMeta? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using var document = JsonDocument.ParseValue(ref reader);
        var metadata = document.Deserialize(ApiJson.Default.ObjectMeta)!;
        if (!document.RootElement.TryGetProperty("annotations", out var entries)
            || entries.ValueKind != JsonValueKind.Object)
            return metadata;

        // The first deserialization has verified that all values are strings.
        var annotations = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in entries.EnumerateObject().Where(entry => !entry.NameEquals(LastApplied)))
            annotations[entry.Name] = entry.Value.GetString()!;
        return metadata with { Annotations = annotations.Count > 0 ? annotations : null };
    }

    public override void Write(Utf8JsonWriter writer, ObjectMeta value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, value, ApiJson.Default.ObjectMeta);
}
