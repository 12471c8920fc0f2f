using System.Text.RegularExpressions;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>
/// Renders docs/reference/nginx-annotations.md from <see cref="NginxAnnotationCatalog"/>, and the tables of
/// docs/reference/nginx-differences.md from <see cref="NginxDifferences"/>.
/// </summary>
internal static partial class NginxAnnotationPage
{
    public static string Render() =>
        RenderGroup(
            "Supported annotations", AnnotationSupport.Supported, ["Effect", "Requires", "Fails closed if invalid"],
            info => [info.Description, info.Requires ?? "", info.CouldRestrictAccess ? "Yes" : "No"])
        + RenderGroup(
            "Annotations that are not needed", AnnotationSupport.NotNeeded, ["Reason"], info => [info.Description])
        + RenderGroup(
            "Unsupported annotations", AnnotationSupport.Unsupported,
            ["Reason", "Alternative", "Fails closed", "Accepted value"],
            info =>
            [
                info.Description, info.Alternative!, info.CouldRestrictAccess ? "Yes" : "No",
                info.HarmlessValue is { } value ? $"`{value}`" : "",
            ]);

    public static string RenderDifferences() =>
        RenderDifferences("Annotation", NginxDifferences.Annotations)
        + RenderDifferences("ConfigMap key", NginxDifferences.ConfigKeys);

    private static string RenderDifferences<T>(string header, IEnumerable<NginxDifference<T>> differences)
    {
        var rows = differences.Select(difference => new[]
        {
            string.Join(", ", difference.Names.Split(' ').Select(name => $"`{name}`")),
            FormatText(difference.Detail),
            FormatText(difference.Fix),
        });
        return GeneratedPage.FormatTable([header, "Difference", "Action"], rows);
    }

    /// <summary>Renders a table in which annotations with the same text share a row.</summary>
    private static string RenderGroup(
        string title, AnnotationSupport support, string[] headers, Func<AnnotationInfo, string[]> getCells)
    {
        var rows =
            from info in NginxAnnotationCatalog.All
            where info.Support == support
            group info by string.Join('\n', getCells(info)) into alike
            let names = string.Join(", ", alike.Select(info => $"`{info.Name}`"))
            select getCells(alike.First()).Select(FormatText).Prepend(names).ToArray();
        return $"## {title}\n\n{GeneratedPage.FormatTable(["Annotation", .. headers], rows)}";
    }

    private static string FormatText(string text) => GeneratedPage.Escape(Identifier().Replace(
        text,
        word => word.Value[0] == '$' || IsHyphenatedAnnotation(word.Value) ? $"`{word.Value}`" : word.Value));

    private static bool IsHyphenatedAnnotation(string word) => word.Contains('-', StringComparison.Ordinal)
        && NginxAnnotationCatalog.Find(word) is not null;

    [GeneratedRegex(@"\$?[\w-]+")]
    private static partial Regex Identifier();
}
