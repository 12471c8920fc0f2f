using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Parsing;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>
/// Makes the only exception from the order of nginx: a path with a login or source ranges precedes an open path to the
/// same Service that is identical, or that is a literal prefix of it followed by a catch-all.
/// </summary>
/// <remarks>Only requests that the open path would get change their location, and they stay in its namespace.</remarks>
internal sealed class ProtectedPathOrder(MergedHost host)
{
    /// <summary>
    /// The limit for the comparisons in one namespace, whose number is quadratic. It suffices for 2,000 paths. Beyond
    /// it, the longest catch-alls keep their precedence, and the paths that they hide are reported.
    /// </summary>
    private const int MaxSteps = 5_000_000;

    private readonly Dictionary<(IngressState, IngressState), bool> isStricter = [];

    /// <summary>The open paths that lose requests, each with the protected path that gets them.</summary>
    public List<LocationConflict> Overrides { get; } = [];

    /// <summary>The entries of <see cref="Overrides"/> whose open path loses all requests, and is omitted.</summary>
    public List<LocationConflict> Replacements { get; } = [];

    /// <summary>Selects the location that is served from each group of identical paths.</summary>
    /// <param name="groups">The groups, each in the order of age.</param>
    public List<Location> SelectWinners(List<List<Location>> groups)
    {
        var winners = groups.ConvertAll(group => group.Find(other => Precedes(other, group[0])) ?? group[0]);

        // A segment prefix hides the path with the same text and the type ImplementationSpecific.
        var stringPrefixes = winners.Where(winner => winner is { IsExact: false, Match.Type: not "PathPrefix" })
            .ToLookup(winner => winner.Match.Value);
        foreach (var (index, group) in groups.Index())
        {
            var oldest = group[0];
            var rivals = oldest.Match.Type == "PathPrefix" ? stringPrefixes[oldest.Path.Stem] : [];
            if (winners[index] == oldest)
                winners[index] = rivals.FirstOrDefault(other => Precedes(other, oldest)) ?? oldest;
            if (winners[index] != oldest)
                Replace(oldest, winners[index]);
        }

        return winners;
    }

    /// <summary>Moves the protected paths in front of the open catch-alls that hide them.</summary>
    /// <param name="ordered">The locations in the order of nginx.</param>
    public List<Location> Reorder(List<Location> ordered)
    {
        if (!host.UsesRegex || !ordered.Exists(IsProtected))
            return ordered;
        var entries = ordered.Select((location, position) => new Entry(location, position))
            .GroupBy(entry => entry.Location.Ingress.Key.Namespace)
            .SelectMany(group => ReorderNamespace([.. group]));
        return [.. entries.OrderBy(entry => entry.Position).Select(entry => entry.Location)];
    }

    /// <summary>A broken access control counts, so that a mistake does not change where requests go.</summary>
    private static bool IsProtected(Location location) =>
        location is { Forwards: true, IsDefaultBackend: false, Ingress: { OwnProtection.IsOpen: false } ingress }
        && (ingress.IsUsable
            ? ingress.PolicyParts.All(part => part.Policy.DirectResponse is null)
            : ingress.DeclaresProtection);

    /// <summary>Returns whether a catch-all starts with a literal prefix of an entry, and takes its requests.</summary>
    private static bool Overlaps(Entry entry, Entry catchAll)
    {
        var range = catchAll.Range!;
        if (range.Contains(entry.Bounds))
            return true;

        if (catchAll.Location.Path.Expression.IsSimple || entry.Range is not { } outer || !outer.Contains(range))
            return false;

        // "/app(/|$)(.*)" matches only a part of "/app", and adds nothing but a catch-all to it. The same holds for
        // "/app/(.*)" and the segment prefix "/app/", whose range has lost the final slash.
        var declaredStart = entry.Location.IsExpression ? outer.Start : entry.Location.Path.Pattern;
        return range.Start.Length <= declaredStart.Length;
    }

    /// <summary>Returns the part of an entry that is within a catch-all, with the catch-all's precedence.</summary>
    private static Entry MoveInFront(Entry entry, Entry catchAll)
    {
        var location = entry.Location with { Precedence = catchAll.Location.Length };
        var isWithin = catchAll.Range!.Contains(entry.Bounds);
        if (isWithin && location.IsExpression)
            return new Entry(location, catchAll.Position) { Range = entry.Range };

        // The proxies let only an expression compete with another length than its own.
        var range = isWithin ? entry.Bounds : catchAll.Range;
        var expression = new PathExpression(range.ToPattern(ignoresCase: location.IsExpression || !isWithin));
        var match = new HttpPathMatch(MatchTypes.RegexPrefix, expression.Text);
        return new Entry(location with { Match = match, Expression = expression }, catchAll.Position) { Range = range };
    }

