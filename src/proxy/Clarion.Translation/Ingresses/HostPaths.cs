using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Indexes the paths of one host by namespace, so that a search does not pay for the paths of other namespaces. Each
/// index is built on first use.
/// </summary>
internal sealed class HostPaths(SharedHost shared)
{
    private ILookup<CanaryRouting.PathId, (IngressState Ingress, PathSpec Path)>? mainPaths;
    private List<IngressState>? firstOfNamespaces;

    /// <summary>The paths of all Ingresses other than canaries, from the highest precedence to the lowest.</summary>
    public List<RankedPath> All => field ??= Rank();

    /// <summary>The entries of <see cref="All"/> whose Services the class lists as authorization servers.</summary>
    public List<RankedPath> Listed => field ??= All.FindAll(path => path.IsListed);

    /// <summary>The other entries of <see cref="All"/>, by namespace.</summary>
    public ILookup<string, RankedPath> Unlisted =>
        field ??= All.Where(path => !path.IsListed).ToLookup(path => path.Ingress.Key.Namespace);

    private List<IngressState> FirstWithAlias => field ??= [.. shared.WithAliases.OrderBy(state => state.Key).Take(1)];

    /// <summary>Returns the first Ingresses by name that have an alias, or a rule in another namespace.</summary>
    public IEnumerable<IngressState> FindOtherReceivers(string ns)
    {
        firstOfNamespaces ??=
            [.. shared.WithRules.OrderBy(state => state.Key).DistinctBy(state => state.Key.Namespace)];
        return firstOfNamespaces.Where(state => state.Key.Namespace != ns).Take(1).Concat(FirstWithAlias);
    }

    /// <summary>Returns the usable paths to which a canary's path can belong, the oldest first.</summary>
    public IEnumerable<(IngressState Ingress, PathSpec Path)> FindMainPaths(IngressState canary, PathSpec path)
    {
        mainPaths ??= shared.All.Where(entry => entry.Ingress.IsUsable && entry.Spec.HasRule)
            .SelectMany(entry => entry.Ingress.GetPaths(entry.Spec), (entry, main) => (entry.Ingress, Path: main))
            .ToLookup(entry => CanaryRouting.GetId(shared, entry.Ingress, entry.Path));
        return mainPaths[CanaryRouting.GetId(shared, canary, path)];
    }

    private List<RankedPath> Rank()
    {
        var paths =
            from entry in shared.All
            from path in entry.Spec.Paths
            let match = shared.GetMatch(entry.Ingress, path)
            orderby match.Type == "Exact" descending, path.Path.Length descending
            select (entry.Ingress, Path: path, Match: match);
        return [.. paths.Select((entry, rank) => new RankedPath(shared, entry.Ingress, entry.Path, entry.Match, rank))];
    }
}

/// <summary>A path with the match that it has on its host.</summary>
/// <param name="Rank">The position in <see cref="HostPaths.All"/>.</param>
internal sealed record RankedPath(SharedHost Host, IngressState Ingress, PathSpec Path, HttpPathMatch Match, int Rank)
{
    /// <summary>Whether the class lists the path's Service as an authorization server.</summary>
    public bool IsListed { get; } = Path.Service is { } service && Ingress.Class.AuthServices.Contains(service);

    /// <summary>Whether the path starts with literal text other than slashes, unlike a root path.</summary>
    public bool HasLiteralPrefix => Path.Expression.LiteralPrefix.AsSpan().ContainsAnyExcept('/');

    public bool Matches(string requestPath, MatchMeter meter) =>
        PathExpression.Matches(Match, Path.Expression, requestPath, meter);
}
