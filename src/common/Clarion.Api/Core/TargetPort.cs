using System.Text.Json.Serialization;

namespace Clarion.Api.Core;

/// <summary>core/v1 Service <c>spec.ports[].targetPort</c>, which is either a number or a name.</summary>
[JsonConverter(typeof(TargetPortConverter))]
public sealed record TargetPort(int? Number, string? Name = null);
