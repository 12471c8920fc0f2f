using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Patching;

/// <summary>
/// Applies a JSON Merge Patch (RFC 7386). Fields in the patch are replaced, <c>null</c> removes a field, and all other
/// fields are kept.
/// </summary>
internal static class MergePatch
{
    /// <summary>Returns a patched copy of the object.</summary>
    public static ApiOutcome<JsonObject> Apply(JsonObject target, JsonNode? patch)
    {
        if (patch is not JsonObject changes)
            return ApiFailure.BadRequest("error decoding patch: json: cannot unmarshal "
                + $"{GetJsonTypeName(patch)} into Go value of type map[string]interface {{}}");
        var patched = target.DeepClone().AsObject();
        Merge(patched, changes);
        return patched;
    }

    /// <summary>Returns the name that Go's JSON decoder uses for the type of a value in error messages.</summary>
    internal static string GetJsonTypeName(JsonNode? value) => value?.GetValueKind() switch
    {
        JsonValueKind.Object => "object",
        JsonValueKind.Array => "array",
        JsonValueKind.String => "string",
        JsonValueKind.Number => "number",
        JsonValueKind.True or JsonValueKind.False => "bool",
        _ => "null",
    };

    // Implements MergePatch(Target, Patch) from RFC 7386, section 2.
    private static void Merge(JsonObject target, JsonObject patch)
    {
        target.RemoveAll([.. patch.Where(field => field.Value is null).Select(field => field.Key)]);
        foreach (var (name, value) in patch)
        {
            if (value is JsonObject changes)
                Merge(target.GetOrAddObject(name), changes);
            else if (value is not null)
                target[name] = value.DeepClone();
        }
    }
}
