using Clarion.Api.Reports;

namespace Clarion.Health.Facts;

/// <summary>
/// Finds the routes that the nodes have sent for each IP, without expanding the reported ranges. Usually every node
/// advertises every IP, so the IPs that are in the same ranges share one result.
/// </summary>
internal sealed class SentRouteIndex
{
    /// <summary>The number of distinct node lists that are remembered for sharing between evaluations.</summary>
    private const int MaxSharedNodeLists = 256;

    private readonly SortedDictionary<NodeName, List<RouteRange>> rangesByNode = [];
    private readonly HashSet<ValueArray<NodeName>> sharedNodeLists = [];

    /// <summary>Replaces the routes of a node.</summary>
    public void Set(ObservedNode node, BgpSection section)
    {
        var ranges = section.Sessions.Where(session => session.State == BgpSessionReport.Established)
            .SelectMany(session => ReadRanges(node, session).OrderByDescending(range => range.Route.PrefixLength))
            .ToList();
        if (ranges.Count > 0)
            rangesByNode[node.Name] = ranges;
        else
            rangesByNode.Remove(node.Name);
    }

    /// <summary>Returns the most specific route of each session, for each of the distinct IPs.</summary>
    public Dictionary<IpAddress, AddressRoutes> Find(IEnumerable<IpAddress> addresses)
    {
        var sorted = addresses.Order().ToList();
        var ranges = rangesByNode.Values.SelectMany(list => list);

        // A segment is a run of the sorted IPs within which no range starts or ends.
        HashSet<int> boundarySet = [0, sorted.Count];
        foreach (var (start, end) in ranges.Select(range => range.Locate(sorted)))
        {
            boundarySet.Add(start);
            boundarySet.Add(end);
        }

        var boundaries = boundarySet.Order().ToList();
        var segments = boundaries.Skip(1).Select(_ => new List<SentRoute>()).ToList();
        foreach (var range in ranges)
        {
            var (start, end) = range.Locate(sorted);
            for (var i = boundaries.BinarySearch(start); boundaries[i] < end; i++)
            {
                var hasMoreSpecificRoute = segments[i] is [.., var last]
                    && last.Node.Name == range.Route.Node.Name && ReferenceEquals(last.Session, range.Route.Session);
                if (!hasMoreSpecificRoute)
                    segments[i].Add(range.Route);
            }
        }

        var result = new Dictionary<IpAddress, AddressRoutes>(sorted.Count);
        foreach (var (i, segment) in segments.Index())
        {
            var routes = new AddressRoutes(segment, Share([.. segment.Select(route => route.Node.Name).Distinct()]));
            for (var position = boundaries[i]; position < boundaries[i + 1]; position++)
                result[sorted[position]] = routes;
        }

        return result;
    }

    private ValueArray<NodeName> Share(ValueArray<NodeName> nodes)
    {
        if (sharedNodeLists.TryGetValue(nodes, out var shared))
            return shared;
        if (sharedNodeLists.Count == MaxSharedNodeLists)
            sharedNodeLists.Clear();
        sharedNodeLists.Add(nodes);
        return nodes;
    }

    private static IEnumerable<RouteRange> ReadRanges(ObservedNode node, BgpSessionReport session)
    {
        foreach (var group in session.Routes)
        {
            foreach (var entry in group.Prefixes)
            {
                if (!PrefixList.TryParseEntry(entry, out var first, out var last))
                    continue;
                var route = new SentRoute(node, session, group, first.Length);
                yield return new RouteRange(first.Network, last.Last, route);
            }
        }
    }

    /// <summary>An aggregate route, or consecutive host routes with the same attributes.</summary>
    private sealed record RouteRange(IpAddress First, IpAddress Last, SentRoute Route)
    {
        /// <summary>Returns the positions of the covered IPs in a sorted list. The end is exclusive.</summary>
        public (int Start, int End) Locate(List<IpAddress> sorted)
        {
            var first = sorted.BinarySearch(First);
            var last = sorted.BinarySearch(Last);
            var start = first < 0 ? ~first : first;
            var end = last < 0 ? ~last : last + 1;
            return (start, end);
        }
    }
}

/// <summary>The routes that cover an IP and the nodes that have sent them, both sorted by node.</summary>
internal sealed record AddressRoutes(IReadOnlyList<SentRoute> Routes, ImmutableArray<NodeName> Nodes);
