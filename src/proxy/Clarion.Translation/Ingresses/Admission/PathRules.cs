using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Parsing;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>Creates the rule for a path, without the match and the policies that depend on its host.</summary>
internal static class PathRules
{
    private const int SessionKeyBytes = 16;

    /// <summary>Creates a rule that only matches the path. The listener has already matched the host.</summary>
    public static HttpRule CreateWithoutBackend(IngressState ingress, PathSpec path) =>
        new(ingress.Name, [""], [new HttpRouteMatch(path.Match)], [], []) { Index = path.Index };

    /// <param name="isRegex">Whether the path is a regular expression on its host.</param>
    /// <param name="hiddenHeaders">The filter that the path inherits from its host, or null.</param>
    public static HttpRule Create(IngressState ingress, PathSpec path, bool isRegex, HttpHeaderFilter? hiddenHeaders) =>
        CreateWithoutBackend(ingress, path) with
        {
            Filters = CreateFilters(ingress.Settings, ingress.FindBackend(path)?.Name, hiddenHeaders),
            Backends = ingress.OnlyRedirects ? [] : [ingress.CreateBackend(path)],
            UsesNginxHeaders = ingress.IsNginxClass,
            BuffersBody = true,
            FallbackBackend =
                ingress.Fallback is { Name: { } name } fallback && !path.LeadsToSolver && !ingress.OnlyRedirects
                    ? new WeightedBackend(name, 1, [], fallback.UsesH2c)
                    : null,
            Session = ingress.Settings.Affinity is { } affinity
                ? CreateSession(ingress, path, affinity, isRegex)
                : null,
        };

    private static List<HttpRouteFilter> CreateFilters(
        NginxSettings settings, BackendId? backend, HttpHeaderFilter? hiddenHeaders)
    {
        var filters = new List<HttpRouteFilter>();
        if (settings.Cors is { } cors)
            filters.Add(new HttpRouteFilter("CORS", Cors: cors));
        if (settings.Backend.GetHost(backend) is { } host)
            filters.Add(new HttpRouteFilter("URLRewrite", UrlRewrite: new HttpUrlRewrite(host)));
        foreach (var hidden in new[] { hiddenHeaders, settings.HiddenHeaders }.OfType<HttpHeaderFilter>())
            filters.Add(new HttpRouteFilter("ResponseHeaderModifier", ResponseHeaderModifier: hidden));
        return filters;
    }

    private static SessionRule CreateSession(IngressState ingress, PathSpec path, NginxAffinity affinity, bool isRegex)
    {
        // A browser never sends a cookie whose path is a regular expression.
        var rulePath = PathEncoding.Encode(path.Match.Type == "PathPrefix" ? path.Stem : path.Path);
        var isLiteral = !isRegex || path.Expression.IsSimple;
        var isValid = isLiteral && rulePath.Length > 0 && !rulePath.Contains(';', StringComparison.Ordinal);

        // The UID is random, stable, unknown outside the cluster and the same for all proxies.
        var key = SHA256.HashData(Encoding.UTF8.GetBytes($"{ingress.Ingress.Metadata.Uid}"))[..SessionKeyBytes];
        return new SessionRule(affinity.CookieName, key, affinity.CookiePath ?? (isValid ? rulePath : "/"))
        {
            Cookie = affinity.Cookie,
        };
    }
}
