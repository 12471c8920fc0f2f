using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

public sealed class SharingTests
{
    private readonly Cluster cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.1-10.0.0.2"));

    [Theory]
    [InlineData("k", "", 443, "10.0.0.1")]
    [InlineData("k", "", 80, "10.0.0.2")]
    [InlineData("other", "", 443, "10.0.0.2")]
    [InlineData(null, "", 443, "10.0.0.2")]
    [InlineData("k", "app=web", 443, "10.0.0.2")]
    public void Services_share_an_address_only_with_equal_keys_equal_backends_and_different_ports(
        string? key, string backend, int port, string expected)
    {
        Put("a", "k", "", 80);
        Assert.Equal(expected, Put("b", key, backend, port));
    }

    [Fact]
    public void Same_port_number_does_not_conflict_across_protocols()
    {
        Put("a", "k", "", 53);
        Assert.Equal("10.0.0.1", cluster.Put("b", request => request with
        {
            SharingKey = "k", Ports = [new PortKey(TransportProtocol.Udp, 53)],
        }));
    }

    [Fact]
    public void First_usable_address_in_pool_order_is_assigned_whether_shared_or_free()
    {
        Put("a", null, "", 80);
        Put("b", "k", "", 80);
        Assert.Equal("10.0.0.2", cluster["b"]);
        Assert.Equal("10.0.0.2", Put("c", "k", "", 81));
        cluster.Delete("a");
        cluster.Advance(Clarion.Ipam.Allocator.HoldTime);
        Assert.Equal("10.0.0.1", Put("d", "k", "", 82));
    }

    [Fact]
    public void Requesting_an_assigned_address_requires_both_Services_to_allow_sharing()
    {
        Put("a", null, "", 80);
        var requested = IpAddress.ParseOrThrow("10.0.0.1");
        Assert.Equal("AddressInUse", cluster.Put("b", request => request with
        {
            SharingKey = "k", Ports = [new PortKey(default, 443)], RequestedAddresses = [requested],
        }));

        // The only Service on an address may change its sharing key without moving.
        Put("a", "k", "", 80);
        Assert.Equal(("10.0.0.1", "10.0.0.1"), (cluster["a"], cluster["b"]));
    }

    [Fact]
    public void Service_that_changes_its_backend_moves_off_the_shared_address()
    {
        Put("a", "k", "", 80);
        Put("b", "k", "", 443);
        Assert.Equal("10.0.0.2", Put("b", "k", "app=web", 443));
        Assert.Equal("10.0.0.1", cluster["a"]);
        Assert.Equal("10.0.0.2", Put("b", "k", "", 443));
    }

    [Fact]
    public void Service_waits_for_its_requested_address_until_the_backends_match_again()
    {
        var requested = IpAddress.ParseOrThrow("10.0.0.1");
        Put("a", "k", "", 80);
        cluster.Put("b", request => request with
        {
            SharingKey = "k", Ports = [new PortKey(default, 443)], RequestedAddresses = [requested],
        });
        Assert.Equal("10.0.0.1", cluster["b"]);

        cluster.Put("b", request => request with { BackendKey = "app=web" });
        Assert.Equal(("10.0.0.1", "AddressInUse"), (cluster["a"], cluster["b"]));
        cluster.Put("a", request => request with { BackendKey = "app=web" });
        Assert.Equal(("10.0.0.1", "10.0.0.1"), (cluster["a"], cluster["b"]));
        Assert.Equal(0, cluster.Allocator.DuplicateCount);
    }

    [Fact]
    public void Pending_Service_shares_an_address_when_the_conflicting_port_is_released()
    {
        var singleAddressCluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.1-10.0.0.1"));
        singleAddressCluster.Put("a", request => request with { SharingKey = "k" });
        singleAddressCluster.Put(
            "b", request => request with { SharingKey = "k", Ports = [new PortKey(default, 443)] });
        Assert.Equal("PoolExhausted", singleAddressCluster.Put("c", request => request with { SharingKey = "k" }));

        singleAddressCluster.Put("a", request => request with { Ports = [new PortKey(default, 8080)] });
        Assert.Equal("10.0.0.1", singleAddressCluster["c"]);
    }

    [Theory]
    [InlineData(null, null, "", 443, "10.0.0.1 is in use by Service shop/a")]
    [InlineData(null, "k", "", 443,
        "10.0.0.1 is in use by Service shop/a, which has no sharing key, but this Service has sharing key \"k\"")]
    [InlineData("k", null, "", 443,
        "10.0.0.1 is in use by Service shop/a, which has sharing key \"k\", but this Service has no sharing key")]
    [InlineData("k", "l", "", 443,
        "10.0.0.1 is in use by Service shop/a, which has sharing key \"k\", but this Service has \"l\"")]
    [InlineData("k", "k", "app=web", 443,
        "10.0.0.1 is in use by Service shop/a, and sharing with externalTrafficPolicy Local requires "
            + "identical selectors")]
    [InlineData("k", "k", "", 80, "10.0.0.1 is in use by Service shop/a, which already uses port 80/TCP")]
    public void Detail_explains_why_an_address_cannot_be_shared(
        string? holderKey, string? requesterKey, string requesterBackend, int requesterPort, string detail)
    {
        Put("a", holderKey, "", 80);
        cluster.Put("b", request => request with
        {
            SharingKey = requesterKey,
            BackendKey = requesterBackend,
            Ports = [new PortKey(default, requesterPort)],
            RequestedAddresses = [IpAddress.ParseOrThrow("10.0.0.1")],
        });
        Assert.Equal(detail, cluster.Outcomes["b"].Detail);
    }

    private string Put(string name, string? key, string backend, int port) =>
        cluster.Put(name, request => request with
        {
            SharingKey = key, BackendKey = backend, Ports = [new PortKey(default, port)],
        });
}
