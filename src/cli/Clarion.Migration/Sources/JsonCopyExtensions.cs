using System.Text.Json.Nodes;

namespace Clarion.Migration.Sources;

internal static class JsonCopyExtensions
{
    /// <summary>Returns a new object with copies of those of the given fields that are set.</summary>
    public static JsonObject CopyFields(this JsonObject source, params IReadOnlyList<string> names)
    {
        var copy = new JsonObject();
        foreach (var name in names)
            copy.SetCopy(name, source[name]);
        return copy;
    }

    /// <summary>Sets a field to a copy of a value, unless the value is null or an empty string.</summary>
    public static void SetCopy(this JsonObject target, string name, JsonNode? value)
    {
        if (value is not null && value.ToString().Length > 0)
            target[name] = value.DeepClone();
    }

    /// <summary>Sets a field to a list with a copy of one label selector, unless the selector is empty.</summary>
    public static void SetSelector(this JsonObject target, string name, JsonNode? selector)
    {
        if (selector is not (null or JsonObject { Count: 0 }))
            target[name] = new JsonArray(selector.DeepClone());
    }
}
