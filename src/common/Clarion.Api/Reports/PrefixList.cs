namespace Clarion.Api.Reports;

/// <summary>
/// Formats and parses the entries of <see cref="BgpRouteGroup.Prefixes"/>. Pools assign consecutive IPs, so ranges keep
/// a report small even though every node advertises thousands of host routes.
/// </summary>
public static class PrefixList
{
    /// <summary>Returns the sorted entries for distinct prefixes.</summary>
    public static List<string> Format(IEnumerable<Prefix> prefixes)
    {
        var sorted = prefixes.OrderBy(prefix => prefix.Network).ThenBy(prefix => prefix.Length).ToList();
        var entries = new List<string>();
        var start = 0;
        for (var i = 0; i < sorted.Count; i++)
        {
            if (i + 1 < sorted.Count && AreConsecutiveHostRoutes(sorted[i], sorted[i + 1]))
                continue;
            entries.Add(start == i ? sorted[i].ToString() : $"{sorted[start].Network}-{sorted[i].Network}");
            start = i + 1;
        }

        return entries;
    }

    /// <summary>Parses an entry into its first and last prefix, which are equal unless the entry is a range.</summary>
    public static bool TryParseEntry(string entry, out Prefix first, out Prefix last)
    {
        var isPrefix = Prefix.TryParse(entry, out first);
        last = first;
        if (isPrefix)
            return true;
        if (entry.Split('-') is not [var startText, var endText]
            || !IpAddress.TryParse(startText, out var start) || !IpAddress.TryParse(endText, out var end)
            || start.Family != end.Family || start > end)
            return false;
        first = Prefix.Create(start, start.BitCount);
        last = Prefix.Create(end, end.BitCount);
        return true;
    }

    private static bool AreConsecutiveHostRoutes(Prefix left, Prefix right) =>
        left.Length == left.Network.BitCount && right.Length == right.Network.BitCount
        && left.Network.Family == right.Network.Family && left.Network.Value + 1 == right.Network.Value;
}
