using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>A scalar value in an object, with its path. The items of a list of scalars have the list's path.</summary>
internal sealed record FlatField(string Path, string Value)
{
    /// <summary>The endings of the fields in which deployment tools and ConfigMaps embed YAML as text.</summary>
    private static readonly string[] YamlFields = [".values", ".valuesContent", ".patch", ".yaml", ".yml"];

    /// <summary>Returns all values of an object, including those in embedded YAML.</summary>
    public static List<FlatField> FindAll(MigrationContext context, InputObject item) =>
    [
        .. item.Json.Where(field => field.Key is not ("metadata" or "status"))
            .SelectMany(field => Flatten(field.Value, field.Key))
            .SelectMany(setting => setting.Expand(context)),
    ];

    public bool PathEndsWith(string suffix) => Path.EndsWith(suffix, StringComparison.Ordinal);

    private static IEnumerable<FlatField> Flatten(JsonNode? node, string path) => node switch
    {
        JsonObject mapping => mapping.SelectMany(field => Flatten(field.Value, $"{path}.{field.Key}")),
        JsonArray list => list.SelectMany(
            (item, index) => Flatten(item, item is JsonValue ? path : FieldPath.AppendIndex(path, index))),
        JsonValue when node.ToString() is { Length: > 0 } text => [new FlatField(path, text)],
        _ => [],
    };

    private IEnumerable<FlatField> Expand(MigrationContext context) =>
        YamlFields.Any(PathEndsWith) && context.Input.ParseYaml(Value).Root is { } root ? Flatten(root, Path) : [this];
}
