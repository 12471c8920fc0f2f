using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Patching;

/// <summary>
/// Merges a list of objects by their merge key for a strategic merge patch. As in kube-apiserver, new items come before
/// existing items unless the patch contains <c>$setElementOrder</c>.
/// </summary>
/// <param name="key">The merge key, which is the field that identifies an item.</param>
internal sealed class ListMerger(StrategicMergePatch strategicMerge, SchemaNode itemSchema, string key)
{
    public JsonArray Merge(JsonArray existing, JsonArray patch, JsonArray? order)
    {
        var result = existing.EnumerateObjects().Select(item => item.DeepClone().AsObject()).ToList();
        var replacesList = patch.EnumerateObjects()
            .Any(item => item[StrategicMergePatch.PatchDirective].AsString() == "replace" && !item.ContainsKey(key));
        if (replacesList)
        {
            var items = patch.EnumerateObjects().Where(item => !item.ContainsKey(StrategicMergePatch.PatchDirective));
            return new JsonArray([.. items.Select(StrategicMergePatch.RemoveDirectives)]);
        }
        List<JsonObject> added = [];
        foreach (var item in patch)
        {
            if (item is JsonObject changes && changes[key] is { } keyValue)
                MergeItem(result, added, changes, keyValue);
            else
                strategicMerge.Fail(
                    $"map: {StrategicMergePatch.FormatAsGoValue(item)} does not contain declared merge key: {key}");
        }

        return ApplyOrder([.. added, .. result], [.. added], order, key);
    }

    /// <summary>
    /// Sorts items as specified by <c>$setElementOrder</c>. Items that the directive does not list keep their relative
    /// positions.
    /// </summary>
    public static JsonArray ApplyOrder(IEnumerable<JsonNode?> items, JsonObject[] added, JsonArray? order, string key)
    {
        var list = items.OfType<JsonObject>().ToList();
        if (order is null)
            return ToJsonArray(list);
        var orderedKeys = order.EnumerateObjects().Select(item => FieldFailureList.FormatValue(item[key])).ToList();
        var orderedItems = list.Where(item => orderedKeys.Contains(FieldFailureList.FormatValue(item[key])))
            .OrderBy(item => orderedKeys.IndexOf(FieldFailureList.FormatValue(item[key]))).ToList();
        var unlistedItems = list.Except(orderedItems).ToList();

        // An unlisted item was added by another client. Keep each such item after its original predecessor.
        var originalOrder = list.Except(added).ToList();
        foreach (var unlisted in unlistedItems)
        {
            var index = originalOrder.IndexOf(unlisted);
            var predecessor = originalOrder.Take(index).Reverse().FirstOrDefault(orderedItems.Contains);
            orderedItems.Insert(predecessor is null ? CountLeadingUnlistedItems(orderedItems, unlistedItems, unlisted)
                : orderedItems.IndexOf(predecessor) + 1, unlisted);
        }

        return ToJsonArray(orderedItems);
    }

    private static int CountLeadingUnlistedItems(
        List<JsonObject> orderedItems, List<JsonObject> unlistedItems, JsonObject unlisted) =>
        orderedItems.TakeWhile(item =>
            unlistedItems.IndexOf(item) is var index && index >= 0 && index < unlistedItems.IndexOf(unlisted)).Count();

    private static JsonArray ToJsonArray(IEnumerable<JsonObject> list) =>
        new JsonArray([.. list.Select(item => item.Parent is null ? item : item.DeepClone())]);

    private void MergeItem(List<JsonObject> result, List<JsonObject> added, JsonObject changes, JsonNode keyValue)
    {
        var index = result.FindIndex(item => JsonNode.DeepEquals(item[key], keyValue));
        switch (changes[StrategicMergePatch.PatchDirective].AsString())
        {
            case "delete":
                result.RemoveAll(item => JsonNode.DeepEquals(item[key], keyValue));
                break;
            case not null and not ("merge" or "replace"):
                strategicMerge.FailUnknownDirective(changes);
                break;
            default:
                var merged = strategicMerge.MergeObject(index < 0 ? [] : result[index], changes, itemSchema);
                if (index < 0)
                    added.Add(merged);
                else
                    result[index] = merged;
                break;
        }
    }
}
