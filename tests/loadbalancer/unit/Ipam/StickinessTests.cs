using Clarion.Ipam;
using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Model.Tracking;
using Clarion.Model.Validation;
using Clarion.Primitives;
using Clarion.Primitives.Selectors;

namespace Clarion.Tests.Unit.Ipam;

public sealed class StickinessTests
{
    private static readonly AddressPool Pool = Cluster.CreatePool("p", "10.0.0.1-10.0.0.9");

    [Fact]
    public void Address_is_kept_when_its_pool_is_recreated_within_the_grace_period()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("s");
        cluster.SetPools();
        Assert.Equal(0, cluster.LastOutcomeCount);
        cluster.Advance(Cluster.GracePeriod - TimeSpan.FromMilliseconds(1));
        cluster.SetPools(Cluster.CreatePool("renamed", "10.0.0.0/24"));

        Assert.Equal("10.0.0.1", cluster["s"]);
        Assert.Equal("renamed", cluster.Outcomes["s"].Pool!.Value.Value);
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal("10.0.0.1", cluster["s"]);
        Assert.Equal(1, cluster.GetUsage("renamed").AssignedIPv4);
    }

    [Fact]
    public void Service_moves_or_loses_its_address_after_the_grace_period()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a");
        cluster.Put("b");
        cluster.SetPools(Cluster.CreatePool("q", "192.0.2.1-192.0.2.1"));
        Assert.Equal(("10.0.0.1", "10.0.0.2"), (cluster["a"], cluster["b"]));
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal(("192.0.2.1", "PoolExhausted"), (cluster["a"], cluster["b"]));
    }

    [Fact]
    public void Grace_period_applies_after_a_restart()
    {
        var cluster = new Cluster();
        cluster.Put(CreateRequestWithAddress("s", "192.0.2.1", "p"));
        cluster.SetPools(Pool);
        cluster.Send(new Synced());
        Assert.Equal("192.0.2.1", cluster["s"]);
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal("10.0.0.1", cluster["s"]);
    }

    [Fact]
    public void Service_keeps_its_address_and_reports_the_reason_while_its_request_cannot_be_satisfied()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("other");
        cluster.Put("s");
        cluster.Put("s", request => request with { RequestedAddresses = [IpAddress.ParseOrThrow("10.0.0.1")] });
        Assert.Equal(("10.0.0.2", AllocationReason.AddressInUse), (cluster["s"], cluster.GetReason("s")));

        cluster.Put("s", request => request with { RequestedAddresses = [], RequestedPool = new PoolName("later") });
        Assert.Equal(("10.0.0.2", AllocationReason.UnknownPool), (cluster["s"], cluster.GetReason("s")));

        cluster.SetPools(Pool, Cluster.CreatePool("later", "192.0.2.0/24"));
        Assert.Equal(("192.0.2.0", AllocationReason.Allocated), (cluster["s"], cluster.GetReason("s")));
        Assert.Equal(1, cluster.GetUsage("p").AssignedIPv4);
    }

    [Fact]
    public void Service_keeps_its_address_when_its_request_is_invalid()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("s");
        cluster.Put("s", request => request with { Error = ValidationReason.Malformed.ToError(default, "f", "d") });
        Assert.Equal(("10.0.0.1", AllocationReason.InvalidRequest), (cluster["s"], cluster.GetReason("s")));
    }

    [Fact]
    public void Existing_addresses_are_restored_before_new_ones_are_assigned_after_a_restart()
    {
        var cluster = new Cluster();
        cluster.Put(Cluster.CreateRequest("new") with { CreationTimestamp = DateTimeOffset.UnixEpoch });
        cluster.Put(
            CreateRequestWithAddress("a", "10.0.0.1", "p")
                with { CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(1) });
        cluster.Put(
            CreateRequestWithAddress("b", "10.0.0.2", null)
                with { CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(2) });
        cluster.SetPools(Pool);
        Assert.Empty(cluster.Outcomes);
        cluster.Send(new Synced());

        Assert.Equal(("10.0.0.3", "10.0.0.1", "10.0.0.2"), (cluster["new"], cluster["a"], cluster["b"]));
        Assert.Equal("p", cluster.Outcomes["b"].Pool!.Value.Value);
    }

    [Fact]
    public void Older_Service_keeps_a_duplicate_address_and_the_duplicate_is_counted()
    {
        var cluster = new Cluster();
        cluster.Put(
            CreateRequestWithAddress("a-newer", "10.0.0.1", "p")
                with { CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(2) });
        cluster.Put(
            CreateRequestWithAddress("z-older", "10.0.0.1", "p")
                with { CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(1) });
        cluster.SetPools(Pool);
        cluster.Send(new Synced());

        Assert.Equal(("10.0.0.2", "10.0.0.1"), (cluster["a-newer"], cluster["z-older"]));
        Assert.Equal(1, cluster.Allocator.DuplicateCount);
    }

    [Fact]
    public void Frozen_pool_keeps_existing_assignments_and_makes_no_new_ones()
    {
        var cluster = new Cluster();
        cluster.Put(CreateRequestWithAddress("recorded", "192.0.2.9", "frozen"));
        cluster.Put(CreateRequestWithAddress("in-range", "10.0.0.1", null));
        cluster.Put(CreateRequestWithAddress("mismatched", "192.0.2.7", "other"));
        cluster.Put(Cluster.CreateRequest("new"));
        cluster.Put(Cluster.CreateRequest("explicit-request") with { RequestedPool = new PoolName("frozen") });
        cluster.Configure(CreateFrozenConfiguration(false));
        cluster.Send(new Synced());
        cluster.Advance(Allocator.HoldTime);

        Assert.Equal(("192.0.2.9", "10.0.0.1"), (cluster["recorded"], cluster["in-range"]));
        Assert.Equal("PoolInvalid", cluster["mismatched"]);
        Assert.Equal(("PoolInvalid", "PoolInvalid"), (cluster["new"], cluster["explicit-request"]));

        cluster.SetPools(Cluster.CreatePool("frozen", "10.0.0.1-10.0.0.9", "192.0.2.9-192.0.2.9"));
        Assert.Equal(("192.0.2.9", "10.0.0.1"), (cluster["recorded"], cluster["in-range"]));
        Assert.Equal("10.0.0.2", cluster["explicit-request"]);
    }

    [Fact]
    public void All_addresses_are_kept_when_the_configuration_is_unreadable()
    {
        var cluster = new Cluster();
        cluster.Put(CreateRequestWithAddress("s", "192.0.2.9", "previous"));
        cluster.Configure(CreateFrozenConfiguration(true));
        cluster.Send(new Synced());
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal("192.0.2.9", cluster["s"]);
        Assert.Equal("previous", cluster.Outcomes["s"].Pool!.Value.Value);
    }

    private static Clarion.Model.Services.ServiceRequest CreateRequestWithAddress(
        string name, string address, string? pool) =>
        Cluster.CreateRequest(name) with
        {
            AssignedAddresses = [IpAddress.ParseOrThrow(address)],
            RecordedPool = pool is null ? null : new PoolName(pool),
        };

    private static Configuration CreateFrozenConfiguration(bool matchesAnyAddress) => new()
    {
        FrozenPools =
        [
            matchesAnyAddress
                ? new FrozenPool(new PoolName(""), [], LabelSet.Empty, MatchesAnyAddress: true)
                : new FrozenPool(new PoolName("frozen"), Pool.Ranges, LabelSet.Empty),
        ],
    };
}
