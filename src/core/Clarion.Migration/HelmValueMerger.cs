using System.Text.Json.Nodes;

namespace Clarion.Migration;

/// <summary>Combines the Helm values that the migrated objects need into one values file.</summary>
public static class HelmValueMerger
{
    /// <summary>The lists whose items are independent of each other, so that several objects can add to them.</summary>
    private static readonly string[] AdditiveLists = ["ingress.authServices", "ingress.hostOwners"];

    /// <summary>
    /// Returns the merged values. If two objects need different values, the first value stays, and the conflict is
    /// added to the report of the second object.
    /// </summary>
    public static JsonObject Merge(IEnumerable<ObjectReport> reports)
    {
        var values = new JsonObject();
        foreach (var report in reports)
        {
            foreach (var (path, value) in report.HelmValues)
            {
                var nested = Enumerable.Reverse(path.Split('.'))
                    .Aggregate(value.DeepClone(), (inner, key) => new JsonObject { [key] = inner });
                MergeInto(values, nested.AsObject(), "", report);
            }
        }

        return values;
    }

    private static void MergeInto(JsonObject target, JsonObject source, string prefix, ObjectReport report)
    {
        foreach (var (key, value) in source)
        {
            var path = prefix + key;
            switch (target[key])
            {
                case null:
                    target[key] = value?.DeepClone();
                    break;
                case JsonObject existing when value is JsonObject mapping:
                    MergeInto(existing, mapping, $"{path}.", report);
                    break;
                case JsonArray existing when value is JsonArray items && AdditiveLists.Contains(path):
                    foreach (var item in items.Where(item => !existing.Any(old => JsonNode.DeepEquals(old, item))))
                        existing.Add(item?.DeepClone());
                    break;
                case { } existing when !JsonNode.DeepEquals(existing, value):
                    report.Lose("",
                        $"The Helm value {path} must be {value?.ToJsonString()}, but the values file has "
                            + $"{existing.ToJsonString()} for another object.",
                        "Choose one value, or run the command once for each cluster.", LossImpact.Invalid);
                    break;
            }
        }
    }
}
