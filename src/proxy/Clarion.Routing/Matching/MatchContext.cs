using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>The inputs that are the same for all interpretations of one request.</summary>
/// <param name="Hosts">The path tables of the request's listener.</param>
/// <param name="Policies">The value of <see cref="RoutingSnapshot.Policies"/>.</param>
internal readonly record struct MatchContext(
    CanonicalRequest Request,
    HostTable<PathTable> Hosts,
    IReadOnlyDictionary<string, ProxyPolicy> Policies,
    MatchMeter Meter,
    TenantFilter Tenants)
{
    /// <summary>Whether a query parameter matches only if all its values do, and not just the first.</summary>
    public bool SkipsContradictedMatches { get; private init; }

    /// <summary>Returns the match for a path, or null if there is none.</summary>
    public CompiledMatch? FindMatch(ReadOnlySpan<char> path) => Search(path)?.Match;

    /// <param name="path">The canonical path, or an interpretation of the client's path.</param>
    /// <param name="isNearMiss">Whether the request is one of the <see cref="NearMisses"/> of another rule.</param>
    /// <returns>The match, or null if there is none.</returns>
    public CompiledMatch? FindMatch(ReadOnlySpan<char> path, out bool isNearMiss)
    {
        isNearMiss = false;
        if (Search(path) is not var (match, table, mayBeProtected))
            return null;
        isNearMiss = (mayBeProtected && IsNearMiss(path, match, table)) || AvoidsProtectedFallback(path, match)
            || table.AvoidsProtectedLocation(this, path, match);
        return match;
    }

    /// <summary>Searches the tables from the most specific hostname to the least specific.</summary>
    private (CompiledMatch Match, PathTable Table, bool MayBeProtected)? Search(ReadOnlySpan<char> path)
    {
        var mayBeProtected = false;
        var position = -1;
        while (Hosts.FindNext(Request.Host, ref position, Meter) is { } table)
        {
            mayBeProtected |= table.NearMisses is not null;
            if (table.FindMatch(this, path) is { } match)
                return (match, table, mayBeProtected);
        }

        return null;
    }

    /// <summary>Covers backends such as PHP and Rails, which read the last value of a repeated parameter.</summary>
    private bool AvoidsProtectedFallback(ReadOnlySpan<char> path, CompiledMatch selected)
    {
        if (!selected.IsContradicted(Request, Meter))
            return false;
        var strict = this with { SkipsContradictedMatches = true };
        return strict.FindMatch(path)?.Rule is { } fallback && !ReferenceEquals(fallback, selected.Rule)
            && NearMisses.Bypasses(selected.Rule, fallback, this);
    }

    private bool IsNearMiss(ReadOnlySpan<char> path, CompiledMatch selected, PathTable selectedTable)
    {
        var position = -1;
        while (Hosts.FindNext(Request.Host, ref position, Meter) is { } table && table != selectedTable)
        {
            if (table.NearMisses?.Contains(this, path, selected, isSameHostname: false) == true)
                return true;
        }

        return selectedTable.NearMisses?.Contains(this, path, selected, isSameHostname: true) == true;
    }
}
