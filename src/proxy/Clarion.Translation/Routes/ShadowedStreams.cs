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
internal static class ShadowedStreams
{
    /// <summary>Returns the traffic for which a route competes.</summary>
    public static IEnumerable<(ListenerHost Target, StreamCandidate Candidate)> GetCandidates(RouteState route)
    {
        if (route.Part?.Streams is not [var rule, ..])
            return [];
        return
            from listener in route.Listeners
            from hostname in rule.Hostnames
            where HostnameMatcher.Intersects(listener.Hostname, hostname)
            let effective = HostnameMatcher.GetNarrower(listener.Hostname, hostname)
            where listener.IsAssigned(route.Id.Key.Namespace, effective)
            group hostname by new ListenerHost(listener.Id, effective) into names
            let specificity = names.Max(GetSpecificity)
            select (names.Key, new StreamCandidate(route.Id, specificity, route.Part.CreatedAt, route.PartKey.Name));
    }

    /// <summary>Among equally specific routes, the order is that of <see cref="RuleList{T}"/>.</summary>
    public static StreamCandidate SelectWinner(IEnumerable<StreamCandidate> candidates) => candidates
        .OrderByDescending(candidate => candidate.Specificity).ThenBy(candidate => candidate.CreatedAt)
        .ThenBy(candidate => candidate.PartName, StringComparer.Ordinal).First();

    /// <summary>Returns a warning for each listener on which a route is shadowed.</summary>
    public static Dictionary<ListenerState, Diagnostic> FindWarnings(
        RouteState route, Func<ListenerHost, ResourceId> getWinner)
    {
        var lost = GetCandidates(route).Select(entry => entry.Target).Where(target => getWinner(target) != route.Id)
            .ToLookup(target => target.Listener);
        return route.Listeners.Where(listener => lost.Contains(listener.Id))
            .ToDictionary(listener => listener, listener => CreateWarning(listener, [.. lost[listener.Id]], getWinner));
    }

    /// <summary>Ranks hostnames that match the same host: an exact name first, then the longest wildcard.</summary>
    public static int GetSpecificity(string hostname) =>
        hostname.Length == 0 || hostname[0] == '*' ? hostname.Length : int.MaxValue;

    private static Diagnostic CreateWarning(
        ListenerState listener, List<ListenerHost> lost, Func<ListenerHost, ResourceId> getWinner)
    {
        var winner = getWinner(lost[0]);
        var hostname = lost[0].Hostname.Length == 0 ? "" : $" for hostname {lost[0].Hostname}";
        var others = lost.Count == 1 ? "" : $" Further shadowed hostnames: {lost.Count - 1}.";
        return RoutingReason.RouteShadowed.ToDiagnostic(
            $"{winner.Kind} {winner.Key} takes precedence and receives all traffic{hostname} on listener "
                + $"\"{listener.Name}\".{others}");
    }
}

/// <summary>A route that competes for a <see cref="ListenerHost"/>.</summary>
internal sealed record StreamCandidate(ResourceId Route, int Specificity, DateTimeOffset? CreatedAt, string PartName);
