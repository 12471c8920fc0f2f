using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Parsing;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>
/// Computes the ordered locations of a host. For the class nginx, the first location that matches a request is the one
/// that ingress-nginx selects, except for <see cref="ProtectedPathOrder"/>. The proxies find the same location with an
/// index.
/// </summary>
internal static class LocationOrder
{
    /// <returns>The values of <see cref="MergedHost.Locations"/> and <see cref="MergedHost.Conflicts"/>.</returns>
    public static (List<Location> Locations, List<LocationConflict> Conflicts) Create(
        MergedHost host, ProtectedPathOrder protectedPaths)
    {
        // 1. List what the Ingresses declare, in the order in which it wins a conflict.
        List<Location> declared =
        [
            .. GetDefaultBackends(host).Where(location => RootLocation.IsCatchAll(location.Ingress)),
            .. AppendSlashes([.. GetPaths(host)]),
            .. GetDefaultBackends(host).Where(location => !RootLocation.IsCatchAll(location.Ingress)),
        ];

        // 2. Among the locations with the same match, keep the first, or the one that protects its Service.
        var groups = declared.GroupBy(location => GetIdentity(host, location), (_, group) => group.ToList()).ToList();
        var selected = protectedPaths.SelectWinners(groups);
        var winners = selected.Distinct().ToList();
        var conflicts =
            from entry in groups.Zip(selected)
            from loser in entry.First.Skip(1)
            where loser != entry.Second
            select new LocationConflict(loser, entry.Second);

        // 3. Add the locations that respond without a backend.
        List<Location> served =
            [.. host.Snippets.GetLocations(winners, host.UsesRegex), .. winners.Select(host.Snippets.YieldStem)];
        List<Location> locations =
            [.. GetAppRoot(host), .. served, .. GetSlashRedirects(served), .. GetCanaryGuards(host, declared)];
        if (FindEmptyRoot(host, locations) is { } root)
            locations.Add(root);

        // 4. Try exact paths first, and then longer paths. The sort is stable.
        var ordered = locations.OrderByDescending(location => location.IsExact)
            .ThenByDescending(location => location.Length)
            .ThenByDescending(location => location.Match.Type == "PathPrefix")
            .ThenByDescending(location => location.IsExpression ? location.Path.Pattern : "", StringComparer.Ordinal);

        // 5. Keep open catch-alls from hiding protected paths.
        return (protectedPaths.Reorder([.. ordered]), [.. conflicts, .. protectedPaths.Replacements]);
    }

    /// <summary>Returns whether the default backend of an Ingress competes for the root location.</summary>
    public static bool CanSupplyDefaultBackend(MergedHost host, IngressState ingress)
    {
        if (host.Name.Length == 0)
            return !ingress.IsNginxClass || RootLocation.IsCatchAll(ingress);
        return ingress.IsNginxClass ? ingress == host.Oldest : ingress.GetSpec(host.Name).HasRule;
    }

    /// <summary>An Ingress that is meant for unknown hosts precedes those that name other hosts.</summary>
    private static IEnumerable<Location> GetDefaultBackends(MergedHost host) =>
        from ingress in host.Ingresses
        where ingress.DefaultBackend is not null && CanSupplyDefaultBackend(host, ingress)
        orderby ingress.GetSpec(host.Name).HasRule descending
        select new Location(LocationKind.Backend, ingress, ingress.Root, ingress.Root.Match);

    private static IEnumerable<Location> GetPaths(MergedHost host) => host.WithRules
        .SelectMany(ingress => ingress.GetSpec(host.Name).Paths, (ingress, path) => FindLocation(host, ingress, path))
        .OfType<Location>();

    /// <returns>The location, or null if the path has none. <see cref="LocationProblems"/> reports why.</returns>
    private static Location? FindLocation(MergedHost host, IngressState ingress, PathSpec path)
    {
        // The proxy whose access control Clarion cannot enforce may read the path as an expression.
        if (ingress.HasForeignAccessControl && path.FindForeignExpression() is { } foreign)
            return CreateExpressionGuard(ingress, path with { Expression = foreign });
        if (!host.IsExpression(ingress, path))
            return new Location(LocationKind.Backend, ingress, path, path.Match);

        // As an expression, the exact path "/" equals the root location, which ingress-nginx writes first.
        if (path.Pattern == "/")
            return null;
        if (ingress.Mode != IngressMode.Served || path.Expression.Error is not null)
            return ingress.IsProtected ? CreateExpressionGuard(ingress, path) : null;
        return new Location(LocationKind.Backend, ingress, path, CreateExpression(path.Pattern));
    }

