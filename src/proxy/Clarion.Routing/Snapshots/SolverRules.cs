using System.Buffers;
using Clarion.Api.Gateways;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// Recognizes the rules that cert-manager creates for HTTP-01 challenges (RFC 8555, section 8.3), which skip the logins
/// of their class. A tenant can give any Service a solver's name, so such a rule must reach nothing but one token.
/// </summary>
public static class SolverRules
{
    /// <summary>The start of the path of every challenge.</summary>
    public const string PathPrefix = "/.well-known/acme-challenge/";

    /// <summary>The start of the name of a solver's Service.</summary>
    public const string ServicePrefix = "cm-acme-http-solver-";

    /// <summary>The alphabet of base64url.</summary>
    private static readonly SearchValues<char> TokenCharacters = SearchValues.Create(
        "-_0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>Returns whether a request target or a path is exactly that of one token.</summary>
    public static bool IsTokenPath(ReadOnlySpan<char> path) =>
        path.Length > PathPrefix.Length && path.StartsWith(PathPrefix, StringComparison.Ordinal)
        && !path[PathPrefix.Length..].ContainsAnyExcept(TokenCharacters);

    /// <summary>Returns whether a rule only sends the paths of tokens to solvers, and does not rewrite them.</summary>
    /// <param name="policy">The policies of the rule.</param>
    public static bool LeadsToSolver(HttpRule rule, EffectivePolicy policy)
    {
        ArgumentNullException.ThrowIfNull(rule);
        ArgumentNullException.ThrowIfNull(policy);
        return rule.Matches.All(match => IsTokenPath(match.Path?.Value))
            && rule is { Backends.Count: > 0, FallbackBackend: null, Mirrors.Count: 0 }
            && rule.Backends.All(IsSolver)
            && !RewritesPath(rule.Filters)
            && policy.Find(entry => entry.RegexRewrite) is null;
    }

    private static bool IsSolver(WeightedBackend backend) =>
        backend.Name?.Service.Name?.StartsWith(ServicePrefix, StringComparison.Ordinal) == true
        && backend.Mirrors.Count == 0 && !RewritesPath(backend.Filters);

    private static bool RewritesPath(IReadOnlyList<HttpRouteFilter> filters) =>
        filters.Any(filter => filter.UrlRewrite?.Path is not null);
}
