using System.Collections.Immutable;
using Clarion.Announcing.Layer2;
using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Model.Services;
using Clarion.Neighbors.Interfaces;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Speaker.Layer2.Reporting;

namespace Clarion.Tests.Integration.Speaker.Layer2;

/// <summary>Tests how placements become announcements, and how announcement outcomes become Service reports.</summary>
public sealed class ServiceAnnouncementTests
{
    private static readonly NodeName Self = new("n1");
    private static readonly IpAddress Address = IpAddress.ParseOrThrow("10.0.0.1");

    [Fact]
    public void Shared_IP_is_announced_once_on_the_interfaces_of_all_its_Services()
    {
        var announcements = LocalAnnouncements.None.Apply(
            [CreatePlacement("one", "eth1"), CreatePlacement("two", "eth0"),
                CreatePlacement("three") with { Owner = new NodeName("n2") }],
            Self);

        var announced = Assert.Single(announcements.Addresses.Values);
        Assert.Equal(Address, announced.Address);
        Assert.Equal(["eth0", "eth1"], announced.Interfaces);
    }

    [Fact]
    public void Shared_IP_is_announced_on_all_interfaces_when_one_Service_lists_no_interfaces()
    {
        // The result must not depend on the order of the Services.
        var unrestrictedLast = LocalAnnouncements.None.Apply(
            [CreatePlacement("one", "eth1"), CreatePlacement("two")], Self);
        var unrestrictedFirst = LocalAnnouncements.None.Apply(
            [CreatePlacement("one"), CreatePlacement("two", "eth1")], Self);

        Assert.Empty(Assert.Single(unrestrictedLast.Addresses.Values).Interfaces);
        Assert.Empty(Assert.Single(unrestrictedFirst.Addresses.Values).Interfaces);
    }

    [Fact]
    public void Local_announcements_are_unchanged_by_placements_on_other_nodes()
    {
        var announcements = LocalAnnouncements.None.Apply([CreatePlacement("one")], Self);

        Assert.Same(announcements,
            announcements.Apply([CreatePlacement("other") with { Owner = new NodeName("n2") }], Self));
        var removed = new ServicePlacement(new ServiceName("ns", "one"), null, PlacementReason.NoAddress);
        Assert.Empty(announcements.Apply([removed], Self).Placements);
    }

    [Fact]
    public void Shared_IP_is_new_only_if_it_is_new_for_all_of_its_Services()
    {
        var alone = LocalAnnouncements.None.Apply([CreatePlacement("one") with { NewAddresses = [Address] }], Self);
        var shared = alone.Apply([CreatePlacement("two")], Self);

        Assert.True(Assert.Single(alone.Addresses.Values).IsNew);
        Assert.False(Assert.Single(shared.Addresses.Values).IsNew);
    }

    [Fact]
    public void Report_is_null_while_the_outcome_is_unknown_or_older_than_the_placement()
    {
        Assert.Null(ServiceAnnouncement.Create(CreatePlacement("one"), CreateOutcomes()));
        Assert.Null(ServiceAnnouncement.Create(CreatePlacement("one", "eth1"), CreateOutcomesOnInterfaces("eth0")));
    }

    [Fact]
    public void Service_without_named_interfaces_is_announced_while_any_interface_is_usable()
    {
        var report = ServiceAnnouncement.Create(CreatePlacement("one"), CreateOutcomesOnInterfaces("eth0"))!;
        Assert.True(report.IsAnnounced);
        Assert.Empty(report.Interfaces);
        var unplugged = ServiceAnnouncement.Create(CreatePlacement("one"), CreateOutcomesOnInterfaces())!;
        Assert.False(unplugged.IsAnnounced);
        Assert.Empty(unplugged.UnusableInterfaces);
        Assert.NotEqual(report, unplugged);
    }

    [Fact]
    public void Report_lists_the_requested_interfaces_that_exist_even_if_they_are_down()
    {
        var outcome = new AnnouncementOutcome(
            Address,
            ["eth1"],
            [
                new UnusableInterface("eth2", InterfaceVerdict.NotRunning),
                new UnusableInterface("eth9", InterfaceVerdict.Missing),
            ]);
        var report = ServiceAnnouncement.Create(
            CreatePlacement("one", "eth2", "eth1", "eth9"), CreateOutcomes(outcome))!;

        Assert.True(report.IsAnnounced);
        Assert.Equal(["eth1", "eth2"], report.Interfaces);
    }

    [Fact]
    public void Report_gives_each_reason_when_no_requested_interface_is_usable()
    {
        UnusableInterface[] rejected = [new("eth8", InterfaceVerdict.Missing), new("lo", InterfaceVerdict.NotEthernet)];
        var outcomes = CreateOutcomes(new AnnouncementOutcome(Address, [], [.. rejected]));
        var report = ServiceAnnouncement.Create(CreatePlacement("one", "eth8", "lo"), outcomes)!;

        Assert.False(report.IsAnnounced);
        Assert.Equal(rejected, report.UnusableInterfaces);
    }

    [Theory]
    [InlineData]
    [InlineData("eth0")]
    public void IP_is_not_announced_when_another_host_uses_it_on_every_interface(params string[] interfaces)
    {
        var conflict = new AddressConflict("eth0", new MacAddress(0x0200_0000_0077), IsNode: false);
        var outcomes = CreateOutcomes(new AnnouncementOutcome(Address, [], []) { Conflicts = [conflict] });

        var report = ServiceAnnouncement.Create(CreatePlacement("one", [.. interfaces]), outcomes)!;

        Assert.False(report.IsAnnounced);
        Assert.Equal([(Address, conflict)], report.Conflicts);
    }

    [Fact]
    public void IP_is_announced_without_a_conflict_when_another_cluster_node_also_replies()
    {
        var outcomes = CreateOutcomes(new AnnouncementOutcome(Address, ["eth0"], [])
        {
            Conflicts = [new AddressConflict("eth0", new MacAddress(0x0200_0000_0077), IsNode: true)],
        });

        var report = ServiceAnnouncement.Create(CreatePlacement("one", "eth0"), outcomes)!;

        Assert.True(report.IsAnnounced);
        Assert.Empty(report.Conflicts);
    }

    private static ServicePlacement CreatePlacement(string name, params ImmutableArray<string> interfaces) =>
        new ServicePlacement(new ServiceName("ns", name), Self, PlacementReason.Ranked)
        {
            Addresses = [Address],
            Interfaces = interfaces,
        };

    private static Dictionary<IpAddress, AnnouncementOutcome> CreateOutcomesOnInterfaces(
        params ImmutableArray<string> interfaces) =>
        CreateOutcomes(new AnnouncementOutcome(Address, interfaces, []));

    private static Dictionary<IpAddress, AnnouncementOutcome> CreateOutcomes(params AnnouncementOutcome[] outcomes) =>
        outcomes.ToDictionary(outcome => outcome.Address);
}
