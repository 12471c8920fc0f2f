using Clarion.Api.Reports;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Api;

public sealed class PrefixListTests
{
    [Theory]
    [InlineData("10.0.1.0/32 10.0.0.254/32 10.0.0.255/32 10.0.1.2/32", "10.0.0.254-10.0.1.0 10.0.1.2/32")]
    [InlineData("10.0.0.0/24 10.0.0.1/32 10.0.0.2/31", "10.0.0.0/24 10.0.0.1/32 10.0.0.2/31")]
    [InlineData("2001:db8::2/128 2001:db8::1/128 10.0.0.1/32", "10.0.0.1/32 2001:db8::1-2001:db8::2")]
    public void Only_consecutive_host_routes_become_a_range(string prefixes, string expected)
    {
        var parsed = prefixes.Split(' ').Select(text => Prefix.TryParse(text, out var prefix) ? prefix : default);

        var entries = PrefixList.Format(parsed);

        Assert.Equal(expected, string.Join(' ', entries));
        Assert.All(entries, entry => Assert.True(PrefixList.TryParseEntry(entry, out _, out _)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("10.0.0.2-10.0.0.1")]
    [InlineData("10.0.0.1-2001:db8::1")]
    [InlineData("10.0.0.1/33")]
    public void Malformed_entry_is_rejected(string entry) =>
        Assert.False(PrefixList.TryParseEntry(entry, out _, out _));
}
