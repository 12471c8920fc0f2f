using System.Runtime.CompilerServices;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Routes;

/// <summary>
/// Finds the rules of HTTPRoutes and GRPCRoutes whose requests another rule serves without their access controls, on
/// one hostname of one listener. The overlaps of paths are found with sample paths.
/// </summary>
/// <remarks>
/// A more specific rule is a deliberate exception, and <see cref="HiddenRuleSearch"/> enforces the controls behind an
/// identical rule or a catch-all of the same Service. Neither is reported.
/// </remarks>
internal sealed class HiddenProtections
{
    /// <summary>The limit for one hostname. The work is quadratic in the number of rules with the same path.</summary>
    private const int MaxSteps = 3_000_000;

    /// <summary>The steps for comparing two overlapping rules.</summary>
    private const int ComparisonSteps = 20;

    /// <summary>The end of a path that only a catch-all is likely to match.</summary>
    private const string ArbitrarySuffix = "/Q-7/z_0.q";

    /// <summary>The sample of each expression, which is kept for as long as that version of its route.</summary>
    private static readonly ConditionalWeakTable<CompiledMatch, string> Samples = [];

    private readonly ListenerHost host;
    private readonly List<Entry> entries;
    private readonly ILookup<string, Entry> byStem;
    private readonly int[] stemLengths;
    private readonly MatchMeter steps = new(MaxSteps);

    private HiddenProtections(ListenerHost host, IEnumerable<RouteState> routes)
    {
        this.host = host;
        var matches =
            from route in routes.OrderBy(route => route.Part!.CreatedAt)
                .ThenBy(route => route.PartKey.Name, StringComparer.Ordinal)
            from rule in route.Part!.Rules
            from match in PathTable.GetMatches(rule)
            select (route, match);
        entries = [.. matches.Select((entry, age) => new Entry(host, entry.route, entry.match, age))];
        byStem = entries.Where(entry => entry.Match.Rule.Backends.Count > 0)
            .ToLookup(entry => entry.Match.Scope.Stem, StringComparer.OrdinalIgnoreCase);
        stemLengths = [.. byStem.Select(group => group.Key.Length).Distinct().Order()];
    }

    /// <summary>Returns the hostnames on which the HTTP rules of a route compete.</summary>
    public static IEnumerable<ListenerHost> GetHosts(RouteState route) =>
        from listener in route.Listeners
        from hostname in route.Part?.Rules is [var rule, ..] ? rule.Hostnames : []
        where HostnameMatcher.Intersects(listener.Hostname, hostname)
        let effective = HostnameMatcher.GetNarrower(listener.Hostname, hostname)
        where listener.IsAssigned(route.Id.Key.Namespace, effective)
        select new ListenerHost(listener.Id, effective);

    public static bool HasAccessControl(RouteState route) =>
        route.Part is { } part && part.Rules.Any(rule => HasAccessControl(route, rule));

    /// <summary>Returns at most one finding for each route.</summary>
    /// <param name="routes">The routes for which <see cref="GetHosts"/> has the host.</param>
    public static List<HiddenProtection> Find(ListenerHost host, IEnumerable<RouteState> routes)
    {
        var search = new HiddenProtections(host, routes);
        return
        [
            .. search.entries.Where(entry => HasAccessControl(entry.Route, entry.Match.Rule))
                .GroupBy(entry => entry.Route)
                .Select(route => route.Select(search.Check).FirstOrDefault(finding => finding is not null))
                .OfType<HiddenProtection>(),
        ];
    }

    /// <summary>Returns one warning for each listener of a route that has a finding.</summary>
    public static Dictionary<ListenerState, Diagnostic> GetWarnings(
        RouteState route, IEnumerable<HiddenProtection> findings) =>
        findings.OrderBy(finding => finding.Reason).ThenBy(finding => finding.Host.Hostname, StringComparer.Ordinal)
            .DistinctBy(finding => finding.Host.Listener)
            .Join(route.Listeners, finding => finding.Host.Listener, listener => listener.Id)
            .ToDictionary(pair => pair.Inner, pair => pair.Outer.Reason.ToDiagnostic(pair.Outer.Message));

    private static bool HasAccessControl(RouteState route, HttpRule rule) =>
        rule.HasAuthFilter() || rule.DeclaredServices is not null
        || (rule.Policies is { } names
            && route.Policies.All.Any(binding => !binding.Protection.IsOpen && names.Contains(binding.Part!.Name)));

