using Clarion.Primitives;

namespace Clarion.Tests.Unit.Primitives;

public sealed class IpAddressTests
{
    [Theory]
    [InlineData("10.1.2.3", 0UL, 0x0a010203UL)]
    [InlineData("2001:db8:1:2:3:4:5:6", 0x2001_0db8_0001_0002UL, 0x0003_0004_0005_0006UL)]
    public void Address_value_is_its_bytes_in_network_order(string text, ulong upper, ulong lower)
    {
        var address = IpAddress.ParseOrThrow(text);
        var bytes = new byte[address.ByteCount];
        address.WriteBytes(bytes);
        Assert.Equal(new UInt128(upper, lower), address.Value);
        Assert.Equal(address, new IpAddress(address.Family, new UInt128(upper, lower)));
        Assert.Equal(address, IpAddress.FromBytes(bytes));
        Assert.Equal(address, IpAddress.From(address.ToIPAddress()));
        Assert.Equal(text, address.ToString());
    }

    [Fact]
    public void Addresses_sort_by_family_and_then_by_value()
    {
        string[] sorted = ["0.0.0.0", "9.255.0.0", "10.0.0.0", "255.0.0.0", "::", "::f:0:1:0", "0:0:0:1::", "ff02::1"];
        var addresses = sorted.Select(IpAddress.ParseOrThrow).ToList();
        Assert.Equal(addresses, addresses.AsEnumerable().Reverse().Order());
        Assert.True(addresses[0] < addresses[1] && addresses[6] > addresses[5] && addresses[3] <= addresses[4]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("10.0.0")]
    [InlineData("10.0.0.256")]
    [InlineData("010.0.0.1")]
    [InlineData("10.0.0.1.")]
    [InlineData("fe80::1%eth0")]
    [InlineData("[::1]")]
    [InlineData("::ffff:10.0.0.1")]
    [InlineData("10.0.0.0/8")]
    public void Invalid_or_ambiguous_text_is_rejected(string text) => Assert.False(IpAddress.TryParse(text, out _));

    [Theory]
    [InlineData("10.0.0.0 100.64.0.0 100.127.255.255 172.16.0.0 172.31.255.255 192.168.0.1 fc00:: fdff::1", true)]
    [InlineData("11.0.0.0 100.63.255.255 100.128.0.0 172.15.0.0 172.32.0.0 192.169.0.0 fe80::1 ::a00:1", false)]
    public void Only_the_ranges_for_private_networks_are_private(string addresses, bool isPrivate) =>
        Assert.All(addresses.Split(' '), text => Assert.Equal(isPrivate, IpAddress.ParseOrThrow(text).IsPrivate));
}
