using System.Text.Json.Serialization.Metadata;

namespace Clarion.Api.Meta;

/// <summary>A kind of object: where the API server keeps it and how its JSON is read.</summary>
/// <param name="Group">API group; empty for core.</param>
/// <param name="Version">API version, for example <c>v1</c>.</param>
/// <param name="Kind">Kind, for example <c>Service</c>.</param>
/// <param name="Plural">Resource name in paths, for example <c>services</c>.</param>
/// <param name="IsNamespaced">Whether objects live in a namespace.</param>
/// <param name="Json">Reads and writes one object.</param>
/// <param name="ListJson">Reads a list of them.</param>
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
    /// <summary><c>v1</c> or <c>GROUP/VERSION</c>.</summary>
    public string ApiVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>Under which older clusters serve the same fields, the newest first.</summary>
    public IReadOnlyList<string> OlderVersions { get; init; } = [];

    /// <summary>Its own version, then the older ones.</summary>
    public IReadOnlyList<string> Versions => [Version, .. OlderVersions];

    /// <summary>How people name the resource: <c>services</c> or <c>ipaddresspools.metallb.io</c>.</summary>
    public string Resource => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    public override string ToString() => Resource;
}

/// <summary>Anything the API server stores: it has metadata, and with it a name and a version.</summary>
public interface IObject
{
    ObjectMeta Metadata { get; }
}

/// <summary>What all kinds have.</summary>
public abstract record ApiObject : IObject
{
    /// <summary>Kinds that are sent whole say what they are; of the others the two are null and left out.</summary>
    protected ApiObject(string? apiVersion = null, string? kind = null) => (ApiVersion, Kind) = (apiVersion, kind);

    public string? ApiVersion { get; }

    public string? Kind { get; }

    public ObjectMeta Metadata { get; init => field = value ?? new(); } = new();
}

/// <summary>Namespace and name of an object; the namespace is empty for cluster-scoped kinds.</summary>
public readonly record struct ObjectKey(string Namespace, string Name) : IComparable<ObjectKey>
{
    /// <summary>By namespace, then name, as bytes: the order of the API server's lists.</summary>
    public int CompareTo(ObjectKey other)
    {
        var byNamespace = string.CompareOrdinal(Namespace, other.Namespace);
        return byNamespace != 0 ? byNamespace : string.CompareOrdinal(Name, other.Name);
    }

    /// <summary>NAMESPACE/NAME, or NAME where there is no namespace.</summary>
    public override string ToString() => Namespace.Length == 0 ? Name : $"{Namespace}/{Name}";
}
