using Clarion.Api.Networking;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Describes the value of an annotation or a ConfigMap key in the report, without its credentials.</summary>
internal static class SettingValues
{
    /// <summary>The ends of the names of other proxies' annotations whose values only name objects.</summary>
    private static readonly string[] References = [".middlewares", ".entrypoints", ".tls.options", "/plugins"];

    /// <summary>Adds a sentence about the value to the detail of a loss, unless the value can be secret.</summary>
    /// <param name="isKnown">Whether ingress-nginx defines the setting. Any other one can hold a credential.</param>
    public static string Append(string detail, string name, string value, bool isKnown)
    {
        if (name.Contains("snip", StringComparison.Ordinal))
        {
            var directives = name.Contains("modsec", StringComparison.Ordinal) ? "" : DirectiveNames.Describe(value);
            return directives.Length > 0 ? $"{detail} It has {directives}." : detail;
        }

        var isPublic = isKnown || AnnotationSyntax.ParseBoolean(value) is not null
            || AnnotationSyntax.Split(value).All(entry => Prefix.TryParse(entry, out _))
            || Array.Exists(References, end => name.EndsWith(end, StringComparison.Ordinal));
        if (!isPublic)
            return detail;

        // Traefik's references have the form NAME@PROVIDER.
        var line = value.Trim().ReplaceLineEndings(" ");
        var shown = isKnown ? AnnotationRedactor.Redact(name.Split('/')[^1], line) : line;
        return $"{detail} The value is {UserText.Quote(shown)}.";
    }
}
