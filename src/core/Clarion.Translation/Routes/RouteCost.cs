using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Routes;

/// <summary>
/// Estimates what a route costs the controllers and proxies. The work is linear in the size of the route: expressions
/// are parsed but not compiled, and no endpoints are read.
/// </summary>
internal sealed class RouteCost
{
    /// <summary>The bytes of each rule, backend and parent status, apart from the text in the spec.</summary>
    private const int ItemBytes = 128;

    /// <summary>The bytes of one match in the lookup table of one hostname on one listener.</summary>
    private const int TableEntryBytes = 16;

    private readonly List<Charge> fixedCharges = [];
    private readonly int matchCount;
    private readonly long guardBytes;

    /// <param name="maxRouteBytes">The size above which the route is rejected without a look at its rules.</param>
    public RouteCost(IRoute route, TargetPolicies policies, long maxRouteBytes)
    {
        var rules = route.GetHttpRules();
        var specBytes = MeasureSpec(route);
        var nameBytes = ItemBytes + route.Metadata.Name.Length + route.Hostnames.Sum(hostname => hostname.Length);
        matchCount = rules.Sum(rule => Math.Max(rule.Matches.Count, 1));
        guardBytes = RouteGuard.Measure(route, policies, nameBytes);

        // This limit applies to each route separately, so only a route that exceeds it is charged.
        if (specBytes > maxRouteBytes)
        {
            fixedCharges.Add(new Charge(Budget.RouteBytes, specBytes, Scope: "one route"));
            return;
        }

        var itemCount = route.ParentRefs.Count + rules.Sum(rule => rule.BackendRefs.Count);
        fixedCharges.Add(new Charge(
            Budget.ConfigBytes,
            specBytes + (Math.Max(rules.Count, 1) * nameBytes) + (itemCount * ItemBytes)));
        AddRegexCharges(route, rules);
    }

    /// <param name="tableCount">The number of pairs of a listener and a hostname to which the route attaches.</param>
    /// <param name="backendCharges">The charges for the backends that the route references.</param>
    public BudgetDemand CreateDemand(int tableCount, IEnumerable<Charge> backendCharges)
    {
        var tableBytes = (long)tableCount * (ItemBytes + (matchCount * TableEntryBytes));
        return new BudgetDemand(
            [.. fixedCharges, new Charge(Budget.ConfigBytes, tableBytes), .. backendCharges],
            guardBytes == 0 ? 0 : guardBytes + tableBytes);
    }

    private static long MeasureSpec(IRoute route) => route switch
    {
        HttpRoute http => ConfigSize.Measure(http.Spec, ApiJson.Default.HttpRouteSpec),
        GrpcRoute grpc => ConfigSize.Measure(grpc.Spec, ApiJson.Default.GrpcRouteSpec),
        _ => ConfigSize.Measure(((StreamRoute)route).Spec, ApiJson.Default.StreamRouteSpec),
    };

    private void AddRegexCharges(IRoute route, IReadOnlyList<HttpRouteRule> rules)
    {
        var characters = 0L;
        var instructions = 0L;
        foreach (var text in rules.SelectMany(rule => rule.Matches).SelectMany(GetPatterns))
        {
            characters += text.Length;
            instructions += PatternParser.Parse(text).Pattern?.Size ?? 0;
        }

        if (characters + instructions == 0)
            return;
        fixedCharges.Add(new Charge(Budget.RegexCompileCost, characters + instructions));

        // A request can match several wildcards, so they share one limit.
        var scopes = HostnameMatcher.Normalize(route.Hostnames)
            .Select(hostname => hostname is "" or ['*', ..] ? "wildcard hostnames" : $"hostname {hostname}");
        fixedCharges.AddRange(scopes.Select(scope => new Charge(Budget.RegexMatchCost, instructions, Scope: scope)));
    }

    private static IEnumerable<string> GetPatterns(HttpRouteMatch match) => RuleValidator.GetValueMatches(match)
        .Where(value => value.Type == StringMatcher.RegularExpression)
        .Select(value => value.Value);
}
