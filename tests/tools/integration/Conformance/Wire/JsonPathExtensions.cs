using System.Globalization;
using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Conformance.Wire;

/// <summary>Extracts values from JSON as text for assertions.</summary>
internal static class JsonPathExtensions
{
    /// <summary>
    /// Returns the value at a path: the text of a scalar, compact JSON with sorted keys for an object or array, or null
    /// if the path does not exist.
    /// </summary>
    /// <param name="node">The node to start from.</param>
    /// <param name="path">The field names and array indexes to follow.</param>
    public static string? GetText(this JsonNode? node, params ReadOnlySpan<string> path)
    {
        foreach (var step in path)
        {
            node = node switch
            {
                JsonObject fields => fields[step],
                JsonArray items when int.TryParse(step, CultureInfo.InvariantCulture, out var index)
                    && index < items.Count => items[index],
                _ => null,
            };
        }

        return node is JsonValue ? node.ToString() : SortKeys(node)?.ToJsonString();
    }

    private static JsonNode? SortKeys(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(fields.OrderBy(field => field.Key, StringComparer.Ordinal)
            .Select(field => KeyValuePair.Create(field.Key, SortKeys(field.Value)))),
        JsonArray items => new JsonArray([.. items.Select(SortKeys)]),
        _ => node?.DeepClone(),
    };
}
