using System.Text;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads the directives of nginx's <c>sub_filter</c> module.</summary>
internal static class SnippetSubstitutions
{
    /// <summary>The limit on the texts and on the media types, which the proxy compares for each response.</summary>
    private const int MaxCount = 32;

    /// <summary>The length of the longest argument that nginx accepts, in bytes.</summary>
    private const int MaxReplacementBytes = 4_096;

    /// <returns>The changed settings, or null for another directive or an unsupported value.</returns>
    public static SubstitutionRule? Add(SubstitutionRule? current, string[] words)
    {
        var rule = current ?? new SubstitutionRule();
        var changed = words switch
        {
            ["sub_filter", [_, ..] from, var to]
                when IsLiteral(from, SubstitutionRule.MaxSearchBytes) && IsLiteral(to, MaxReplacementBytes) =>
                rule with { Replacements = [.. rule.Replacements ?? [], new TextReplacement(from, to)] },
            ["sub_filter_once", "on" or "off"] => rule with { IsOnce = words[1] == "on" },
            ["sub_filter_types", .. [_, ..] types] when types.All(IsMediaType) => rule with
            {
                ContentTypes = [.. rule.ContentTypes ?? [], .. types.Select(type => type == "*" ? "*/*" : type)],
            },
            _ => null,
        };
        return changed?.Replacements?.Count > MaxCount || changed?.ContentTypes?.Count > MaxCount ? null : changed;
    }

    /// <summary>As in nginx, a location inherits each directive unless it has one of the same name.</summary>
    public static SubstitutionRule? Inherit(SubstitutionRule? server, SubstitutionRule? location) =>
        server is null || location is null
            ? server ?? location
            : new SubstitutionRule(
                location.Replacements ?? server.Replacements, location.IsOnce ?? server.IsOnce,
                location.ContentTypes ?? server.ContentTypes);

    private static bool IsLiteral(string text, int maxBytes) =>
        !AnnotationSyntax.HasVariable(text) && Encoding.UTF8.GetByteCount(text) <= maxBytes;

    private static bool IsMediaType(string text) =>
        text == "*" || (text.Split('/') is [_, _] parts && parts.All(HttpToken.IsValid));
}
