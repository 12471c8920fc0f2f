using Clarion.Api.Reports;

namespace Clarion.Health.Facts;

/// <summary>Finds the most specific route that a session has sent for an IP, without expanding the ranges.</summary>
internal sealed class SessionRoutes
{
    private readonly List<HostRoutes> hostRoutes = [];
    private readonly Dictionary<Prefix, SentRoute> aggregates = [];
    private readonly int[] aggregateLengths;

    public SessionRoutes(ObservedNode node, BgpSessionReport session)
    {
        foreach (var group in session.Routes)
        {
            foreach (var entry in group.Prefixes)
            {
                if (!PrefixList.TryParseEntry(entry, out var first, out var last))
                    continue;
                var route = new SentRoute(node, session, group, first.Length);
                if (first.Length == first.Network.BitCount)
                    hostRoutes.Add(new HostRoutes(first.Network, last.Network, route));
                else
                    aggregates[first] = route;
            }
        }

        hostRoutes.Sort((left, right) => left.First.CompareTo(right.First));
        aggregateLengths = [.. aggregates.Keys.Select(prefix => prefix.Length).Distinct().OrderDescending()];
    }

    public SentRoute? Find(IpAddress address)
    {
        var low = 0;
        var high = hostRoutes.Count - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var range = hostRoutes[middle];
            if (address < range.First)
                high = middle - 1;
            else if (address > range.Last)
                low = middle + 1;
            else
                return range.Route;
        }

        foreach (var length in aggregateLengths)
        {
            if (length < address.BitCount && aggregates.TryGetValue(Prefix.Create(address, length), out var route))
                return route;
        }

        return null;
    }

    private sealed record HostRoutes(IpAddress First, IpAddress Last, SentRoute Route);
}
