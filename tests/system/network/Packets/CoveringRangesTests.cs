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

    private static IEnumerable<uint> Parse(string numbers) =>
        numbers.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(number => uint.Parse(number, null));
}
