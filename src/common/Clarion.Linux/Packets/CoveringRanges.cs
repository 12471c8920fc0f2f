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
    public static ImmutableArray<(uint First, uint Last)> Compute(IEnumerable<uint> numbers, int maxCount) =>
        Compute(numbers.Select(number => (number, number)), maxCount);

    /// <summary>Covers the numbers in inclusive ranges, which may overlap.</summary>
    public static ImmutableArray<(uint First, uint Last)> Compute(
        IEnumerable<(uint First, uint Last)> runs, int maxCount)
    {
        var sorted = Merge(runs);
        if (sorted.Count == 0)
            return [];
        // Split at the widest gaps.
        var splitIndexes = Enumerable.Range(1, sorted.Count - 1)
            .OrderByDescending(i => sorted[i].First - sorted[i - 1].Last)
            .Take(maxCount - 1)
            .Order();
        var ranges = ImmutableArray.CreateBuilder<(uint, uint)>();
        var rangeStart = 0;
        foreach (var splitIndex in splitIndexes)
        {
            ranges.Add((sorted[rangeStart].First, sorted[splitIndex - 1].Last));
            rangeStart = splitIndex;
        }

        ranges.Add((sorted[rangeStart].First, sorted[^1].Last));
        return ranges.ToImmutable();
    }

    /// <summary>Sorts ranges, and joins those that overlap or are adjacent.</summary>
    private static List<(uint First, uint Last)> Merge(IEnumerable<(uint First, uint Last)> runs)
    {
        var merged = new List<(uint First, uint Last)>();
        foreach (var run in runs.OrderBy(run => run.First))
        {
            if (merged.Count > 0 && run.First <= merged[^1].Last + 1L)
                merged[^1] = (merged[^1].First, Math.Max(merged[^1].Last, run.Last));
            else
                merged.Add(run);
        }

        return merged;
    }
}
