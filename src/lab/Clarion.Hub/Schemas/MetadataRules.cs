using System.Text;
using System.Text.Json.Nodes;
using Clarion.Hub.Kinds;
using Clarion.Schemas;

namespace Clarion.Hub.Schemas;

/// <summary>The metadata of every object: what a writer may set, and its form.</summary>
internal static class MetadataRules
{
    /// <summary>Bytes of all annotations of an object together, keys and values.</summary>
    public const int AnnotationBytesMax = 256 * 1024;

    private static readonly string[] StandardFinalizers = ["kubernetes", "orphan", "foregroundDeletion"];

    /// <summary>Set by the store alone; a writer's value is replaced by the stored one.</summary>
    private static readonly string[] OfTheStore =
    [
        "name", "namespace", "generateName", "uid", "creationTimestamp", "generation", "deletionTimestamp",
        "deletionGracePeriodSeconds",
    ];

    /// <summary>Drops what a new object may not bring along.</summary>
    public static void PrepareNew(JsonObject metadata)
    {
        metadata.RemoveAll([
            "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp",
            "deletionGracePeriodSeconds",
        ]);
        Tidy(metadata);
    }

    /// <summary>Takes from the stored object what a writer may not change, after saying where one tried to.</summary>
    public static void PrepareNext(JsonObject metadata, JsonObject stored, CauseList causes)
    {
        foreach (var name in (string[])["uid", "deletionTimestamp"])
        {
            if (metadata.TextOf(name) is { } given && given != stored.TextOf(name))
                causes.Invalid(FieldPath.Field("metadata", name), given, "field is immutable");
        }

        foreach (var name in OfTheStore)
            metadata.CopyFrom(stored, name);
        Tidy(metadata);
        CheckNewFinalizers(metadata, stored, causes);
    }

    /// <summary>Checks names, labels, annotations, finalizers and owners.</summary>
    public static void Check(JsonObject metadata, HubKind kind, CauseList causes)
    {
        // A prefix may end with what a name may not end with.
        if (metadata.TextOf("generateName")?.TrimEnd('-') is { Length: > 0 } stem)
            CheckName(kind, stem, "metadata.generateName", causes);
        if (metadata.TextOf("name") is { } name)
            CheckName(kind, name, "metadata.name", causes);
        else
            causes.Required("metadata.name", "name or generateName is required");
        foreach (var (key, value) in metadata.Object("labels") ?? [])
        {
            CheckForm("qualifiedName", key, "metadata.labels", causes);
            CheckForm("labelValue", value.AsText() ?? "", "metadata.labels", causes);
        }

        CheckAnnotations(metadata.Object("annotations"), causes);
        CheckFinalizers(metadata.Array("finalizers"), kind, causes);
        foreach (var violation in SchemaChecker.Check(metadata, null, CoreSchemas.ObjectMeta, "metadata"))
            causes.Add(violation);
    }

    private static void CheckForm(string format, string text, string path, CauseList causes)
    {
        foreach (var problem in TextFormats.Problems(format, text))
            causes.Invalid(path, text, problem);
    }

    private static void CheckName(HubKind kind, string name, string path, CauseList causes)
    {
        if (kind != CoreKinds.Service && kind != CoreKinds.Namespace)
        {
            var format = kind.StoredAs == CoreKinds.Event.StoredAs ? "pathSegment" : "dns1123Subdomain";
            CheckForm(format, name, path, causes);
        }
        else if (name.Contains('.', StringComparison.Ordinal))
            causes.Invalid(path, name, "must not contain dots");
        else
            CheckForm("dns1123Label", name, path, causes);
    }

    private static void CheckAnnotations(JsonObject? annotations, CauseList causes)
    {
        var bytes = 0;
        foreach (var (key, value) in annotations ?? [])
        {
            CheckForm("qualifiedName", key.ToLowerInvariant(), "metadata.annotations", causes);
            bytes += Encoding.UTF8.GetByteCount(key) + Encoding.UTF8.GetByteCount(value.AsText() ?? "");
        }

        if (bytes > AnnotationBytesMax)
            causes.TooLong("metadata.annotations", AnnotationBytesMax);
    }

    private static void CheckFinalizers(JsonArray? finalizers, HubKind kind, CauseList causes)
    {
        var names = finalizers.Texts().ToList();
        for (var i = 0; i < names.Count; i++)
        {
            var path = FieldPath.Item("metadata.finalizers", i);
            CheckForm("qualifiedName", names[i], path, causes);
            if (!kind.IsCustom && !names[i].Contains('/', StringComparison.Ordinal)
                && !StandardFinalizers.Contains(names[i]))
                causes.Invalid(path, names[i], "name is neither a standard finalizer name nor is it fully qualified");
        }
    }

    private static void CheckNewFinalizers(JsonObject metadata, JsonObject stored, CauseList causes)
    {
        if (stored.TextOf("deletionTimestamp") is null)
            return;
        var added = metadata.Array("finalizers").Texts().Except(stored.Array("finalizers").Texts()).ToList();
        if (added.Count > 0)
            causes.Forbidden("metadata.finalizers",
                "no new finalizers can be added if the object is being deleted, found new finalizers []string{"
                + string.Join(", ", added.Select(name => $"\"{name}\"")) + "}");
    }

    // Nobody applies on the server's side here, so there is nobody to keep ownership of fields for.
    private static void Tidy(JsonObject metadata)
    {
        metadata.RemoveAll(["managedFields", "selfLink"]);
        metadata.RemoveAll([.. ((string[])["labels", "annotations", "finalizers", "ownerReferences"])
            .Where(name => metadata[name] is JsonObject { Count: 0 } or JsonArray { Count: 0 })]);
    }
}
