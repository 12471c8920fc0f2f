using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>Tests pools that contain the addresses of nodes.</summary>
public sealed class HostAddressTests
{
    private static readonly AddressPool Pool = Cluster.CreatePool("p", "10.0.0.1-10.0.0.4");

    [Fact]
    public void Node_addresses_are_neither_assigned_nor_counted()
    {
        var cluster = Cluster.Create();
        Configure(cluster, "10.0.0.1", "10.0.0.3");
        Assert.Equal((0, 2), (cluster.GetUsage("p").AssignedIPv4, cluster.GetUsage("p").AvailableIPv4));

        Assert.Equal(("10.0.0.2", "10.0.0.4"), (cluster.Put("a"), cluster.Put("b")));
        Assert.Equal((2, 0), (cluster.GetUsage("p").AssignedIPv4, cluster.GetUsage("p").AvailableIPv4));
        Assert.Equal("PoolExhausted", cluster.Put("c"));
        Assert.Equal(
            "pool \"p\" is full (10.0.0.1 belongs to node \"n1\", 10.0.0.3 belongs to node \"n1\")",
            cluster.Outcomes["c"].Detail);
    }

    [Fact]
    public void Requested_node_address_is_rejected_until_the_node_is_removed()
    {
        var cluster = Cluster.Create(Pool);
        Configure(cluster, "10.0.0.2");
        cluster.Put("a", request => request with { RequestedAddresses = [IpAddress.ParseOrThrow("10.0.0.2")] });
        Assert.Equal("AddressReserved", cluster["a"]);
        Assert.Equal("Requested address 10.0.0.2 belongs to node \"n1\"", cluster.Outcomes["a"].Detail);

        Configure(cluster);
        Assert.Equal("10.0.0.2", cluster["a"]);
    }

    [Fact]
    public void Tenant_cannot_share_a_node_address_that_another_Service_keeps()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a", request => request with { SharingKey = "k" });
        Configure(cluster, "10.0.0.1");
        cluster.Put(
            "b", request => request with { SharingKey = "k", Ports = [new PortKey(TransportProtocol.Tcp, 22)] });
        cluster.Put("b", request => request with { RequestedAddresses = [IpAddress.ParseOrThrow("10.0.0.1")] });
        Assert.Equal(("10.0.0.1", "10.0.0.2"), (cluster["a"], cluster["b"]));
    }

    private static void Configure(Cluster cluster, params string[] hosts) =>
        cluster.Configure(new Configuration { Pools = [Pool], HostAddresses = Cluster.CreateHostAddresses(hosts) });
}
