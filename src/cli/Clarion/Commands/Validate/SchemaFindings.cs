using System.Text.Json.Nodes;
using Clarion.Model.Validation;
using Clarion.Schemas;
using Clarion.Translation.Views;

namespace Clarion.Commands.Validate;

/// <summary>
/// Validates an object against its CRD schema as the API server does, and describes each violation with its fix.
/// </summary>
internal static class SchemaFindings
{
    /// <summary>The fields whose content can be a credential, also if it has the wrong structure.</summary>
    private static readonly string[] CredentialFields =
    [
        "password", "passwordSecret", "inline", "body", "headers", "queryParams", "requestHeaderModifier",
        "responseHeaderModifier", "annotations", "options",
    ];

    /// <summary>Returns an error for each schema violation and a warning for each unknown field.</summary>
    public static IEnumerable<ManifestDiagnostic> Validate(ManifestObject manifest, SchemaNode schema)
    {
        // Pruning and defaulting modify the object, so work on a copy.
        var value = manifest.Json.DeepClone();
        List<ManifestDiagnostic> findings = [];
        SchemaPruner.Prune(value, schema, "", (path, name, parentSchema) => findings.Add(
            manifest.CreateWarning(FieldPath.AppendField(path, name), ValidationReason.Malformed,
                $"unknown field \"{name}\" has no effect", SuggestField(name, parentSchema))));
        SchemaDefaults.Apply(value, schema);
        return findings.Concat(
            from violation in SchemaValidator.Validate(value, null, schema)
            // Ignore the status: the components write it, and the API server drops it when an object is applied.
            where violation.Kind != ViolationKind.RulesSkipped && violation.Path.Split('.')[0] != "status"
            let text = Describe(violation)
            select manifest.CreateError(violation.Path, GetReason(violation), text.Detail, text.Fix) with
            {
                IsFromCelRule = violation.Kind == ViolationKind.Rule,
            });
    }

    private static ValidationReason GetReason(SchemaViolation violation) => violation.Kind switch
    {
        ViolationKind.Type => ValidationReason.Malformed,
        ViolationKind.Required => ValidationReason.Required,
        ViolationKind.Duplicate => ValidationReason.Duplicate,
        _ => ValidationReason.OutOfRange,
    };

    /// <returns>The detail, and the fix or null if the catalog's remedy fits.</returns>
    private static (string Detail, string? Fix) Describe(SchemaViolation violation)
    {
        var value = violation.Value;
        var quoted = Quote(violation);
        var schema = violation.Schema;
        var count = value is JsonArray list ? list.Count : (value as JsonObject)?.Count;
        return violation.Kind switch
        {
            ViolationKind.Type when value is null => ("the list item is empty", "Add a value or remove the item."),
            ViolationKind.Type => DescribeWrongType(quoted, schema),
            ViolationKind.Required => ($"required field \"{violation.Path.Split('.')[^1]}\" is missing", null),
            ViolationKind.Duplicate => ($"{quoted} is listed twice", "Remove the duplicate."),
            ViolationKind.Minimum => ($"{quoted} is too small", $"Use {schema.Minimum} or more."),
            ViolationKind.Maximum => ($"{quoted} is too large", $"Use {schema.Maximum} or less."),
            ViolationKind.MinItems => ($"there are {count} items", $"Use at least {schema.MinItems}."),
            ViolationKind.MaxItems => ($"there are {count} items", $"Use at most {schema.MaxItems}."),
            ViolationKind.MinLength => ($"{quoted} is shorter than {schema.MinLength} characters", null),
            ViolationKind.MaxLength => ($"the value is longer than {schema.MaxLength} characters", null),
            ViolationKind.AllowedValues =>
                ($"{quoted} is not one of {string.Join(", ", schema.AllowedValues)}", null),
            ViolationKind.Pattern => ($"{quoted} does not match {schema.PatternText}", null),
            ViolationKind.Format => ($"{quoted} does not have the format {schema.Format}", null),
            _ => (value is JsonValue ? $"{quoted} {violation.Detail}" : violation.Detail, null),
        };
    }

    /// <summary>Quotes the offending value, unless it can be or contain a credential.</summary>
    private static string Quote(SchemaViolation violation)
    {
        // The value of a duplicate is only its name.
        if (violation.Kind == ViolationKind.Duplicate)
            return $"\"{violation.Value}\"";
        var fields = violation.Path.Split('.', '[');
        if (violation.Value is not JsonValue value || fields.Intersect(CredentialFields).Any())
            return "the value";
        return fields.Intersect(PolicyRedactor.UrlFields).Any()
            ? UserText.QuoteUrl(value.ToString())
            : $"\"{value}\"";
    }

    private static string SuggestField(string name, SchemaNode parentSchema)
    {
        var suggestion = parentSchema.Fields.Keys.FirstOrDefault(
            field => string.Equals(field, name, StringComparison.OrdinalIgnoreCase));
        return suggestion is null
            ? $"Use one of {string.Join(", ", parentSchema.Fields.Keys)}."
            : $"Did you mean \"{suggestion}\"?";
    }

    private static (string Detail, string Fix) DescribeWrongType(string quoted, SchemaNode schema)
    {
        var (expected, fix) = schema.TypeName switch
        {
            "object" => ("a mapping", "Write each field on its own line, as \"name: value\"."),
            "array" => ("a list", "Write each item on its own line, starting with \"- \"."),
            "string" => ("a string", "Put it in quotes."),
            "boolean" => ("a boolean", "Write true or false without quotes."),
            _ => ("an integer", "Write a whole number without quotes."),
        };
        return ($"{quoted} is not {expected}", fix);
    }
}