    /// <summary>Starts with the shortest catch-all, so that nested paths move in their final order.</summary>
    private List<Entry> ReorderNamespace(List<Entry> entries)
    {
        var services = entries.Select(entry => entry.Location).Where(IsProtected)
            .Select(location => location.Path.Service).ToHashSet();
        var steps = new MatchMeter(MaxSteps);
        for (var index = entries.Count - 2; index >= 0; index--)
        {
            var open = entries[index];
            if (!open.Location.IsExpression || !services.Contains(open.Location.Path.Service) || !IsOpen(open.Location)
                || open.Range is null || !steps.TrySpend(entries.Count - index))
                continue;
            var later = entries[(index + 1)..];
            var winners = later.FindAll(entry => Overlaps(entry, open) && Precedes(entry.Location, open.Location));
            if (winners.Count > 0 && steps.TrySpend((long)winners.Count * later.Count))
                entries = [.. entries[..index], .. Overtake(open, winners, later)];
        }

        return entries;
    }

    /// <returns>The entries that replace the catch-all and all later entries.</returns>
    private IEnumerable<Entry> Overtake(Entry catchAll, List<Entry> winners, List<Entry> later)
    {
        var range = catchAll.Range!;
        var moved = later.FindAll(entry => winners.Contains(entry) || IsExceptionFromWinner(entry));
        var remaining = later.Except(moved.Where(entry => range.Contains(entry.Bounds)));

        // The range of an expression with ".+" includes one path that the expression does not match.
        var replacement = winners.Find(winner => winner.Range?.Contains(range) == true
            && !winner.Location.Path.Pattern.Contains(".+", StringComparison.Ordinal));
        Overrides.AddRange(winners.Where(winner => winner != replacement)
            .Select(winner => new LocationConflict(catchAll.Location, winner.Location)));
        if (replacement is null)
            remaining = remaining.Prepend(catchAll);
        else
            Replace(catchAll.Location, replacement.Location);
        return moved.Select(entry => MoveInFront(entry, catchAll)).Concat(remaining);

        // A longer path below a protected path keeps its precedence over it, so it has to move too.
        bool IsExceptionFromWinner(Entry entry) => entry.Location.Snippet is null && range.Contains(entry.Bounds)
            && winners.Exists(winner => entry.Position <= winner.Position && winner.Range is { } outer
                && entry.Bounds.Start.Length > outer.Start.Length && outer.Contains(entry.Bounds));
    }

    private void Replace(Location open, Location winner)
    {
        var conflict = new LocationConflict(open, winner) { IsForProtection = true };
        Overrides.Add(conflict);
        Replacements.Add(conflict);
    }

    private bool Precedes(Location location, Location open)
    {
        if (location.Path.Service != open.Path.Service || !IsProtected(location) || !IsOpen(open))
            return false;

        // The source ranges of an Ingress can replace those of its class, and so admit further clients.
        var pair = (location.Ingress, open.Ingress);
        if (!isStricter.TryGetValue(pair, out var result))
        {
            result = host.Covers(location.Ingress, open.Ingress) && !host.Covers(open.Ingress, location.Ingress);
            isStricter.Add(pair, result);
        }

        return result;
    }

    private bool IsOpen(Location location) => location.Ingress.OwnProtection.IsOpen && location.Forwards
        && !host.Snippets.DeniesOwnPaths(location.Ingress);

    /// <param name="position">The index in the order of nginx, or that of the catch-all that it precedes.</param>
    private sealed class Entry(Location location, int position)
    {
        public Location Location => location;

        public int Position => position;

        /// <summary>The paths that the location matches, or null if they are not a range.</summary>
        public PathRange? Range { get; init; } = location switch
        {
            { IsExpression: true } => PathRange.Parse(location.Match.Value!),
            { Match.Type: "PathPrefix" } => PathRange.Create(location.Path.Pattern.TrimEnd('/'), endsSegment: true),
            _ => null,
        };

        /// <summary>A range that contains all paths that the location matches.</summary>
        public PathRange Bounds => field ??= Range ?? PathRange.Enclose(location.Path.Pattern);
    }
}
