using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// Serializes PEM text without escaping the Base64 character <c>+</c>. A crafted certificate could otherwise take
/// six times the size that counts toward its namespace's limit.
/// </summary>
internal sealed class PemConverter : JsonConverter<string>
{
    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString();

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteStringValue(JsonEncodedText.Encode(value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping));
}
