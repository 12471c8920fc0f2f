using System.Text;
using System.Text.Json;

namespace Clarion.Kubernetes.Yaml;

/// <summary>Splits a file into its documents, so that a syntax error in one of them does not hide the others.</summary>
internal static class YamlSplitter
{
    public const char ByteOrderMark = '\uFEFF';

    /// <summary>Returns the text of each document. Lines are preserved, so the caller can count them.</summary>
    public static IEnumerable<string> Split(string text) => SplitJson(text) ?? SplitYaml(text);

    /// <summary>Splits at document markers, which cannot occur inside a value (YAML 1.2, section 9.1.2).</summary>
    private static IEnumerable<string> SplitYaml(string text)
    {
        var document = new StringBuilder();
        var isInDirectives = false;
        var hasEnded = false;
        using var reader = new StringReader(text);

        // Concatenated files can each begin with a byte order mark.
        while (reader.ReadLine()?.TrimStart(ByteOrderMark) is { } line)
        {
            var isDirective = HasMarker(line, "%YAML") || HasMarker(line, "%TAG");
            var isStart = HasMarker(line, "---");
            if (hasEnded || ((isStart || isDirective) && !isInDirectives))
            {
                yield return document.ToString();
                document.Clear();
            }

            isInDirectives = isDirective || (isInDirectives && !isStart);
            hasEnded = HasMarker(line, "...");

            // Unlike YAML, kubectl needs no space between the marker and a comment.
            document.Append(line.StartsWith("---#", StringComparison.Ordinal) ? "---" : line).Append('\n');
        }

        yield return document.ToString();
    }

    private static bool HasMarker(string line, string marker) => line.StartsWith(marker, StringComparison.Ordinal)
        && (line.Length == marker.Length || line[marker.Length] is ' ' or '\t' or '#');

    /// <summary>Splits concatenated JSON objects, as jq prints them. Returns null for any other text.</summary>
    private static List<string>? SplitJson(string text)
    {
        if (text.AsSpan().TrimStart() is not ['{', ..])
            return null;
        var bytes = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { AllowMultipleValues = true });
        var documents = new List<string>();
        try
        {
            for (var start = 0; reader.Read(); start = (int)reader.BytesConsumed)
            {
                reader.Skip();
                documents.Add(Encoding.UTF8.GetString(bytes, start, (int)reader.BytesConsumed - start));
            }

            return documents;
        }
        catch (JsonException)
        {
            // The text may be YAML in flow style. Otherwise, the YAML parser reports the error.
            return null;
        }
    }
}
