using Clarion.Neighbors.Ndp;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Ndp;

public sealed class Ipv6MulticastTests
{
    [Theory]
    [InlineData("2001:db8::1234:5678", "ff02::1:ff34:5678", "33:33:ff:34:56:78")]
    [InlineData("fe80::ff:ffff", "ff02::1:ffff:ffff", "33:33:ff:ff:ff:ff")]
    [InlineData("2001:db8::", "ff02::1:ff00:0", "33:33:ff:00:00:00")]
    public void Address_maps_to_its_solicited_node_group_and_MAC(string address, string group, string mac)
    {
        Assert.Equal(ParseIp(group), Ipv6Multicast.GetSolicitedNodeAddress(ParseIp(address)));
        Assert.Equal(mac, Ipv6Multicast.ToMacAddress(ParseIp(group)).ToString());
    }

    [Fact]
    public void All_nodes_group_has_the_standard_address_and_MAC()
    {
        Assert.Equal("ff02::1", Ipv6Multicast.AllNodes.ToString());
        Assert.Equal("33:33:00:00:00:01", Ipv6Multicast.ToMacAddress(Ipv6Multicast.AllNodes).ToString());
    }
}
