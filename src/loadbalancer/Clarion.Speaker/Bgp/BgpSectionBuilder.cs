using System.Globalization;
using Clarion.Api.Reports;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;

namespace Clarion.Speaker.Bgp;

/// <summary>Builds the BGP section of the speaker's report. The report writer's loop owns it.</summary>
internal sealed class BgpSectionBuilder(Func<IEnumerable<PeerStatus>> getStatuses, TimeProvider time)
{
    /// <summary>The maximum number of prefix entries of all sessions together, which is at most about 500 kB.</summary>
    private const int MaxPrefixEntries = 10_000;

    /// <summary>The maximum number of attribute sets of one session.</summary>
    private const int MaxGroupsPerSession = 100;

    /// <summary>How long a session without an error may take to establish before it is reported as down.</summary>
    private static readonly TimeSpan EstablishGracePeriod = TimeSpan.FromSeconds(10);

    private Dictionary<string, GroupedRoutes> routesByPeer = [];

    public BgpSection Build()
    {
        var peers = getStatuses().OrderBy(peer => peer.Peer, StringComparer.Ordinal).ToList();
        var previousRoutes = routesByPeer;
        routesByPeer = [];
        foreach (var peer in peers)
        {
            var previous = previousRoutes.GetValueOrDefault(peer.Peer);
            routesByPeer[peer.Peer] = ReferenceEquals(previous?.Source, peer.SentRoutes)
                ? previous
                : GroupRoutes(peer.SentRoutes, MaxPrefixEntries / peers.Count);
        }

        return new BgpSection { Sessions = [.. peers.Select(CreateSession)] };
    }

    private BgpSessionReport CreateSession(PeerStatus peer)
    {
        var session = new BgpSessionReport
        {
            Peer = peer.Peer,
            Address = peer.Address,
            Problems = [.. peer.Problems.Select(CreateProblem)],
        };
        if (peer.State != PeerState.Established)
        {
            var isOverdue = time.GetUtcNow() - peer.Since > EstablishGracePeriod;
            var error = peer.LastError ?? (isOverdue ? "the peer has not responded" : null);
            return session with
            {
                State = error is null ? BgpSessionReport.Connecting : BgpSessionReport.Down,
                Error = error,
            };
        }

        return session with
        {
            State = BgpSessionReport.Established,
            LocalAddress = peer.Endpoints?.Local.ToString(),
            Families = [.. (peer.Parameters?.Families ?? []).Select(family => family.ToString())],
            Bfd = peer.Bfd?.ToString(),
            Routes = routesByPeer[peer.Peer].Groups,
            OmittedPrefixes = routesByPeer[peer.Peer].OmittedCount,
        };
    }

    private static BgpSessionProblem CreateProblem(SessionProblem problem) => new()
    {
        Kind = problem.Kind.ToString(),
        Detail = problem.Diagnostic.Detail ?? "",
        Fix = problem.Diagnostic.Fix,
        Family = problem.Family?.ToString(),
    };

    private static GroupedRoutes GroupRoutes(SnapshotDictionary<Prefix, RouteAttributes> routes, int limit)
    {
        var groups = new List<BgpRouteGroup>();
        var remaining = limit;
        var omittedCount = 0;
        var sortedGroups = routes.GroupBy(route => route.Value, route => route.Key)
            .OrderBy(group => group.Min(prefix => (prefix.Network, prefix.Length)));
        foreach (var group in sortedGroups)
        {
            var entries = PrefixList.Format(group);
            var count = groups.Count < MaxGroupsPerSession ? Math.Min(entries.Count, remaining) : 0;
            remaining -= count;
            omittedCount += entries.Count - count;
            if (count > 0)
                groups.Add(CreateGroup(group.Key, entries[..count]));
        }

        return new GroupedRoutes(routes, groups, omittedCount);
    }

    private static BgpRouteGroup CreateGroup(RouteAttributes attributes, List<string> prefixes) => new()
    {
        Prefixes = prefixes,
        NextHop = attributes.NextHop.ToString(),
        AsPath = [.. attributes.AsPath.Select(asn => asn.Value)],
        LocalPref = attributes.LocalPref,
        Med = attributes.Med,
        Communities =
        [
            .. attributes.Communities.Select(community => community.ToString()),
            .. attributes.LargeCommunities.Select(community => community.ToString()),
        ],
        ExtendedCommunities =
            [.. attributes.ExtendedCommunities.Select(value => value.ToString("x16", CultureInfo.InvariantCulture))],
    };

    /// <summary>The grouped form of a snapshot of sent routes, which is reused until the snapshot changes.</summary>
    private sealed record GroupedRoutes(
        SnapshotDictionary<Prefix, RouteAttributes> Source, List<BgpRouteGroup> Groups, int OmittedCount);
}
