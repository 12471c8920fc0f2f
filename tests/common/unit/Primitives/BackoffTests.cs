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
    public void Delay_doubles_up_to_the_maximum(int failures, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Backoff.GetDelay(failures));

    [Theory]
    [InlineData(1, 0, 200)]
    [InlineData(1, 0.5, 150)]
    [InlineData(0, 1, 50)]
    [InlineData(1000, 1, 2500)]
    public void Jitter_shortens_the_delay_by_up_to_half(int failures, double jitter, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Backoff.GetDelay(failures, jitter));

    [Fact]
    public void Delay_is_constant_when_the_initial_delay_equals_the_maximum() => Assert.Equal(
        TimeSpan.FromSeconds(1), new Backoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)).GetDelay(3));
}
