using Clarion.Hosting.Memory;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Hosting.Memory;

public sealed class HeapTrimmerTests
{
    [Theory]
    [InlineData(0, 10, 400, 10)]
    [InlineData(1, 600, 1_200, 2_400, 4_800)]
    [InlineData(2, 5_000, 0, 0, 0, 0, 0, 0, 0, 3_000, 2_000, 1_000, 10)]
    [InlineData(2, 5_000, 0, 0, 0, 0, 0, 0, 10, 0, 0, 0, 0, 0, 0, 5_000, 0, 0, 0, 0, 0, 0, 10)]
    [InlineData(1, 5_000, 0, 0, 0, 0, 0, 0, 0, 6_000, 4_000, 6_000, 4_000)]
    public void Garbage_is_collected_once_after_the_configuration_has_doubled_or_halved(
        int expected, params int[] partCounts)
    {
        var time = new ManualTime();
        var trimmer = new HeapTrimmer(time);
        var current = 0;
        var collections = 0;

        // Each count lasts for one second, and zero repeats the previous count.
        foreach (var count in partCounts.Concat(new int[120]))
        {
            current = count > 0 ? count : current;
            collections += trimmer.TrimIfDue(current) ? 1 : 0;
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(expected, collections);
    }
}
