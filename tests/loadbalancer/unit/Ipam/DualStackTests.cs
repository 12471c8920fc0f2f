using System.Collections.Immutable;
using Clarion.Ipam.Reasons;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

public sealed class DualStackTests
{
    private static readonly ImmutableArray<IpFamily> BothFamilies = [IpFamily.IPv4, IpFamily.IPv6];

    [Theory]
    [InlineData(FamilyPolicy.RequireDualStack, "10.0.2.0, fd00::")]
    [InlineData(FamilyPolicy.PreferDualStack, "10.0.2.0, fd00::")]
    public void Both_addresses_come_from_the_first_pool_with_both_families(FamilyPolicy policy, string expected)
    {
        var cluster = Cluster.Create(
            Cluster.CreatePool("a4", "10.0.1.0/24"),
            Cluster.CreatePool("b6", "fd01::/64"),
            Cluster.CreatePool("c", "10.0.2.0/24", "fd00::/64"));
        Assert.Equal(expected, Put(cluster, policy));
    }

    [Fact]
    public void RequireDualStack_gets_no_address_when_no_pool_has_both_families()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("a4", "10.0.1.0/24"), Cluster.CreatePool("b6", "fd01::/64"));
        Assert.Equal("NoMatchingPool", Put(cluster, FamilyPolicy.RequireDualStack));
        Assert.Equal(
            "pool \"a4\" has no IPv6 addresses; pool \"b6\" has no IPv4 addresses", cluster.Outcomes["s"].Detail);
    }

    [Fact]
    public void PreferDualStack_falls_back_to_the_primary_family_and_then_to_the_secondary()
    {
        Assert.Equal("10.0.1.0", Put(CreateClusterWithSingleStackPools(), FamilyPolicy.PreferDualStack));
        Assert.Equal("fd01::",
            Put(CreateClusterWithSingleStackPools(), FamilyPolicy.PreferDualStack, [IpFamily.IPv6, IpFamily.IPv4]));
        var onlyIPv6 = Cluster.Create(Cluster.CreatePool("b6", "fd01::/64"));
        Assert.Equal("fd01::", Put(onlyIPv6, FamilyPolicy.PreferDualStack));
    }

    [Fact]
    public void PreferDualStack_chooses_a_single_stack_reserved_pool_over_a_dual_stack_unrestricted_pool()
    {
        var unrestricted = Cluster.CreatePool("a", "10.0.1.0/24", "fd01::/64");
        var lowPriority = Cluster.CreatePool("low-priority", "10.0.2.0/24")
            with { Allocation = new() { Priority = 20 } };
        var highPriority = Cluster.CreatePool("z", "10.0.3.0/24") with { Allocation = new() { Priority = 10 } };
        Assert.Equal(
            "10.0.3.0", Put(Cluster.Create(unrestricted, lowPriority, highPriority), FamilyPolicy.PreferDualStack));
        Assert.Equal("10.0.1.0, fd01::",
            Put(Cluster.Create(unrestricted, lowPriority, highPriority), FamilyPolicy.RequireDualStack));

        var dualStack = Cluster.CreatePool("both-families", "10.0.4.0/24", "fd04::/64")
            with { Allocation = new() { Priority = 30 } };
        Assert.Equal(
            "10.0.4.0, fd04::",
            Put(Cluster.Create(unrestricted, highPriority, dualStack), FamilyPolicy.PreferDualStack));
    }

    [Fact]
    public void Added_family_is_listed_after_the_existing_address()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "fd00::/64"));
        Put(cluster, FamilyPolicy.PreferDualStack);
        cluster.SetPools(Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/64"));
        Assert.Equal("fd00::, 10.0.0.0", cluster["s"]);
        cluster.Restart(new Random(1));
        Assert.Equal("fd00::, 10.0.0.0", cluster["s"]);
    }

    [Fact]
    public void Second_family_is_added_only_from_the_current_pool()
    {
        var cluster = CreateClusterWithSingleStackPools();
        Put(cluster, FamilyPolicy.PreferDualStack);
        cluster.SetPools(Cluster.CreatePool("a4", "10.0.1.0/24"), Cluster.CreatePool("c", "10.0.2.0/24", "fd00::/64"));
        Assert.Equal("10.0.1.0", cluster["s"]);
        cluster.SetPools(Cluster.CreatePool("a4", "10.0.1.0/24", "fd02::/64"));
        Assert.Equal("10.0.1.0, fd02::", cluster["s"]);
    }

    [Fact]
    public void Second_family_is_added_when_an_address_is_released()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/128"));
        cluster.Put("v6-only", request => request with { Families = [IpFamily.IPv6] });
        Assert.Equal("10.0.0.0", Put(cluster, FamilyPolicy.PreferDualStack));
        cluster.Delete("v6-only");
        Assert.Equal("10.0.0.0, fd00::", cluster["s"]);
    }

    [Fact]
    public void Waiting_count_includes_each_Service_once_and_only_for_exhausted_pools()
    {
        var cluster = Cluster.Create(
            Cluster.CreatePool("p", "10.0.0.0/30", "fd00::/128"), Cluster.CreatePool("q4", "10.0.1.0/32"));
        Put(cluster, FamilyPolicy.RequireDualStack);
        cluster.Put(
            "both-families",
            request => request with { FamilyPolicy = FamilyPolicy.RequireDualStack, Families = BothFamilies });
        Assert.Equal((1, 0), (cluster.GetUsage("p").WaitingCount, cluster.GetUsage("q4").WaitingCount));
        cluster.Put("explicit-1", request => request with { RequestedPool = new("q4") });
        Assert.Equal((1, 0), (cluster.GetUsage("p").WaitingCount, cluster.GetUsage("q4").WaitingCount));

        cluster.SetPools(Cluster.CreatePool("p", "10.0.0.0/32", "fd00::/128"), Cluster.CreatePool("q4", "10.0.1.0/32"));
        Assert.Equal((1, 0), (cluster.GetUsage("p").WaitingCount, cluster.GetUsage("q4").WaitingCount));
        cluster.Put("explicit-2", request => request with { RequestedPool = new("q4") });
        Assert.Equal((1, 1), (cluster.GetUsage("p").WaitingCount, cluster.GetUsage("q4").WaitingCount));
    }

    [Fact]
    public void PreferDualStack_Service_with_one_ClusterIP_keeps_a_single_address()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/64"));
        Assert.Equal("10.0.0.0", Put(cluster, FamilyPolicy.PreferDualStack, [IpFamily.IPv4]));
        cluster.Put("s");
        Assert.Equal(0, cluster.LastOutcomeCount);
    }

    [Theory]
    [InlineData(FamilyPolicy.PreferDualStack, "10.0.0.0")]
    [InlineData(FamilyPolicy.RequireDualStack, "10.0.9.0, fd09::")]
    public void Only_RequireDualStack_Service_moves_after_the_grace_period_when_its_pool_loses_a_family(
        FamilyPolicy policy, string expected)
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/64"));
        Put(cluster, policy);
        cluster.SetPools(Cluster.CreatePool("p", "10.0.0.0/24"), Cluster.CreatePool("q", "10.0.9.0/24", "fd09::/64"));
        Assert.Equal("10.0.0.0, fd00::", cluster["s"]);
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal(expected, cluster["s"]);
    }

    [Fact]
    public void Service_keeps_the_remaining_address_when_its_pool_loses_a_family()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/64"));
        Put(cluster, FamilyPolicy.RequireDualStack);
        cluster.SetPools(Cluster.CreatePool("p", "10.0.0.0/24"));
        cluster.Advance(Cluster.GracePeriod);
        Assert.Equal("10.0.0.0", cluster["s"]);
        Assert.Equal((1, 0), (cluster.GetUsage("p").AssignedIPv4, cluster.GetUsage("p").AssignedIPv6));
    }

    [Fact]
    public void Address_families_follow_the_ClusterIPs()
    {
        var cluster = Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/64"));
        Assert.Equal("10.0.0.0, fd00::", Put(cluster, FamilyPolicy.RequireDualStack));
        Assert.Equal("10.0.0.0", Put(cluster, FamilyPolicy.SingleStack, [IpFamily.IPv4]));
        Assert.Equal("10.0.0.0, fd00::", Put(cluster, FamilyPolicy.RequireDualStack));
    }

    [Fact]
    public void Service_keeps_its_address_when_a_change_to_RequireDualStack_cannot_be_satisfied()
    {
        var cluster = CreateClusterWithSingleStackPools();
        Assert.Equal("10.0.1.0", Put(cluster, FamilyPolicy.SingleStack, [IpFamily.IPv4]));
        Assert.Equal("10.0.1.0", Put(cluster, FamilyPolicy.RequireDualStack));
        Assert.Equal(AllocationReason.NoMatchingPool, cluster.GetReason("s"));
        cluster.Advance(Cluster.GracePeriod);
        cluster.Restart(new Random(1));
        Assert.Equal("10.0.1.0", cluster["s"]);
        Assert.Equal("10.0.1.1", cluster.Put("next"));
    }

    [Fact]
    public void Requested_address_pair_keeps_its_order_and_must_come_from_one_pool()
    {
        var cluster = Cluster.Create(
            Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/64"), Cluster.CreatePool("q", "fd01::/64"));
        Assert.Equal("fd00::7, 10.0.0.7", RequestAddresses(cluster, "a", "fd00::7", "10.0.0.7"));
        Assert.Equal("AddressInOtherPool", RequestAddresses(cluster, "b", "10.0.0.8", "fd01::8"));
    }

    [Theory]
    [InlineData("10.0.0.9")]
    [InlineData("fd00::9")]
    public void Only_PreferDualStack_may_request_one_family_and_then_gets_no_address_of_the_other(string address)
    {
        var cluster = CreateClusterWithDualStackPool();
        Assert.Equal(address, RequestAddresses(cluster, "s", address));
        cluster.Restart(new Random(1));
        Assert.Equal((address, AllocationReason.Allocated), (cluster["s"], cluster.GetReason("s")));

        cluster.Delete("s");
        Assert.Equal("WrongFamily", cluster.Put("s", request => request with
        {
            FamilyPolicy = FamilyPolicy.RequireDualStack,
            Families = BothFamilies,
            RequestedAddresses = [IpAddress.ParseOrThrow(address)],
        }));
    }

    [Fact]
    public void Request_for_one_family_waits_for_its_address()
    {
        var cluster = CreateClusterWithDualStackPool();
        Assert.Equal("10.0.0.0", cluster.Put("holder"));
        Assert.Equal("AddressInUse", RequestAddresses(cluster, "s", "10.0.0.0"));
        cluster.Delete("holder");
        Assert.Equal("10.0.0.0", cluster["s"]);
    }

    [Theory]
    [InlineData("10.0.0.0")]
    [InlineData("fd00::")]
    [InlineData("10.0.0.9")]
    public void Request_for_one_family_takes_nothing_from_a_Service_with_two_addresses(string address)
    {
        var cluster = CreateClusterWithDualStackPool();
        Put(cluster, FamilyPolicy.PreferDualStack);
        cluster.Put("s", request => request with { RecordedReason = "Allocated" });
        Assert.Equal("10.0.0.0, fd00::", RequestAddresses(cluster, "s", address));
        cluster.Restart(new Random(1));
        Assert.Equal(("10.0.0.0, fd00::", AllocationReason.WrongFamily), (cluster["s"], cluster.GetReason("s")));
    }

    [Theory]
    [InlineData(null, "10.0.0.7")]
    [InlineData("WrongFamily", "10.0.0.7")]
    [InlineData("NoPools", "10.0.0.7")]
    [InlineData("Allocated", "10.0.0.9")]
    [InlineData("AddressInUse", "10.0.0.9")]
    public void Request_for_one_family_replaces_an_address_only_after_an_edit(string? recordedReason, string expected)
    {
        var cluster = CreateClusterWithDualStackPool();
        RequestAddresses(cluster, "s", "10.0.0.7");
        cluster.Put("s", request => request with { RecordedReason = recordedReason });
        Assert.Equal(expected, RequestAddresses(cluster, "s", "10.0.0.9"));
        cluster.Restart(new Random(1));
        Assert.Equal(expected, cluster["s"]);
    }

    private static Cluster CreateClusterWithDualStackPool() =>
        Cluster.Create(Cluster.CreatePool("p", "10.0.0.0/24", "fd00::/64"));

    private static Cluster CreateClusterWithSingleStackPools() =>
        Cluster.Create(Cluster.CreatePool("a4", "10.0.1.0/24"), Cluster.CreatePool("b6", "fd01::/64"));

    private static string Put(Cluster cluster, FamilyPolicy policy, ImmutableArray<IpFamily>? families = null) =>
        cluster.Put("s", request => request with { FamilyPolicy = policy, Families = families ?? BothFamilies });

    private static string RequestAddresses(Cluster cluster, string name, params string[] addresses) =>
        cluster.Put(name, request => request with
        {
            FamilyPolicy = FamilyPolicy.PreferDualStack,
            Families = BothFamilies,
            RequestedAddresses = [.. addresses.Select(IpAddress.ParseOrThrow)],
        });
}
