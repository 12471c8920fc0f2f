using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Storage;

/// <summary>
/// A copy of frequently used metadata fields, so that the server can read them without parsing the stored JSON.
/// </summary>
internal sealed record StoredMetadata(string Namespace, string Name, string Uid)
{
    // A cluster has a few dozen label keys. Keys beyond this limit are not interned, so they are freed with their
    // objects.
    private const int MaxInternedKeys = 1024;

    private static readonly ConcurrentDictionary<string, string> InternedKeys = new(StringComparer.Ordinal);

    public IReadOnlyList<KeyValuePair<string, string>> Labels { get; private init; } = [];

    public IReadOnlyList<string> OwnerUids { get; private init; } = [];

    /// <summary>
    /// Whether an owner has a kind that this server does not serve. The server cannot check whether such an owner
    /// exists.
    /// </summary>
    public bool HasUnknownOwnerKind { get; private init; }

    /// <summary>The <c>deletionTimestamp</c>, or <c>null</c> if the object is not being deleted.</summary>
    public DateTimeOffset? DeletionTime { get; private init; }

    public bool IsTerminating => DeletionTime is not null;

    /// <summary>
    /// Reads the fields from object metadata. A field that is missing or is not a string is treated as empty.
    /// </summary>
    public static StoredMetadata FromJson(JsonObject metadata)
    {
        var owners = metadata.GetArray("ownerReferences").EnumerateObjects().ToList();
        return new StoredMetadata(
            metadata.GetStringOrEmpty("namespace"), metadata.GetStringOrEmpty("name"), metadata.GetStringOrEmpty("uid"))
        {
            Labels = [.. (metadata.GetObject("labels") ?? [])
                .Select(label => KeyValuePair.Create(Intern(label.Key), label.Value.AsString() ?? ""))],
            OwnerUids = [.. owners.Select(owner => owner.GetStringOrEmpty("uid"))],
            HasUnknownOwnerKind = owners.Exists(IsUnknownKind),
            DeletionTime = WireTime.ParseOrNull(metadata.GetString("deletionTimestamp")),
        };
    }

    public string? GetLabel(string key) => Labels.FirstOrDefault(label => label.Key == key).Value;

    // Interns a label key, so that all objects share one instance.
    private static string Intern(string key)
    {
        if (InternedKeys.TryGetValue(key, out var interned))
            return interned;
        return InternedKeys.Count < MaxInternedKeys ? InternedKeys.GetOrAdd(key, key) : key;
    }

    private static bool IsUnknownKind(JsonObject owner) => !ServedKinds.All.Any(kind =>
        kind.ApiVersion == owner.GetString("apiVersion") && kind.Kind == owner.GetString("kind"));
}

/// <summary>An immutable object at one resource version.</summary>
/// <param name="Kind">The kind and version in which the object is stored.</param>
/// <param name="Json">The object as UTF-8 JSON, including <c>metadata.resourceVersion</c>.</param>
internal sealed record StoredObject(ServedKind Kind, StoredMetadata Metadata, long ResourceVersion, byte[] Json)
{
    /// <summary>The sort key for lists: <c>NAMESPACE/NAME</c>, or <c>/NAME</c> for a cluster-scoped object.</summary>
    public string Key { get; } = $"{Metadata.Namespace}/{Metadata.Name}";

    public string Namespace => Metadata.Namespace;

    public string Name => Metadata.Name;

    /// <summary>Sets the resource version in the content and serializes it for storage.</summary>
    public static StoredObject Create(ServedKind kind, JsonObject content, long resourceVersion)
    {
        var metadata = content["metadata"]!.AsObject();
        metadata["resourceVersion"] = ResourceVersions.Format(resourceVersion);
        return new StoredObject(kind, StoredMetadata.FromJson(metadata), resourceVersion, JsonText.ToUtf8(content));
    }

    public StoredObject WithResourceVersion(long resourceVersion) => Create(Kind, Parse(), resourceVersion);

    /// <summary>Parses the JSON into a new object that the caller may modify.</summary>
    public JsonObject Parse() => JsonNode.Parse(Json)!.AsObject();
}
