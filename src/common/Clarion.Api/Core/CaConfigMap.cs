using System.Text.Json.Serialization;
using Clarion.Api.Meta;

namespace Clarion.Api.Core;

/// <summary>
/// A core/v1 ConfigMap with only the <c>ca.crt</c> key. Other keys are not deserialized, so they use no memory.
/// </summary>
public sealed record CaConfigMap : ApiObject
{
    public CaConfigMapData? Data { get; init; }
}

/// <summary>core/v1 ConfigMap <c>data</c>.</summary>
/// <param name="Certificates">The CA certificates in PEM format.</param>
public sealed record CaConfigMapData([property: JsonPropertyName("ca.crt")] string? Certificates = null);