    /// <summary>The guard covers the literal start, because the expression may be invalid or too large.</summary>
    private static Location CreateExpressionGuard(IngressState ingress, PathSpec path) =>
        new(LocationKind.Guard, ingress, path, CreateExpression(path.Expression.SimplePrefix));

    private static HttpPathMatch CreateExpression(string pattern) => new(MatchTypes.RegexPrefix, pattern);

    /// <summary>
    /// ingress-nginx writes the prefix <c>/a</c> as <c>/a/</c> and the exact path <c>/a</c>, and omits the latter if an
    /// Ingress has that exact path. Among expressions, a newer exact path therefore gets all that lacks the slash.
    /// </summary>
    private static IEnumerable<Location> AppendSlashes(List<Location> locations)
    {
        var shared = locations.Where(location => location.IsExpression).GroupBy(location => location.Path.Pattern)
            .Where(group => HasSlash(group.First()) && group.Any(location => location.Path.Identity.IsExact))
            .Select(group => group.Key).Where(pattern => RegexPrefixes.Validate($"{pattern}/") is null)
            .ToHashSet(StringComparer.Ordinal);
        return locations.Select(location => shared.Contains(location.Path.Pattern) && !location.Path.Identity.IsExact
            ? location with { Match = CreateExpression($"{location.Path.Pattern}/") }
            : location);

        static bool HasSlash(Location location) =>
            location.Kind == LocationKind.Backend && location.Path.AppendsSlash(location.Ingress.Settings);
    }

    /// <summary>The prefixes <c>/a</c> and <c>/a/</c> have one identity, but are different expressions.</summary>
    private static (bool IsExact, string Text, bool HasSlash) GetIdentity(MergedHost host, Location location)
    {
        var path = location.Path;
        var text = host.UsesRegex || location.IsExpression ? path.Pattern : path.Identity.Path;
        return (location.IsExact, text, location.IsExpression && location.Match.Value!.Length > text.Length);
    }

    private static IEnumerable<Location> GetAppRoot(MergedHost host) => host.WithRules
        .Where(ingress => ingress.Policies?.AppRoot is not null).Take(1)
        .Select(ingress => new Location(LocationKind.AppRoot, ingress, ingress.Root, new HttpPathMatch("Exact", "/")));

    /// <summary>Redirects <c>/path</c> to <c>/path/</c> if only the latter exists, as nginx does.</summary>
    private static IEnumerable<Location> GetSlashRedirects(List<Location> locations)
    {
        var existing = locations.Where(location => location.Snippet is null || !location.IsExpression)
            .Select(location => location.Path.Path).ToHashSet(StringComparer.Ordinal);
        return locations.Where(location => location is { IsExpression: false, Path.RedirectsToSlash: true })
            .Where(location => !existing.Contains(location.Path.Stem)).DistinctBy(location => location.Path.Stem)
            .Select(location => location with
            {
                Kind = LocationKind.SlashRedirect,
                Match = new HttpPathMatch("Exact", location.Path.Stem),
            });
    }

    /// <summary>Guards the paths of protected canaries that have no main Ingress.</summary>
    private static IEnumerable<Location> GetCanaryGuards(MergedHost host, List<Location> declared)
    {
        var identities = declared.Select(location => location.Path.Identity).ToHashSet();

        // A host without a main Ingress would leave the requests for a default backend to a wildcard.
        var guardsDefaultBackend = host is { Oldest: null, Name.Length: > 0 };
        return
            from canary in host.Canaries
            where canary.IsProtected
            let spec = canary.GetSpec(host.Name)
            from path in guardsDefaultBackend ? canary.GetPaths(spec) : spec.Paths
            where !identities.Overlaps(path.CoveringIdentities)
            select host.IsExpression(canary, path)
                ? CreateExpressionGuard(canary, path)
                : new Location(LocationKind.Guard, canary, path, path.Match);
    }

    private static Location? FindEmptyRoot(MergedHost host, List<Location> locations)
    {
        var hasRoot = locations.Exists(location => location is { IsExact: false, Path.IsRoot: true });
        if (hasRoot || host.Oldest is not { IsUsable: true } oldest)
            return null;
        return RootLocation.NeedsRuleWithoutBackend(oldest, oldest.GetSpec(host.Name))
            ? new Location(LocationKind.NotFound, oldest, oldest.Root, oldest.Root.Match)
            : null;
    }
}
