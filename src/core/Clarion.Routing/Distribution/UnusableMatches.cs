using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Distribution;

/// <summary>
/// Handles matches that the controller accepted but that this proxy cannot compile, which can happen while the two run
/// different versions.
/// </summary>
internal static class UnusableMatches
{
    /// <summary>Returns why a route cannot be compiled, or null if all its matches are usable.</summary>
    public static string? FindError(RoutePart route) => FindError(route.Rules);

    /// <summary>Returns why some rules cannot be compiled, or null if all their matches are usable.</summary>
    public static string? FindError(IEnumerable<HttpRule> rules) =>
        rules.SelectMany(rule => rule.Matches).Select(FindError).FirstOrDefault(error => error is not null);

    /// <summary>
    /// Returns a route whose usable matches fail with 500. The route fails closed, because the requests of a missing
    /// match could otherwise bypass that rule's access controls through another rule of the route.
    /// </summary>
    public static RoutePart Disable(RoutePart route) => route with { Rules = [.. route.Rules.Select(Disable)] };

    /// <summary>Disables one rule. It keeps its access controls, which still apply to the requests in flight.</summary>
    public static HttpRule Disable(HttpRule rule) =>
        new HttpRule(rule.Route, rule.Hostnames, [.. rule.Matches.Where(match => FindError(match) is null)], [], [])
        {
            Index = rule.Index,
            IsGrpc = rule.IsGrpc,
            Policies = rule.Policies,
            AuthServers = rule.AuthServers,
        };

    private static string? FindError(HttpRouteMatch match)
    {
        if (match.Path is { Type: MatchTypes.RegexPrefix, Value: { } prefix }
            && RegexPrefixes.Validate(prefix) is { } cause)
            return $"regular expression {UserText.Quote(prefix)} {cause}";
        var errors =
            from value in (match.Headers ?? []).Concat(match.QueryParams ?? [])
                .Select(value => (value.Type, Pattern: (string?)value.Value))
                .Append((match.Path?.Type, Pattern: match.Path?.Value))
            where value.Type == StringMatcher.RegularExpression
            let pattern = value.Pattern ?? "/"
            let error = StringMatcher.ValidatePattern(pattern)
            where error is not null
            select $"regular expression {UserText.Quote(pattern)} {error}";
        return errors.FirstOrDefault();
    }
}
