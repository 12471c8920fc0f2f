using Clarion.EmbeddedApiServer.Tables;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Tables;

public sealed class AgeTests
{
    [Theory]
    [InlineData(0, "0s")]
    [InlineData(119, "119s")]
    [InlineData(120, "2m")]
    [InlineData(512, "8m32s")]
    [InlineData(600, "10m")]
    [InlineData(10799, "179m")]
    [InlineData(11100, "3h5m")]
    [InlineData(28800, "8h")]
    [InlineData(172799, "47h")]
    [InlineData(3 * 86400 + 4 * 3600, "3d4h")]
    [InlineData(8 * 86400, "8d")]
    [InlineData(2 * 365 * 86400, "2y")]
    [InlineData(3 * 365 * 86400 + 5 * 86400, "3y5d")]
    [InlineData(-1, "0s")]
    [InlineData(-2, "<invalid>")]
    public void Age_is_formatted_as_in_kubectl(long seconds, string expected) =>
        Assert.Equal(expected, HumanDuration.Format(TimeSpan.FromSeconds(seconds)));

    [Fact]
    public void Age_of_a_missing_timestamp_is_unknown() =>
        Assert.Equal("<unknown>", HumanDuration.FormatSince(null, DateTimeOffset.UnixEpoch));
}
