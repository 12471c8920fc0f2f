using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Primitives;

/// <summary>Serializes an <see cref="ObjectId"/> as KIND/NAMESPACE/NAME, in which each part can be empty.</summary>
public sealed class ObjectIdConverter : JsonConverter<ObjectId>
{
    public static string Format(ObjectId id) => $"{id.Kind}/{id.Namespace}/{id.Name}";

    public override ObjectId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ObjectId.Parse(reader.GetString());

    public override void Write(Utf8JsonWriter writer, ObjectId value, JsonSerializerOptions options) =>
        writer.WriteStringValue(Format(value));
}
