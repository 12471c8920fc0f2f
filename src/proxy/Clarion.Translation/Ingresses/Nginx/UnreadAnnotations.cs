using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Policies;
using Clarion.Translation.Validation;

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

    /// <summary>The parts of names that indicate a login or an allow list.</summary>
    private static readonly string[] AccessKeywords =
    [
        "auth", "jwt", "oidc", "policies", "client-ca", "acl", "satisfy", "allowed_",
        "allowlist", "allow-list", "whitelist", "denylist", "deny-list", "blacklist", "blocklist", "source-range",
    ];

    /// <summary>The parts of names that indicate a web application firewall.</summary>
    private static readonly string[] FirewallKeywords = ["waf", "modsec", "owasp", "app-protect"];

    /// <summary>The parts of the names of other proxies' annotations that refer to objects with any content.</summary>
    private static readonly string[] ReferenceKeywords = ["middlewares", "plugin", "tls.options", "cr-backend"];

    /// <summary>The parts of the names with which other proxies limit where and how a site is reachable.</summary>
    private static readonly string[] ExposureKeywords =
    [
        "internal", "methods", "listen-ports", "mergeable", "filter", "predicate", "conditions", "security-groups",
        "actions.", "headers.", "header-match", "allowed-",
    ];

    /// <summary>Traefik's conventional public entry points. Any other one may be reachable only internally.</summary>
    private static readonly string[] PublicEntryPoints = ["web", "websecure", "http", "https"];

    public static void Report(AnnotationReader reader, bool isNginxClass)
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
                    CouldRestrictAccess = !string.IsNullOrWhiteSpace(value) && (isNginxClass
                        ? ResemblesLoginOrAllowList(name, value)
                        : IsAccessControlOfOtherProxy(annotation, name, reader.All)),
                };
            }
            else if (annotation == Annotations.Acknowledge && value != IgnoredAnnotations.OpenLogin)
            {
                problem = new AnnotationProblem(
                    AnnotationProblemKind.NoEffect, annotation, value,
                    $"The value \"{value}\" of annotation {annotation} has no effect on an Ingress.",
                    $"Set it to {IgnoredAnnotations.OpenLogin}, or remove it.");
            }
            else if (annotation is Annotations.Acknowledge or Annotations.AcknowledgeUnsupported or Annotations.SignIn)
            {
                continue;
            }
            else if (MistakenSignIns.ResemblesSignIn(annotation, value))
            {
                problem = new AnnotationProblem(
                    AnnotationProblemKind.Unsupported, annotation, value, $"Annotation {annotation} is unknown.",
                    $"Did you mean \"{Annotations.SignIn}\"?") { CouldRestrictAccess = true };
            }
            else if (annotation.StartsWith(Annotations.ClarionPrefix, StringComparison.Ordinal))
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

    /// <summary>Judges an annotation that ingress-nginx ignores, and a reference by the names that it lists.</summary>
    private static bool ResemblesLoginOrAllowList(string name, string value) =>
        HasLoginOrListName(HasKeyword(name, ReferenceKeywords) ? value : name)
        || (HasKeyword(name, FreeFormKeywords) && HasAccessDirective(value));

    /// <summary>Judges an annotation that the previous proxy of the Ingress may have enforced.</summary>
    private static bool IsAccessControlOfOtherProxy(
        string annotation, string name, IReadOnlyDictionary<string, string> all)
    {
        const string Pomerium = "ingress.pomerium.io/";
        const string PublicAccess = "allow_public_unauthenticated_access";

        // Pomerium denies all requests for a route that has no policy.
        if (annotation.StartsWith(Pomerium, StringComparison.Ordinal)
            && all.GetValueOrDefault(Pomerium + PublicAccess) != "true")
            return true;
        var value = all[annotation];
        return name switch
        {
            PublicAccess => false,
            "router.entrypoints" or "frontend-entry-points" or "protocols" =>
                AnnotationSyntax.Split(value).Except(PublicEntryPoints).Any(),
            "scheme" => value != "internet-facing",
            _ => HasLoginOrListName(name) || HasKeyword(name, [.. FirewallKeywords, .. FreeFormKeywords])
                || HasKeyword(name, [.. ReferenceKeywords, .. ExposureKeywords]),
        };
    }

    public static string? FindSuggestion(string name) => name.Length <= MaxNameLength
        ? SpellingSuggestions.FindClosestMatch(name, NginxAnnotationCatalog.All.Select(info => info.Name))
        : null;

    /// <summary>Judges an unknown setting by its name, and a misspelled snippet by its directives.</summary>
    /// <param name="suggestion">The known annotation with a similar name, or null.</param>
    public static bool ResemblesAccessControl(string name, string value, string? suggestion)
    {
        if (HasLoginOrListName(name) || HasKeyword(name, FirewallKeywords))
            return true;
        if (!HasKeyword(suggestion ?? name, FreeFormKeywords))
            return suggestion is not null && NginxAnnotationCatalog.Find(suggestion)!.CouldRestrictAccess;
        return HasAccessDirective(value);
    }

    private static bool HasLoginOrListName(string text) =>
        HasKeyword(text, AccessKeywords) || text.Split('-', '_', '.', '/', '@', ',').Any(AccessWords.Contains);

    private static bool HasAccessDirective(string value) =>
        value.Split([';', '{', '}', '\n'], StringSplitOptions.TrimEntries).Any(
            statement => AccessDirectives.Any(start => statement.StartsWith(start, StringComparison.Ordinal)));

    private static bool HasKeyword(string name, string[] keywords) =>
        keywords.Any(keyword => name.Contains(keyword, StringComparison.OrdinalIgnoreCase));
}
