using SharpYaml;
using SharpYaml.Events;

namespace Clarion.Kubernetes.Yaml;

/// <summary>Maps the paths of a YAML document's values to their line numbers.</summary>
/// <param name="firstLine">The one-based line of the file on which the parsed text begins.</param>
public sealed class YamlLineMap(long firstLine = 1)
{
    private readonly Dictionary<string, long> lines = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> literalBlockLines = new(StringComparer.Ordinal);

    /// <summary>
    /// Returns the one-based line of a value. If the value does not exist, returns the line of its closest ancestor.
    /// </summary>
    /// <param name="path">A path such as <c>spec.addresses[1]</c>, or an empty string for the document.</param>
    public long GetLine(string path)
    {
        while (true)
        {
            if (lines.TryGetValue(path, out var line))
                return line;
            if (path.Length == 0)
                return firstLine;
            path = path[..Math.Max(0, path.LastIndexOfAny(['.', '[']))];
        }
    }

    /// <summary>
    /// Returns the offset to add to a line number within a string value, such as a literal block (<c>|</c>), to get the
    /// line number in the document.
    /// </summary>
    public long GetTextLineOffset(string path) =>
        literalBlockLines.TryGetValue(path, out var line) ? line : GetLine(path) - 1;

    /// <summary>Records the line of a mapping key and returns the member's path.</summary>
    internal string AddMember(string path, string name, ParsingEvent key)
    {
        var separator = path.Length == 0 ? "" : ".";
        var memberPath = name.Contains('.') ? $"{path}[{name}]" : $"{path}{separator}{name}";
        lines.TryAdd(memberPath, firstLine + key.Start.Line);
        return memberPath;
    }

    internal void AddValue(string path, ParsingEvent parsingEvent)
    {
        lines.TryAdd(path, firstLine + parsingEvent.Start.Line);
        if (parsingEvent is Scalar { Style: ScalarStyle.Literal } block)
            literalBlockLines.TryAdd(path, firstLine + block.Start.Line);
    }
}
