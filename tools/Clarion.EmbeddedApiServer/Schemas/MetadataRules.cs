using System.Text;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>Validates object metadata and protects the fields that clients cannot set.</summary>
internal static class MetadataRules
{
    /// <summary>The maximum total size of the annotation keys and values of an object.</summary>
    public const int MaxAnnotationBytes = 256 * 1024;

    private static readonly string[] StandardFinalizers = ["kubernetes", "orphan", "foregroundDeletion"];

    /// <summary>
    /// The fields that an update cannot change. The stored values override the values that the client sent.
    /// </summary>
    private static readonly string[] ImmutableFields =
    [
        "name", "namespace", "generateName", "uid", "creationTimestamp", "generation", "deletionTimestamp",
        "deletionGracePeriodSeconds",
    ];

    /// <summary>Removes the server-assigned fields from the metadata of a new object.</summary>
    public static void PrepareForCreate(JsonObject metadata)
    {
        metadata.RemoveAll([
            "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp",
            "deletionGracePeriodSeconds",
        ]);
        Normalize(metadata);
    }

    /// <summary>
    /// Reports attempts to change <c>uid</c> or <c>deletionTimestamp</c>, and then restores all immutable fields from
    /// the stored metadata.
    /// </summary>
    public static void PrepareForUpdate(JsonObject metadata, JsonObject stored, FieldFailureList causes)
    {
        foreach (var name in (string[])["uid", "deletionTimestamp"])
        {
            if (metadata.GetString(name) is { } requested && requested != stored.GetString(name))
                causes.AddInvalid(FieldPath.AppendField("metadata", name), requested, "field is immutable");
        }

        foreach (var name in ImmutableFields)
            metadata.CopyFrom(stored, name);
        Normalize(metadata);
        ValidateNoNewFinalizers(metadata, stored, causes);
    }

    /// <summary>Validates the name, labels, annotations, finalizers and owner references.</summary>
    public static void Validate(JsonObject metadata, ServedKind kind, FieldFailureList causes)
    {
        // Unlike a name, a generateName prefix may end with a hyphen.
        if (metadata.GetString("generateName")?.TrimEnd('-') is { Length: > 0 } prefix)
            ValidateName(kind, prefix, "metadata.generateName", causes);
        if (metadata.GetString("name") is { } name)
            ValidateName(kind, name, "metadata.name", causes);
        else
            causes.AddRequired("metadata.name", "name or generateName is required");
        foreach (var (key, value) in metadata.GetObject("labels") ?? [])
        {
            ValidateFormat("qualifiedName", key, "metadata.labels", causes);
            ValidateFormat("labelValue", value.AsString() ?? "", "metadata.labels", causes);
        }

        ValidateAnnotations(metadata.GetObject("annotations"), causes);
        ValidateFinalizers(metadata.GetArray("finalizers"), kind, causes);
        foreach (var violation in SchemaValidator.Validate(metadata, null, CoreSchemas.ObjectMeta, "metadata"))
            causes.Add(violation);
    }

    private static void ValidateFormat(string format, string text, string path, FieldFailureList causes)
    {
        foreach (var error in StringFormats.Validate(format, text))
            causes.AddInvalid(path, text, error);
    }

    private static void ValidateName(ServedKind kind, string name, string path, FieldFailureList causes)
    {
        if (kind != CoreKinds.Service && kind != CoreKinds.Namespace)
        {
            var format = kind.StorageKey == CoreKinds.Event.StorageKey ? "pathSegment" : "dns1123Subdomain";
            ValidateFormat(format, name, path, causes);
        }
        else if (name.Contains('.', StringComparison.Ordinal))
            causes.AddInvalid(path, name, "must not contain dots");
        else
            ValidateFormat("dns1123Label", name, path, causes);
    }

    private static void ValidateAnnotations(JsonObject? annotations, FieldFailureList causes)
    {
        var bytes = 0;
        foreach (var (key, value) in annotations ?? [])
        {
            ValidateFormat("qualifiedName", key.ToLowerInvariant(), "metadata.annotations", causes);
            bytes += Encoding.UTF8.GetByteCount(key) + Encoding.UTF8.GetByteCount(value.AsString() ?? "");
        }

        if (bytes > MaxAnnotationBytes)
            causes.AddTooLong("metadata.annotations", MaxAnnotationBytes);
    }

    private static void ValidateFinalizers(JsonArray? finalizers, ServedKind kind, FieldFailureList causes)
    {
        var names = finalizers.EnumerateStrings().ToList();
        for (var i = 0; i < names.Count; i++)
        {
            var path = FieldPath.AppendIndex("metadata.finalizers", i);
            ValidateFormat("qualifiedName", names[i], path, causes);
            if (!kind.IsCustom && !names[i].Contains('/', StringComparison.Ordinal)
                && !StandardFinalizers.Contains(names[i]))
                causes.AddInvalid(
                    path, names[i], "name is neither a standard finalizer name nor is it fully qualified");
        }
    }

    private static void ValidateNoNewFinalizers(JsonObject metadata, JsonObject stored, FieldFailureList causes)
    {
        if (stored.GetString("deletionTimestamp") is null)
            return;
        var added = metadata.GetArray("finalizers").EnumerateStrings().Except(
            stored.GetArray("finalizers").EnumerateStrings()).ToList();
        if (added.Count > 0)
            causes.AddForbidden("metadata.finalizers",
                "no new finalizers can be added if the object is being deleted, found new finalizers []string{"
                + string.Join(", ", added.Select(name => $"\"{name}\"")) + "}");
    }

    // Server-side apply is not supported, so managedFields are not tracked.
    private static void Normalize(JsonObject metadata)
    {
        metadata.RemoveAll(["managedFields", "selfLink"]);
        metadata.RemoveAll([.. ((string[])["labels", "annotations", "finalizers", "ownerReferences"])
            .Where(name => metadata[name] is JsonObject { Count: 0 } or JsonArray { Count: 0 })]);
    }
}
