using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Warns about a protected path whose literal text selects an unprotected regular expression of another Ingress. As in
/// nginx, the longer expression wins, so <c>/api(/|$)(.*)</c> receives the requests for <c>/api/admin</c>.
/// </summary>
internal static class ShadowedPaths
{
    /// <summary>A host with more rules is not checked, because the check compiles its expressions.</summary>
    private const int MaxRules = 512;

    /// <summary>The limit for matching all protected paths of one host.</summary>
    private const int MaxSteps = 1_000_000;

    public static void Report(SharedHost shared, List<HttpRule> rules)
    {
        if (rules.Count > MaxRules || !rules.Exists(IsRegex))
            return;
        var protectedIngresses = shared.WithRules.Where(state => RestrictsClients(state) && !shared.IsSolver(state))
            .ToDictionary(state => state.Name, StringComparer.Ordinal);
        var openIngresses = shared.WithRules.Where(state => !state.ControlsAccess)
            .ToDictionary(state => state.Name, StringComparer.Ordinal);
        if (protectedIngresses.Count == 0 || openIngresses.Count == 0)
            return;

        // A table caches the compiled expressions for the lifetime of a rule, so it receives copies.
        var table = new PathTable([.. rules.Where(rule => rule.Matches[0].Headers is null).Select(Copy)]);
        var meter = new MatchMeter(MaxSteps);
        foreach (var rule in table.Rules.Where(rule => rule.Backends.Count > 0))
        {
            if (!protectedIngresses.TryGetValue(rule.Route, out var ingress))
                continue;
            var path = GetPath(rule);
            var request = new PathRequest(IsRegex(rule) ? GetLiteralText(path) : path);
            if (request.Path is not ['/', ..] || new PathTable([rule]).Find(request, meter) is null)
                continue;
            if (table.Find(request, meter) is not { Backends.Count: > 0 } winner || !IsRegex(winner)
                || !openIngresses.TryGetValue(winner.Route, out var rival))
                continue;
            shared.Report(
                ingress, RoutingReason.IngressConflict,
                $"Requests for the protected path {UserText.Quote(path)} on {shared.Description} go to the regular "
                    + $"expression {UserText.Quote(GetPath(winner))} of Ingress {rival.Key}, which has no access "
                    + "control.",
                "Make the protected path the longer expression, or change the other path.");
        }
    }

    /// <summary>Client validation does not count, because it also protects the other paths of the host.</summary>
    private static bool RestrictsClients(IngressState ingress) => ingress.TrafficPolicies.NeedsGuard(null)
        || ingress.Settings is { BasicAuth: not null } or { ExternalAuth: not null }
            or { Policy.SourceRanges: not null };

    private static HttpRule Copy(HttpRule rule) => rule with { };

    private static bool IsRegex(HttpRule rule) => rule.Matches[0].Path!.Type == MatchTypes.RegexPrefix;

    private static string GetPath(HttpRule rule) => rule.Matches[0].Path!.Value!;

    private static string GetLiteralText(string pattern) =>
        RegexPrefixes.IsSimple(pattern) ? pattern : RegexPrefixes.GetLiteralPrefix(pattern);

    private sealed class PathRequest(string path) : IRoutableRequest
    {
        public ReadOnlySpan<char> Host => "";

        public ReadOnlySpan<char> Path => path;

        public string Method => "GET";

        public bool IsGrpc => false;

        public string? GetHeader(string name) => null;

        public string? GetQueryParameter(string name) => null;
    }
}
