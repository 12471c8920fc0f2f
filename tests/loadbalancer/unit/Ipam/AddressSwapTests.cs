using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>Checks when a Service with an unmet request gives its address to another Service.</summary>
public sealed class AddressSwapTests
{
    private readonly Cluster cluster = Cluster.Create(
        Cluster.CreatePool("a", "10.0.0.1/32", "fd00::1/128"),
        Cluster.CreatePool("b", "10.0.0.2/32", "fd00::2/128"),
        Cluster.CreatePool("c", "10.0.0.3/32", "fd00::3/128"));

    [Theory]
    [InlineData("10.0.0.1 10.0.0.2")]
    [InlineData("fd00::1 fd00::2 fd00::3")]
    [InlineData("10.0.0.1,fd00::1 10.0.0.2,fd00::2")]
    public void Services_can_rotate_their_requested_addresses(string text)
    {
        var requests = text.Split(' ');
        for (var i = 0; i < requests.Length; i++)
            RequestAddresses($"s{i}", requests[i]);
        string[] rotated = [.. requests[1..], requests[0]];
        for (var i = 0; i < rotated.Length; i++)
            RequestAddresses($"s{i}", rotated[i]);

        Assert.Equal(rotated, rotated.Select((_, i) => string.Join(',', cluster.GetAddresses($"s{i}"))));
        Assert.Equal(0, cluster.Allocator.DuplicateCount);
    }

    [Fact]
    public void Services_can_swap_full_pools()
    {
        RequestPool("web", "a");
        RequestPool("dns", "b");
        Assert.Equal("10.0.0.1", RequestPool("web", "b"));
        Assert.Equal("10.0.0.1", RequestPool("dns", "a"));
        Assert.Equal("10.0.0.2", cluster["web"]);
    }

    [Fact]
    public void Service_with_an_unmet_request_keeps_its_address_until_no_other_one_is_free()
    {
        cluster.Put("web");
        cluster.Put("second");
        RequestAddresses("web", "10.0.0.2");
        cluster.Put("third");
        Assert.Equal("10.0.0.1", cluster["web"]);

        Assert.Equal("10.0.0.1", cluster.Put("fourth"));
        Assert.Equal(nameof(AllocationReason.AddressInUse), cluster["web"]);
    }

    [Fact]
    public void Service_keeps_its_address_after_an_unmet_request_is_reverted()
    {
        cluster.Put("web");
        cluster.Put("second");
        RequestAddresses("web", "10.0.0.2");
        RequestAddresses("web", "10.0.0.1");
        Assert.Equal(nameof(AllocationReason.PoolExhausted), RequestPool("dns", "a"));
    }

    [Fact]
    public void Service_that_requests_an_address_outside_all_pools_keeps_its_address()
    {
        cluster.Put("web");
        RequestAddresses("dns", "10.0.0.1");
        Assert.Equal("10.0.0.1", RequestAddresses("web", "192.0.2.1"));
        Assert.Equal(nameof(AllocationReason.AddressInUse), cluster["dns"]);
    }

    [Fact]
    public void Service_that_requests_a_missing_pool_keeps_its_address()
    {
        cluster.Put("web");
        RequestPool("web", "renamed");
        Assert.Equal(nameof(AllocationReason.AddressInUse), RequestAddresses("dns", "10.0.0.1"));
    }

    [Fact]
    public void Service_keeps_its_address_if_the_other_request_cannot_be_met_either()
    {
        cluster.Put("web");
        cluster.Put("second");
        RequestAddresses("web", "10.0.0.2");
        RequestAddresses("mail", "fd00::1");
        Assert.Equal(nameof(AllocationReason.AddressInUse), RequestAddresses("dns", "10.0.0.1,fd00::1"));
        Assert.Equal("fd00::1 is in use by Service shop/mail", cluster.Outcomes["dns"].Detail);
        Assert.Equal("10.0.0.1", cluster["web"]);
    }

    private string RequestPool(string name, string pool) =>
        cluster.Put(name, request => request with { RequestedPool = new PoolName(pool) });

    private string RequestAddresses(string name, string text)
    {
        var addresses = IpAddress.ParseDistinct(text.Split(','));
        return cluster.Put(name, request => request with
        {
            RequestedAddresses = addresses,
            Families = [.. addresses.Select(address => address.Family)],
        });
    }
}
