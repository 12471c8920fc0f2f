using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Translation.Ingresses.Parsing;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>
/// Decides which Services the locations of a host are about. The proxies apply the access controls of a location to the
/// requests that it loses to another location of such a Service (<see cref="HiddenRuleSearch"/>).
/// </summary>
internal sealed class LocationServices(MergedHost host)
{
    private readonly Dictionary<HttpPathMatch, PathScope> scopes = new(ReferenceEqualityComparer.Instance);

    /// <summary>The identical locations that are not served but have further access controls, by winner.</summary>
    public ILookup<PathSpec, Location> Duplicates => field ??= host.Conflicts
        .Where(conflict => SharesService(conflict)
            && !host.GetProtection(conflict.Winner.Ingress).CoversWithHeaders(conflict.Loser.Ingress.Protection))
        .ToLookup(conflict => conflict.Winner.Path, conflict => conflict.Loser);

    /// <summary>The Services of the Ingress whose <c>server-snippet</c> applies.</summary>
    private ObjectKey[] SnippetServices => field ??=
    [
        .. host.Snippets.Owner!.GetPaths(host.Snippets.Owner.GetSpec(host.Name)).Where(path => !path.LeadsToSolver)
            .Select(path => path.Service).OfType<ObjectKey>().Distinct(),
    ];

    private HashSet<PathSpec> ServedPaths => field ??= [.. host.Locations.Select(location => location.Path)];

    public ObjectKey[] Get(Location location)
    {
        if (location.Snippet is not null)
            return location.FollowsAllPaths ? SnippetServices : [];

        // An Ingress does not protect what its default backend would get without the other Ingresses.
        var ingress = location.Ingress;
        if (location.IsDefaultBackend && host.UsesRegex && ingress.IsProtected)
            return [];
        var isGuard = location.Kind == LocationKind.Guard || !ingress.IsUsable;
        if (isGuard && (ingress.IsCanary || !ingress.DeclaresProtection))
            return [];
        var hasService = location.Forwards || location.Kind == LocationKind.Guard;
        return hasService && location.Path.Service is { } service ? [service] : [];
    }

    /// <summary>Returns whether the proxies apply the controls of the loser to the requests that it loses.</summary>
    public bool IsEnforced(LocationConflict conflict)
    {
        var (loser, winner) = conflict;
        var hides = winner.Match == loser.Match || GetScope(winner).Contains(GetScope(loser));
        return hides && SharesService(conflict) && ServedPaths.Contains(winner.Path)
            && (loser.Snippet is not null || !host.Snippets.DeniesOwnPaths(loser.Ingress));
    }

    /// <remarks>The Service of an Ingress is always in its own namespace.</remarks>
    public bool SharesService(LocationConflict conflict) =>
        conflict is { Winner.Forwards: true, Loser.IsDefaultBackend: false }
        && Get(conflict.Winner) is [var service] && Get(conflict.Loser).Contains(service);

    private PathScope GetScope(Location location)
    {
        var match = location.Match;
        if (!scopes.TryGetValue(match, out var scope))
        {
            scope = PathScope.Create(match.Type, match.Value!);
            scopes.Add(match, scope);
        }

        return scope;
    }
}
