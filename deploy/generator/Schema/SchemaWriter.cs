using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Manifests.Schema;

/// <summary>
/// Converts C# records to the structural OpenAPI v3 schemas that <c>apiextensions.k8s.io/v1</c> requires.
/// </summary>
internal sealed class SchemaWriter(Descriptions descriptions)
{
    /// <summary>
    /// Creates the root schema of a resource. The API server defines <c>apiVersion</c>, <c>kind</c> and
    /// <c>metadata</c>.
    /// </summary>
    public JsonObject CreateRootSchema(Type type)
    {
        var schema = CreateRecordSchema(type);
        schema["description"] = descriptions.GetSummary(type);
        var properties = schema["properties"]!.AsObject();
        properties["apiVersion"] = CreateStringSchema(
            "The group and version of this object, for example metallb.io/v1beta1.");
        properties["kind"] = CreateStringSchema("The kind of this object.");
        properties["metadata"] = new JsonObject { ["type"] = "object" };
        return schema;
    }

    private JsonObject CreateRecordSchema(Type type)
    {
        var schema = new JsonObject { ["type"] = "object" };
        var properties = new JsonObject();
        var fields = GetFields(type);
        foreach (var field in fields)
            properties[FieldName.Get(field)] = CreateFieldSchema(field);
        schema["properties"] = properties;
        var required = fields.Where(field => field.IsDefined(typeof(RequiredAttribute)))
            .Select(field => (JsonNode)FieldName.Get(field)!);
        AddList(schema, "required", required);
        if (type.IsDefined(typeof(AtomicAttribute)))
            schema["x-kubernetes-map-type"] = "atomic";
        AddRules(schema, type);
        return schema;
    }

    private JsonObject CreateFieldSchema(PropertyInfo field)
    {
        var schema = CreateTypeSchema(field.PropertyType);
        schema["description"] = descriptions.GetSummary(field);
        Constraints.Add(schema, field);
        var ruleTarget = schema["type"]!.GetValue<string>() == "array" ? schema["items"]!.AsObject() : schema;
        AddRules(ruleTarget, field);
        return schema;
    }

    private JsonObject CreateTypeSchema(Type type)
    {
        var underlyingType = Nullable.GetUnderlyingType(type) ?? type;
        if (underlyingType == typeof(ObjectMeta))
            return new JsonObject() { ["type"] = "object" };
        if (Scalars.Find(underlyingType) is { } scalar)
            return scalar;
        if (!underlyingType.IsGenericType)
            return CreateRecordSchema(underlyingType);
        if (underlyingType.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
        {
            return new JsonObject()
            {
                ["type"] = "array",
                ["items"] = CreateTypeSchema(underlyingType.GenericTypeArguments[0]),
            };
        }

        return new JsonObject()
        {
            ["type"] = "object",
            ["additionalProperties"] = CreateTypeSchema(underlyingType.GenericTypeArguments[1]),
        };
    }

    private static PropertyInfo[] GetFields(Type type) =>
    [
        .. type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(field => !field.IsDefined(typeof(JsonIgnoreAttribute)))
            .Where(field => !IsStandardField(type, field))
            .OrderBy(FieldName.Get, StringComparer.Ordinal),
    ];

    private static bool IsStandardField(Type type, PropertyInfo field) =>
        typeof(IObject).IsAssignableFrom(type) && field.Name is "ApiVersion" or "Kind" or "Metadata";

    private static void AddRules(JsonObject schema, MemberInfo member)
    {
        var rules = member.GetCustomAttributes<RuleAttribute>()
            .OrderBy(rule => rule.Order)
            .Select(rule => new JsonObject { ["rule"] = rule.Expression, ["message"] = rule.Message });
        if (member.GetCustomAttribute<NeedsMoreThanAttribute>() is { } attribute)
            rules = rules.Append(CreateRule(attribute, (Type)member));
        AddList(schema, "x-kubernetes-validations", rules);
    }

    /// <summary>CEL cannot count the fields of an object, so the rule names all of them.</summary>
    private static JsonObject CreateRule(NeedsMoreThanAttribute attribute, Type type)
    {
        var list = attribute.List;
        var others = GetFields(type).Select(FieldName.Get).Where(name => name != list).ToList();
        return new JsonObject
        {
            ["rule"] = $"!({HasOnlyList("self")}) || (oldSelf.hasValue() && {HasOnlyList("oldSelf.value()")})",
            ["message"] = attribute.Message,
            ["optionalOldSelf"] = true,
        };

        string HasOnlyList(string value) => $"has({value}.{list}) && size({value}.{list}) > 0"
            + string.Concat(others.Select(name => $" && !has({value}.{name})"));
    }

    private static void AddList(JsonObject schema, string name, IEnumerable<JsonNode> values)
    {
        var list = new JsonArray([.. values]);
        if (list.Count > 0)
            schema[name] = list;
    }

    private static JsonObject CreateStringSchema(string description) =>
        new() { ["type"] = "string", ["description"] = description };
}
