using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Translation.Views;

/// <summary>The JSON serialization context for the view that the gateway controller serves to the CLI.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    UseStringEnumConverter = true,
    Converters = [typeof(ObjectIdConverter)])]
[JsonSerializable(typeof(ServedView))]
public sealed partial class ServedJson : JsonSerializerContext;

/// <summary>Serializes an <see cref="ObjectId"/> as KIND/NAMESPACE/NAME, in which each part can be empty.</summary>
internal sealed class ObjectIdConverter : JsonConverter<ObjectId>
{
    public static string Format(ObjectId id) => $"{id.Kind}/{id.Namespace}/{id.Name}";

    public override ObjectId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ObjectId.Parse(reader.GetString());

    public override void Write(Utf8JsonWriter writer, ObjectId value, JsonSerializerOptions options) =>
        writer.WriteStringValue(Format(value));
}
