using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Patching;

/// <summary>
/// Applies a Kubernetes strategic merge patch. It works like RFC 7386, except that the schema can specify that a list
/// of objects is merged by a merge key, or that a list of strings is merged as a set. The directives <c>$patch</c>,
/// <c>$retainKeys</c>, <c>$deleteFromPrimitiveList</c> and <c>$setElementOrder</c> are supported. Only built-in
/// resources accept this patch type. Custom resources return 415.
/// </summary>
/// <param name="rootPatch">The complete patch, for error messages.</param>
internal sealed class StrategicMergePatch(JsonObject rootPatch)
{
    /// <summary>
    /// The directive that specifies whether to <c>replace</c>, <c>delete</c> or <c>merge</c> the enclosing object.
    /// </summary>
    internal const string PatchDirective = "$patch";

    // Lists the fields to keep. All other fields of the object are removed.
    private const string RetainKeys = "$retainKeys";

    // The prefix of "$deleteFromPrimitiveList/FIELD", which lists the strings to remove from FIELD.
    private const string DeleteFromPrimitiveList = "$deleteFromPrimitiveList/";

    // The prefix of "$setElementOrder/FIELD", which lists the merge keys of FIELD's items in the desired order.
    private const string SetElementOrder = "$setElementOrder/";

    /// <summary>
    /// The first error in the patch, or <c>null</c>. If it is set, the merge result must be discarded.
    /// </summary>
    public ApiFailure? Failure { get; private set; }

    /// <summary>Merges a patch into an object. The target may be modified and must not have a parent node.</summary>
    public JsonObject MergeObject(JsonObject target, JsonObject patch, SchemaNode schema)
    {
        switch (patch.ContainsKey(PatchDirective) ? patch[PatchDirective].AsString() : "merge")
        {
            case "replace":
                return RemoveDirectives(patch);
            case "delete":
                return [];
            case not "merge":
                FailUnknownDirective(patch);
                return target;
        }

        if (patch.GetArray(RetainKeys) is { } retained)
            target.RemoveAll([.. target.Select(field => field.Key).Except(retained.EnumerateStrings())]);
        foreach (var (name, value) in patch)
        {
            if (!name.StartsWith('$'))
                MergeField(target, name, value, patch, GetFieldSchema(schema, name));
        }

        ApplyStandaloneDirectives(target, patch, schema);
        return target;
    }

    /// <summary>Returns a patched copy of an object of a built-in resource.</summary>
    public static ApiOutcome<JsonObject> Apply(ServedKind kind, JsonObject target, JsonNode? patch)
    {
        if (patch is not JsonObject changes)
            return ApiFailure.BadRequest(
                $"json: cannot unmarshal {MergePatch.GetJsonTypeName(patch)} into Go value of type "
                    + "map[string]interface {}");
        var merge = new StrategicMergePatch(changes);
        var patched = merge.MergeObject(target.DeepClone().AsObject(), changes, CoreSchemas.Get(kind));
        return merge.Failure is { } failure ? failure : patched;
    }

    private static SchemaNode GetFieldSchema(SchemaNode schema, string name) =>
        (schema.Type == SchemaType.Map ? schema.Items : schema.Fields.GetValueOrDefault(name))
            ?? SchemaNode.Unconstrained;

    private void MergeField(JsonObject target, string name, JsonNode? value, JsonObject patch, SchemaNode node)
    {
        var existing = target[name];
        target.Remove(name);
        switch (value)
        {
            case null:
                break;
            case JsonObject when node.Type == SchemaType.Array:
                Failure ??= ApiFailure.InvalidPatch(FormatAsGoValue(rootPatch), "cannot restore slice from map");
                break;
            case JsonObject changes:
                target[name] = MergeObject(existing as JsonObject ?? [], changes, node);
                break;
            case JsonArray list when node.Merge is { } merge:
                var existingItems = existing as JsonArray ?? [];
                var order = patch.GetArray(SetElementOrder + name);
                target[name] = merge.Key is { } key
                    ? new ListMerger(this, node.Items!, key).Merge(existingItems, list, order)
                    : MergeSet(existingItems, list, patch.GetArray(DeleteFromPrimitiveList + name), order);
                break;
            default:
                target[name] = value.DeepClone();
                break;
        }
    }

    /// <summary>Applies the list directives for lists that the patch does not otherwise contain.</summary>
    private static void ApplyStandaloneDirectives(JsonObject target, JsonObject patch, SchemaNode schema)
    {
        foreach (var (directive, value) in patch)
        {
            var isDelete = directive.StartsWith(DeleteFromPrimitiveList, StringComparison.Ordinal);
            if (!isDelete && !directive.StartsWith(SetElementOrder, StringComparison.Ordinal))
                continue;
            var name = directive[(directive.IndexOf('/', StringComparison.Ordinal) + 1)..];
            if (patch.ContainsKey(name) || target.GetArray(name) is not { } existing || value is not JsonArray list)
                continue;
            target.Remove(name);
            var key = GetFieldSchema(schema, name).Merge?.Key;
            if (isDelete)
                target[name] = MergeSet(existing, [], deleted: list, order: null);
            else if (key is null)
                target[name] = MergeSet(existing, [], deleted: null, order: list);
            else
                target[name] = ListMerger.ApplyOrder(existing, [], list, key);
        }
    }

    /// <summary>Returns a copy of a patch object without its directives.</summary>
    internal static JsonObject RemoveDirectives(JsonObject patch)
    {
        var copy = new JsonObject();
        foreach (var (name, value) in patch)
        {
            if (!name.StartsWith('$'))
                copy[name] = value is JsonObject inner ? RemoveDirectives(inner) : value?.DeepClone();
        }

        return copy;
    }

    /// <summary>Formats JSON as Go prints a map, for example <c>map[name:z port:80]</c>.</summary>
    internal static string FormatAsGoValue(JsonNode? value) => value switch
    {
        null => "<nil>",
        JsonObject map => $"map[{string.Join(' ', map.OrderBy(field => field.Key, StringComparer.Ordinal)
            .Select(field => $"{field.Key}:{FormatAsGoValue(field.Value)}"))}]",
        JsonArray list => $"[{string.Join(' ', list.Select(FormatAsGoValue))}]",
        _ => value.AsString() ?? value.ToJsonString(),
    };

    // Merges a list of strings, such as finalizers, as a set. New values come first.
    private static JsonArray MergeSet(JsonArray existing, JsonArray patch, JsonArray? deleted, JsonArray? order)
    {
        var deletedValues = deleted.EnumerateStrings().ToHashSet(StringComparer.Ordinal);
        var desiredOrder = order.EnumerateStrings().ToList();
        var merged = patch.EnumerateStrings().Except(existing.EnumerateStrings()).Concat(existing.EnumerateStrings())
            .Distinct(StringComparer.Ordinal)
            .Where(text => !deletedValues.Contains(text));
        // Values that the order does not list go last. The sort is stable, so they keep their relative order.
        return merged
            .OrderBy(text => desiredOrder.IndexOf(text) is var index && index < 0 ? desiredOrder.Count : index)
            .ToJson();
    }

    internal void FailUnknownDirective(JsonObject patch) =>
        Fail($"unknown patch type: {patch[PatchDirective]} in map: {FormatAsGoValue(patch)}");

    internal void Fail(string message) => Failure ??= new ApiFailure(500, "", message, new FailureDetails());
}
