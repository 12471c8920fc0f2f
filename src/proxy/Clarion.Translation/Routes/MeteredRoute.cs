using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Translation.Budgets;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Routes;

/// <summary>
/// Reads the rules of a route under a <see cref="WorkMeter"/>. A later translation reuses the results, and is charged
/// the same steps for them.
/// </summary>
/// <param name="hostnames">The normalized hostnames of the route.</param>
internal sealed class MeteredRoute(IRoute route, IReadOnlyList<string> hostnames)
{
    /// <summary>The steps for adding a match to the lookup table of one hostname on one listener.</summary>
    private const int StepsPerTableEntry = 48;

    private long? specBytes;
    private long ruleBytes;

    /// <summary>The rules, or null if <see cref="Read"/> has not got that far.</summary>
    public TranslatedRules? Rules { get; private set; }

    /// <param name="maxBytes">The length above which the route is rejected without a look at its rules.</param>
    public void Read(WorkMeter meter, IEnumerable<ListenerState> listeners, long maxBytes, RuleReader reader)
    {
        specBytes ??= MeasureSpec();
        if (!meter.TryAddSpec(specBytes.Value, maxBytes))
            return;
        var rules = route.GetHttpRules();
        AddTables(meter, listeners, rules);
        var instructions = 0L;
        foreach (var pattern in meter.Visit(GetPatterns(rules)))
        {
            var expression = ParsedExpression.Get(pattern);
            meter.AddExpression(expression);
            instructions += expression.InstructionCount;
        }

        foreach (var hostname in hostnames)
            meter.AddMatchCost(hostname, instructions);
        if (meter.IsExhausted)
            return;
        if (Rules is null)
        {
            Rules = reader.Read();
            ruleBytes = Measure(Rules);
        }

        meter.AddConfig(ruleBytes);
    }

    /// <summary>Charges the rules of <see cref="RouteGuard"/>.</summary>
    public void ReadGuard(WorkMeter meter, IEnumerable<ListenerState> listeners, TargetPolicies policies)
    {
        var rules = route.GetHttpRules().Where(rule => RouteGuard.IsNeeded(rule, policies)).ToList();
        AddTables(meter, listeners, rules);
        meter.Spend(GetPatterns(rules).Sum(pattern => (long)pattern.Length) * WorkMeter.StepsPerSymbol);
        if (meter.IsExhausted)
            return;
        var guard = new TranslatedRules("")
        {
            Http = RouteGuard.CreateHttpRules(route, policies),
            Streams = RouteGuard.CreateStreamRules(route, policies),
        };
        meter.AddConfig(Measure(guard));
        var keptPatterns = guard.Http.SelectMany(rule => rule.Matches).SelectMany(RuleValidator.GetPatterns);
        meter.Add(Budget.Expressions, keptPatterns.Count());
    }

    private static IEnumerable<string> GetPatterns(IEnumerable<HttpRouteRule> rules) =>
        rules.SelectMany(rule => rule.Matches).SelectMany(RuleValidator.GetPatterns);

    private void AddTables(WorkMeter meter, IEnumerable<ListenerState> listeners, IEnumerable<HttpRouteRule> rules)
    {
        var matchCount = Math.Max(rules.Sum(rule => Math.Max(rule.Matches.Count, 1)), 1);
        meter.Add(Budget.Rules, matchCount);
        foreach (var listener in meter.Visit(listeners))
        {
            var tableCount = hostnames.Count(hostname => HostnameMatcher.Intersects(listener.Hostname, hostname));
            meter.AddConfig(listener.Id, SnapshotJson.Default.ListenerId);
            meter.Add(Budget.Hosts, tableCount);
            meter.Spend((long)tableCount * matchCount * StepsPerTableEntry);
        }
    }

    private long Measure(TranslatedRules rules) =>
        WorkMeter.GetLength(rules.ToPart(null, [], hostnames), SnapshotJson.Default.RoutePart);

    private long MeasureSpec() => route switch
    {
        HttpRoute http => WorkMeter.GetLength(http.Spec, RoutingApiJson.Default.HttpRouteSpec),
        GrpcRoute grpc => WorkMeter.GetLength(grpc.Spec, RoutingApiJson.Default.GrpcRouteSpec),
        _ => WorkMeter.GetLength(((StreamRoute)route).Spec, RoutingApiJson.Default.StreamRouteSpec),
    };
}
