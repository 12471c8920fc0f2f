using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Views;

/// <summary>The proxies' treatment of a rule's requests, according to its <see cref="LocalResponses"/>.</summary>
/// <param name="Action">The action for the requests that pass the access controls.</param>
internal sealed record RuleBehavior(RuleAction Action)
{
    /// <summary>The limit on the work for one sample of a path.</summary>
    private const int MaxSteps = 10_000;

    /// <summary>The end of a path that a pattern for particular pages is unlikely to match.</summary>
    private const string ArbitrarySuffix = "/Q-7/z_0.q";

    /// <summary>Whether cleartext requests are sent to HTTPS first, unless a trusted proxy has received them.</summary>
    public bool RedirectsToHttps { get; private init; }

    /// <inheritdoc cref="ServedRule.RedirectsSomePaths"/>
    public bool RedirectsSomePaths { get; private init; }

    /// <inheritdoc cref="ServedRule.FixedStatus"/>
    public int? FixedStatus { get; private init; }

    public static RuleBehavior Create(ListenerRule attached, EffectivePolicy effective)
    {
        if (attached.Rule is not HttpRule rule)
            return new RuleBehavior(effective.DeniesAll ? RuleAction.FailClosed : RuleAction.Forward);
        var responses = LocalResponses.Create(attached.Port, rule, effective);
        return responses.DeniesAll
            ? new RuleBehavior(RuleAction.FailClosed)
            : Create(rule, responses) with { RedirectsToHttps = responses.RedirectsToHttps && !ServesChallenges(rule) };
    }

    /// <summary>Returns whether the paths of a rule are those of HTTP-01 challenges, which stay on HTTP.</summary>
    public static bool ServesChallenges(HttpRule rule) =>
        rule.Matches.Count > 0 && rule.Matches.All(match => IsBelowChallenges(match.Path?.Value ?? "/"));

    /// <summary>Returns whether a substitution applies to the root and to an arbitrary path.</summary>
    public static bool MatchesAllPaths(RegexSubstitution substitution) =>
        IsReplaced(substitution, "/") && IsReplaced(substitution, ArbitrarySuffix);

    /// <returns>A path that a match accepts, or null if none was found for its expression.</returns>
    public static string? FindPath(HttpRouteMatch? match) => match?.Path switch
    {
        { Type: MatchTypes.RegexPrefix or "RegularExpression", Value: { } pattern } => PatternSamples.FindPath(pattern),
        { Value: ['/', ..] path } => path,
        _ => "/",
    };

    /// <param name="path">A path or a regular expression, which can escape the dot.</param>
    private static bool IsBelowChallenges(string path) => !path.Contains('|', StringComparison.Ordinal)
        && path.TrimStart('^').Replace(@"\.", ".", StringComparison.Ordinal)
            .StartsWith(SolverRules.PathPrefix, StringComparison.Ordinal);

    private static RuleBehavior Create(HttpRule rule, LocalResponses responses)
    {
        if (responses.Redirect is not null || (responses.RegexRedirect is { } regex && RedirectsAll(rule, regex)))
            return new RuleBehavior(RuleAction.Redirect);

        // The ExternalAuth filters need a backend, and the fixed response must not bypass them.
        var isBlocked = rule.HasAuthFilter() && rule.Backends.All(backend => backend.Name is null);
        var redirectsSome = responses.RegexRedirect is not null;
        if (responses.DirectResponse is { StatusCode: var status } && !isBlocked)
            return new RuleBehavior(RuleAction.Respond) { FixedStatus = status, RedirectsSomePaths = redirectsSome };
        var action = redirectsSome && rule.Backends.Count == 0 ? RuleAction.Redirect : RuleAction.Forward;
        return new RuleBehavior(action) { RedirectsSomePaths = redirectsSome };
    }

    /// <summary>Runs a redirect on the shortest path of each match, and on an arbitrary path below it.</summary>
    private static bool RedirectsAll(HttpRule rule, RegexRedirectRule redirect)
    {
        if (redirect.Pattern == "^")
            return true;
        if (RegexSubstitution.Get(redirect) is not { } substitution)
            return false;
        return rule.Matches.All(match => match.Path?.Value == redirect.Pattern || IsRedirected(match));

        bool IsRedirected(HttpRouteMatch match) => FindPath(match) is { } path && IsReplaced(substitution, path)
            && (IsReplaced(substitution, Extend(path)) || !Accepts(rule, match, Extend(path)));
    }

    private static string Extend(string path) => path.TrimEnd('/') + ArbitrarySuffix;

    private static bool IsReplaced(RegexSubstitution substitution, string path) =>
        substitution.Apply(PathEncoding.Encode(path), "http", "example.com", new MatchMeter(MaxSteps)).Status
            == SubstitutionStatus.Replaced;

    /// <summary>Returns whether the path of a match accepts a request, or whether that is unknown.</summary>
    private static bool Accepts(HttpRule rule, HttpRouteMatch match, string path)
    {
        var pathOnly = new HttpRule(rule.Route, [""], [new HttpRouteMatch(match.Path)], [], []);
        var table = new RouteTable(new GatewayPort("", 0, 0, [new GatewayListener("", "", [pathOnly])]));
        var meter = new MatchMeter(MaxSteps);
        var request = new CanonicalRequest("GET", "example.com", PathEncoding.Encode(path));
        return table.Find(request, meter) is not null || meter.IsExhausted;
    }
}
