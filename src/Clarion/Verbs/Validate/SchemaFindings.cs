using System.Text.Json.Nodes;
using Clarion.Model.Refusals;
using Clarion.Schemas;

namespace Clarion.Verbs.Validate;

/// <summary>
/// Compares an object with the schema of its kind, as the API server does, and says what is wrong and what would be
/// right.
/// </summary>
internal static class SchemaFindings
{
    /// <summary>What there is to say about an object; nothing when it is well.</summary>
    public static IEnumerable<Finding> Of(SourceObject target, SchemaNode schema)
    {
        // On a copy: what is unknown goes and defaults come, and a file keeps what it says.
        var value = target.Json.DeepClone();
        List<Finding> findings = [];
        SchemaPruner.Prune(value, schema, "", (path, name, place) => findings.Add(
            target.Warned(FieldPath.Field(path, name), RefusalReason.Malformed, Unknown(name, place))));
        SchemaDefaults.Fill(value, schema);
        return findings.Concat(
            from violation in SchemaChecker.Check(value, null, schema)
            // A status is the roles' own, and dropped where an object is applied.
            where violation.Kind != ViolationKind.Unchecked && violation.Path.Split('.')[0] != "status"
            select target.Refused(violation.Path, ReasonOf(violation), Words(violation)) with
            {
                IsOfRule = violation.Kind == ViolationKind.Rule,
            });
    }

    private static RefusalReason ReasonOf(SchemaViolation violation) => violation.Kind switch
    {
        ViolationKind.Type => RefusalReason.Malformed,
        ViolationKind.Required => RefusalReason.Required,
        ViolationKind.Duplicate => RefusalReason.Duplicate,
        _ => RefusalReason.OutOfRange,
    };

    private static string Words(SchemaViolation violation)
    {
        var (value, schema) = (violation.Value, violation.Schema);
        var count = value is JsonArray list ? list.Count : (value as JsonObject)?.Count;
        return violation.Kind switch
        {
            ViolationKind.Type when value is null => "the item is empty; add a value, or remove the dash",
            ViolationKind.Type => $"'{value}' is not a {TypeOf(schema)}",
            ViolationKind.Required => $"'{violation.Path.Split('.')[^1]}' is missing; add it",
            ViolationKind.Duplicate => $"'{value}' is listed twice; remove one",
            ViolationKind.Minimum => $"'{value}' is too small; use {schema.Minimum} or more",
            ViolationKind.Maximum => $"'{value}' is too large; use {schema.Maximum} or less",
            ViolationKind.ItemsMin => $"there are {count} items; at least {schema.ItemsMin} required",
            ViolationKind.ItemsMax => $"there are {count} items; at most {schema.ItemsMax} allowed",
            ViolationKind.LengthMin => $"'{value}' is shorter than {schema.LengthMin} characters",
            ViolationKind.LengthMax => $"the text is longer than {schema.LengthMax} characters",
            ViolationKind.Values => $"'{value}' is not one of {string.Join(", ", schema.Values)}",
            ViolationKind.Pattern => $"'{value}' does not match {schema.PatternText}",
            ViolationKind.Format => $"'{value}' does not have the format {schema.Format}",
            _ => value is JsonValue ? $"'{value}' {violation.Detail}" : violation.Detail,
        };
    }

    private static string Unknown(string name, SchemaNode place)
    {
        var near = place.Fields.Keys.FirstOrDefault(
            known => string.Equals(known, name, StringComparison.OrdinalIgnoreCase));
        var remedy = near is null
            ? $"the fields are {string.Join(", ", place.Fields.Keys)}" : $"did you mean '{near}'?";
        return $"unknown field '{name}', which has no effect; {remedy}";
    }

    private static string TypeOf(SchemaNode schema) => schema.TypeName switch
    {
        "object" => "mapping",
        "array" => "list: write each item on its own line, starting with '- '",
        "string" => "string: put it in quotes",
        "boolean" => "boolean: write true or false, without quotes",
        _ => "whole number: write it without quotes",
    };
}
