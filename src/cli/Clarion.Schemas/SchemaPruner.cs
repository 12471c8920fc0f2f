using System.Text.Json.Nodes;

namespace Clarion.Schemas;

/// <summary>Removes the fields of an object that its schema does not define.</summary>
public static class SchemaPruner
{
    /// <summary>Prunes unknown fields in place.</summary>
    /// <param name="value">The object, or a value nested in it.</param>
    /// <param name="onPruned">
    /// Called for each pruned field with the parent's path, the field name and the parent's schema.
    /// </param>
    public static void Prune(
        JsonNode? value, SchemaNode schema, string path, Action<string, string, SchemaNode> onPruned)
    {
        switch (value)
        {
            case JsonObject fields:
                PruneObject(fields, schema, path, onPruned);
                break;
            case JsonArray list when schema.Items is { } items:
                for (var i = 0; i < list.Count; i++)
                    Prune(list[i], items, FieldPath.AppendIndex(path, i), onPruned);
                break;
        }
    }

    private static void PruneObject(
        JsonObject fields, SchemaNode schema, string path, Action<string, string, SchemaNode> onPruned)
    {
        List<string> unknownFields = [];
        foreach (var (name, field) in fields)
        {
            if (schema.FindField(name) is { } node)
            {
                // The schema does not govern the root's metadata, apiVersion and kind.
                if (path.Length > 0 || name is not ("metadata" or "apiVersion" or "kind"))
                    Prune(field, node, FieldPath.AppendField(path, name), onPruned);
            }
            else if (!schema.PreservesUnknownFields)
            {
                unknownFields.Add(name);
                onPruned(path, name, schema);
            }
        }

        fields.RemoveAll(unknownFields);
    }
}
