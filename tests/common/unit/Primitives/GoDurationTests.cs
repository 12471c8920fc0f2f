using Clarion.Primitives;

namespace Clarion.Tests.Unit.Primitives;

public sealed class GoDurationTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData("90s", 90_000)]
    [InlineData("1m30s", 90_000)]
    [InlineData("1.5h", 5_400_000)]
    [InlineData("300ms", 300)]
    [InlineData("1h0m0.25s", 3_600_250)]
    [InlineData("-1s", -1_000)]
    public void Go_duration_syntax_is_parsed(string text, long milliseconds)
    {
        Assert.True(GoDuration.TryParse(text, out var duration));
        Assert.Equal(milliseconds * 1_000_000, duration.Nanoseconds);
    }

    [Theory]
    [InlineData("")]
    [InlineData("90")]
    [InlineData("s")]
    [InlineData("--1s")]
    [InlineData("1.2.3s")]
    [InlineData("1d")]
    [InlineData("999999999h")]
    [InlineData("99999999999999999h")]
    [InlineData("99999999999999999999m")]
    public void Invalid_or_overflowing_duration_is_rejected(string text) =>
        Assert.False(GoDuration.TryParse(text, out _));
}
