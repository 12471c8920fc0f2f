using System.Text.Json.Nodes;

namespace Clarion.Schemas;

/// <summary>
/// Validates an object against its schema in the same order as the API server: first types and bounds, then the
/// uniqueness of items in set and map lists, and finally CEL rules. The CEL rules are skipped after a violation that
/// could make their results misleading.
/// </summary>
public sealed class SchemaValidator
{
    private static readonly ViolationKind[] RuleBlockingKinds =
    [
        ViolationKind.Type, ViolationKind.Format, ViolationKind.Required, ViolationKind.AllowedValues,
        ViolationKind.MaxLength,
        ViolationKind.MaxItems,
    ];

    private readonly List<SchemaViolation> violations = [];

    /// <summary>Returns the schema violations of an object. The metadata at the root is not validated.</summary>
    /// <param name="value">The object, with defaults applied.</param>
    /// <param name="stored">The stored object for an update, or null for a create.</param>
    /// <param name="path">The field path of the object, if it is nested in another object.</param>
    public static IReadOnlyList<SchemaViolation> Validate(
        JsonNode value, JsonNode? stored, SchemaNode schema, string path = "")
    {
        var validator = new SchemaValidator();
        validator.ValidateValue(value, schema, path);
        validator.ValidateUniqueItems(value, schema, path);
        if (!validator.violations.Any(violation => RuleBlockingKinds.Contains(violation.Kind)))
            validator.ValidateRules(value, stored, schema, path);
        else if (HasRules(schema))
            validator.AddViolation(ViolationKind.RulesSkipped, path, null, schema);
        return validator.violations;
    }

    private void ValidateValue(JsonNode value, SchemaNode schema, string path)
    {
        if (!OpenApiTypes.HasType(value, schema.Type))
        {
            AddViolation(ViolationKind.Type, path, value, schema);
            return;
        }

        switch (value)
        {
            case JsonObject fields:
                ValidateObject(fields, schema, path);
                break;
            case JsonArray list:
                ValidateArray(list, schema, path);
                break;
            case JsonValue scalar:
                ValidateScalar(scalar, schema, path);
                break;
        }

        foreach (var junction in schema.Junctions)
            ValidateJunction(value, schema, junction, path);
    }

    private void ValidateObject(JsonObject fields, SchemaNode schema, string path)
    {
        ValidateCount(fields, fields.Count, schema, path);
        foreach (var (name, field) in fields)
        {
            var isMetadata = path.Length == 0 && name is "metadata" or "apiVersion" or "kind";
            if (!isMetadata && field is not null && schema.FindField(name) is { } node)
                ValidateValue(field, node, FieldPath.AppendField(path, name));
        }

        foreach (var name in schema.Required.Where(name => IsAbsent(fields[name], schema)))
            AddViolation(
                ViolationKind.Required, FieldPath.AppendField(path, name), null, schema.FindField(name) ?? schema);
    }

    private static bool IsAbsent(JsonNode? value, SchemaNode schema) =>
        value is null || (schema.IsBuiltIn && (value is JsonArray { Count: 0 } || value.AsString() is ""));

    private void ValidateArray(JsonArray list, SchemaNode schema, string path)
    {
        ValidateCount(list, list.Count, schema, path);
        for (var i = 0; i < list.Count && schema.Items is { } itemSchema; i++)
        {
            if (list[i] is { } item)
                ValidateValue(item, itemSchema, FieldPath.AppendIndex(path, i));
            else
                AddViolation(ViolationKind.Type, FieldPath.AppendIndex(path, i), null, itemSchema);
        }
    }

    private void ValidateCount(JsonNode value, int count, SchemaNode schema, string path)
    {
        if (count < schema.MinItems)
            AddViolation(ViolationKind.MinItems, path, value, schema);
        if (count > schema.MaxItems)
            AddViolation(ViolationKind.MaxItems, path, value, schema);
    }

    private void ValidateScalar(JsonValue value, SchemaNode schema, string path)
    {
        if (value.AsString() is { } text)
        {
            ValidateString(value, text, schema, path);
        }
        else if (JsonNumbers.TryGetDecimal(value, out var number))
        {
            if (schema.AllowedValues.Count > 0 && !schema.AllowedValues.Contains(value.ToJsonString()))
                AddViolation(ViolationKind.AllowedValues, path, value, schema);
            if (number < schema.Minimum)
                AddViolation(ViolationKind.Minimum, path, value, schema);
            if (number > schema.Maximum)
                AddViolation(ViolationKind.Maximum, path, value, schema);
        }
    }

    private void ValidateString(JsonValue value, string text, SchemaNode schema, string path)
    {
        var length = schema.MinLength is null && schema.MaxLength is null ? 0 : text.EnumerateRunes().Count();
        if (length > schema.MaxLength)
            AddViolation(ViolationKind.MaxLength, path, value, schema);
        else if (length < schema.MinLength)
            AddViolation(ViolationKind.MinLength, path, value, schema);
        else if (schema.Pattern?.IsMatch(text) == false)
            AddViolation(ViolationKind.Pattern, path, value, schema);
        if (schema.AllowedValues.Count > 0 && !schema.AllowedValues.Contains(text))
            AddViolation(ViolationKind.AllowedValues, path, value, schema);
        if (!OpenApiTypes.HasFormat(text, schema.Format))
            AddViolation(ViolationKind.Format, path, value, schema);
        if (!schema.IsBuiltIn || schema.Format is null || !StringFormats.Names.Contains(schema.Format))
            return;
        foreach (var error in StringFormats.Validate(schema.Format, text))
            violations.Add(new SchemaViolation(ViolationKind.Rule, path, value, schema) { Detail = error });
    }

