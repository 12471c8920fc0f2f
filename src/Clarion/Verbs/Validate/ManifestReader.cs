using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Legacy;
using Clarion.Model.Refusals;

namespace Clarion.Verbs.Validate;

/// <summary>Takes files apart into objects: several documents, Lists, JSON, bare legacy configuration.</summary>
internal static class ManifestReader
{
    /// <summary>Reads a text; what cannot be read is added to the findings.</summary>
    public static IReadOnlyList<SourceObject> Read(string file, string text, List<Finding> findings)
    {
        var objects = new List<SourceObject>();
        var documents = YamlText.ParseAll(text, out var error);
        foreach (var (root, lines) in documents)
        {
            if (root is JsonObject json)
            {
                Collect(new(file, lines, "", json), objects, findings);
            }
            else if (root is not null)
            {
                findings.Add(new(file, lines.Of(""), "", "", RefusalReason.Malformed,
                    "this is not a Kubernetes object; write a mapping with apiVersion, kind and metadata"));
            }
        }

        if (error is not null)
            findings.Add(new(file, error.Line, "", "", RefusalReason.Malformed, $"{error.Message}; fix the YAML"));
        return objects;
    }

    /// <summary>Whether the object is the text of a legacy ConfigMap without the ConfigMap.</summary>
    public static bool IsBareLegacy(JsonObject root) =>
        root["kind"] is null && LegacyDocument.IsLegacy(root);

    private static void Collect(SourceObject target, List<SourceObject> objects, List<Finding> findings)
    {
        var missing = target.Kind.Length == 0 ? "kind" : target.ApiVersion.Length == 0 ? "apiVersion" : null;
        if (target.Kind.EndsWith("List", StringComparison.Ordinal) && target.Json["items"] is JsonArray items)
        {
            foreach (var (i, item) in items.Index())
            {
                if (item is JsonObject json)
                    Collect(target with { Path = target.PathOf($"items[{i}]"), Json = json }, objects, findings);
            }
        }
        else if (missing is null || IsBareLegacy(target.Json))
        {
            objects.Add(target);
        }
        else
        {
            findings.Add(target.Refused(missing, RefusalReason.Required,
                $"'{missing}' is missing, so the kind of object is unknown; add it") with { Object = "" });
        }
    }
}
