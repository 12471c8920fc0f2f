using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reports the annotations that no parser has read, including those of other ingress controllers.</summary>
internal static class UnreadAnnotations
{
    /// <summary>The limit on the names of one Ingress for which a correction is searched, which is expensive.</summary>
    private const int MaxSuggestions = 16;

    /// <summary>Kubernetes' limit on the length of an annotation's name without its prefix.</summary>
    private const int MaxNameLength = 63;

    /// <summary>The parts of names that indicate free-form configuration, which can be an access control.</summary>
    private static readonly string[] FreeFormKeywords = ["snippet", "config-", "lua"];

    /// <summary>The beginnings of the nginx directives that restrict access.</summary>
    private static readonly string[] AccessDirectives =
        ["allow", "deny", "auth_", "access_by", "internal", "return 4", "ssl_verify_client"];

    /// <summary>The terms that indicate an access control only as whole words of a name.</summary>
    private static readonly string[] AccessWords = ["login", "signin", "sso", "block", "cidr", "cidrs", "ips"];

    /// <summary>The parts of names that indicate an access control.</summary>
    private static readonly string[] AccessKeywords =
    [
        "auth", "jwt", "oidc", "middlewares", "policies", "tls.options", "client-ca",
        "allowlist", "allow-list", "whitelist", "denylist", "deny-list", "blacklist", "blocklist", "source-range",
        "waf", "modsec", "owasp", "app-protect", "acl", "satisfy",
    ];

    public static void Report(AnnotationReader reader)
    {
        var unknownCount = 0;
        foreach (var (annotation, rawValue) in reader.Unread.ToList())
        {
            var value = rawValue ?? "";
            var name = annotation.Split('/', 2)[^1];
            AnnotationProblem? problem = null;
            if (IngressAnnotationPrefixes.FindUnsupportedProduct(annotation) is { } product)
            {
                problem = DescribeForeign(annotation, name, value, product) with
                {
                    CouldRestrictAccess = !OtherProxyAnnotations.IsHarmless(annotation, reader.All),
                };
            }
            else if (annotation.StartsWith(Annotations.ClarionPrefix, StringComparison.Ordinal)
                && annotation != Annotations.AcknowledgeUnsupported)
            {
                problem = DescribeUnknown(annotation, name, value, suggests: false);
            }
            else if (annotation.StartsWith(NginxAnnotations.Prefix, StringComparison.Ordinal))
            {
                problem = NginxAnnotationCatalog.Find(name) is { } info
                    ? DescribeKnown(annotation, value, info)
                    : DescribeUnknown(annotation, name, value, ++unknownCount <= MaxSuggestions);
            }

            if (problem is not null)
                reader.Add(problem);
        }
    }

    private static AnnotationProblem? DescribeKnown(string annotation, string value, AnnotationInfo info)
    {
        if (info.Support == AnnotationSupport.NotNeeded || IsHarmless(value, info))
            return null;
        if (info.Support == AnnotationSupport.Unsupported)
        {
            return new AnnotationProblem(
                AnnotationProblemKind.Unsupported, annotation, value,
                $"Annotation {annotation} is not supported. {info.Description}", info.Alternative!)
            {
                CouldRestrictAccess = info.CouldRestrictAccess,
            };
        }

        return new AnnotationProblem(
            AnnotationProblemKind.NoEffect, annotation, value,
            $"Annotation {annotation} has no effect, because it requires {info.Requires}.",
            "Meet the requirement or remove the annotation.")
        {
            // These annotations show that the site is meant to have a login, which is not in effect.
            CouldRestrictAccess =
                info.Name is "auth-secret" or "auth-signin" or "auth-tls-verify-client" or "auth-tls-match-cn",
        };
    }

    private static bool IsHarmless(string value, AnnotationInfo info)
    {
        var text = value.Trim();
        if (AnnotationSyntax.ParseBoolean(info.HarmlessValue) is { } harmless)
            return text.Length == 0 || AnnotationSyntax.ParseBoolean(text) == harmless;
        return text.Length == 0 || text == info.HarmlessValue;
    }

    private static AnnotationProblem DescribeUnknown(string annotation, string name, string value, bool suggests)
    {
        var suggestion = suggests ? FindSuggestion(name) : null;
        return new AnnotationProblem(
            AnnotationProblemKind.Unsupported, annotation, value, $"Annotation {annotation} is unknown.",
            suggestion is null ? "Correct the name or remove the annotation." : $"Did you mean \"{suggestion}\"?")
        {
            CouldRestrictAccess = ResemblesAccessControl(name, value, suggestion),
        };
    }

    private static AnnotationProblem DescribeForeign(string annotation, string name, string value, string product)
    {
        var fix = NginxAnnotationCatalog.Find(name) is { Support: AnnotationSupport.Supported }
            ? $"Use {NginxAnnotations.Prefix}{name} instead."
            : "Use a TrafficPolicy instead, or remove the annotation.";
        return new AnnotationProblem(
            AnnotationProblemKind.Unsupported, annotation, value,
            $"Annotation {annotation} belongs to {product} and is not supported.", fix);
    }

    /// <summary>Returns whether the name of an annotation suggests an access control.</summary>
    public static bool HasAccessKeyword(string name) =>
        HasKeyword(name, AccessKeywords) || HasKeyword(name, FreeFormKeywords);

    public static string? FindSuggestion(string name) => name.Length <= MaxNameLength
        ? SpellingSuggestions.FindClosestMatch(name, NginxAnnotationCatalog.All.Select(info => info.Name))
        : null;

    /// <summary>Judges an unknown setting by its name, and a misspelled snippet by its directives.</summary>
    /// <param name="suggestion">The known annotation with a similar name, or null.</param>
    public static bool ResemblesAccessControl(string name, string value, string? suggestion)
    {
        if (HasKeyword(name, AccessKeywords) || name.Split('-', '_', '.', '/').Any(word => AccessWords.Contains(word)))
            return true;
        if (!HasKeyword(suggestion ?? name, FreeFormKeywords))
            return suggestion is not null && NginxAnnotationCatalog.Find(suggestion)!.CouldRestrictAccess;
        return value.Split([';', '{', '}', '\n'], StringSplitOptions.TrimEntries).Any(
            statement => AccessDirectives.Any(start => statement.StartsWith(start, StringComparison.Ordinal)));
    }

    private static bool HasKeyword(string name, string[] keywords) =>
        keywords.Any(keyword => name.Contains(keyword, StringComparison.OrdinalIgnoreCase));
}
