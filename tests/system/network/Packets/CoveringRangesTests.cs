using Clarion.Linux.Packets;

namespace Clarion.Tests.Network.Packets;

public sealed class CoveringRangesTests
{
    [Theory]
    [InlineData("", 4, "")]
    [InlineData("7", 1, "7-7")]
    [InlineData("3 1 2 2", 4, "1-3")]
    [InlineData("1 2 5 6 9", 4, "1-2 5-6 9-9")]
    [InlineData("1 2 5 6 90 93 4000000000", 3, "1-6 90-93 4000000000-4000000000")]
    [InlineData("1 5 90", 1, "1-90")]
    public void Ranges_exclude_the_widest_gaps(string numbers, int maxCount, string expected) => Assert.Equal(
        expected,
        string.Join(
            ' ', CoveringRanges.Compute(Parse(numbers), maxCount).Select(range => $"{range.First}-{range.Last}")));

    [Fact]
    public void Overlapping_and_adjacent_ranges_are_joined()
    {
        (uint, uint)[] runs = [(20, 29), (1, 9), (3, 4), (10, 12), (90, uint.MaxValue), (95, 99)];

        Assert.Equal([(1u, 12u), (20u, 29u), (90u, uint.MaxValue)], CoveringRanges.Compute(runs, 4));
        Assert.Equal([(1u, 29u), (90u, uint.MaxValue)], CoveringRanges.Compute(runs, 2));
    }

    private static IEnumerable<uint> Parse(string numbers) =>
        numbers.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(number => uint.Parse(number, null));
}
