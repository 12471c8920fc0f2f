using System.Net;

namespace Clarion.Routing.Addresses;

/// <summary>Evaluates and combines lists of allowed client ranges.</summary>
public static class SourceRanges
{
    /// <summary>Returns the ranges whose addresses are in both lists.</summary>
    internal static IReadOnlyList<Prefix> Intersect(IReadOnlyList<Prefix> first, IReadOnlyList<Prefix> second) =>
        [.. SelectContained(first, second).Union(SelectContained(second, first))];

    /// <summary>Returns whether a client address is allowed.</summary>
    /// <param name="ranges">The allowed ranges, or null to allow every client.</param>
    /// <param name="client">The client address, or null if it is unknown. An unknown address matches no range.</param>
    public static bool IsAllowed(IReadOnlyList<Prefix>? ranges, IPAddress? client)
    {
        if (ranges is null)
            return true;
        if (client is null)
            return false;
        // A dual-stack socket reports IPv4 clients as IPv4-mapped IPv6 addresses.
        var address = IpAddress.From(client.IsIPv4MappedToIPv6 ? client.MapToIPv4() : client);
        for (var i = 0; i < ranges.Count; i++)
        {
            if (ranges[i].Contains(address))
                return true;
        }

        return false;
    }

    /// <summary>Uses a set, because comparing all pairs of two long lists would be slow.</summary>
    private static IEnumerable<Prefix> SelectContained(IReadOnlyList<Prefix> ranges, IReadOnlyList<Prefix> outerRanges)
    {
        var outer = outerRanges.ToHashSet();
        var lengths = outerRanges.Select(range => range.Length).Distinct().ToList();
        return ranges.Where(range =>
            lengths.Exists(length => length <= range.Length && outer.Contains(Prefix.Create(range.Network, length))));
    }
}
