using Clarion.Primitives;

namespace Clarion.Tests.Unit.Primitives;

public sealed class BackoffTests
{
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    [Theory]
    [InlineData(0, 100)]
    [InlineData(1, 200)]
    [InlineData(5, 3200)]
    [InlineData(6, 5000)]
    [InlineData(64, 5000)]
    [InlineData(int.MaxValue, 5000)]
    public void Waits_double_up_to_the_longest(int failures, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Backoff.Delay(failures));

    [Theory]
    [InlineData(1, 0, 200)]
    [InlineData(1, 0.5, 150)]
    [InlineData(0, 1, 50)]
    [InlineData(1000, 1, 2500)]
    public void Jitter_takes_up_to_half_away(int failures, double jitter, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Backoff.Delay(failures, jitter));

    [Fact]
    public void A_first_wait_that_is_the_longest_stays() => Assert.Equal(
        TimeSpan.FromSeconds(1), new Backoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)).Delay(3));
}
