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
