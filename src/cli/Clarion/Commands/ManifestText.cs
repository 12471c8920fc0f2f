using System.Text.Json.Nodes;
using Clarion.Inputs;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Legacy;

namespace Clarion.Commands;

/// <summary>Parses each document of a file like the program that it was written for: kubectl or MetalLB.</summary>
internal static class ManifestText
{
    /// <param name="errors">An error for each document that is not returned, and any warnings.</param>
    public static IEnumerable<YamlDocument> Parse(string text, out IReadOnlyList<YamlError> errors) =>
        YamlText.ParseFile(text, out errors).Select(RestoreLegacyStrings);

    /// <summary>
    /// Returns whether a document is the <c>config</c> value of a legacy ConfigMap rather than a Kubernetes object.
    /// </summary>
    public static bool IsBareLegacyConfiguration(JsonObject root) =>
        root["kind"] is null && LegacyDocument.IsLegacy(root);

    private static YamlDocument RestoreLegacyStrings(YamlDocument document) =>
        document.Root is JsonObject root && IsBareLegacyConfiguration(root)
            ? document with { Root = LegacyConfigMap.Parse(LegacyConfigMap.Name, "", document.Text).Root ?? root }
            : document;
}
