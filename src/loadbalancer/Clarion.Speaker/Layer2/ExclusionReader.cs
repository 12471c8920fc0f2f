using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Kubernetes.Yaml;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Speaker.Layer2;

/// <summary>Parses the list of excluded interfaces in ConfigMap <c>metallb-excludel2</c>.</summary>
internal static class ExclusionReader
{
    private const string DataKey = "excludel2.yaml";
    private const string ListKey = "announcedInterfacesToExclude";

    /// <summary>Parses the ConfigMap. If it does not exist, MetalLB's default list applies.</summary>
    /// <param name="configMap">The ConfigMap, or <c>null</c> if it does not exist.</param>
    /// <param name="exclusion">
    /// The result. On failure, it contains the valid entries and MetalLB's default list.
    /// </param>
    /// <param name="errorMessage">The location and cause of the error, or an empty string on success.</param>
    public static bool TryRead(ConfigMap? configMap, out InterfaceExclusion exclusion, out string errorMessage)
    {
        exclusion = InterfaceExclusion.Default;
        errorMessage = "";
        if (configMap is null)
            return true;
        var location = $"ConfigMap/{configMap.Metadata.Name} data.{DataKey}";
        if (!YamlText.TryParse(configMap.Data?.GetValueOrDefault(DataKey) ?? "", out var document, out var yamlError))
            errorMessage = $"{location}: {yamlError}";
        else if (document is not JsonObject || document[ListKey] is not JsonArray list)
            errorMessage =
                $"{location}: the list {ListKey} is missing. Add it, or delete the ConfigMap to use the default list.";
        else if (!TryReadList(list, out exclusion, out var listError))
            errorMessage = $"{location}: {listError}";
        return errorMessage.Length == 0;
    }

    private static bool TryReadList(JsonArray list, out InterfaceExclusion exclusion, out string errorMessage)
    {
        var patterns = list.Where(item => item is JsonValue value && value.TryGetValue<string>(out _)).ToList();
        var isValid = InterfaceExclusion.TryParse(
            patterns.Select(item => (string)item!), out exclusion, out errorMessage);
        if (patterns.Count < list.Count)
        {
            isValid = false;
            errorMessage = $"an entry of {ListKey} is not a string. Put the entry in quotes.";
        }

        if (!isValid)
            exclusion = exclusion.Union(InterfaceExclusion.Default);
        return isValid;
    }
}
