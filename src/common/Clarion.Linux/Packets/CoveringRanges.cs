namespace Clarion.Linux.Packets;

/// <summary>
/// Covers a set of numbers with a limited number of ranges that include as few other numbers as possible. Packet
/// filters compare addresses with these ranges.
/// </summary>
internal static class CoveringRanges
{
    /// <param name="maxCount">
    /// The maximum number of ranges, at least 1. If there are more runs of consecutive numbers, the closest runs are
    /// merged.
    /// </param>
    /// <returns>The inclusive ranges in ascending order. Empty if there are no numbers.</returns>
    public static ImmutableArray<(uint First, uint Last)> Compute(IEnumerable<uint> numbers, int maxCount)
    {
        uint[] sorted = [.. numbers.Distinct().Order()];
        if (sorted.Length == 0)
            return [];
        // Split at the widest gaps.
        var splitIndexes = Enumerable.Range(1, sorted.Length - 1)
            .Where(i => sorted[i] - sorted[i - 1] > 1)
            .OrderByDescending(i => sorted[i] - sorted[i - 1])
            .Take(maxCount - 1)
            .Order();
        var ranges = ImmutableArray.CreateBuilder<(uint, uint)>();
        var rangeStart = 0;
        foreach (var splitIndex in splitIndexes)
        {
            ranges.Add((sorted[rangeStart], sorted[splitIndex - 1]));
            rangeStart = splitIndex;
        }

        ranges.Add((sorted[rangeStart], sorted[^1]));
        return ranges.ToImmutable();
    }
}
