using System.Text.Json.Serialization;

namespace Clarion.Api.Views;

/// <summary>Source-generated JSON serialization for the diagnostic views of speakers and proxies.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Layer2View))]
[JsonSerializable(typeof(BgpView))]
[JsonSerializable(typeof(ProxyFailuresView))]
public sealed partial class ViewJson : JsonSerializerContext;
