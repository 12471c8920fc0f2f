using System.Text.Json;
using System.Text.Json.Serialization;
using Clarion.Api.Vocabulary;

namespace Clarion.Api.Meta;

/// <summary>Deserializes only the annotations that Clarion recognizes. Serialization writes all annotations.</summary>
public sealed class RecognizedAnnotationsConverter : JsonConverter<IReadOnlyDictionary<string, string>>
{
    public override IReadOnlyDictionary<string, string>? Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
            throw new JsonException("metadata.annotations must be a map of strings.");
        Dictionary<string, string>? annotations = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            reader.Read();
            if (reader.TokenType != JsonTokenType.String)
                throw new JsonException($"The value of annotation \"{name}\" must be a string.");
            if (Annotations.HasClarionOrMetalLbPrefix(name) || ForeignAnnotations.FindProduct(name) is not null
                || name == Core.Service.SourceRangesAnnotation)
            {
                annotations ??= new Dictionary<string, string>(StringComparer.Ordinal);
                annotations[name] = reader.GetString()!;
            }
        }

        return annotations;
    }

    public override void Write(
        Utf8JsonWriter writer, IReadOnlyDictionary<string, string> value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        foreach (var (name, text) in value)
            writer.WriteString(name, text);
        writer.WriteEndObject();
    }
}
