using System.Text.Json.Serialization;
using Clarion.Api.Meta;

namespace Clarion.Api.Networking;

/// <summary>networking.k8s.io/v1 IngressClass.</summary>
public sealed record IngressClass : IObject
{
    /// <summary>The metadata, including the annotation that marks the default class.</summary>
    [JsonConverter(typeof(AllAnnotationsConverter))]
    public ObjectMeta Metadata { get; init => field = value ?? new(); } = new();

    public IngressClassSpec Spec { get; init => field = value ?? new(); } = new();
}

/// <summary>networking.k8s.io/v1 IngressClass <c>spec</c>.</summary>
public sealed record IngressClassSpec(string? Controller = null, IngressClassParameters? Parameters = null);

/// <summary>A reference to the object with the settings of an IngressClass.</summary>
/// <param name="Scope"><c>Cluster</c>, which is the default, or <c>Namespace</c>.</param>
public sealed record IngressClassParameters(
    string? ApiGroup = null, string? Kind = null, string? Name = null, string? Namespace = null, string? Scope = null);
