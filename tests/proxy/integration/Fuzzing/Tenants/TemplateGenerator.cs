using System.Collections.Concurrent;
using Clarion.Api.Vocabulary;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>Generates small random templates that conform to a schema, including its CEL rules.</summary>
internal sealed class TemplateGenerator(Random random)
{
    public const string IngressAnnotations = "Ingress.metadata.annotations";

    private const int MaxAttempts = 40;

    private static readonly ConcurrentDictionary<string, string[]> ValuesByPath = new(StringComparer.Ordinal);

    /// <summary>Annotations outside the catalog. The long names are as long as Kubernetes allows.</summary>
    private static readonly string[] UnknownKeys =
    [
        $"{NginxAnnotations.Prefix}auth-tls-verify-@", $"{NginxAnnotations.Prefix}{new string('x', 58)}@",
        $"{Annotations.ClarionPrefix}{new string('x', 58)}@", "traefik.ingress.kubernetes.io/x@",
    ];

    private static readonly string[] ClarionKeys =
    [
        .. typeof(Annotations).GetFields().Where(field => field.IsLiteral)
            .Select(field => field.GetRawConstantValue()).OfType<string>().Where(name => !name.EndsWith('/')),
    ];

    /// <summary>Unknown keys are costly enough to distract from other faults, so most searches omit them.</summary>
    private readonly bool usesUnknownKeys = random.Next(3) == 0;

    public T Pick<T>(IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    /// <summary>Generates an object of a kind, or returns null if no valid one was found.</summary>
    /// <param name="focus">The path of a field to set. By default, all fields are equally likely, however deep.</param>
    public Template? GenerateObject(string kind, string? focus = null)
    {
        var schema = TenantSchemas.GetList(kind).Items!;
        focus ??= Pick(TenantSchemas.GetLeaves(kind, schema).ToList());
        return Generate(new Template(kind, kind, schema), focus);
    }

    /// <summary>Generates new content for a template, or returns null if no valid content was found.</summary>
    public Template? Generate(Template template, string focus = "")
    {
        if (!template.IsCollection && template.Schema.Type != SchemaType.Object)
            return GenerateScalar(template);

        // The children are valid already, so only the constraints of this level are checked.
        var level = template.Schema with
        {
            Fields = SchemaNode.Unconstrained.Fields,
            Items = SchemaNode.Unconstrained,
        };
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var children = template.IsCollection ? GenerateItems(template, focus) : GenerateFields(template, focus);

            // Retrying a failed child on every level would take exponential time.
            if (children is null || (template.IsCollection && children.Count == 0))
                return null;
            var candidate = template with { Children = children };
            var lacksFocus = IsInside(focus, template.Path) && !children.Exists(child => IsInside(focus, child.Path));
            if (!lacksFocus && SchemaValidator.Validate(candidate.Render(), null, level, template.Path).Count == 0)
                return candidate;
        }

        return null;
    }

    /// <summary>Generates items to add to a list or map. The result can be empty.</summary>
    public List<Template> GenerateItems(Template collection, string focus = "")
    {
        if (collection.Path == IngressAnnotations && random.Next(8) > 0)
        {
            var annotations = random.GetItems([.. AnnotationValues.All], random.Next(1, 7));
            return [.. annotations.SelectMany(entry => GenerateAnnotation(collection, entry))];
        }

        var item = new Template(collection.Name, collection.Path, collection.Schema.Items!);
        if (collection.Schema.Type == SchemaType.Map)
        {
            var catalogKey = NginxAnnotations.Prefix + Pick(NginxAnnotationCatalog.All).Name;
            var otherKey = usesUnknownKeys ? Pick(UnknownKeys) : "key-@";
            item = item with { Name = Pick([otherKey, catalogKey, Pick(ClarionKeys)]) };
        }

        var isObject = !collection.Path.Contains('.', StringComparison.Ordinal);
        var generated = isObject ? GenerateObject(collection.Path) : Generate(item, focus);
        return generated is null ? [] : [generated];
    }

    /// <summary>Generates the entries for an annotation and its prerequisites.</summary>
    public IEnumerable<Template> GenerateAnnotation(Template map, AnnotationValues annotation) => annotation.Chain
        .Select(entry => new Template(entry.Key, map.Path, map.Schema.Items!) { Text = Pick(entry.Values) });

    /// <summary>Generates a field of an object, or returns null if no valid value was found.</summary>
    public Template? GenerateField(Template parent, string name, string focus = "") =>
        Generate(new Template(name, FieldPath.AppendField(parent.Path, name), parent.Schema.Fields[name]), focus);

    private static bool IsInside(string path, string ancestor) =>
        path == ancestor || path.StartsWith($"{ancestor}.", StringComparison.Ordinal);

    private static string[] FindValidValues(string path, Template scalar) =>
    [
        .. Vocabulary.GetValues(path, scalar.Schema).Where(
            text => SchemaValidator.Validate((scalar with { Text = text }).Render(), null, scalar.Schema).Count == 0),
    ];

    private Template? GenerateScalar(Template scalar)
    {
        IReadOnlyList<string> values = ValuesByPath.GetOrAdd(scalar.Path, FindValidValues, scalar with { Repeats = 1 });
        if (scalar.Path == IngressAnnotations && random.Next(4) > 0)
            values = AnnotationValues.All.FirstOrDefault(entry => entry.Key == scalar.Name)?.Values ?? values;
        return values.Count == 0 ? null : scalar with { Text = Pick(values) };
    }

    /// <returns>The fields, or null if there is no valid value for one of them.</returns>
    private List<Template>? GenerateFields(Template parent, string focus)
    {
        var fields = new List<Template>();

        // In a union, the value of one field names the member that must be set, so such fields come first.
        var unionMembers = new Dictionary<string, bool>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, schema) in parent.Schema.Fields.OrderBy(field => field.Value.AllowedValues.Count == 0))
        {
            var path = FieldPath.AppendField(parent.Path, name);
            var probability = Vocabulary.IsUsuallySet(path) ? 0.92 : 1.0 / (parent.Schema.Fields.Count + 1);
            var isRequired = parent.Schema.Required.Contains(name) || IsInside(focus, path);
            if (!unionMembers.TryGetValue(name, out var isSet))
                isSet = isRequired || random.NextDouble() < probability;
            if (!isSet)
                continue;
            if (GenerateField(parent, name, focus) is not { } field)
                return null;
            fields.Add(field);
            foreach (var member in schema.AllowedValues)
                unionMembers[member] = member == field.Text;
        }

        return fields;
    }
}
