using System.Text.Json.Nodes;

namespace Clarion.Schemas;

/// <summary>
/// Applies the default values of a schema. None of the supported schemas has a nullable field, so null is treated as
/// absent.
/// </summary>
public static class SchemaDefaults
{
    /// <summary>Applies defaults in place. A nested default applies only if its parent object is present.</summary>
    public static void Apply(JsonNode? value, SchemaNode schema)
    {
        switch (value)
        {
            case JsonObject map when schema.Type == SchemaType.Map:
                foreach (var (_, entry) in map)
                    Apply(entry, schema.Items!);
                break;
            case JsonObject fields:
                ApplyToObject(fields, schema);
                break;
            case JsonArray list when schema.Items is { } items:
                foreach (var item in list)
                    Apply(item, items);
                break;
        }
    }

    private static void ApplyToObject(JsonObject fields, SchemaNode schema)
    {
        foreach (var (name, node) in schema.Fields)
        {
            if (fields[name] is null && fields.ContainsKey(name))
                fields.Remove(name);
            if (node.Default is { } defaultValue && !fields.ContainsKey(name))
                fields[name] = defaultValue.DeepClone();
            Apply(fields[name], node);
        }
    }
}
