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
    MatchMeter Meter)
{
    /// <summary>Searches the tables from the most specific hostname to the least specific.</summary>
    /// <param name="path">The canonical path, or an interpretation of the client's path.</param>
    /// <param name="isNearMiss">Whether the path is one of the <see cref="NearMisses"/> of another rule.</param>
    /// <returns>The match, or null if there is none.</returns>
    public CompiledMatch? FindMatch(ReadOnlySpan<char> path, out bool isNearMiss)
    {
        isNearMiss = false;
        var mayBeProtected = false;
        var position = -1;
        while (Hosts.FindNext(Request.Host, ref position, Meter) is { } table)
        {
            mayBeProtected |= table.NearMisses is not null;
            if (table.FindMatch(Request, path, Meter) is not { } match)
                continue;
            isNearMiss = mayBeProtected && IsNearMiss(path, match, table);
            return match;
        }

        return null;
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
