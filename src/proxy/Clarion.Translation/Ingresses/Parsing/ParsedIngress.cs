using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses.Parsing;

/// <summary>Holds everything that depends only on the annotations of an Ingress.</summary>
internal sealed class ParsedIngress(Ingress ingress, bool isNginxClass, bool ignoresPassthrough = false)
{
    /// <summary>The number of capture groups that a rewrite can use.</summary>
    private const int MaxGroups = 9;

    public Ingress Ingress => ingress;

    public NginxSettings Settings { get; } =
        NginxAnnotations.Read(ingress.Metadata.Key, ingress.Metadata.Annotations, isNginxClass, ignoresPassthrough);

    /// <summary>The supported annotations that the Ingress has, sorted by name.</summary>
    public IReadOnlyList<(AnnotationInfo Info, string Key, string Value)> SupportedAnnotations => field ??=
    [
        .. from entry in ingress.Metadata.Annotations ?? ImmutableDictionary<string, string>.Empty
           where entry.Key.StartsWith(NginxAnnotations.Prefix, StringComparison.Ordinal)
           let info = NginxAnnotationCatalog.Find(entry.Key[NginxAnnotations.Prefix.Length..])
           where info is { Support: AnnotationSupport.Supported }
           orderby info.Name
           select (info, entry.Key, entry.Value),
    ];

    /// <summary>The headers that decide before a canary's weight does, in the order of their precedence.</summary>
    public IReadOnlyList<(HttpValueMatch Match, bool SelectsCanary)> CanaryConditions =>
        field ??= Settings.Canary is { } canary ? [.. GetConditions(canary)] : [];

    /// <summary>Returns the effect of <c>rewrite-target</c> on a path, or null if the path is not rewritten.</summary>
    public PathRewrite? FindRewrite(PathSpec path)
    {
        // A fixed redirect precedes the rewrite.
        if (Settings is not { Rewrite: { } rewrite, Policy.RegexRedirect: null } || path.Expression.Error is not null)
            return null;

        // ingress-nginx compares the target with a plain prefix again after it has appended the slash.
        var isTarget = path.Pattern == rewrite.Target;
        if (isTarget && !(isNginxClass && path.AppendsSlash(Settings)))
            return null;

        // nginx replaces a group that the path does not have with nothing.
        var usedGroups = rewrite.Target.Split('$').Skip(1).Select(rest => rest[0] - '0').DefaultIfEmpty().Max();
        var missingGroups = Math.Max(usedGroups - PatternParser.ParseTree(path.Pattern, MaxGroups).CaptureCount, 0);
        var pattern = (isTarget ? $"^{path.Pattern}/" : path.Pattern)
            + string.Concat(Enumerable.Repeat("()", missingGroups));
        var policy = rewrite.AddTo(new ProxyPolicy(), pattern);
        var expression = ParsedExpression.Parse(policy) ?? new ParsedExpression(pattern.Length, 0, null);
        return new PathRewrite(policy, expression);
    }

    private static IEnumerable<(HttpValueMatch Match, bool SelectsCanary)> GetConditions(NginxCanary canary)
    {
        if (canary is { Header: { } header, HeaderPattern: { } pattern })
        {
            yield return (new HttpValueMatch(header, pattern, StringMatcher.RegularExpression), true);
        }
        else if (canary.Header is not null)
        {
            yield return (new HttpValueMatch(canary.Header, canary.HeaderValue ?? "always"), true);
            if (canary.HeaderValue is null)
                yield return (new HttpValueMatch(canary.Header, "never"), false);
        }

        if (canary.Cookie is { } cookie)
        {
            yield return (MatchCookie(cookie, "always"), true);
            yield return (MatchCookie(cookie, "never"), false);
        }
    }

    private static HttpValueMatch MatchCookie(string name, string value) =>
        new("Cookie", $@"(?:.*[;,] *)?\Q{name}\E={value}(?:[;,].*)?", StringMatcher.RegularExpression);
}

/// <summary>The policy that rewrites or redirects one path, and its expression.</summary>
internal sealed record PathRewrite(ProxyPolicy Policy, ParsedExpression Expression);
