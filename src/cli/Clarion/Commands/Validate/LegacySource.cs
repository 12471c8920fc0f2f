using Clarion.Inputs;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Legacy;
using Clarion.Schemas;

namespace Clarion.Commands.Validate;

/// <summary>A legacy MetalLB configuration that was read from a file.</summary>
/// <param name="Source">The ConfigMap, or the bare configuration if the file has no ConfigMap around it.</param>
/// <param name="ConfigLines">
/// The line numbers within the ConfigMap's <c>config</c> value, or null for a bare configuration.
/// </param>
internal sealed record LegacySource(ManifestObject Source, YamlLineMap? ConfigLines, LegacyDocument Document)
{
    private const string ConfigField = $"data.{LegacyDocument.DataKey}";

    /// <summary>Extracts the legacy configuration from an object, or returns null if the object has none.</summary>
    public static LegacySource? FromManifest(ManifestObject manifest)
    {
        if (ManifestText.IsBareLegacyConfiguration(manifest.Json))
            return new LegacySource(manifest, null, new LegacyDocument(LegacyConfigMap.Name, "", manifest.Json, null));
        if (manifest is not { Kind: "ConfigMap", ApiVersion: "v1" }
            || manifest.Json.GetObject("data")?[LegacyDocument.DataKey].AsString() is not { } text)
            return null;
        var lines = YamlText.ParseAll(text, out _) is [var first, ..] ? first.Lines : manifest.Lines;
        return new LegacySource(manifest, lines, LegacyConfigMap.Parse(manifest.Name, "", text));
    }

    /// <summary>Gets whether the ConfigMap has the name that the controller and the speakers look for.</summary>
    public bool HasExpectedName => Document.Name == LegacyConfigMap.Name;

    /// <summary>Converts a validation error or warning to a finding with its line in the file.</summary>
    public ManifestDiagnostic Locate(Diagnostic error)
    {
        long line;
        if (ConfigLines is null)
            line = Source.Lines.GetLine(Source.GetDocumentPath(error.Field.Replace(ConfigField, "")));
        else if (error.Field.StartsWith("data.", StringComparison.Ordinal))
            line = Source.Lines.GetLine(Source.GetDocumentPath(error.Field));
        else
            line = Source.Lines.GetTextLineOffset(Source.GetDocumentPath(ConfigField))
                + ConfigLines.GetLine(error.Field);

        return new ManifestDiagnostic(
            Source.File, line, error with { Subject = new ObjectId("ConfigMap", Document.Name) });
    }
}
