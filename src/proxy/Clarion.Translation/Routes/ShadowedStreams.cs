using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Routes;

/// <summary>
/// Finds the TLSRoutes, TCPRoutes and UDPRoutes that are shadowed: another route receives all their traffic for a
/// hostname of a listener. The precedence is that of <see cref="Routing.Matching.RouteTable.FindStream"/>.
/// </summary>
/// <remarks>The number of candidates is limited by <see cref="MeteredRoute"/>, which charges for each one.</remarks>
internal sealed class ShadowedStreams
{
    private static readonly Comparer<Candidate> ByPrecedence = Comparer<Candidate>.Create((left, right) =>
    {
        var order = right.Specificity.CompareTo(left.Specificity);
        return order != 0 ? order : CompareAge(left.Route.Part!, right.Route.Part!);
    });

    private readonly Dictionary<Target, SortedSet<Candidate>> byTarget = [];

    /// <summary>The former winner of each target that has changed since <see cref="TakeAffectedRoutes"/>.</summary>
    private Dictionary<Target, RouteId?> previousWinners = [];

    /// <summary>Adds the candidates of a route after it was attached.</summary>
    public void Add(RouteState route)
    {
        foreach (var (target, candidate) in GetCandidates(route))
        {
            if (!byTarget.TryGetValue(target, out var candidates))
            {
                candidates = new SortedSet<Candidate>(ByPrecedence);
                byTarget.Add(target, candidates);
            }

            previousWinners.TryAdd(target, candidates.Min?.Route.Id);
            candidates.Add(candidate);
        }
    }

    /// <summary>Removes the candidates of a route, which must not have changed since <see cref="Add"/>.</summary>
    public void Remove(RouteState route)
    {
        foreach (var (target, candidate) in GetCandidates(route))
        {
            var candidates = byTarget[target];
            previousWinners.TryAdd(target, candidates.Min!.Route.Id);
            candidates.Remove(candidate);
            if (candidates.Count == 0)
                byTarget.Remove(target);
        }
    }

    /// <summary>Returns the routes that compete for a target whose winner has changed since the last call.</summary>
    public HashSet<RouteId> TakeAffectedRoutes()
    {
        var affectedRoutes = new HashSet<RouteId>();
        foreach (var (target, previousWinner) in previousWinners)
        {
            if (byTarget.TryGetValue(target, out var candidates) && candidates.Min!.Route.Id != previousWinner)
                affectedRoutes.UnionWith(candidates.Select(candidate => candidate.Route.Id));
        }

        previousWinners = [];
        return affectedRoutes;
    }

    /// <summary>Returns a warning for each listener on which a route is shadowed.</summary>
    public Dictionary<ListenerState, Diagnostic> FindWarnings(RouteState route) => GetCandidates(route)
        .Select(entry => entry.Target)
        .Where(target => byTarget[target].Min!.Route != route)
        .GroupBy(target => target.Listener)
        .ToDictionary(targets => targets.Key, targets => CreateWarning(targets.First(), targets.Count() - 1));

    /// <summary>Orders routes oldest first, then by NAMESPACE/NAME, as <see cref="RuleList{T}"/> does.</summary>
    private static int CompareAge(SnapshotPart left, SnapshotPart right)
    {
        var order = Nullable.Compare(left.Route!.CreatedAt, right.Route!.CreatedAt);
        return order != 0 ? order : string.CompareOrdinal(left.Key.Name, right.Key.Name);
    }

    private static IEnumerable<(Target Target, Candidate Candidate)> GetCandidates(RouteState route)
    {
        if (route.Part?.Route!.Streams is not [var rule, ..])
            return [];
        return
            from listener in route.Listeners
            from hostname in rule.Hostnames
            where HostnameMatcher.Intersects(listener.Hostname, hostname)
            group hostname by new Target(listener, HostnameMatcher.GetNarrower(listener.Hostname, hostname)) into names
            where names.Key.Listener.IsAssigned(route.Id.Key.Namespace, names.Key.Hostname)
            select (names.Key, new Candidate(route, names.Max(GetSpecificity)));
    }

    /// <summary>Ranks hostnames that match the same host: an exact name first, then the longest wildcard.</summary>
    private static int GetSpecificity(string hostname) =>
        hostname.Length == 0 || hostname[0] == '*' ? hostname.Length : int.MaxValue;

    private Diagnostic CreateWarning(Target target, int otherHostnameCount)
    {
        var winner = byTarget[target].Min!.Route.Id;
        var hostname = target.Hostname.Length == 0 ? "" : $" for hostname {target.Hostname}";
        var others = otherHostnameCount == 0 ? "" : $" Further shadowed hostnames: {otherHostnameCount}.";
        return RoutingReason.RouteShadowed.ToDiagnostic(
            $"{winner.Kind} {winner.Key} takes precedence and receives all traffic{hostname} on listener "
                + $"\"{target.Listener.Name}\".{others}");
    }

    /// <summary>The traffic that only one route can receive.</summary>
    /// <param name="Hostname">The intersection of the listener's and a route's hostname. Empty for all hosts.</param>
    private readonly record struct Target(ListenerState Listener, string Hostname);

    private sealed record Candidate(RouteState Route, int Specificity);
}
