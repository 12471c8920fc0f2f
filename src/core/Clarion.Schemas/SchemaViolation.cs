using System.Text.Json.Nodes;

namespace Clarion.Schemas;

/// <summary>What of a schema a value does not keep to.</summary>
public enum ViolationKind
{
    Type,
    Required,
    Values,
    Minimum,
    Maximum,
    ItemsMin,
    ItemsMax,
    LengthMin,
    LengthMax,
    Pattern,
    Format,
    Duplicate,
    Junction,

    /// <summary>A condition in CEL, or the form of a text; the detail says which.</summary>
    Rule,

    /// <summary>Conditions were not looked at, because what is wrong already could mislead them.</summary>
    Unchecked,
}

/// <summary>
/// One thing that is wrong with one field. How that is said is for whoever says it: kube-apiserver has its words, and
/// <c>clarion validate</c> others.
/// </summary>
/// <param name="Path">The field, for example <c>spec.ports[0].port</c>.</param>
/// <param name="Value">What stands there; of a duplicate: what identifies it.</param>
public sealed record SchemaViolation(ViolationKind Kind, string Path, JsonNode? Value, SchemaNode Schema)
{
    /// <summary>Of rules and junctions: the sentence that goes with it.</summary>
    public string Detail { get; init; } = "";

    /// <summary>Kubernetes' word for a broken rule.</summary>
    public string Reason { get; init; } = "FieldValueInvalid";
}