    private HiddenProtection? Check(Entry loser)
    {
        var winner = steps.IsExhausted ? null : GetRivals(loser).FirstOrDefault(rival => Bypasses(rival, loser));
        var hostname = host.Hostname.Length == 0 ? "" : $" for hostname {host.Hostname}";
        var place = $"{hostname} on listener \"{loser.Listener.Name}\"";
        if (winner is not null)
        {
            return new HiddenProtection(
                loser.Route.Id,
                host,
                RoutingReason.ProtectedPathHidden,
                $"Requests for the protected rules[{loser.Match.Rule.Index}]{place} go to "
                    + $"rules[{winner.Match.Rule.Index}] of {winner.Route.Id.Kind} {winner.Route.Id.Key}, which lacks "
                    + "that protection.");
        }

        var message = $"The check for rules that hide a protected rule reached its limit{place}.";
        return steps.IsExhausted
            ? new HiddenProtection(loser.Route.Id, host, RoutingReason.ProtectionNotChecked, message)
            : null;
    }

    /// <summary>Returns the matches with a higher precedence whose stem is at or above the sample of a match.</summary>
    private IEnumerable<Entry> GetRivals(Entry loser) =>
        from length in stemLengths.TakeWhile(length => length <= loser.Sample.Length && steps.TryExamine(length))
        from rival in byStem[loser.Sample[..length]].TakeWhile(_ => steps.TrySpend(1))
        where rival.Rank.CompareTo(loser.Rank) > 0 && !ReferenceEquals(rival.Match.Rule, loser.Match.Rule)
        select rival;

    private bool Bypasses(Entry winner, Entry loser)
    {
        var first = winner.Match;
        var second = loser.Match;
        if (first.Excludes(second) || !steps.TrySpend(ComparisonSteps))
            return false;
        var isLost = GetSamples(winner, loser).Any(
            path => first.MatchesPath(path, steps) && second.MatchesPath(path, steps));
        return isLost && !(first.Hides(second) && first.Services.Overlaps(second.Services))
            && steps.TrySpend(winner.Protection.Size + loser.Protection.Size)
            && !winner.Protection.Covers(loser.Protection);
    }

    /// <summary>Returns the paths that a rule must not lose to another. There are none for an exception.</summary>
    private static IEnumerable<string> GetSamples(Entry winner, Entry loser)
    {
        var first = winner.Match;
        var second = loser.Match;
        var stem = second.Scope.Stem;
        if (!first.Hides(second) && second.Hides(first))
        {
            // An expression in an unknown form can still be a catch-all.
            return first is { IsPattern: true, Scope.IsCatchAll: false } ? [stem + ArbitrarySuffix] : [];
        }

        if (first.Kind == PathMatchKind.Exact && second.IsPattern)
            return [];

        // For "/admin" and "/.*\.json", the last sample is "/admin/.json".
        var end = winner.Sample[Math.Min(first.Scope.Stem.Length, winner.Sample.Length)..].TrimStart('/');
        return [loser.Sample, $"{stem}/z", stem + ArbitrarySuffix, winner.Sample, $"{stem}/{end}", $"{stem}/z{end}"];
    }

    /// <summary>A match on the hostname.</summary>
    /// <param name="age">The position among all matches, oldest route first.</param>
    private sealed class Entry(ListenerHost host, RouteState route, CompiledMatch match, int age)
    {
        public RouteState Route => route;

        public CompiledMatch Match => match;

        public ListenerState Listener => route.Listeners.First(listener => listener.Id == host.Listener);

        /// <summary>The precedence in the proxies. The greatest value wins.</summary>
        public (int Host, (bool, bool, int) Path, (bool, bool, int, bool, int, int) Conditions, int Age) Rank { get; } =
        (
            match.Rule.Hostnames.Where(name => HostnameMatcher.Covers(name, host.Hostname))
                .Max(ShadowedStreams.GetSpecificity),
            match.PathRank,
            match.Specificity,
            -age
        );

        /// <summary>A path that the match accepts, or its stem if none was found.</summary>
        public string Sample => field ??= match.IsPattern
            ? Samples.GetOrAdd(match, static key => PatternSamples.FindPath(key.Path) ?? key.Scope.Stem)
            : match.Path.PadRight(1, '/');

        public Protection Protection => field ??= CreateProtection();

        private Protection CreateProtection()
        {
            var rule = match.Rule;
            var policies = Listener.Policies;
            var own = (rule.Policies ?? []).Select(name => route.Policies.All.First(entry => entry.Part!.Name == name));
            var bindings = policies.Inherited.Concat(policies.Own).Concat(own);
            var servers = rule.Backends.SelectMany(backend => backend.AuthServers ?? []).Concat(rule.AuthServers ?? []);
            return rule.Backends.Count == 0
                ? Protection.Closed
                : Protection.Create(bindings.Select(binding => binding.Part!.Policy))
                    .And(Protection.CreateForServers(servers));
        }
    }
}

/// <summary>The requests for which the rules of routes compete.</summary>
/// <param name="Hostname">The intersection of the listener's and a route's hostname. Empty for all hosts.</param>
internal readonly record struct ListenerHost(ListenerId Listener, string Hostname);

/// <summary>A warning about a route, as a value that is equal for as long as its cause stays the same.</summary>
internal sealed record HiddenProtection(ResourceId Route, ListenerHost Host, RoutingReason Reason, string Message);
