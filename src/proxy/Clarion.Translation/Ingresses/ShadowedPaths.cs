using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Warns about a protected path whose literal text selects an unprotected path of another Ingress. As in nginx,
/// the longer expression wins, so <c>/api(/|$)(.*)</c> receives the requests for <c>/api/admin</c>.
/// </summary>
internal static class ShadowedPaths
{
    /// <summary>
    /// The limit for checking one protected path, so that the budget for rules bounds the work. The steps are not
    /// charged, because other namespaces can add rules to the host. Beyond the limit, there is no warning.
    /// </summary>
    private const int MaxStepsPerPath = 2_000;

    public static void Report(SharedHost shared, List<HttpRule> rules)
    {
        if (!rules.Exists(IsRegex))
            return;
        var protectedIngresses = shared.WithRules.Where(state => RestrictsClients(state) && !shared.IsSolver(state))
            .ToDictionary(state => state.Name, StringComparer.Ordinal);
        var openIngresses = shared.WithRules.Where(state => !state.ControlsAccessItself)
            .ToDictionary(state => state.Name, StringComparer.Ordinal);
        if (protectedIngresses.Count == 0 || openIngresses.Count == 0)
            return;

        var expressions = shared.Paths.All.Where(entry => entry.Ingress.Mode == IngressMode.Served)
            .ToLookup(entry => entry.Path.Pattern, entry => entry.Path.Expression, StringComparer.Ordinal);
        var candidates = rules.Where(rule => rule.Matches[0].Headers is null).OrderByDescending(GetPrecedence)
            .Select(rule => new Candidate(rule, expressions[GetPath(rule)].FirstOrDefault())).ToList();
        foreach (var candidate in candidates.Where(entry => entry.Rule.Backends.Count > 0))
        {
            if (!protectedIngresses.TryGetValue(candidate.Rule.Route, out var ingress))
                continue;
            var winner = FindWinners(candidate, candidates)
                .FirstOrDefault(rule => openIngresses.ContainsKey(rule.Route));
            if (winner is null)
                continue;
            var rival = openIngresses[winner.Route];
            var kind = IsRegex(winner) ? "regular expression" : "prefix";
            shared.Report(
                ingress, RoutingReason.IngressConflict,
                $"Requests for the protected path {UserText.Quote(GetPath(candidate.Rule))} on {shared.Description} "
                    + $"go to the {kind} {UserText.Quote(GetPath(winner))} of Ingress {rival.Key}, which has no "
                    + "access control.",
                shared.IsOfOwner(rival) && !shared.IsOfOwner(ingress)
                    ? "Use another host or path."
                    : "Make the protected path the longer expression, or change the other path.");
        }
    }

    /// <summary>
    /// Returns the expressions, and the prefixes with the same text, that receive the literal text of a path with or
    /// without a final slash.
    /// </summary>
    private static IEnumerable<HttpRule> FindWinners(Candidate candidate, List<Candidate> candidates)
    {
        var path = GetPath(candidate.Rule);
        var literal = IsRegex(candidate.Rule) ? candidate.Expression?.SimplePrefix ?? path : path;
        if (literal is not ['/', ..])
            yield break;
        var stem = literal.TrimEnd('/');
        var meter = new MatchMeter(MaxStepsPerPath);
        foreach (var request in new[] { literal, $"{stem}/" }.Distinct().Where(text => candidate.Matches(text, meter)))
        {
            var first = candidates.Find(other => other.Matches(request, meter) || meter.IsExhausted);
            if (meter.IsExhausted || first?.Rule is not { Backends.Count: > 0 } winner)
                continue;
            var isSamePrefix = winner.Matches[0].Path!.Type != "Exact" && GetPath(winner).TrimEnd('/') == stem;
            if (IsRegex(winner) || (IsRegex(candidate.Rule) && isSamePrefix))
                yield return winner;
        }
    }

    /// <summary>Client validation does not count, because it also protects the other paths of the host.</summary>
    public static bool RestrictsClients(IngressState ingress) => !ingress.TrafficPolicies.GetProtection(null).IsOpen
        || ingress.Settings is { BasicAuth: not null } or { ExternalAuth: not null }
            or { Policy.SourceRanges: not null };

    /// <summary>Ranks a rule as the proxies do. A prefix of whole segments wins a tie.</summary>
    private static (int Length, bool WinsTie) GetPrecedence(HttpRule rule) => rule.Matches[0].Path!.Type switch
    {
        "Exact" => (int.MaxValue, true),
        "PathPrefix" => (GetPath(rule).TrimEnd('/').Length, true),
        _ => (rule.PrefixPrecedence ?? GetPath(rule).Length, false),
    };

    private static bool IsRegex(HttpRule rule) => rule.Matches[0].Path!.Type == MatchTypes.RegexPrefix;

    private static string GetPath(HttpRule rule) => rule.Matches[0].Path!.Value!;

    private sealed record Candidate(HttpRule Rule, PathExpression? Expression)
    {
        public bool Matches(string path, MatchMeter meter) =>
            PathExpression.Matches(Rule.Matches[0].Path!, Expression, path, meter);
    }
}
