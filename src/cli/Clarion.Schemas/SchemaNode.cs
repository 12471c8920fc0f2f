using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Schemas.Cel;

namespace Clarion.Schemas;

/// <summary>The JSON type of a field.</summary>
public enum SchemaType
{
    Any,

    /// <summary>An object with named fields.</summary>
    Object,

    /// <summary>An object with arbitrary keys and values of one type.</summary>
    Map,

    Array,
    String,
    Integer,
    Number,
    Boolean,

    /// <summary>An integer or a string, such as a port number or name.</summary>
    IntegerOrString,
}

/// <summary>Describes how a strategic merge patch merges a list.</summary>
/// <param name="Key">The merge key that identifies an item, or null if the list is a set of strings.</param>
public sealed record ListMerge(string? Key);

/// <summary>A logical combination of subschemas: allOf, anyOf, oneOf or not.</summary>
/// <param name="Subschemas">The subschemas. The <c>not</c> keyword has exactly one.</param>
public sealed record SchemaJunction(string Keyword, IReadOnlyList<SchemaNode> Subschemas);

/// <summary>
/// A node of a structural schema, which describes the valid values of a field. It comes either from a CRD (see
/// <see cref="SchemaReader"/>) or from a built-in Kubernetes type.
/// </summary>
public sealed record SchemaNode
{
    public static readonly SchemaNode Unconstrained = new() { Type = SchemaType.Any };

    public required SchemaType Type { get; init; }

    /// <summary>
    /// An OpenAPI format such as date-time or int32, a format from <see cref="StringFormats"/>, or null.
    /// </summary>
    public string? Format { get; init; }

    public IReadOnlyDictionary<string, SchemaNode> Fields { get; init; } = new Dictionary<string, SchemaNode>();

    /// <summary>The schema of an array's items or a map's values.</summary>
    public SchemaNode? Items { get; init; }

    public IReadOnlyList<string> Required { get; init; } = [];

    /// <summary>The allowed values (OpenAPI <c>enum</c>). An empty list allows all values.</summary>
    public IReadOnlyList<string> AllowedValues { get; init; } = [];

    public decimal? Minimum { get; init; }

    public decimal? Maximum { get; init; }

    /// <summary>The minimum number of array items or object properties.</summary>
    public int? MinItems { get; init; }

    /// <summary>The maximum number of array items or object properties.</summary>
    public int? MaxItems { get; init; }

    public int? MinLength { get; init; }

    public int? MaxLength { get; init; }

    public Regex? Pattern { get; init; }

    /// <summary>The pattern as written in the CRD.</summary>
    public string? PatternText { get; init; }

    public IReadOnlyList<SchemaJunction> Junctions { get; init; } = [];

    public JsonNode? Default { get; init; }

    public bool PreservesUnknownFields { get; init; }

    /// <summary>The key fields that identify an item of a list. Empty if the list has no keys.</summary>
    public IReadOnlyList<string> ItemKeys { get; init; } = [];

    /// <summary>Whether the list's items must be unique.</summary>
    public bool IsSet { get; init; }

    public IReadOnlyList<CelRule> Rules { get; init; } = [];

    /// <summary>
    /// Whether the schema describes a built-in Kubernetes type rather than a CRD. In built-in types, an empty string or
    /// list is equivalent to an absent field, and list keys control patching but do not require unique items.
    /// </summary>
    public bool IsBuiltIn { get; init; }

    /// <summary>The type name of a built-in object, for example <c>ServicePort</c>.</summary>
    public string? Name { get; init; }

    /// <summary>
    /// For a built-in list, the field that must be present and unique if the list has more than one item.
    /// </summary>
    public string? ItemNameField { get; init; }

    /// <summary>How a strategic merge patch merges the list, or null if the patch replaces it.</summary>
    public ListMerge? Merge { get; init; }

    /// <summary>The protobuf field number, or 0 if the field is not decoded from protobuf.</summary>
    public int ProtobufFieldNumber { get; init; }

    /// <summary>
    /// For a built-in type, whether 0, false and the empty string are real values rather than an unset field.
    /// </summary>
    public bool PreservesZeroValue { get; init; }

    /// <summary>The OpenAPI name of the type.</summary>
    public string TypeName => Type switch
    {
        SchemaType.Object or SchemaType.Map => "object",
        SchemaType.Array => "array",
        SchemaType.Integer => "integer",
        SchemaType.Number => "number",
        SchemaType.Boolean => "boolean",
        _ => "string",
    };

    /// <summary>Returns the schema of the named field or map entry, or null if the field is unknown.</summary>
    public SchemaNode? FindField(string name) => Type == SchemaType.Map ? Items : Fields.GetValueOrDefault(name);
}
