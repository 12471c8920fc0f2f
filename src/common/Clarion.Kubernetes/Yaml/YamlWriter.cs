using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Clarion.Kubernetes.Yaml;

/// <summary>
/// Writes JSON nodes as YAML that <see cref="YamlText"/>, kubectl and YAML 1.2 parsers all interpret the same way.
/// </summary>
internal static partial class YamlWriter
{
    public static string Write(JsonNode? node) => string.Concat(FormatLines(node).Select(line => $"{line}\n"));

    private static IEnumerable<string> FormatLines(JsonNode? node) => node switch
    {
        JsonObject { Count: > 0 } mapping =>
            mapping.SelectMany(member => FormatLines(FormatScalar(member.Key), member.Value)),
        JsonArray { Count: > 0 } list => list.SelectMany(FormatListItem),
        JsonValue value when value.GetValueKind() == JsonValueKind.String => [FormatScalar(value.GetValue<string>())],
        _ => [node?.ToJsonString() ?? "null"],
    };

    private static IEnumerable<string> FormatListItem(JsonNode? item)
    {
        var lines = FormatLines(item);
        if (item is JsonArray { Count: > 0 })
            return lines.Select(Indent).Prepend("-");
        return lines.Select((line, number) => number == 0 ? $"- {line}" : Indent(line));
    }

    private static IEnumerable<string> FormatLines(string key, JsonNode? value) => value switch
    {
        JsonObject { Count: > 0 } => FormatLines(value).Select(Indent).Prepend($"{key}:"),
        JsonArray { Count: > 0 } => FormatLines(value).Prepend($"{key}:"),
        JsonValue text
            when text.GetValueKind() == JsonValueKind.String && CanUseLiteralBlock(text.GetValue<string>()) =>
            text.GetValue<string>()[..^1].Split('\n').Select(Indent).Prepend($"{key}: |"),
        _ => [$"{key}: {FormatLines(value).Single()}"],
    };

    private static string Indent(string line) => line.Length == 0 ? "" : $"  {line}";

    /// <summary>Returns whether a multiline string can be written as a literal block.</summary>
    private static bool CanUseLiteralBlock(string text) =>
        text is [not (' ' or '\n'), .., not '\n', '\n'] && text[..^1].Contains('\n')
        && text.All(character => character == '\n' || IsPrintable(character));

    /// <summary>Formats a string as a plain scalar if that is unambiguous, otherwise in double quotes.</summary>
    private static string FormatScalar(string value)
    {
        if (AddressRegex().IsMatch(value))
            return value;
        if (PlainScalarRegex().IsMatch(value) && !ReservedWordRegex().IsMatch(value) && value.All(IsPrintable)
            && !value.Contains(": ", StringComparison.Ordinal) && !value.Contains(" #", StringComparison.Ordinal))
            return value;
        var quoted = value.Select(character => character switch
        {
            '"' => "\\\"",
            '\\' => "\\\\",
            '\n' => "\\n",
            '\t' => "\\t",
            _ when IsPrintable(character) || char.IsSurrogate(character) => $"{character}",
            _ => $"\\u{(int)character:X4}",
        });
        return $"\"{string.Concat(quoted)}\"";
    }

    private static bool IsPrintable(char character) =>
        character is >= ' ' and <= '~' or >= '\u00A0' and < '\u2028' or > '\u2029' and < '\uD800'
            or >= '\uE000' and < '\uFEFF' or > '\uFEFF' and <= '\uFFFD';

    /// <summary>
    /// Matches strings that begin with a letter, a slash or an underscore and do not end with a space or a colon.
    /// </summary>
    [GeneratedRegex(@"^[A-Za-z/_\u00C0-\uD7FF]([^\n]*[^\s:])?$")]
    private static partial Regex PlainScalarRegex();

    /// <summary>Matches IP addresses, CIDRs and ranges that no parser mistakes for a number.</summary>
    [GeneratedRegex(@"^([0-9]+(\.[0-9]+){3}([-/][0-9./]+)?|[0-9a-f]+:[0-9a-f:]*::/[0-9]+)\z")]
    private static partial Regex AddressRegex();

    /// <summary>Matches words that some parsers interpret as a Boolean, null or a number.</summary>
    [GeneratedRegex("^(y|n|yes|no|on|off|true|false|null|nan|inf)$", RegexOptions.IgnoreCase)]
    private static partial Regex ReservedWordRegex();
}
