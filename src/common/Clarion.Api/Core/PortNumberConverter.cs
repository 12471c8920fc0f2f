using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Api.Core;

/// <summary>Reads a port that is either a number or a name. A name results in null.</summary>
public sealed class PortNumberConverter : JsonConverter<int?>
{
    public override int? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String ? null : reader.GetInt32();

    public override void Write(Utf8JsonWriter writer, int? value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteNumberValue(value.GetValueOrDefault());
    }
}
