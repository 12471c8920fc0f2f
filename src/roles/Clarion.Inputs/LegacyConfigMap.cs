using Clarion.Api.Core;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Legacy;

namespace Clarion.Inputs;

/// <summary>The ConfigMap of MetalLB v0.9 to v0.12, from the API to the model.</summary>
public static class LegacyConfigMap
{
    /// <summary>Its name, in Clarion's own namespace.</summary>
    public const string Name = "config";

    /// <summary>Reads its YAML; what is wrong with that is in the result.</summary>
    public static LegacyDocument Read(ConfigMap map)
    {
        var (name, version) = (map.Metadata.Name, map.Metadata.ResourceVersion ?? "");
        if (map.Metadata.Unreadable is { } field)
            return new(name, version, null, $"{field} has the wrong type");
        return YamlText.TryParse(map.Data?.GetValueOrDefault(LegacyDocument.DataKey) ?? "", out var root, out var error)
            ? new(name, version, root, null)
            : new(name, version, null, error.ToString());
    }
}
