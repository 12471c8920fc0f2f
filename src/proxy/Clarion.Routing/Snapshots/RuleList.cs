using System.Collections;
using Clarion.Routing.Collections;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// The rules of one listener, oldest route first. They are stored by route, so that changing a route and finding that
/// change do not visit the other routes. The ordered list is created on first use, and a proxy never needs it.
/// </summary>
/// <param name="routes">The rules by the <see cref="RouteId.Text"/> of their route.</param>
internal sealed class RuleList<T>(TrieDictionary<RankedRule<T>[]> routes) : IReadOnlyList<T>
    where T : IRouteRule
{
    public static RuleList<T> Empty { get; } = new(new TrieDictionary<RankedRule<T>[]>());

    public int Count => Ordered.Length;

    private TrieDictionary<RankedRule<T>[]> Routes => routes;

    private T[] Ordered => field ??= Sort(routes.Values.SelectMany(rules => rules));

    public T this[int index] => Ordered[index];

    /// <summary>Indexes an ordered list, unless it is already indexed.</summary>
    public static RuleList<T> Create(IReadOnlyList<T> rules) => rules as RuleList<T> ?? new RuleList<T>(
        Empty.Routes.Update(
            Rank(rules, null, "").Select(route => (route[0].Rule.Route.Text, (RankedRule<T>[]?)route))));

    /// <summary>Ranks the rules of a snapshot part, and groups them by route.</summary>
    public static RankedRule<T>[][] Rank(IReadOnlyList<T> rules, DateTimeOffset? createdAt, string part) =>
    [
        .. rules.Select((rule, position) => new RankedRule<T>(rule, createdAt, part, position))
            .GroupBy(ranked => ranked.Rule.Route).Select(route => route.ToArray()),
    ];

    /// <summary>Returns the rules of all routes with the given ID, which can differ in kind.</summary>
    public IEnumerable<T> FindByRoute(RouteId route) => GetRanked(route).Select(ranked => ranked.Rule);

    /// <summary>Returns each route that was added, changed or removed.</summary>
    public IEnumerable<RouteId> FindChangedRoutes(RuleList<T> previous) =>
        routes.FindChangedKeys(previous.Routes).Select(RouteId.Parse);

    /// <summary>Returns each hostname that a changed route has or had, with all its rules in order.</summary>
    /// <param name="isServed">Returns whether a hostname can receive traffic. The others are skipped.</param>
    /// <param name="getPreviousRules">Returns the rules of a hostname in the previous list, or null.</param>
    public IEnumerable<(string Hostname, T[] Rules)> FindChangedHostnames(
        RuleList<T> previous, Func<string, bool> isServed, Func<string, T[]?> getPreviousRules) =>
        from route in FindChangedRoutes(previous)
        from hostname in FindByRoute(route).Concat(previous.FindByRoute(route))
            .SelectMany(rule => rule.Hostnames).Distinct().Where(isServed)
        group route by hostname into changedRoutes
        let previousRoutes = (getPreviousRules(changedRoutes.Key) ?? []).Select(rule => rule.Route)
        let candidates = changedRoutes.Union(previousRoutes).SelectMany(GetRanked)
        select (changedRoutes.Key, Sort(candidates.Where(ranked => ranked.Rule.Hostnames.Contains(changedRoutes.Key))));

    public IEnumerator<T> GetEnumerator() => Ordered.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Orders routes oldest first, then by NAMESPACE/NAME, as Gateway API requires.</summary>
    private static T[] Sort(IEnumerable<RankedRule<T>> rules) =>
    [
        .. rules.OrderBy(ranked => ranked.CreatedAt).ThenBy(ranked => ranked.Part, StringComparer.Ordinal)
            .ThenBy(ranked => ranked.Position).Select(ranked => ranked.Rule),
    ];

    private RankedRule<T>[] GetRanked(RouteId route) => routes.Find(route.Text) ?? [];
}

/// <summary>A rule with the values that determine its position in a <see cref="RuleList{T}"/>.</summary>
/// <param name="CreatedAt">The creation time of the route.</param>
/// <param name="Part">The name of the snapshot part that contains the rule.</param>
/// <param name="Position">The zero-based position of the rule in that part.</param>
internal sealed record RankedRule<T>(T Rule, DateTimeOffset? CreatedAt, string Part, int Position);

/// <summary>The properties that <see cref="HttpRule"/> and <see cref="StreamRule"/> have in common.</summary>
public interface IRouteRule
{
    RouteId Route { get; }

    IReadOnlyList<string> Hostnames { get; }

    IReadOnlyList<WeightedBackend> Backends { get; }

    /// <summary>The policies of the route and the rule, in the format of <see cref="GatewayPort.Policies"/>.</summary>
    IReadOnlyList<string>? Policies { get; }
}
