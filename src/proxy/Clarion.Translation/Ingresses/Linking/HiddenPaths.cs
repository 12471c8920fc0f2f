using Clarion.Routing.Patterns;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Linking;

/// <summary>
/// Finds the paths whose requests go to a different path of another Ingress, by routing sample requests. As in nginx,
/// the longer expression wins, so <c>/api(/|$)(.*)</c> receives the requests for <c>/api/admin</c>.
/// </summary>
internal static class HiddenPaths
{
    /// <summary>The limit for one host, in steps per location. The complete search takes quadratic time.</summary>
    private const int StepsPerLocation = 10_000;

    private const int MaxSteps = 3_000_000;

    /// <summary>The steps for parsing a character or visiting an instruction.</summary>
    private const int StepsPerSymbol = 16;

    /// <param name="enforced">Receives the conflicts in which the loser's access controls still apply.</param>
    public static List<IngressProblem> Find(MergedHost host, HashSet<LocationConflict> enforced)
    {
        var problems = new List<IngressProblem>();
        var steps = new MatchMeter(Math.Min((long)host.Locations.Count * StepsPerLocation, MaxSteps));
        var candidates = GetCandidates(host).ToList();
        var atRisk = candidates.Select(location => location.Ingress).Distinct()
            .Where(host.HasWeakerIngress).ToHashSet();
        var overtaken = host.Overrides.Select(conflict => conflict.Loser.Path).ToHashSet();
        foreach (var location in candidates.OrderByDescending(location => atRisk.Contains(location.Ingress)))
        {
            var isAtRisk = atRisk.Contains(location.Ingress);
            var isOvertaken = overtaken.Contains(location.Path);
            var conflict =
                steps.IsExhausted ? null : FindConflict(host, location, isAtRisk, isOvertaken, steps, enforced);
            if (conflict is not null)
                problems.Add(LocationProblems.Describe(host, conflict));
            else if (steps.IsExhausted && isAtRisk)
                problems.Add(CreateUncheckedWarning(host, location.Ingress));
        }

        problems.AddRange(FindHiddenSnippets(host, steps, enforced));
        if (steps.IsExhausted && GetSnippetPrefixes(host).Any(location => location.Snippet!.Rule.IsDenial))
            problems.Add(CreateUncheckedWarning(host, host.Snippets.Owner!));
        return problems;
    }

    /// <summary>Finds the prefixes of snippets that lose to a path, as they do in nginx.</summary>
    private static IEnumerable<IngressProblem> FindHiddenSnippets(
        MergedHost host, MatchMeter steps, HashSet<LocationConflict> enforced) =>
        from location in GetSnippetPrefixes(host)
        where location.IsUnreachable || IsHiddenSnippet(host, location, steps, enforced)
        select new IngressProblem(
            location.Ingress,
            RoutingReason.SettingIgnored,
            $"As in ingress-nginx, the paths of the Ingresses on {host.Description} take precedence over location "
                + $"{UserText.Quote(location.LiteralStart)} of the server-snippet.",
            "Make the location a regular expression, or remove the path that equals it.");

    private static IEnumerable<Location> GetSnippetPrefixes(MergedHost host) =>
        host.Locations.Where(location => location is { Snippet.IsScoped: false, IsExpression: false });

    private static bool IsHiddenSnippet(
        MergedHost host, Location snippet, MatchMeter steps, HashSet<LocationConflict> enforced)
    {
        if (host.FindLocation(snippet.LiteralStart, steps) is not { Kind: LocationKind.Backend } winner)
            return false;
        var cause = FindCause(host, new LocationConflict(snippet, winner), snippet.LiteralStart, steps);
        if (!host.Services.IsEnforced(cause))
            return true;
        enforced.Add(cause);
        return false;
    }

    /// <summary>
    /// Behind a catch-all, the proxies follow the locations of its Service. Returns the conflict with the one that
    /// keeps them from reaching the loser, or else the given conflict.
    /// </summary>
    private static LocationConflict FindCause(MergedHost host, LocationConflict conflict, string path, MatchMeter steps)
    {
        if (!host.Services.IsEnforced(conflict))
            return conflict;
        return host.Locations.TakeWhile(other => !ReferenceEquals(other, conflict.Loser) && !steps.IsExhausted)
            .Where(other => other.Matches(path, steps)).Select(other => conflict with { Winner = other })
            .FirstOrDefault(other => host.Services.SharesService(other) && !host.Services.IsEnforced(other), conflict);
    }

