using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Api.Core;

/// <summary>Converts a port that is either a JSON number or a JSON string.</summary>
public sealed class TargetPortConverter : JsonConverter<TargetPort>
{
    public override TargetPort Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String
            ? new TargetPort(null, reader.GetString())
            : new TargetPort(reader.GetInt32());

    public override void Write(Utf8JsonWriter writer, TargetPort value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(value);
        if (value.Number is { } number)
            writer.WriteNumberValue(number);
        else
            writer.WriteStringValue(value.Name);
    }
}
