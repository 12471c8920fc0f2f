using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;

namespace Clarion.Output;

/// <summary>Renders a <see cref="Document"/> as text.</summary>
internal static class DocumentWriter
{
    // The output is never embedded in HTML, so <, + and ' need no escaping.
    private static readonly JsonSerializerOptions IndentedOptions = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Renders the document in the given format, with a trailing newline.</summary>
    public static string Write(Document document, OutputFormat format, Terminal terminal) => format switch
    {
        OutputFormat.Json => ToJsonText(document.ToJson()),
        OutputFormat.Yaml => YamlText.Write(document.ToJson()),
        _ => new TableRenderer(terminal).Write(document),
    };

    /// <summary>Serializes a node as indented JSON with a trailing newline.</summary>
    public static string ToJsonText(JsonNode node) => node.ToJsonString(IndentedOptions) + "\n";
}

/// <summary>The output formats of a command (<c>-o</c>).</summary>
internal enum OutputFormat
{
    Table,
    Json,
    Yaml,
}
