using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Routes;

/// <summary>
/// Creates the guard of a route that exceeds a limit: rules without backends that take the place of its rules with
/// access controls. Without them, the protected requests would fall through to a less specific, unprotected rule.
/// </summary>
/// <remarks>
/// A guard must be cheap, so an expensive condition is replaced by a comparison with its literal prefix. The guard then
/// matches every request that the rule matches, with at least the same precedence, and possibly other requests.
/// </remarks>
internal static class RouteGuard
{
    /// <summary>The length of the longest header value, query value or expression that is kept as it is.</summary>
    private const int MaxValueLength = 256;

    /// <summary>The number of instructions of the largest expression that is kept as it is.</summary>
    private const int MaxPatternSize = 100;

    /// <summary>Returns the rules that a rejected route keeps, which may be none.</summary>
    public static TranslatedRules Create(IRoute route, TargetPolicies policies, Rejection rejection) => new()
    {
        Http = rejection.AllowsGuard ? CreateHttpRules(route, policies) : [],
        Streams = rejection.AllowsGuard ? CreateStreamRules(route, policies) : [],
        DroppedRuleErrors = [rejection.Error],
        HasNoUsableRules = true,
    };

    /// <summary>Returns <see cref="HttpRule.DeclaredServices"/> for a rule that lacks some of its backends.</summary>
    /// <returns>The Services, or null if the rule has no access control.</returns>
    public static List<BackendId>? FindServices(IRoute route, HttpRouteRule rule, TargetPolicies policies)
    {
        if (!IsNeeded(rule, policies) || rule.BackendRefs.Count == 0)
            return null;
        var ns = route.Metadata.Key.Namespace;
        return
        [
            .. rule.BackendRefs.Where(backend => backend.Kind is null or "Service")
                .Select(backend => BackendId.ForService(backend.Namespace ?? ns, backend.Name, null)).Distinct(),
        ];
    }

    /// <summary>Returns whether a rule has an access control.</summary>
    private static bool IsNeeded(HttpRouteRule rule, TargetPolicies policies) =>
        !policies.GetProtection(rule.Name).IsOpen || HasAccessFilter(rule);

    private static RouteId GetId(IRoute route) =>
        RouteId.ForRoute(route.Metadata.Key.Namespace, route.Metadata.Key.Name);

    private static IReadOnlyList<HttpRule> CreateHttpRules(IRoute route, TargetPolicies policies) =>
    [
        .. from rule in route.GetHttpRules().Index()
           where IsNeeded(rule.Item, policies)
           let matches = rule.Item.Matches.DefaultIfEmpty(new HttpRouteMatch())
               .Where(match => RuleValidator.Validate(match) is null).Select(Simplify)
           select new HttpRule(GetId(route), [], [.. matches], [], [])
           {
               IsGrpc = route is GrpcRoute,
               Index = rule.Index,
               DeclaredServices = FindServices(route, rule.Item, policies),
           },
    ];

    private static IReadOnlyList<StreamRule> CreateStreamRules(IRoute route, TargetPolicies policies) =>
        route is StreamRoute && policies.All.Any(entry => !entry.Protection.IsOpen)
            ? [new StreamRule(GetId(route), [], [])]
            : [];

    /// <summary>Returns whether a guard keeps an expression as it is.</summary>
    public static bool IsCheap(ParsedExpression expression) =>
        expression is { Length: <= MaxValueLength, InstructionCount: <= MaxPatternSize };

    /// <summary>An extension counts as an access control, because its purpose is unknown.</summary>
    private static bool HasAccessFilter(HttpRouteRule rule) => rule.Filters
        .Concat(rule.BackendRefs.SelectMany(backend => backend.Filters ?? []))
        .Any(filter => filter.Type is "ExternalAuth" or "ExtensionRef");

    private static HttpRouteMatch Simplify(HttpRouteMatch match)
    {
        var path = match.Path;
        if (path?.Type == StringMatcher.RegularExpression)
        {
            var pattern = PathPatterns.Canonicalize(path.Value ?? "/");
            var simplified = Simplify(new HttpValueMatch("path", pattern, path.Type));

            // The prefix could end within a percent-encoding, and would then stand for other text.
            if (simplified.Type == StringMatcher.StartsWith)
                path = new HttpPathMatch(simplified.Type, simplified.Value.Split('%')[0]);
        }

        return new HttpRouteMatch(
            path, match.Headers?.Select(Simplify).ToList(), match.QueryParams?.Select(Simplify).ToList(), match.Method);
    }

    private static HttpValueMatch Simplify(HttpValueMatch match)
    {
        var pattern = match.Type == StringMatcher.RegularExpression ? ParsedExpression.Get(match.Value) : null;
        if (pattern is null ? match.Value.Length <= MaxValueLength : IsCheap(pattern))
            return match;

        // Half of a surrogate pair cannot be serialized.
        var prefix = (pattern?.Prefix ?? match.Value).Take(MaxValueLength)
            .TakeWhile(character => !char.IsSurrogate(character));
        return new HttpValueMatch(match.Name, string.Concat(prefix), StringMatcher.StartsWith);
    }
}
