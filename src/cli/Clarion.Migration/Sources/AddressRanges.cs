using System.Text.Json.Nodes;

namespace Clarion.Migration.Sources;

/// <summary>Converts other products' address ranges, which may overlap, to entries of an IPAddressPool.</summary>
internal static class AddressRanges
{
    /// <summary>Parses a CIDR, or returns null if it is invalid.</summary>
    /// <param name="skipEnds">Whether to omit the first and last address of a CIDR with more than two.</param>
    public static IpRange? ParseCidr(string text, bool skipEnds)
    {
        if (!Prefix.TryParse(text, out var prefix))
            return null;
        return skipEnds && prefix.Network.BitCount - prefix.Length > 1
            ? new IpRange(GetNext(prefix.Network), GetPrevious(prefix.Last))
            : IpRange.FromPrefix(prefix);
    }

    /// <summary>Parses an inclusive range, or returns null if it is invalid.</summary>
    public static IpRange? ParseRange(string? start, string? stop) =>
        IpAddress.TryParse(start, out var first) && IpAddress.TryParse(stop, out var last)
            && first.Family == last.Family && first <= last
            ? new IpRange(first, last)
            : null;

    /// <summary>Returns the parts of a range that are in none of the other ranges.</summary>
    public static List<IpRange> Subtract(IpRange range, IEnumerable<IpRange> others)
    {
        List<IpRange> parts = [range];
        foreach (var other in others.Where(range.Overlaps))
            parts = [.. parts.SelectMany(part => Subtract(part, other))];
        return parts;
    }

    /// <summary>Formats each range as a CIDR if possible, and otherwise as FIRST-LAST.</summary>
    public static JsonArray Format(IEnumerable<IpRange> ranges) => MigrationContext.ToArray(
        ranges.Select(range => range.ToPrefixes().ToList() is [var prefix] ? prefix.ToString() : range.ToString()));

    private static IEnumerable<IpRange> Subtract(IpRange range, IpRange other)
    {
        if (!range.Overlaps(other))
        {
            yield return range;
            yield break;
        }

        if (range.First < other.First)
            yield return new IpRange(range.First, GetPrevious(other.First));
        if (range.Last > other.Last)
            yield return new IpRange(GetNext(other.Last), range.Last);
    }

    private static IpAddress GetNext(IpAddress address) => address with { Value = address.Value + 1 };

    private static IpAddress GetPrevious(IpAddress address) => address with { Value = address.Value - 1 };
}
