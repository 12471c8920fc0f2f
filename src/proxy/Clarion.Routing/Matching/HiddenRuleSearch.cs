using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Finds the rules that lose a request to an identical rule or to a catch-all of the same namespace and Service. The
/// winner serves the request, but only after their access controls.
/// </summary>
/// <remarks>
/// The search asks which rule would get the request without the winner, and repeats that for as long as each match
/// <see cref="CompiledMatch.Hides"/> the next. Behind <c>/.*</c>, an open <c>/admin/health</c> therefore stays an
/// exception from a protected <c>/admin</c>.
/// </remarks>
internal sealed class HiddenRuleSearch
{
    /// <summary>The steps of the meter for comparing two matches, and for looking up the controls of a rule.</summary>
    private const int ComparisonSteps = 20;

    private readonly MatchContext context;
    private readonly GatewayListener listener;
    private readonly RuleProtections protections;
    private readonly CompiledMatch winner;
    private readonly List<PathTable> tables = [];
    private readonly List<(HttpRule Rule, EffectivePolicy Controls)> found = [];

    /// <summary>The match that would get the request if no match hid it, and its table.</summary>
    private (CompiledMatch Match, PathTable Table) last;

    private Protection applied;

    private HiddenRuleSearch(
        MatchContext context, GatewayListener listener, RuleProtections protections, PathSearchResult result)
    {
        this.context = context;
        this.listener = listener;
        this.protections = protections;
        winner = result.Match!;
        last = (winner, result.Table!);
        applied = protections.Get(listener, winner.Rule);
    }

    /// <summary>The hidden rules with controls that the winner lacks, or null if there are none.</summary>
    public HiddenRules? Rules => field ??= found.Count > 0 ? new HiddenRules(found) : null;

    /// <summary>The tables that were searched.</summary>
    public IReadOnlyList<PathTable> Tables => tables;

    /// <summary>Returns the finished search, or null without any allocation if the winner can hide no rule.</summary>
    /// <param name="result">The result of <see cref="MatchContext.Search"/> for the path.</param>
    public static HiddenRuleSearch? Run(
        in MatchContext context, GatewayListener listener, RuleProtections protections, ReadOnlySpan<char> path,
        PathSearchResult result)
    {
        if (result.Match is not { Rule.Backends.Count: > 0 } winner)
            return null;
        HiddenRuleSearch? search = null;
        if (result.Table!.CanHide(winner) && protections.Protects(result.Table, winner))
        {
            search = new HiddenRuleSearch(context, listener, protections, result);
            search.Visit(result.Table, path);
        }

        var position = result.HostPosition;
        while (context.Hosts.HasWildcards
            && context.Hosts.FindNext(context.Request.Host, ref position, context.Meter) is { } table)
        {
            // A route with several matching hostnames can have the same table for them.
            if (table == result.Table || !protections.Protects(table, winner))
                continue;
            search ??= new HiddenRuleSearch(context, listener, protections, result);
            search.Visit(table, path);
        }

        return search;
    }

    /// <summary>Returns whether the winner could hide a match from a request that both match.</summary>
    public bool IsCandidate(CompiledMatch match) =>
        context.Meter.TrySpend(1 + (winner.Services.Keys.Length * match.Services.Keys.Length))
        && !ReferenceEquals(match.Rule, winner.Rule) && !match.Rule.IsScoped
        && winner.Services.Overlaps(match.Services) && context.Meter.TrySpend(ComparisonSteps) && winner.Hides(match);

    /// <summary>Returns whether the search would have found one of the <see cref="NearMisses"/>.</summary>
    public bool WouldFind(CompiledMatch match)
    {
        if (ReferenceEquals(match.Rule, last.Match.Rule) || !IsCandidate(match))
            return false;

        // Separate rules for /a and /A declare that the backend distinguishes the two.
        var stem = match.Scope.Stem;
        var lastStem = last.Match.Scope.Stem;
        var isBelowLast = stem.Length > lastStem.Length || (!last.Match.IsIndexed && stem == lastStem);
        return (isBelowLast && last.Match.Hides(match))
            || (last.Match != winner && NearMisses.CanOutrank(match, last.Match));
    }

    /// <summary>Returns the controls that a rule puts on the winner's requests.</summary>
    public EffectivePolicy GetControls(HttpRule rule) => protections.GetControls(listener, rule, winner.Services);

    private void Visit(PathTable table, ReadOnlySpan<char> path)
    {
        tables.Add(table);
        foreach (var match in table.FindAll(context, path, IsCandidate))
        {
            if (!last.Match.Hides(match, hasNarrowerHost: table != last.Table && NarrowsHost(last.Match.Rule)))
                continue;
            last = (match, table);
            var controls = GetControls(match.Rule);
            if (!context.Meter.TrySpend(ComparisonSteps + applied.Size + controls.Protection.Size))
                return;
            if (applied.CoversWithHeaders(controls.Protection))
                continue;
            applied = applied.And(controls.Protection);
            found.Add((match.Rule, controls));
        }
    }

    /// <summary>A route that only repeats the hostname of its listener is no more specific than any other.</summary>
    private bool NarrowsHost(HttpRule rule)
    {
        var host = context.Request.Host.ToString();
        return context.Meter.TrySpend(rule.Hostnames.Count) && rule.Hostnames.Any(
            name => HostnameMatcher.Covers(name, host) && !HostnameMatcher.Covers(name, listener.Hostname));
    }
}
