using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Patching;

/// <summary>
/// Applies a JSON Patch (RFC 6902) atomically. Like the library that kube-apiserver uses, it deviates from the RFC in
/// two ways: <c>replace</c> adds a missing field, and a negative index counts from the end of an array.
/// </summary>
internal sealed class JsonPatch
{
    /// <summary>The maximum number of operations in a patch, as in kube-apiserver.</summary>
    public const int MaxOperations = 10000;

    // Like kube-apiserver, limit the copied bytes, because repeated copy operations grow a document exponentially.
    private const int MaxCopiedBytes = ApiServerLimits.MaxBodyBytes;

    private JsonNode? root;
    private int copiedBytes;

    private JsonPatch(JsonNode root) => this.root = root;

    /// <summary>Returns a patched copy of the object.</summary>
    public static ApiOutcome<JsonObject> Apply(JsonObject target, JsonNode? patch)
    {
        if (patch is not JsonArray operations)
            return ApiFailure.BadRequest("error decoding patch: json: cannot unmarshal "
                + $"{MergePatch.GetJsonTypeName(patch)} into Go value of type []handlers.jsonPatchOp");
        if (operations.Count > MaxOperations)
            return new ApiFailure(413, "RequestEntityTooLarge", "Request entity too large: The allowed maximum "
                + $"operations in a JSON patch is {MaxOperations}, got {operations.Count}", new FailureDetails());
        var document = new JsonPatch(target.DeepClone());
        return operations.All(operation => operation is JsonObject step && document.TryApplyOperation(step))
            && document.root is JsonObject patched ? patched : ApiFailure.PatchNotApplicable;
    }

    private bool TryApplyOperation(JsonObject operation) => ParsePointer(operation["path"].AsString()) is { } path
        && operation["op"].AsString() switch
        {
            "add" => operation.ContainsKey("value") && TryAdd(path, operation["value"]?.DeepClone()),
            "remove" => TryRemove(path, out _),
            "replace" => operation.ContainsKey("value") && TryReplace(path, operation["value"]?.DeepClone()),
            "move" => ParsePointer(operation["from"].AsString()) is { } from
                && TryRemove(from, out var moved) && TryAdd(path, moved),
            "copy" => ParsePointer(operation["from"].AsString()) is { } from && TryCopy(from, path),
            // The library that kube-apiserver uses treats a missing value as null.
            "test" => TryFind(path, out var actualValue)
                ? JsonNode.DeepEquals(actualValue, operation["value"])
                : operation["value"] is null,
            _ => false,
        };

    // Splits a JSON Pointer (RFC 6901) into tokens. The empty pointer has no tokens and refers to the whole document.
    private static string[]? ParsePointer(string? text) => text switch
    {
        "" => [],
        ['/', .. var pointer] => [.. pointer.Split('/').Select(token => token
            .Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal))],
        _ => null,
    };

    private bool TryFind(ReadOnlySpan<string> path, out JsonNode? value)
    {
        value = root;
        foreach (var token in path)
        {
            if (value is JsonArray list && ParseIndex(token, list.Count) is var index and >= 0)
                value = list[index];
            else if (value is not JsonObject fields || !fields.TryGetPropertyValue(token, out value))
                return false;
        }

        return true;
    }

    private JsonNode? FindParent(string[] path) =>
        path.Length > 0 && TryFind(path.AsSpan(..^1), out var parent) ? parent : null;

    private bool TryCopy(string[] from, string[] path)
    {
        if (!TryFind(from, out var value) || JsonText.IsTooDeep(value))
            return false;
        copiedBytes += value is null ? 0 : JsonText.ToUtf8(value).Length;
        return copiedBytes <= MaxCopiedBytes && TryAdd(path, value?.DeepClone());
    }

    private bool TryAdd(string[] path, JsonNode? value)
    {
        var parent = FindParent(path);
        if (path.Length == 0)
            root = value;
        else if (parent is JsonObject fields)
            fields[path[^1]] = value;
        else if (parent is JsonArray list
            && (path[^1] == "-" ? list.Count : ParseIndex(path[^1], list.Count + 1)) is var index and >= 0)
            list.Insert(index, value);
        else
            return false;
        return true;
    }

    private bool TryReplace(string[] path, JsonNode? value)
    {
        if (FindParent(path) is not JsonArray list)
            return TryAdd(path, value);
        var index = ParseIndex(path[^1], list.Count);
        if (index >= 0)
            list[index] = value;
        return index >= 0;
    }

    private bool TryRemove(string[] path, out JsonNode? removed)
    {
        removed = null;
        if (path.Length == 0 || !TryFind(path, out removed))
            return false;
        if (FindParent(path) is JsonArray list)
            list.RemoveAt(ParseIndex(path[^1], list.Count));
        else
            FindParent(path)!.AsObject().Remove(path[^1]);
        return true;
    }

    /// <summary>
    /// Parses an index into an array of the given length. Returns a negative number if the index is invalid or out of
    /// range.
    /// </summary>
    private static int ParseIndex(string token, int count)
    {
        if (!int.TryParse(token, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var index))
            return -1;
        if (index < 0)
            index += count;
        return index < count ? index : -1;
    }
}
