using System.Text.Json.Serialization.Metadata;

namespace Clarion.Api.Meta;

/// <summary>Describes a Kubernetes resource: its API path and how its objects are serialized.</summary>
/// <param name="Group">The API group, or an empty string for the core group.</param>
/// <param name="Version">The API version, for example <c>v1</c>.</param>
/// <param name="Kind">The kind, for example <c>Service</c>.</param>
/// <param name="Plural">The resource name in API paths, for example <c>services</c>.</param>
/// <param name="IsNamespaced">Whether the resource is namespaced rather than cluster-scoped.</param>
/// <param name="Json">The serialization metadata for one object.</param>
/// <param name="ListJson">The serialization metadata for a list of objects.</param>
public sealed record ObjectKind<T>(
    string Group,
    string Version,
    string Kind,
    string Plural,
    bool IsNamespaced,
    JsonTypeInfo<T> Json,
    JsonTypeInfo<ObjectList<T>> ListJson)
    where T : IObject
{
    /// <summary>The value of the <c>apiVersion</c> field: <c>v1</c> or <c>GROUP/VERSION</c>.</summary>
    public string ApiVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>The API versions under which older clusters serve the same fields, newest first.</summary>
    public IReadOnlyList<string> OlderVersions { get; init; } = [];

    /// <summary>All supported API versions: the preferred version, followed by <see cref="OlderVersions"/>.</summary>
    public IReadOnlyList<string> Versions => [Version, .. OlderVersions];

    /// <summary>
    /// The group-qualified resource name, such as <c>services</c> or <c>ipaddresspools.metallb.io</c>.
    /// </summary>
    public string Resource => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    public override string ToString() => Resource;
}

/// <summary>A Kubernetes API object. Its metadata holds its name and resourceVersion.</summary>
public interface IObject
{
    ObjectMeta Metadata { get; }
}

/// <summary>The base type with the fields that all Kubernetes API objects share.</summary>
public abstract record ApiObject : IObject
{
    /// <summary>
    /// Initializes the type metadata. Kinds that Clarion sends as complete objects pass both values. For other kinds,
    /// both are null and are omitted from the JSON.
    /// </summary>
    protected ApiObject(string? apiVersion = null, string? kind = null)
    {
        ApiVersion = apiVersion;
        Kind = kind;
    }

    public string? ApiVersion { get; }

    public string? Kind { get; }

    public ObjectMeta Metadata { get; init => field = value ?? new(); } = new();
}

/// <summary>The namespace and name of an object. The namespace is empty for cluster-scoped objects.</summary>
public readonly record struct ObjectKey(string Namespace, string Name) : IComparable<ObjectKey>
{
    /// <summary>
    /// Compares by namespace and then by name, using ordinal comparison. This is the order of the API server's lists.
    /// </summary>
    public int CompareTo(ObjectKey other)
    {
        var byNamespace = string.CompareOrdinal(Namespace, other.Namespace);
        return byNamespace != 0 ? byNamespace : string.CompareOrdinal(Name, other.Name);
    }

    /// <summary>Returns the identifier of the object of a kind that has this key.</summary>
    public ObjectId ToObjectId(string kind) => new(kind, Namespace, Name);

    /// <summary>Returns NAMESPACE/NAME, or NAME for a cluster-scoped object.</summary>
    public override string ToString() => Namespace.Length == 0 ? Name : $"{Namespace}/{Name}";
}
