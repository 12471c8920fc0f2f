using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Client;

/// <summary>
/// Deserializes one object of a list or watch and tolerates malformed fields. A field of the wrong type is dropped, and
/// the first such field is recorded in the object's metadata. The rest of the object, such as its addresses, stays
/// usable.
/// </summary>
internal static partial class ObjectReader
{
    /// <summary>
    /// The number of errors to tolerate before dropping larger subtrees (see <see cref="GetMaxDepth"/>). This limits
    /// the work, because each error requires another deserialization.
    /// </summary>
    private const int ErrorsPerDepth = 8;

    /// <param name="reader">A reader at the start of the object. It is left at the end of the object.</param>
    /// <returns>The object, or null if no part of it can be deserialized.</returns>
    /// <exception cref="JsonException">The input is not valid JSON.</exception>
    public static T? Read<T>(ref Utf8JsonReader reader, ObjectKind<T> kind)
        where T : class, IObject
    {
        var readerAtStart = reader;
        try
        {
            return JsonSerializer.Deserialize(ref reader, kind.Json);
        }
        catch (JsonException)
        {
            reader = readerAtStart;
            return Read(JsonNode.Parse(ref reader), kind);
        }
    }

    /// <param name="content">The object's JSON. Malformed fields are removed from it.</param>
    /// <returns>The object, or null if no part of it can be deserialized.</returns>
    public static T? Read<T>(JsonNode? content, ObjectKind<T> kind)
        where T : class, IObject
    {
        string? firstInvalidField = null;
        for (var errorCount = 0; ; errorCount++)
        {
            try
            {
                var result = content.Deserialize(kind.Json);
                if (result is not null && firstInvalidField is not null)
                    result.Metadata.Unreadable = firstInvalidField;
                return result;
            }
            catch (JsonException exception)
            {
                firstInvalidField ??= exception.Path!.TrimStart('$', '.');
                if (!TryRemove(content!, exception.Path, GetMaxDepth(errorCount)))
                    return null;
            }
        }
    }

    private static int GetMaxDepth(int errorCount) => (errorCount / ErrorsPerDepth) switch
    {
        0 => int.MaxValue,
        1 => 2,
        _ => 1,
    };

    /// <summary>Removes the node at a JSON path, or its closest existing ancestor within the depth limit.</summary>
    private static bool TryRemove(JsonNode content, string? path, int maxDepth)
    {
        var target = content;
        foreach (var segment in PathSegmentRegex().Matches(path ?? "").Take(maxDepth))
        {
            if (FindChild(target, segment.Groups) is not { } child)
                break;
            target = child;
        }

        return target.Parent switch
        {
            JsonObject parent => parent.Remove(target.GetPropertyName()),
            JsonArray parent => parent.Remove(target),
            _ => false,
        };
    }

    private static JsonNode? FindChild(JsonNode node, GroupCollection segment) => node switch
    {
        JsonObject fields when segment["name"].Success => fields[segment["name"].Value],
        JsonArray items when int.TryParse(segment["index"].Value, out var index) && index < items.Count => items[index],
        _ => null,
    };

    /// <summary>
    /// Matches one segment of <see cref="JsonException.Path"/>: <c>.name</c>, <c>['a.name']</c> or <c>[0]</c>.
    /// </summary>
    [GeneratedRegex(@"\.(?<name>[^.\[]+)|\['(?<name>.*?)'\]|\[(?<index>\d+)\]")]
    private static partial Regex PathSegmentRegex();
}
