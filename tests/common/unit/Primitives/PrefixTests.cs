using Clarion.Primitives;

namespace Clarion.Tests.Unit.Primitives;

public sealed class PrefixTests
{
    [Theory]
    [InlineData("10.1.2.3")]
    [InlineData("255.255.255.255")]
    [InlineData("0.0.0.0")]
    [InlineData("fd00:1234:5678:9abc:def0:1234:5678:9abc")]
    [InlineData("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff")]
    [InlineData("::")]
    public void Prefix_of_any_length_spans_from_all_zero_to_all_one_host_bits(string text)
    {
        var address = IpAddress.ParseOrThrow(text);
        for (var length = 0; length <= address.BitCount; length++)
        {
            var prefix = Prefix.Create(address, length);
            var hostBits = address.BitCount - length;
            var hostMask = hostBits == 128 ? UInt128.MaxValue : (UInt128.One << hostBits) - 1;
            Assert.Equal(address.Value & ~hostMask, prefix.Network.Value);
            Assert.Equal(address.Value | hostMask, prefix.Last.Value);
            Assert.Equal(address.Family, prefix.Last.Family);
            Assert.True(prefix.Contains(address));
        }
    }

    [Theory]
    [InlineData("10.0.0.9/24", "10.0.0.0/24", "10.0.0.255")]
    [InlineData("0.0.0.0/0", "0.0.0.0/0", "255.255.255.255")]
    [InlineData("10.0.0.9/32", "10.0.0.9/32", "10.0.0.9")]
    [InlineData("2001:db8::1/64", "2001:db8::/64", "2001:db8::ffff:ffff:ffff:ffff")]
    [InlineData("2001:db8::1/65", "2001:db8::/65", "2001:db8::7fff:ffff:ffff:ffff")]
    [InlineData("2001:db8::1/63", "2001:db8::/63", "2001:db8:0:1:ffff:ffff:ffff:ffff")]
    [InlineData("::/0", "::/0", "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff")]
    public void Parsing_clears_the_host_bits(string text, string canonical, string last)
    {
        Assert.True(Prefix.TryParse(text, out var prefix));
        Assert.Equal(canonical, prefix.ToString());
        Assert.Equal(last, prefix.Last.ToString());
    }
}
