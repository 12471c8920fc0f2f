using System.Text.Json.Serialization;

namespace Clarion.Api.Meta;

/// <summary>The part of Kubernetes <c>metadata</c> that Clarion reads or writes.</summary>
public sealed record ObjectMeta
{
    public string Name { get; init => field = value ?? ""; } = "";

    /// <summary>The namespace. Null or empty for cluster-scoped objects.</summary>
    public string? Namespace { get; init; }

    public string? GenerateName { get; init; }

    public string? Uid { get; init; }

    /// <summary>
    /// An opaque version. Ordering comparisons are valid only between objects of the same resource type (KEP-5504).
    /// Otherwise, compare only for equality.
    /// </summary>
    public string? ResourceVersion { get; init; }

    public long? Generation { get; init; }

    public DateTimeOffset? CreationTimestamp { get; init; }

    public DateTimeOffset? DeletionTimestamp { get; init; }

    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>
    /// The annotations with a prefix that Clarion recognizes (see <see cref="RecognizedAnnotationsConverter"/>). Other
    /// annotations can be large and are dropped when the object is read. For this reason, shared objects must be
    /// patched and never written back whole.
    /// </summary>
    [JsonConverter(typeof(RecognizedAnnotationsConverter))]
    public IReadOnlyDictionary<string, string>? Annotations { get; init; }

    public IReadOnlyList<OwnerReference>? OwnerReferences { get; init; }

    /// <summary>
    /// The field manager that last changed a Service's <c>status.loadBalancer.ingress</c>, or null if it is unknown.
    /// The value comes from <c>managedFields</c> and is never serialized.
    /// </summary>
    [JsonPropertyName("managedFields")]
    [JsonConverter(typeof(IngressManagerConverter))]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
    public string? IngressManager { get; init; }

    /// <summary>
    /// The path of a field that failed to deserialize and is therefore missing from this object, or null if the object
    /// was read completely.
    /// </summary>
    /// <remarks>
    /// The code that reads the object reports the failure once. Consumers must not treat the missing field as unset.
    /// This property is not part of the Kubernetes API, but it is serialized when Clarion stores the object.
    /// </remarks>
    public string? Unreadable { get; set; }

    [JsonIgnore]
    public ObjectKey Key => new(Namespace ?? "", Name);
}

/// <summary>Kubernetes <c>metadata.ownerReferences[]</c>.</summary>
public sealed record OwnerReference
{
    public required string ApiVersion { get; init; }

    public required string Kind { get; init; }

    public required string Name { get; init; }

    public required string Uid { get; init; }

    public bool? Controller { get; init; }
}
