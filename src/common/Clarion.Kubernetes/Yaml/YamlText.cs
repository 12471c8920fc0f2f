using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using SharpYaml;

namespace Clarion.Kubernetes.Yaml;

/// <summary>Converts between YAML and JSON nodes. Parsing follows kubectl (sigs.k8s.io/yaml).</summary>
public static class YamlText
{
    /// <summary>The maximum input length, which matches the 1 MiB size limit of a ConfigMap.</summary>
    public const int MaxLengthChars = 1024 * 1024;

    /// <summary>The maximum length of a user's file. The rendered manifests of a large cluster are shorter.</summary>
    public const int MaxFileLengthChars = 256 * 1024 * 1024;

    /// <summary>
    /// The maximum number of nodes in a document after alias expansion, which prevents a "billion laughs" attack. A
    /// stream can have one more node for each of its characters.
    /// </summary>
    private const int MaxNodes = 200_000;

    /// <summary>Writes a value as YAML, ending with a line break.</summary>
    public static string Write(JsonNode? node) => YamlWriter.Write(node);

    /// <summary>Parses a single document. An empty document yields null, and a duplicate key is an error.</summary>
    /// <param name="typedKeys">
    /// If set, only these keys have numbers and Booleans. Other scalars keep their text, as they do when a Go program
    /// decodes YAML directly into a struct.
    /// </param>
    public static bool TryParse(
        string text,
        out JsonNode? node,
        [NotNullWhen(false)] out YamlError? error,
        IReadOnlySet<string>? typedKeys = null)
    {
        JsonNode? result = null;
        error = CheckLength(text, MaxLengthChars) ?? RunParser(
            text, firstLine: 1, part => result = new YamlReader(part, MaxNodes, null, typedKeys).ReadSingleDocument());
        node = result;
        return error is null;
    }

    /// <summary>Parses all documents of a stream and records the line of each value.</summary>
    /// <param name="error">The first error or warning, or null. The valid documents are still returned.</param>
    public static IReadOnlyList<YamlDocument> ParseAll(string text, out YamlError? error)
    {
        var documents = ParseAll(text, MaxLengthChars, out var errors);
        error = errors.Count > 0 ? errors[0] : null;
        return documents;
    }

    /// <summary>Parses all documents of a file that a user passed to the CLI, which may be very large.</summary>
    /// <param name="errors">An error for each document that is not returned, and any warnings.</param>
    public static IReadOnlyList<YamlDocument> ParseFile(string text, out IReadOnlyList<YamlError> errors) =>
        ParseAll(text, MaxFileLengthChars, out errors);

    private static List<YamlDocument> ParseAll(string text, int maxLength, out IReadOnlyList<YamlError> errors)
    {
        if (CheckLength(text, maxLength) is { } lengthError)
        {
            errors = [lengthError];
            return [];
        }

        var documents = new List<YamlDocument>();
        var problems = new List<YamlError>();
        var firstLine = 1;
        var remainingNodes = MaxNodes + text.Length;
        foreach (var part in YamlSplitter.Split(text))
        {
            if (RunParser(part, firstLine, ReadDocuments) is { } error)
                problems.Add(error);
            firstLine += part.AsSpan().Count('\n');
        }

        errors = problems;
        return documents;

        void Warn(Mark position, string message) =>
            problems.Add(CreateError(firstLine, position, message) with { IsWarning = true });

        void ReadDocuments(string part)
        {
            var reader = new YamlReader(part, remainingNodes, Warn, typedKeys: null);
            var lines = new YamlLineMap(firstLine);
            while (reader.TryReadNext(lines, out var root))
            {
                documents.Add(new YamlDocument(root, lines, part));
                lines = new YamlLineMap(firstLine);
            }

            remainingNodes -= reader.NodeCount;
        }
    }

    private static YamlError? CheckLength(string text, int maxLength) =>
        text.Length > maxLength ? new YamlError(1, 1, $"the text is longer than {maxLength} characters") : null;

    private static YamlError CreateError(int firstLine, Mark position, string message) =>
        new(firstLine + position.Line, position.Column + 1, message);

    private static YamlError? RunParser(string text, int firstLine, Action<string> read)
    {
        // The parser treats NUL as the end of the text, which would hide everything after it.
        if (text.Contains('\0'))
            return new YamlError(firstLine, 1, "the text contains a NUL character");
        try
        {
            read(text.TrimStart(YamlSplitter.ByteOrderMark));
            return null;
        }
        catch (YamlException exception)
        {
            var positions = $"({exception.Start}) - ({exception.End}): ";
            var message = exception.Message.Replace(positions, "", StringComparison.Ordinal);
            return CreateError(firstLine, exception.Start, message);
        }
        catch (Exception exception)
        {
            // The text is user input. Any parser failure must become an error message instead of crashing the caller's
            // loop.
            return new YamlError(firstLine, 1, $"cannot read the text: {exception.Message}");
        }
    }
}
