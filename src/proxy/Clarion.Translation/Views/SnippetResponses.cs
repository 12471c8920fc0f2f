using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Translation.Views;

/// <summary>
/// Presents the <c>return</c> and <c>rewrite</c> directives that respond as rules. The proxies run them before they
/// select one of a listener's rules (see <see cref="GatewayListener.Rewrites"/>).
/// </summary>
internal static class SnippetResponses
{
    /// <summary>Returns the responses of a listener's snippets, and the rules that requests can still reach.</summary>
    public static IEnumerable<HttpRule> GetReachableRules(GatewayListener listener)
    {
        var replacements = new Dictionary<RouteId, HttpRule>();
        foreach (var block in listener.Rewrites ?? [])
        {
            var canBeSkipped = false;
            foreach (var step in block.Steps)
            {
                canBeSkipped |= step.IsLast;
                if (step.Response is not { } response)
                    continue;
                var takesAll = !canBeSkipped && step.Condition is null && MatchesAllPaths(step);
                if (takesAll && block.Route is { } route)
                {
                    replacements.TryAdd(route, response);
                    break;
                }

                yield return ToRule(step);
                if (takesAll)
                    yield break;
            }
        }

        foreach (var rule in listener.Rules)
        {
            yield return replacements.TryGetValue(rule.Route, out var response)
                ? response with { Matches = rule.Matches, Index = rule.Index }
                : rule;
        }
    }

    /// <summary>Returns a selected rule as <see cref="GetReachableRules"/> presents it.</summary>
    public static HttpRule Present(GatewayListener listener, HttpRule selected) =>
        listener.Rewrites?.SelectMany(block => block.Steps)
            .FirstOrDefault(step => ReferenceEquals(step.Response, selected)) is { } source
            ? ToRule(source)
            : selected;

    private static bool MatchesAllPaths(RewriteStep step) =>
        RegexSubstitution.Get(step.Rewrite) is { } substitution && RuleBehavior.MatchesAllPaths(substitution);

    /// <summary>A condition is presented like a header, under the name of its variable.</summary>
    private static HttpRule ToRule(RewriteStep step)
    {
        var match = MatchesAllPaths(step)
            ? step.Response!.Matches[0]
            : new HttpRouteMatch(new HttpPathMatch("RegularExpression", step.Rewrite.Pattern));
        if (step.Condition is { } condition)
            match = match with { Headers = [condition.Match with { Name = SnippetConditions.Describe(condition) }] };
        return step.Response! with { Matches = [match] };
    }
}
