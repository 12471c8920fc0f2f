using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Migration;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Formats the JSON report of <c>clarion migrate</c> as short text, without its totals.</summary>
/// <param name="defaults">
/// A report that is not repeated, or null. The objects, notes and Helm values that it also has are left out, and an
/// output object with the same name shows only the fields that differ.
/// </param>
internal sealed class ReportSummary(JsonNode? defaults)
{
    private const int MaxColumns = 120;

    /// <summary>The number of digits of a review ID that suffice to show that it has changed.</summary>
    private const int DigestLength = 8;

    private static readonly JsonSerializerOptions Unescaped =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly List<JsonNode> defaultObjects = GetItems(defaults, "objects");

    public string Format(JsonNode report)
    {
        var defaultTexts = defaultObjects.ConvertAll(FormatObject);
        var lines = GetItems(report, "objects").Select(FormatObject).Where(text => !defaultTexts.Contains(text))
            .Concat(GetItems(report, "notChecked").Select(gap => FormatGap("Not checked", gap)))
            .Concat(GetItems(report, "notes").Select(gap => FormatGap("Note", gap))).ToList();
        if (report["helmValues"] is JsonObject { Count: > 0 } values
            && !JsonNode.DeepEquals(values, defaults?["helmValues"]))
            lines.Add($"Helm values: {values.ToJsonString()}\n");
        if (report["skipped"] is JsonObject { Count: > 0 } skipped)
            lines.Add($"Skipped: {skipped.ToJsonString()}\n");
        return string.Concat(lines);
    }

    private static List<JsonNode> GetItems(JsonNode? parent, string name) =>
        [.. (parent?[name]?.AsArray() ?? []).OfType<JsonNode>()];

    private static string GetTitle(JsonNode output) => new InputObject(output.AsObject()).Title;

    private static string FormatGap(string label, JsonNode gap) =>
        Wrap("", $"{label}: {gap["subject"]}: {gap["detail"]} {gap["fix"]}");

    private static string FormatLoss(JsonNode loss)
    {
        var id = $"{loss["id"]}";
        var shortId = id.All(char.IsAsciiHexDigit) ? id[..DigestLength] : id;
        var cause = loss["cause"] is { } title ? $", caused by {title}" : "";
        var subject = $"{loss["impact"]} {loss["field"]}".TrimEnd();
        return Wrap("  ", $"{subject} ({loss["code"]}, {loss["effect"]}, {shortId}{cause})")
            + Wrap("    ", $"{loss["detail"]} {loss["fix"]}");
    }

    /// <summary>Returns the path and the JSON of each value that has no nested objects.</summary>
    private static IEnumerable<(string Path, string Value)> Flatten(JsonNode? node, string path) => node switch
    {
        JsonObject { Count: > 0 } mapping => mapping.SelectMany(entry => Flatten(entry.Value, Join(path, entry.Key))),
        JsonArray list when list.Any(item => item is JsonObject) =>
            list.SelectMany((item, index) => Flatten(item, $"{path}[{index}]")),
        _ => [(path, node?.ToJsonString(Unescaped) ?? "null")],
    };

    /// <summary>Returns the paths of the outermost fields that only the original has.</summary>
    private static IEnumerable<string> FindMissing(JsonNode? original, JsonNode actual, string path) =>
        (original as JsonObject ?? []).SelectMany(entry => actual[entry.Key] is { } child
            ? FindMissing(entry.Value, child, Join(path, entry.Key))
            : [Join(path, entry.Key)]);

    private static string Join(string path, string key) =>
        key.Contains('.', StringComparison.Ordinal) ? $"{path}[{key}]" : $"{path}.{key}".TrimStart('.');

    /// <summary>Breaks a text into lines, and indents those after the first one further.</summary>
    private static string Wrap(string indent, string text)
    {
        var words = text.TrimEnd().Split(' ');
        List<string> lines = [indent + words[0]];
        foreach (var word in words.Skip(1))
        {
            if (lines[^1].Length + 1 + word.Length > MaxColumns)
                lines.Add($"{indent}    {word}");
            else
                lines[^1] += $" {word}";
        }

        return string.Concat(lines.Select(line => $"{line}\n"));
    }

    private string FormatObject(JsonNode item)
    {
        var defaultNotes = defaultObjects.SelectMany(other => GetItems(other, "notes")).Select(note => $"{note}");
        var notes = GetItems(item, "notes").Select(note => $"{note}").Except(defaultNotes);
        return $"{item["object"]}: {item["outcome"]}\n"
            + string.Concat(GetItems(item, "lost").Select(FormatLoss))
            + string.Concat(notes.Select(note => Wrap("  ", $"note: {note}")))
            + string.Concat(GetItems(item, "output").Select(FormatOutput));
    }

    private string FormatOutput(JsonNode output)
    {
        var title = GetTitle(output);
        var fields = Flatten(output, "").ToList();
        var original = defaultObjects.SelectMany(item => GetItems(item, "output"))
            .FirstOrDefault(other => GetTitle(other) == title);
        if (original is null)
        {
            fields.RemoveAll(field => field.Path is "apiVersion" or "kind" or "metadata.name" or "metadata.namespace");
            return $"  output {title} ({output["apiVersion"]})\n{FormatFields(fields)}";
        }

        var missing = FindMissing(original, output, "").Select(path => (path, "absent"));
        var changes = FormatFields(fields.Except(Flatten(original, "")).Concat(missing));
        return $"  output {title}, as by default{(changes.Length == 0 ? "" : " except for")}\n{changes}";

        static string FormatFields(IEnumerable<(string Path, string Value)> fields) =>
            string.Concat(fields.Select(field => Wrap("    ", $"{field.Path}: {field.Value}")));
    }
}
