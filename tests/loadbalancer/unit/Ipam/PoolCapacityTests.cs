using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

public sealed class PoolCapacityTests
{
    [Theory]
    [InlineData(false, 256, 0, "192.0.2.0/24")]
    [InlineData(false, 384, 0, "192.0.2.0/24", "192.0.3.0/25")]
    [InlineData(true, 381, 0, "192.0.2.0/24", "192.0.3.0/25")]
    [InlineData(true, 1, 2, "1.2.3.0/31", "1000::/127")]
    [InlineData(true, 0, 0, "1.2.3.0/32")]
    [InlineData(true, 0, 0, "1.2.3.255-1.2.4.0")]
    [InlineData(false, 0, long.MaxValue, "2001:db8::/64")]
    [InlineData(false, 0, long.MaxValue, "2001:db8::/64", "2001:db9::/120")]
    [InlineData(false, 1L << 32, 0, "0.0.0.0/0")]
    public void Capacity_counts_only_assignable_addresses(
        bool avoidBuggyIps, long expectedIPv4Count, long expectedIPv6Count, params string[] ranges)
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", ranges) with { AvoidBuggyIps = avoidBuggyIps });
        Assert.Equal((expectedIPv4Count, expectedIPv6Count),
            (cluster.GetUsage("p").AvailableIPv4, cluster.GetUsage("p").AvailableIPv6));
    }

    [Fact]
    public void Usage_counts_a_shared_address_once()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/30", "fd00::/126"));
        cluster.Put("dual", request => request with
        {
            Families = [IpFamily.IPv4, IpFamily.IPv6],
            SharingKey = "k",
        });
        cluster.Put("sharing", request => request with { SharingKey = "k", Ports = [new(default, 443)] });

        Assert.Equal(new(new("p"), 1, 1, 3, 3, 0), cluster.GetUsage("p"));
        cluster.Delete("dual");
        Assert.Equal(new(new("p"), 1, 0, 3, 4, 0), cluster.GetUsage("p"));
    }
}
