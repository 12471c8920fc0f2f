using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.Schemas;
using Clarion.Schemas.Cel;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>
/// The schemas of the built-in Kubernetes types, parsed from CoreSchemas.txt. The header of that file describes its
/// syntax.
/// </summary>
internal sealed class CoreSchemas
{
    private static readonly CoreSchemas Instance = Load();

    private readonly Dictionary<string, List<string>> linesByType = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SchemaNode> types = new(StringComparer.Ordinal);

    public static SchemaNode ObjectMeta { get; } = Instance.types.GetValueOrDefault("ObjectMeta")!;

    public static SchemaNode Get(ServedKind kind) =>
        Instance.types.GetValueOrDefault(kind == CoreKinds.EventsV1Event ? "NewEvent" : kind.Kind)
        ?? throw new InvalidOperationException($"CoreSchemas.txt has no schema for kind {kind.Kind}.");

    /// <summary>Returns the schema of a kind or nested type by name, or <c>null</c> if there is none.</summary>
    public static SchemaNode? Find(string name) => Instance.types.GetValueOrDefault(name);

    private CoreSchemas(string text)
    {
        List<string> typeLines = [];
        foreach (var line in text.Split('\n').Where(line => line.Length > 0 && line[0] != '#'))
        {
            if (line[0] == ' ')
            {
                typeLines.Add(line.Trim());
            }
            else
            {
                typeLines = [];
                linesByType.Add(line, typeLines);
            }
        }

        foreach (var name in linesByType.Keys)
            GetOrParseType(name);
    }

    private SchemaNode GetOrParseType(string name)
    {
        if (types.TryGetValue(name, out var cached))
            return cached;
        var fields = linesByType[name].Where(line => line[0] != '!').Select(line => line.Split(' ')).ToList();
        var node = new SchemaNode
        {
            Type = SchemaType.Object,
            IsBuiltIn = true,
            Name = name,
            Fields = fields.ToDictionary(tokens => tokens[0], ParseField, StringComparer.Ordinal),
            Required = [.. fields.Where(tokens => tokens.Contains("required")).Select(tokens => tokens[0])],
            Rules = [.. linesByType[name].Where(line => line[0] == '!').Select(ParseRule)],
        };
        types.Add(name, node);
        return node;
    }

    private SchemaNode ParseField(string[] tokens)
    {
        var options = tokens.Skip(2).Select(token => token.Split('=', 2)).ToDictionary(
            parts => parts[0], parts => parts.Length == 2 ? parts[1] : "", StringComparer.Ordinal);
        var protobufField = options.GetValueOrDefault("wire", "0");
        var node = ParseTypeExpression(tokens[1].TrimEnd('?'));
        node = node is { Type: SchemaType.Array, Items.Type: SchemaType.String }
            ? node with { Items = ApplyConstraints(node.Items, options) }
            : ApplyConstraints(node, options);
        return node with
        {
            IsBuiltIn = true,
            MaxItems = (int?)GetNumberOption(options, "items"),
            ItemNameField = options.GetValueOrDefault("name"),
            ItemKeys = options.TryGetValue("keys", out var keys) ? keys.Split(',') : [],
            Merge = options.TryGetValue("merge", out var key) ? new ListMerge(key.Length == 0 ? null : key) : null,
            Default = options.TryGetValue("default", out var value) ? ParseDefault(value) : null,
            ProtobufFieldNumber = int.Parse(protobufField.TrimEnd('?'), CultureInfo.InvariantCulture),
            PreservesZeroValue = protobufField.EndsWith('?') || tokens[1].EndsWith('?'),
        };
    }

    private static SchemaNode ApplyConstraints(SchemaNode node, Dictionary<string, string> options) => node with
    {
        IsBuiltIn = true,
        Format = options.GetValueOrDefault("format") ?? node.Format,
        AllowedValues = options.TryGetValue("values", out var values) ? values.Split(',') : [],
        Minimum = GetNumberOption(options, "min"),
        Maximum = GetNumberOption(options, "max"),
    };

    private static decimal? GetNumberOption(Dictionary<string, string> options, string name) =>
        options.TryGetValue(name, out var number) ? decimal.Parse(number, CultureInfo.InvariantCulture) : null;

    private static JsonNode ParseDefault(string text) =>
        text is ['{' or (>= '0' and <= '9'), ..] or "true" ? JsonNode.Parse(text)! : text;

    // Parses a line of the form "! FIELD: RULE # MESSAGE".
    private static CelRule ParseRule(string line)
    {
        var start = line.IndexOf(": ", StringComparison.Ordinal);
        var end = line.LastIndexOf(" # ", StringComparison.Ordinal);
        var message = line[(end + 3)..];
        var prefix = message.Split(':')[0];
        var isInvalid = prefix is not ("Forbidden" or "Required");
        var rule = CelRule.Parse(
            line[(start + 2)..end], isInvalid ? message : message[prefix.Length..].TrimStart(':', ' '));
        return rule with { Field = line[2..start], Reason = $"FieldValue{(isInvalid ? "Invalid" : prefix)}" };
    }

    private SchemaNode ParseTypeExpression(string type) => type switch
    {
        ['[', ']', .. var items] => new SchemaNode() { Type = SchemaType.Array, Items = ParseTypeExpression(items) },
        ['{', '}', .. var values] => new SchemaNode() { Type = SchemaType.Map, Items = ParseTypeExpression(values) },
        "any" => SchemaNode.Unconstrained,
        "bool" => new SchemaNode() { Type = SchemaType.Boolean },
        "string" => new SchemaNode() { Type = SchemaType.String },
        "bytes" => new SchemaNode() { Type = SchemaType.String, Format = "byte" },
        "time" => new SchemaNode() { Type = SchemaType.String, Format = "date-time" },
        "microtime" => new SchemaNode() { Type = SchemaType.String, Format = "date-time-micro" },
        "quantity" => new SchemaNode() { Type = SchemaType.IntegerOrString, Format = "quantity" },
        "intOrString" => new SchemaNode() { Type = SchemaType.IntegerOrString },
        "number" => new SchemaNode() { Type = SchemaType.Number },
        "int32" or "int64" => new SchemaNode() { Type = SchemaType.Integer, Format = type },
        _ => GetOrParseType(type),
    };

    private static CoreSchemas Load()
    {
        using var stream = typeof(CoreSchemas).Assembly
            .GetManifestResourceStream(typeof(CoreSchemas), "CoreSchemas.txt")!;
        using var reader = new StreamReader(stream);
        return new CoreSchemas(reader.ReadToEnd());
    }
}
