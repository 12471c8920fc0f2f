using Clarion.Ipam;
using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>Tests records, holds and the wait for a missing pool.</summary>
public sealed class AddressStabilityTests
{
    private static readonly AddressPool Pool = Cluster.CreatePool("p", "10.0.0.1-10.0.0.9");
    private static readonly AddressPool OtherPool = Cluster.CreatePool("q", "10.0.1.1-10.0.1.9");
    private static readonly TimeSpan OneSecond = TimeSpan.FromSeconds(1);

    [Fact]
    public void Controller_without_any_pool_keeps_all_addresses_indefinitely()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a");
        cluster.Reinstall(new Random(1));
        cluster.Advance(TimeSpan.FromDays(30));
        Assert.Equal(("10.0.0.1", AllocationReason.NoPools), (cluster["a"], cluster.GetReason("a")));
        Assert.True(cluster.Outcomes["a"].KeepsIngress);
    }

    [Fact]
    public void Services_regain_addresses_that_were_cleared_before_a_reinstallation()
    {
        var cluster = Cluster.Create(Pool, OtherPool);
        cluster.Put(CreateRecorded("first", "10.0.0.5"));
        cluster.Put(CreateRecorded("second", "10.0.1.5", "q"));
        cluster.SetPools();
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal("NoPools", cluster["first"]);
        cluster.Reinstall(new Random(1));
        cluster.Advance(TimeSpan.FromDays(1));

        cluster.SetPools(Pool);
        cluster.Advance(Allocator.HoldTime - OneSecond);
        Assert.Equal(("10.0.0.5", "PoolMissing"), (cluster["first"], cluster["second"]));
        cluster.SetPools(Pool, OtherPool);
        Assert.Equal("10.0.1.5", cluster["second"]);
    }

    [Fact]
    public void Service_keeps_its_address_for_the_grace_period_and_then_moves_when_its_pool_is_deleted()
    {
        var cluster = Cluster.Create(Pool, OtherPool);
        cluster.Put("a");
        cluster.SetPools(OtherPool);
        cluster.Advance(Cluster.GracePeriod - OneSecond);
        Assert.Equal("10.0.0.1", cluster["a"]);
        cluster.Advance(OneSecond);
        Assert.Equal("10.0.1.1", cluster["a"]);

        cluster.SetPools(Pool, OtherPool);
        Assert.Equal("10.0.1.1", cluster["a"]);
    }

    [Fact]
    public void Service_moves_after_the_grace_period_when_a_replacement_pool_was_created_first()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a");
        cluster.SetPools(Pool, OtherPool);
        cluster.SetPools(OtherPool);
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal("10.0.1.1", cluster["a"]);
    }

    [Fact]
    public void Requesting_another_pool_ends_the_wait_for_a_missing_pool()
    {
        var cluster = Cluster.Create(Pool, OtherPool);
        cluster.Put("a");
        cluster.Reinstall(new Random(1));
        cluster.SetPools(OtherPool);
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal(AllocationReason.PoolMissing, cluster.GetReason("a"));
        Assert.Equal("10.0.1.1", cluster.Put("a", request => request with { RequestedPool = OtherPool.Name }));
    }

    [Fact]
    public void Service_restored_into_a_cluster_with_other_pools_waits_only_for_the_grace_period()
    {
        var cluster = Cluster.Create(OtherPool);
        cluster.Restore(CreateRecorded("a", "10.0.0.5"));
        Assert.Equal("PoolMissing", cluster["a"]);
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal(OtherPool.Name, cluster.Outcomes["a"].Pool);
    }

    [Fact]
    public void Service_regains_its_address_when_a_pool_without_autoAssign_is_renamed()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a");
        cluster.SetPools(Pool with { AutoAssign = false });
        cluster.SetPools();
        cluster.Advance(TimeSpan.FromHours(1));
        cluster.SetPools(Pool with { Name = new PoolName("renamed"), AutoAssign = false });
        Assert.Equal("10.0.0.1", cluster["a"]);
    }

    [Fact]
    public void Released_address_is_held_for_the_same_name_for_five_minutes()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a");
        cluster.Put("b");
        cluster.Delete("a");
        cluster.Delete("b");
        cluster.Advance(Allocator.HoldTime - OneSecond);
        Assert.Equal(("10.0.0.3", "10.0.0.2"), (cluster.Put("new"), cluster.Put("b")));
        cluster.Advance(OneSecond);
        Assert.Equal("10.0.0.1", cluster.Put("newer"));
    }

    [Fact]
    public void Held_address_goes_to_an_explicit_request_but_not_to_a_record_or_another_namespace()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a");
        cluster.Delete("a");
        cluster.Put(Cluster.CreateRequest("a") with { Name = new ServiceName("tenant", "a") });
        cluster.Put(CreateRecorded("forged", "10.0.0.1"));
        Assert.Equal(("10.0.0.2", "10.0.0.9"), (cluster["a"], cluster["forged"]));
        Assert.Equal("10.0.0.1", cluster.Put("explicit", request => Request(request, "10.0.0.1")));
    }

    [Fact]
    public void Held_address_is_assigned_only_when_the_equivalent_pools_are_otherwise_full()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.1/32"), Cluster.CreatePool("q", "10.0.1.1/32"));
        cluster.Put("a");
        cluster.Delete("a");
        Assert.Equal(("10.0.1.1", "10.0.0.1"), (cluster.Put("b"), cluster.Put("c")));
    }

    [Fact]
    public void Pending_Services_are_served_by_explicit_request_then_record_then_age()
    {
        var cluster = Cluster.Create();
        cluster.Put("oldest");
        cluster.Restore(CreateRecorded("outdated", "10.0.0.1"));
        cluster.Restore(CreateRecorded("recorded", "10.0.0.2"));
        cluster.Put("explicit", request => Request(request, "10.0.0.1"));
        cluster.SetPools(Cluster.CreatePool("p", "10.0.0.1-10.0.0.3"));
        Assert.Equal(
            ("10.0.0.1", "10.0.0.2", "10.0.0.3", "PoolExhausted"),
            (cluster["explicit"], cluster["recorded"], cluster["oldest"], cluster["outdated"]));
    }

    [Fact]
    public void Released_address_is_offered_by_explicit_request_then_record_then_age()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.1/32"));
        cluster.Put("holder");
        cluster.Put("oldest");
        cluster.Restore(CreateRecorded("recorded", "10.0.0.1"));
        cluster.Put("explicit", request => Request(request, "10.0.0.1"));
        cluster.Delete("holder");
        Assert.Equal("10.0.0.1", cluster["explicit"]);
        cluster.Delete("explicit");
        Assert.Equal(("10.0.0.1", "PoolExhausted"), (cluster["recorded"], cluster["oldest"]));
    }

    [Fact]
    public void Services_without_a_usable_record_do_not_displace_those_that_are_restored_later()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/64"));
        cluster.Restore(CreateRecorded("a", "10.0.0.0"));
        cluster.Restore(CreateRecorded("outdated", "10.0.0.0"));
        cluster.Put("unrecorded", request => request with
        {
            Families = [IpFamily.IPv4, IpFamily.IPv6],
            FamilyPolicy = FamilyPolicy.RequireDualStack,
        });
        cluster.Restore(CreateRecorded("b", "10.0.0.1"));
        Assert.Equal(
            ("10.0.0.254", "10.0.0.253, fd00::fffe", "10.0.0.1"),
            (cluster["outdated"], cluster["unrecorded"], cluster["b"]));

        cluster.Advance(Allocator.HoldTime);
        Assert.Equal("10.0.0.2", cluster.Put("later"));
    }

    [Fact]
    public void Record_of_a_Service_that_cannot_be_served_yet_is_reserved()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put(CreateRecorded("a", "10.0.0.1") with
        {
            RequestedPool = new PoolName("old"),
            HasAllocationCondition = true,
        });
        Assert.Equal("10.0.0.2", cluster.Put("b"));
        Assert.Equal("10.0.0.1", cluster.Put("a", request => request with { RequestedPool = Pool.Name }));
    }

    [Fact]
    public void Record_never_overrides_the_status_and_is_corrected()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put("a");
        cluster.Put("a", request => request with { Record = CreateRecorded("a", "10.0.0.7").Record });
        Assert.Equal("10.0.0.1", cluster["a"]);
        Assert.Equal(IpAddress.ParseOrThrow("10.0.0.1"), cluster.Requests["a"].Record.IPv4);
    }

    [Fact]
    public void Status_written_by_another_controller_does_not_replace_the_record()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put(CreateRecorded("a", "10.0.0.5"));
        cluster.Put("a", request => request with { AssignedAddresses = [IpAddress.ParseOrThrow("192.0.2.11")] });
        cluster.Restart(new Random(1));
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal("10.0.0.5", cluster["a"]);
    }

    [Theory]
    [InlineData("10.0.0.1")]
    [InlineData("10.0.1.1")]
    [InlineData("10.0.2.1")]
    public void Forged_record_gives_no_address_that_is_used_or_from_a_pool_closed_to_the_Service(string address)
    {
        var reserved = Cluster.CreatePool("r", "10.0.2.0/24") with { Allocation = new() { Namespaces = ["bank"] } };
        var cluster = Cluster.Create(Pool, OtherPool with { AutoAssign = false }, reserved);
        cluster.Put("victim");
        cluster.Put(CreateRecorded("forged", address));
        Assert.Equal(("10.0.0.1", "10.0.0.9"), (cluster["victim"], cluster["forged"]));
    }

    [Fact]
    public void Service_regains_its_address_when_it_becomes_a_LoadBalancer_again()
    {
        var cluster = Cluster.Create(Pool);
        cluster.Put(CreateRecorded("a", "10.0.0.5"));
        cluster.Put("a", request => request with { IsLoadBalancer = false });
        cluster.Restart(new Random(1));
        Assert.Equal("10.0.0.5", cluster.Put("a", request => request with { IsLoadBalancer = true }));
    }

    private static ServiceRequest CreateRecorded(string name, string address, string pool = "p") =>
        Cluster.CreateRequest(name)
            with { Record = new AddressRecord(IpAddress.ParseOrThrow(address), null, new PoolName(pool)) };

    private static ServiceRequest Request(ServiceRequest request, string address) =>
        request with { RequestedAddresses = [IpAddress.ParseOrThrow(address)] };
}
