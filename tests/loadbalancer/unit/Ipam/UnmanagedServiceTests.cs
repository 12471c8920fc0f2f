using Clarion.Ipam;
using Clarion.Ipam.Reasons;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>Tests Services that have another load balancer class or cannot be parsed.</summary>
public sealed class UnmanagedServiceTests
{
    [Fact]
    public void Address_of_an_unmanaged_Service_is_not_assigned_until_it_is_released()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.1-10.0.0.2"));
        cluster.PutUnmanaged("unmanaged", "10.0.0.1");
        Assert.Equal(("10.0.0.2", "PoolExhausted"), (cluster.Put("a"), cluster.Put("b")));
        Assert.Equal((2, 0), (cluster.GetUsage("p").AssignedIPv4, cluster.GetUsage("p").AvailableIPv4));

        cluster.PutUnmanaged("unmanaged", "192.0.2.1");
        Assert.Equal("10.0.0.1", cluster["b"]);
    }

    [Fact]
    public void Request_for_an_unmanaged_Service_address_is_rejected_regardless_of_the_sharing_key()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24"));
        cluster.PutUnmanaged("unmanaged", "10.0.0.7");
        cluster.Put("s", request => request with
        {
            RequestedAddresses = [IpAddress.ParseOrThrow("10.0.0.7")],
            SharingKey = "k",
        });
        const string ExpectedDetail =
            "10.0.0.7 is in use by Service other/unmanaged, which this controller does not manage";
        Assert.Equal(
            (AllocationReason.AddressInUse, ExpectedDetail), (cluster.GetReason("s"), cluster.Outcomes["s"].Detail));

        cluster.Send(new ServiceDeleted(new("other", "unmanaged")));
        Assert.Equal("10.0.0.7", cluster["s"]);
    }

    [Fact]
    public void Service_keeps_a_duplicated_address_across_a_restart_but_cannot_share_it()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24"));
        cluster.Put("s", request => request with { SharingKey = "k" });
        cluster.PutUnmanaged("unmanaged", "10.0.0.0");
        cluster.Restart(new Random(1));
        Assert.Equal("10.0.0.0", cluster["s"]);
        Assert.Equal("10.0.0.1", cluster.Put("t", request => request with { SharingKey = "k", Ports = [] }));

        cluster.Delete("s");
        Assert.Equal("10.0.0.2", cluster.Put("u"));
    }

    [Fact]
    public void Temporarily_unparsable_Service_gets_its_address_back()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24"));
        cluster.Put("s");
        cluster.Send(new UnmanagedServiceChanged(new("shop", "s"), [IpAddress.ParseOrThrow("10.0.0.0")]));
        Assert.Equal("10.0.0.1", cluster.Put("t"));
        Assert.Equal("10.0.0.0", cluster.Put("s"));
    }
}
