using System.Text.RegularExpressions;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Renders docs/reference/nginx-annotations.md from <see cref="NginxAnnotationCatalog"/>.</summary>
internal static partial class NginxAnnotationPage
{
    public static string Render() =>
        "## Differences from ingress-nginx\n\n"
        + "- Clarion does not follow a backend's X-Accel-Redirect header.\n"
        + "- An Ingress that fails closed, or whose Service is missing, responds with 500 instead of 503.\n"
        + "- Redirects to HTTPS and to or from www keep a trailing slash and omit a default port. HTTP-01 challenges "
        + "are never redirected to HTTPS, even if they match the path /.\n"
        + "- Clarion removes `Forwarded`, `X-Forwarded-*`, `X-Original-URL`, `X-Original-URI`, `X-Original-Method` and "
        + "`Proxy-Authorization` from incoming requests. The server of `auth-url` receives `Proxy-Authorization`.\n\n"
        + "`clarion migrate` reports each of the following differences for the objects that it affects.\n\n"
        + RenderDifferences("Annotation", NginxDifferences.Annotations)
        + RenderDifferences("ConfigMap key", NginxDifferences.ConfigKeys)
        + RenderGroup(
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

    private static string RenderGroup(
        string title, AnnotationSupport support, string[] headers, Func<AnnotationInfo, string[]> getCells)
    {
        var rows = NginxAnnotationCatalog.All
            .Where(info => info.Support == support)
            .Select(info => getCells(info).Select(FormatText).Prepend($"`{info.Name}`").ToArray());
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
