using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>A validation error for one field, as listed in <c>details.causes</c> of a Status.</summary>
/// <param name="Reason">The error type, for example <c>FieldValueInvalid</c>.</param>
/// <param name="Message">The description, for example <c>Invalid value: 70000: must be between 1 and 65535</c>.</param>
/// <param name="Field">The field path, for example <c>spec.ports[0].port</c>.</param>
internal sealed record FieldFailure(string Reason, string Message, string Field)
{
    public static FieldFailure NotSupported(string field, string value, string supported) =>
        new FieldFailure("FieldValueNotSupported", $"Unsupported value: {value}: supported values: {supported}", field);

    public JsonObject ToJson()
    {
        var json = new JsonObject { ["reason"] = Reason, ["message"] = Message };
        if (Field.Length > 0)
            json["field"] = Field;
        return json;
    }

    public override string ToString() => $"{Field}: {Message}";
}

/// <summary>
/// Collects the validation errors of an object, worded like <c>field.Error</c> in Kubernetes apimachinery.
/// </summary>
internal sealed class FieldFailureList
{
    private static readonly JsonSerializerOptions SerializerOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly List<FieldFailure> causes = [];

    public IReadOnlyList<FieldFailure> All => causes;

    public bool IsEmpty => causes.Count == 0;

    public void AddInvalid(string field, JsonNode? value, string detail) =>
        causes.Add(new FieldFailure("FieldValueInvalid", $"Invalid value: {FormatValue(value)}: {detail}", field));

    public void AddForbidden(string field, string detail) =>
        causes.Add(new FieldFailure("FieldValueForbidden", $"Forbidden: {detail}", field));

    public void AddRequired(string field, string detail = "") => causes.Add(
        new FieldFailure(
            "FieldValueRequired", detail.Length == 0 ? "Required value" : $"Required value: {detail}", field));

    public void AddTooLong(string field, int maxBytes) =>
        causes.Add(new FieldFailure("FieldValueTooLong", $"Too long: may not be more than {maxBytes} bytes", field));

    public void Add(SchemaViolation violation)
    {
        var path = violation.Path;
        var value = violation.Value;
        var schema = violation.Schema;
        switch (violation.Kind)
        {
            case ViolationKind.Required:
                AddRequired(path);
                break;
            case ViolationKind.Type:
                var type = GetTypeName(value);
                causes.Add(new FieldFailure(
                    "FieldValueTypeInvalid",
                    $"Invalid value: \"{type}\": {path} in body must be of type {schema.TypeName}: \"{type}\"", path));
                break;
            case ViolationKind.AllowedValues:
                var supported = string.Join(", ", schema.AllowedValues.Select(text => $"\"{text}\""));
                causes.Add(FieldFailure.NotSupported(path, FormatValue(value), supported));
                break;
            case ViolationKind.Duplicate:
                causes.Add(new FieldFailure("FieldValueDuplicate", $"Duplicate value: {FormatValue(value)}", path));
                break;
            case ViolationKind.MaxLength:
                AddTooLong(path, schema.MaxLength!.Value);
                break;
            case ViolationKind.MaxItems:
                causes.Add(new FieldFailure(
                    "FieldValueTooMany", $"Too many: {CountItems(value)}: must have at most {schema.MaxItems} items",
                    path));
                break;
            case ViolationKind.MinItems:
                AddInvalid(path, CountItems(value), $"{path} in body should have at least {schema.MinItems} items");
                break;
            case ViolationKind.Format:
                var text = FormatValue(value);
                causes.Add(new FieldFailure(
                    "FieldValueTypeInvalid",
                    $"Invalid value: {text}: {path} in body must be of type {schema.Format}: {text}", path));
                break;
            case ViolationKind.Junction:
                AddInvalid("<nil>", "", $"\"{path}\" {violation.Detail}");
                break;
            case ViolationKind.Rule:
                AddRuleViolation(violation);
                break;
            case ViolationKind.RulesSkipped when schema.IsBuiltIn:
                break;
            case ViolationKind.RulesSkipped:
                AddInvalid("<nil>", null, "some validation rules were not checked because the object was invalid; "
                    + "correct the existing errors to complete validation");
                break;
            default:
                AddInvalid(path, value, DescribeConstraint(violation));
                break;
        }
    }

    /// <summary>Formats a value as JSON, as Kubernetes does in validation errors.</summary>
    public static string FormatValue(JsonNode? value) => value?.ToJsonString(SerializerOptions) ?? "null";

    private void AddRuleViolation(SchemaViolation violation)
    {
        if (violation.Reason == "FieldValueRequired")
            AddRequired(violation.Path, violation.Detail);
        else if (violation.Reason == "FieldValueForbidden")
            AddForbidden(violation.Path, violation.Detail);
        else if (violation.Value is JsonObject or JsonArray)
            causes.Add(new FieldFailure(violation.Reason, $"Invalid value: {violation.Detail}", violation.Path));
        else
            AddInvalid(violation.Path, violation.Value, violation.Detail);
    }

    private static string DescribeConstraint(SchemaViolation violation)
    {
        var schema = violation.Schema;
        if (schema.IsBuiltIn)
        {
            return schema.Maximum is { } maximum
                ? $"must be between {schema.Minimum} and {maximum}, inclusive"
                : $"must be greater than or equal to {schema.Minimum}";
        }

        return $"{violation.Path} in body " + violation.Kind switch
        {
            ViolationKind.Minimum => $"should be greater than or equal to {schema.Minimum}",
            ViolationKind.Maximum => $"should be less than or equal to {schema.Maximum}",
            ViolationKind.MinLength => $"should be at least {schema.MinLength} chars long",
            _ => $"should match '{schema.PatternText}'",
        };
    }

    /// <summary>Returns the OpenAPI name of a value's type.</summary>
    private static string GetTypeName(JsonNode? value) => value?.GetValueKind() switch
    {
        null or JsonValueKind.Null => "null",
        JsonValueKind.Object => "object",
        JsonValueKind.Array => "array",
        JsonValueKind.String => "string",
        JsonValueKind.Number => value.AsInt64() is null ? "number" : "integer",
        _ => "boolean",
    };

    private static int CountItems(JsonNode? value) =>
        value is JsonArray list ? list.Count : (value as JsonObject)?.Count ?? 0;
}