    private void ValidateJunction(JsonNode value, SchemaNode schema, SchemaJunction junction, string path)
    {
        var results = junction.Subschemas.Select(subschema => ValidateSubschema(value, subschema, path)).ToList();
        var matchCount = results.Count(result => result.Count == 0);
        var detail = junction.Keyword switch
        {
            "allOf" when matchCount < junction.Subschemas.Count => "must validate all the schemas (allOf)",
            "anyOf" when matchCount == 0 => "must validate at least one schema (anyOf)",
            "oneOf" when matchCount == 0 => "must validate one and only one schema (oneOf). Found none valid",
            "oneOf" when matchCount > 1 =>
                $"must validate one and only one schema (oneOf). Found {matchCount} valid alternatives",
            "not" when matchCount > 0 => "must not validate the schema (not)",
            _ => null,
        };
        if (detail is null)
            return;
        violations.Add(new SchemaViolation(ViolationKind.Junction, path, value, schema) { Detail = detail });
        // If no alternative matches, also report the violations of the alternative that declares the most fields.
        if (matchCount == 0 && junction.Keyword is "anyOf" or "oneOf")
            violations.AddRange(
                results[junction.Subschemas.Index().MaxBy(subschema => subschema.Item.Fields.Count).Index]);
    }

    private static List<SchemaViolation> ValidateSubschema(JsonNode value, SchemaNode schema, string path)
    {
        var validator = new SchemaValidator();
        validator.ValidateValue(value, schema, path);
        return validator.violations;
    }

    private void ValidateUniqueItems(JsonNode? value, SchemaNode schema, string path)
    {
        if (value is JsonObject fields)
        {
            foreach (var (name, field) in fields)
            {
                if (schema.FindField(name) is { } node)
                    ValidateUniqueItems(field, node, FieldPath.AppendField(path, name));
            }
        }
        else if (value is JsonArray list && schema.Items is { } itemSchema)
        {
            var seenIdentities = new HashSet<string>(StringComparer.Ordinal);
            for (var i = 0; i < list.Count; i++)
            {
                ValidateUniqueItems(list[i], itemSchema, FieldPath.AppendIndex(path, i));
                if (schema.ItemNameField is { } name && list.Count > 1)
                    ValidateItemName((list[i] as JsonObject)?[name], itemSchema,
                        FieldPath.AppendField(FieldPath.AppendIndex(path, i), name), seenIdentities);
                else if (GetItemIdentity(list[i], schema) is { } identity
                    && !seenIdentities.Add(identity.ToJsonString()))
                    AddViolation(ViolationKind.Duplicate, FieldPath.AppendIndex(path, i), identity, itemSchema);
            }
        }
    }

    private void ValidateItemName(JsonNode? name, SchemaNode itemSchema, string path, HashSet<string> seenIdentities)
    {
        if (name.AsString() is not { } text)
        {
            // If the field is required on every item, its absence has already been reported.
            if (!itemSchema.Required.Contains(path[(path.LastIndexOf('.') + 1)..]))
                AddViolation(ViolationKind.Required, path, null, itemSchema);
        }
        else if (!seenIdentities.Add(text))
            AddViolation(ViolationKind.Duplicate, path, name, itemSchema);
    }

    private static JsonNode? GetItemIdentity(JsonNode? item, SchemaNode schema)
    {
        if (schema.IsBuiltIn)
            return null;
        if (schema.IsSet)
            return item;
        return schema.ItemKeys.Count > 0 && item is JsonObject value
            ? new JsonObject(schema.ItemKeys.Select(key => KeyValuePair.Create(key, value[key]?.DeepClone())))
            : null;
    }

    private void ValidateRules(JsonNode value, JsonNode? stored, SchemaNode schema, string path)
    {
        foreach (var rule in schema.Rules.Where(rule => !rule.IsSatisfiedBy(value, stored)))
        {
            var (field, fieldValue) = rule.Field.Length == 0
                ? (path, value)
                : (FieldPath.AppendField(path, rule.Field), FindByPath(value, rule.Field));
            violations.Add(new SchemaViolation(ViolationKind.Rule, field, fieldValue, schema)
                { Detail = rule.Message, Reason = rule.Reason });
        }

        if (value is JsonObject fields)
        {
            foreach (var (name, field) in fields)
            {
                if (schema.FindField(name) is { } node && field is not null)
                    ValidateRules(field, (stored as JsonObject)?[name], node, FieldPath.AppendField(path, name));
            }
        }
        else if (value is JsonArray list && schema.Items is { } itemSchema)
        {
            for (var i = 0; i < list.Count; i++)
                ValidateRules(list[i]!, FindStoredItem(list[i]!, stored as JsonArray, schema), itemSchema,
                    FieldPath.AppendIndex(path, i));
        }
    }

    private static JsonNode? FindByPath(JsonNode value, string path) =>
        path.Split('.').Aggregate((JsonNode?)value, (node, name) => (node as JsonObject)?[name]);

    // An item can be correlated with its stored version only in a list of type map.
    private static JsonObject? FindStoredItem(JsonNode item, JsonArray? stored, SchemaNode schema)
    {
        if (schema.ItemKeys.Count == 0)
            return null;
        return stored?.OfType<JsonObject>().FirstOrDefault(candidate =>
            schema.ItemKeys.All(key => JsonNode.DeepEquals(candidate[key], (item as JsonObject)?[key])));
    }

    private static bool HasRules(SchemaNode schema) => schema.Rules.Count > 0
        || schema.Fields.Values.Any(HasRules) || (schema.Items is { } itemSchema && HasRules(itemSchema));

    private void AddViolation(ViolationKind kind, string path, JsonNode? value, SchemaNode schema) =>
        violations.Add(new SchemaViolation(kind, path, value, schema));
}
