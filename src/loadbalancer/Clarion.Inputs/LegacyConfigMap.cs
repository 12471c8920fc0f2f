using Clarion.Api.Core;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Legacy;

namespace Clarion.Inputs;

/// <summary>Reads the ConfigMap of MetalLB v0.9 to v0.12 into a <see cref="LegacyDocument"/>.</summary>
public static class LegacyConfigMap
{
    /// <summary>The name of the ConfigMap in Clarion's namespace.</summary>
    public const string Name = "config";

    /// <summary>Parses the ConfigMap's YAML. Errors are returned in <see cref="LegacyDocument.Error"/>.</summary>
    public static LegacyDocument Read(ConfigMap configMap)
    {
        var name = configMap.Metadata.Name;
        var version = configMap.Metadata.ResourceVersion ?? "";
        if (configMap.Metadata.Unreadable is { } field)
            return new LegacyDocument(name, version, null, $"{field} has the wrong type");
        return Parse(name, version, configMap.Data?.GetValueOrDefault(LegacyDocument.DataKey) ?? "");
    }

    /// <summary>Parses the value of the ConfigMap's key <c>config</c>.</summary>
    public static LegacyDocument Parse(string name, string version, string text) =>
        YamlText.TryParse(text, out var root, out var error, LegacyDocument.TypedKeys)
            ? new LegacyDocument(name, version, root, null)
            : new LegacyDocument(name, version, null, error.ToString());
}
