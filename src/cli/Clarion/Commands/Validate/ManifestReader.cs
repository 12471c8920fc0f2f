using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Validation;

namespace Clarion.Commands.Validate;

/// <summary>
/// Splits manifest files into objects. It supports multi-document YAML, JSON, Lists and legacy MetalLB configuration
/// without its enclosing ConfigMap.
/// </summary>
internal static class ManifestReader
{
    /// <summary>Parses the text of a file into objects, and adds any parse errors to <c>findings</c>.</summary>
    public static IReadOnlyList<ManifestObject> Read(string file, string text, List<ManifestDiagnostic> findings)
    {
        var objects = new List<ManifestObject>();
        var documents = ManifestText.Parse(text, out var errors);
        foreach (var (root, lines, _) in documents)
        {
            if (root is JsonObject json)
            {
                Collect(new ManifestObject(file, lines, "", json), objects, findings);
            }
            else if (root is not null)
            {
                findings.Add(ManifestDiagnostic.CreateFileError(
                    file, lines.GetLine(""), "the document is not a Kubernetes object",
                    "Use a mapping with apiVersion, kind and metadata."));
            }
        }

        findings.AddRange(errors.Select(error => Locate(file, error)));
        return objects;
    }

    private static ManifestDiagnostic Locate(string file, YamlError error)
    {
        if (!error.IsWarning)
            return ManifestDiagnostic.CreateFileError(file, error.Line, error.Message, "Fix the YAML.");
        var warning = new Diagnostic(ValidationReasons.Catalog[ValidationReason.Duplicate], error.Message)
        {
            Severity = DiagnosticSeverity.Warning,
            Effect = DiagnosticEffect.Ignored,
        };
        return new ManifestDiagnostic(file, error.Line, warning);
    }

    private static void Collect(
        ManifestObject manifest, List<ManifestObject> objects, List<ManifestDiagnostic> findings)
    {
        var missingField = FindMissingTypeField(manifest);
        if (manifest.Kind.EndsWith("List", StringComparison.Ordinal) && manifest.Json["items"] is JsonArray items)
        {
            foreach (var (i, item) in items.Index())
            {
                if (item is JsonObject json)
                    Collect(manifest with { Path = manifest.GetDocumentPath($"items[{i}]"), Json = json }, objects,
                        findings);
            }
        }
        else if (missingField is null || ManifestText.IsBareLegacyConfiguration(manifest.Json))
        {
            objects.Add(manifest);
        }
        else
        {
            var error = manifest.CreateError(missingField, ValidationReason.Required,
                $"required field \"{missingField}\" is missing, so the object's type is unknown");
            findings.Add(error with { Diagnostic = error.Diagnostic with { Subject = default } });
        }
    }

    private static string? FindMissingTypeField(ManifestObject manifest)
    {
        if (manifest.Kind.Length == 0)
            return "kind";
        return manifest.ApiVersion.Length == 0 ? "apiVersion" : null;
    }
}
