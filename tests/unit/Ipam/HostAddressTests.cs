using Clarion.Ipam;
using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Model.Selectors;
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
    public void Service_is_reassigned_when_a_new_node_has_the_same_address()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a");
        cluster.Put("b");
        Configure(cluster, "10.0.0.1");
        Assert.Equal(("10.0.0.3", "10.0.0.2"), (cluster["a"], cluster["b"]));
    }

    [Fact]
    public void Requested_node_address_is_rejected_until_the_node_is_removed()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a", request => request with { RequestedAddresses = [IpAddress.ParseOrThrow("10.0.0.2")] });
        Assert.Equal("10.0.0.2", cluster["a"]);

        Configure(cluster, "10.0.0.2");
        Assert.Equal("AddressReserved", cluster["a"]);
        Assert.Equal("Requested address 10.0.0.2 belongs to node \"n1\"", cluster.Outcomes["a"].Detail);
        var verdict = Assert.Single(cluster.Allocator.Explain(new ServiceName("shop", "a")));
        Assert.Equal(
            (PoolReason.AddressReserved, "Requested address 10.0.0.2 belongs to node \"n1\""),
            (verdict.Reason, verdict.Detail));

        Configure(cluster);
        Assert.Equal("10.0.0.2", cluster["a"]);
    }

    [Fact]
    public void Dual_stack_Service_replaces_only_the_address_that_conflicts_with_a_node()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.1-10.0.0.4", "fd00::1-fd00::4"));
        cluster.Put("first", request => request with { Families = [IpFamily.IPv6] });
        cluster.Put("a", request => request with
        {
            Families = [IpFamily.IPv4, IpFamily.IPv6],
            FamilyPolicy = FamilyPolicy.RequireDualStack,
        });
        cluster.Delete("first");
        Assert.Equal("10.0.0.1, fd00::2", cluster["a"]);

        cluster.Configure(cluster.Configuration with { HostAddresses = Cluster.CreateHostAddresses("10.0.0.1") });
        Assert.Equal("10.0.0.2, fd00::2", cluster["a"]);
    }

    [Fact]
    public void Services_that_share_a_node_address_are_reassigned_together()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a", request => request with { SharingKey = "k" });
        cluster.Put(
            "b", request => request with { SharingKey = "k", Ports = [new PortKey(TransportProtocol.Tcp, 81)] });
        Configure(cluster, "10.0.0.1");
        Assert.Equal(("10.0.0.2", "10.0.0.2"), (cluster["a"], cluster["b"]));
    }

    [Fact]
    public void Node_address_is_revoked_at_startup_even_when_its_pool_is_invalid()
    {
        var cluster = new Cluster();
        cluster.Put(Cluster.CreateRequest("a") with
        {
            AssignedAddresses = [IpAddress.ParseOrThrow("10.0.9.1")],
            RecordedPool = new PoolName("broken"),
        });
        cluster.Configure(new Configuration()
        {
            Pools = [Pool],
            FrozenPools = [new FrozenPool(new PoolName("broken"), [Cluster.ParseRange("10.0.9.0/24")], LabelSet.Empty)],
            HostAddresses = Cluster.CreateHostAddresses("10.0.9.1"),
        });
        cluster.Send(new Synced());
        Assert.Equal("10.0.0.1", cluster["a"]);
    }

    private static void Configure(Cluster cluster, params string[] hosts) =>
        cluster.Configure(new Configuration { Pools = [Pool], HostAddresses = Cluster.CreateHostAddresses(hosts) });
}
