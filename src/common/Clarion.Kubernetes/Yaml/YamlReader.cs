using System.Text.Json.Nodes;
using SharpYaml;
using SharpYaml.Events;

namespace Clarion.Kubernetes.Yaml;

/// <summary>Builds JSON nodes from SharpYaml parser events. Errors are thrown with their position.</summary>
/// <param name="maxNodes">The maximum number of nodes after alias expansion.</param>
/// <param name="warn">
/// Receives each key whose value a later one replaces, as in kubectl. If it is null, a duplicate key is an error.
/// </param>
/// <param name="typedKeys">The only keys with numbers and Booleans, or null if every scalar can be one.</param>
internal sealed class YamlReader(
    string text, int maxNodes, Action<Mark, string>? warn, IReadOnlySet<string>? typedKeys)
{
    /// <summary>
    /// The maximum nesting depth after alias expansion. It is below the limit of System.Text.Json, which is 64.
    /// Kubernetes objects are about ten levels deep, and large CRDs about 40.
    /// </summary>
    private const int MaxDepth = 60;

    /// <summary>How many times longer aliases can make a document. kubectl has the same limit.</summary>
    private const int MaxExpansionFactor = 100;

    /// <summary>YAML's limit for an implicit key. An alias could otherwise repeat a very long key at no cost.</summary>
    private const int MaxAliasKeyChars = 1024;

    // The parser reads ahead, so its own depth limit is higher.
    private readonly EventReader events = new(Parser.CreateParser(new StringReader(text), 2 * MaxDepth));
    private readonly Dictionary<string, (int Position, JsonNode? Value)> anchors = new(StringComparer.Ordinal);
    private YamlLineMap? lines;
    private long expandedChars;

    /// <summary>The number of nodes that have been read, after alias expansion.</summary>
    public int NodeCount { get; private set; }

    /// <summary>Reads a stream that contains at most one document. Returns null if it is empty.</summary>
    public JsonNode? ReadSingleDocument()
    {
        TryReadNext(null, out var root);
        return events.Peek<DocumentStart>() is { } nextDocument
            ? throw CreateException(nextDocument, "more than one document")
            : root;
    }

    /// <summary>Reads the next document. Returns false at the end of the stream.</summary>
    /// <param name="lineMap">
    /// Receives the line of each value. Pass null to save memory if line numbers are not needed.
    /// </param>
    public bool TryReadNext(YamlLineMap? lineMap, out JsonNode? root)
    {
        root = null;
        events.Allow<StreamStart>();
        if (events.Allow<DocumentStart>() is null)
            return false;
        lines = lineMap;
        anchors.Clear();
        root = ReadNode(0, "");
        events.Expect<DocumentEnd>();
        return true;
    }

    private static YamlException CreateException(ParsingEvent parsingEvent, string message) =>
        new(parsingEvent.Start, parsingEvent.End, message);

    /// <param name="key">The key whose value the node is, or null if the node is not part of a mapping.</param>
    private JsonNode? ReadNode(int depth, string path, string? key = null)
    {
        var parsingEvent = events.Expect<ParsingEvent>();
        CountNode(parsingEvent, depth);
        lines?.AddValue(path, parsingEvent);
        return parsingEvent switch
        {
            AnchorAlias alias => Expand(alias, depth),
            Scalar scalar => ReadScalar(scalar, key),
            SequenceStart sequence => RegisterAnchor(sequence, ReadSequence(depth, path)),
            MappingStart mapping => RegisterAnchor(mapping, ReadMapping(depth, path)),
            _ => throw CreateException(parsingEvent, "expected a value"),
        };
    }

    private JsonNode? ReadScalar(Scalar scalar, string? key)
    {
        var isTyped = typedKeys is null || (key is not null && typedKeys.Contains(key));
        return RegisterAnchor(scalar, isTyped ? YamlScalar.Resolve(scalar) : YamlScalar.ResolveAsString(scalar));
    }

    private JsonArray ReadSequence(int depth, string path)
    {
        var array = new JsonArray();
        while (events.Allow<SequenceEnd>() is null)
            array.Add(ReadNode(depth + 1, lines is null ? "" : $"{path}[{array.Count}]"));
        return array;
    }

    private JsonObject ReadMapping(int depth, string path)
    {
        var mapping = new JsonObject();
        var explicitKeys = new HashSet<string>(StringComparer.Ordinal);
        while (events.Allow<MappingEnd>() is null)
        {
            var key = events.Expect<ParsingEvent>();
            if (key is Scalar scalar && YamlScalar.IsMergeKey(scalar))
            {
                Merge(mapping, scalar, ReadNode(depth + 1, path));
                continue;
            }

            var name = ResolveKey(key);
            if (!explicitKeys.Add(name))
            {
                if (warn is null)
                    throw CreateException(key, $"duplicate key \"{name}\"");
                warn(key.Start, $"duplicate key \"{name}\" replaces the earlier value");
            }

            mapping[name] = ReadNode(depth + 1, lines?.AddMember(path, name, key) ?? "", name);
        }

        return mapping;
    }

    private string ResolveKey(ParsingEvent key)
    {
        if (key is Scalar scalar)
            return YamlScalar.FormatKey(ReadScalar(scalar, key: null));
        if (key is not AnchorAlias alias || Expand(alias, depth: 0) is not JsonValue value)
            throw CreateException(key, "a key must be a scalar");
        return YamlScalar.FormatKey(value) is { Length: <= MaxAliasKeyChars } name
            ? name
            : throw CreateException(key, $"the key *{alias.Value} is longer than {MaxAliasKeyChars} characters");
    }

    /// <summary>Applies a merge key. As in kubectl and Helm, it replaces the keys that precede it.</summary>
    private void Merge(JsonObject mapping, Scalar key, JsonNode? source)
    {
        var members = GetMergeSources(key, source).SelectMany(part => part).DistinctBy(member => member.Key);
        foreach (var (name, value) in members)
        {
            if (mapping.TryGetPropertyValue(name, out var earlier) && !JsonNode.DeepEquals(earlier, value))
                warn?.Invoke(key.Start, $"<< replaces the earlier value of \"{name}\" in kubectl and Helm");
            mapping[name] = value?.DeepClone();
        }
    }

    /// <summary>
    /// Returns the mappings that a merge key (<c>&lt;&lt;</c>) refers to. Earlier mappings take precedence.
    /// </summary>
    private static IEnumerable<JsonObject> GetMergeSources(Scalar key, JsonNode? source)
    {
        IEnumerable<JsonNode?> parts = source is JsonArray list ? list : [source];
        return parts.Select(
            part => part as JsonObject ?? throw CreateException(key, "<< takes a mapping or a list of mappings"));
    }

    private JsonNode? RegisterAnchor(NodeEvent node, JsonNode? value)
    {
        // A node is complete after its children, but a child's anchor of the same name is the later one.
        if (node.Anchor is { } name && anchors.GetValueOrDefault(name).Position <= node.Start.Index)
            anchors[name] = (node.Start.Index, value);
        return value;
    }

    private JsonNode? Expand(AnchorAlias alias, int depth)
    {
        if (!anchors.TryGetValue(alias.Value, out var anchor))
            throw CreateException(alias, "the alias has no anchor before it; quote a value that starts with *");
        CountCopy(alias, anchor.Value, depth);
        return anchor.Value?.DeepClone();
    }

    /// <summary>Counts the copy that an alias stands for against the limits, before it takes up memory.</summary>
    private void CountCopy(AnchorAlias alias, JsonNode? node, int depth)
    {
        CountNode(alias, depth);
        expandedChars++;
        switch (node)
        {
            case JsonObject mapping:
                foreach (var (name, member) in mapping)
                {
                    expandedChars += name.Length;
                    CountCopy(alias, member, depth + 1);
                }

                break;
            case JsonArray array:
                foreach (var item in array)
                    CountCopy(alias, item, depth + 1);
                break;
            case JsonValue value when value.TryGetValue<string>(out var scalar):
                expandedChars += scalar.Length;
                break;
        }

        if (expandedChars > (long)MaxExpansionFactor * text.Length)
            throw CreateException(alias, $"aliases make the document more than {MaxExpansionFactor} times as long");
    }

    private void CountNode(ParsingEvent parsingEvent, int depth)
    {
        if (depth > MaxDepth)
            throw CreateException(parsingEvent, $"the document is nested deeper than {MaxDepth} levels");
        if (++NodeCount > maxNodes)
            throw CreateException(parsingEvent, $"there are more than {maxNodes} values after expanding aliases");
    }
}

/// <summary>One document of a YAML stream. The root is null if the document is empty.</summary>
/// <param name="Text">The document's part of the stream.</param>
public sealed record YamlDocument(JsonNode? Root, YamlLineMap Lines, string Text);

/// <summary>A YAML parse error with its one-based line and column.</summary>
public sealed record YamlError(long Line, long Column, string Message)
{
    /// <summary>Whether the document was read, but one of its values replaced another.</summary>
    public bool IsWarning { get; init; }

    public override string ToString() => $"line {Line}, column {Column}: {Message}";
}
