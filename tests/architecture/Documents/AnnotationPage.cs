using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Clarion.Api.Vocabulary;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Renders docs/reference/annotations.md from the XML comments in <see cref="Annotations"/>.</summary>
internal static partial class AnnotationPage
{
    private const string TargetsPrefix = "Applies to: ";

    public static string Render()
    {
        var page = new StringBuilder();
        foreach (var entry in ReadAnnotations().OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            page.Append($"## {entry.Name}\n\n{entry.Summary}\n\n");
            page.Append($"- **Applies to:** {entry.Targets}\n- **Value:** {entry.Value}\n");
            if (entry.DeprecatedName is not null)
                page.Append($"- **Deprecated name:** `{entry.DeprecatedName}`\n");
            page.Append('\n');
        }

        return page.ToString();
    }

    private static IEnumerable<AnnotationEntry> ReadAnnotations()
    {
        var type = typeof(Annotations);
        var comments = XDocument.Load(Path.ChangeExtension(type.Assembly.Location, ".xml")).Descendants("member")
            .ToLookup(member => member.Attribute("name")!.Value);
        foreach (var field in type.GetFields(BindingFlags.Public | BindingFlags.Static))
        {
            var value = field.GetValue(null);
            var metalLbAnnotation = value as MetalLbAnnotation;
            var name = metalLbAnnotation?.Name ?? (string)value!;
            var isPrefix = name.EndsWith('/');
            if (isPrefix)
                continue;

            var comment = comments[$"F:{type.FullName}.{field.Name}"].SingleOrDefault();
            var remarks = ToMarkdown(comment, "remarks", name);
            Assert.StartsWith(TargetsPrefix, remarks);
            yield return new AnnotationEntry(
                name, metalLbAnnotation?.DeprecatedName, ToMarkdown(comment, "summary", name),
                remarks[TargetsPrefix.Length..].TrimEnd('.'), ToMarkdown(comment, "value", name));
        }
    }

    private static string ToMarkdown(XElement? comment, string elementName, string annotation)
    {
        var element = comment?.Element(elementName);
        Assert.True(element is not null, $"The comment of annotation {annotation} needs a <{elementName}> element.");
        var parts = element.Nodes().Select(node => node is XElement code ? $"`{code.Value}`" : ((XText)node).Value);
        return GeneratedPage.Escape(Whitespace().Replace(string.Concat(parts), " ").Trim());
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Whitespace();

    private sealed record AnnotationEntry(
        string Name, string? DeprecatedName, string Summary, string Targets, string Value);
}