    /// <summary>Without expressions, only the same path with another type can hide a path.</summary>
    private static IEnumerable<Location> GetCandidates(MergedHost host)
    {
        if (host.All.Count == 1)
            return [];
        var paths = host.Locations.Where(location => location is { Kind: LocationKind.Backend, IsExact: false });
        return host.Locations.Exists(location => location is { IsExpression: true, Snippet: null })
            ? paths
            : paths.GroupBy(location => location.Path.Stem).SelectMany(group => group.Skip(1));
    }

    /// <param name="isAtRisk">Whether the loss of only some requests matters, because it removes a protection.</param>
    /// <param name="isOvertaken">Whether a protected path was moved in front of the location.</param>
    private static LocationConflict? FindConflict(
        MergedHost host, Location location, bool isAtRisk, bool isOvertaken, MatchMeter steps,
        HashSet<LocationConflict> enforced)
    {
        var samples = GetSamples(location, steps).SelectMany(path => new[] { path, $"{path.TrimEnd('/')}/z" })
            .Concat(isAtRisk ? GetOverlapSamples(host, location, steps) : []);
        LocationConflict? conflict = null;

        // A catch-all keeps the requests that the protected paths leave, even if those take all of its samples.
        var receivesRequests = isOvertaken;
        foreach (var sample in samples.Distinct().Where(sample => location.Matches(sample, steps)))
        {
            if (host.FindLocation(sample, steps) is not { Snippet: null } winner || winner.Ingress == location.Ingress)
            {
                receivesRequests = true;
                continue;
            }

            // A path that spells out the whole sample is a deliberate exception, such as "/api$" next to "/api".
            conflict = new LocationConflict(location, winner);
            if (!host.LosesProtection(conflict))
                continue;
            var cause = FindCause(host, conflict, sample, steps);
            if (host.Services.IsEnforced(cause))
                enforced.Add(cause);
            else if (cause.Winner.LiteralStart.Length < sample.Length)
                return cause;
        }

        return receivesRequests || steps.IsExhausted ? null : conflict;
    }

    /// <summary>
    /// Returns paths below a location that end like the earlier expressions which start above it. For <c>/admin</c>
    /// and <c>/.*\.json</c>, that is <c>/admin/.json</c>.
    /// </summary>
    private static IEnumerable<string> GetOverlapSamples(MergedHost host, Location location, MatchMeter steps) =>
        from other in host.Locations.TakeWhile(other => !ReferenceEquals(other, location) && steps.TrySpend(1))
        where other is { IsExpression: true, Snippet: null } && other.LiteralStart.Length < location.LiteralStart.Length
            && location.LiteralStart.StartsWith(other.LiteralStart, StringComparison.OrdinalIgnoreCase)
        from sample in GetSamples(other, steps)
        select location.LiteralStart.TrimEnd('/') + sample[sample.LastIndexOf('/')..];

    /// <summary>Returns the shortest paths that a location matches.</summary>
    private static IEnumerable<string> GetSamples(Location location, MatchMeter steps)
    {
        IEnumerable<string> paths = [location.LiteralStart];

        // A guard matches only the literal start of its expression, which may be invalid.
        if (location is { Kind: LocationKind.Backend, IsExpression: true, Path.Expression.IsSimple: false })
        {
            var tree = PatternParser.ParseTree(location.Path.Pattern, maxCaptures: 0).Root!;
            steps.TrySpend((location.Path.Pattern.Length + tree.Size) * StepsPerSymbol);
            paths = PatternSamples.CreateShortest(tree);
        }

        return paths.Where(path => path.StartsWith('/'));
    }

    private static IngressProblem CreateUncheckedWarning(MergedHost host, IngressState ingress) => new(
        ingress,
        RoutingReason.ProtectionNotChecked,
        $"The check for expressions that hide a protected path reached its limit on {host.Description}.",
        "Test the protected paths yourself, or use fewer regular expressions on the host.");
}
