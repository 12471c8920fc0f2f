using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// Serializes PEM text without escaping the Base64 character <c>+</c>. Budgets charge one byte for each character, so
/// a crafted certificate could otherwise take six times its budget.
/// </summary>
internal sealed class PemConverter : JsonConverter<string>
{
    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetString();

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteStringValue(JsonEncodedText.Encode(value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping));
}
