using System.Text.Json;
using System.Text.Json.Serialization;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Distribution;

/// <summary>The JSON serialization context for the messages between controllers and proxies.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(PrefixConverter)])]
[JsonSerializable(typeof(RoutingSnapshot))]
[JsonSerializable(typeof(SnapshotChange))]
[JsonSerializable(typeof(SnapshotPart))]
[JsonSerializable(typeof(ControllerGreeting))]
[JsonSerializable(typeof(ProxyReport))]
public sealed partial class SnapshotJson : JsonSerializerContext;

/// <summary>Serializes a <see cref="Prefix"/> as a string in CIDR notation.</summary>
internal sealed class PrefixConverter : JsonConverter<Prefix>
{
    public override Prefix Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Prefix.TryParse(reader.GetString(), out var prefix)
            ? prefix
            : throw new JsonException($"Invalid CIDR \"{reader.GetString()}\".");

    public override void Write(Utf8JsonWriter writer, Prefix value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
