using System.Text.Json.Nodes;

namespace Clarion.Schemas;

/// <summary>The schema constraint that a value violates.</summary>
public enum ViolationKind
{
    Type,
    Required,
    AllowedValues,
    Minimum,
    Maximum,
    MinItems,
    MaxItems,
    MinLength,
    MaxLength,
    Pattern,
    Format,
    Duplicate,
    Junction,

    /// <summary>A CEL rule or a string format check failed. The detail describes the failure.</summary>
    Rule,

    /// <summary>The CEL rules were skipped because other violations could make their results misleading.</summary>
    RulesSkipped,
}

/// <summary>
/// A schema violation in one field. The caller formats the message, because the embedded API server imitates
/// kube-apiserver while <c>clarion validate</c> uses different wording.
/// </summary>
/// <param name="Path">The field path, for example <c>spec.ports[0].port</c>.</param>
/// <param name="Value">The offending value. For a duplicate, this is the item's identity.</param>
public sealed record SchemaViolation(ViolationKind Kind, string Path, JsonNode? Value, SchemaNode Schema)
{
    /// <summary>The error message of a rule or junction violation.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The Kubernetes cause type of a rule violation.</summary>
    public string Reason { get; init; } = "FieldValueInvalid";
}
