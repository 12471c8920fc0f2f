using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Tests Services that must be announced from the same node because they share an address.</summary>
public sealed class SharedAddressTests
{
    private readonly Planner planner = new(Planner.DefaultOrphanGrace);
    private readonly Outbox<ServicePlacement> outbox = new();

    public SharedAddressTests() =>
        Handle(
            [
                .. new[] { "a", "b", "c" }.SelectMany(node => new[] { Observed(Node(node)), ReadyPod(node) }),
                Observed(DefaultConfiguration),
            ]);

    [Fact]
    public void Services_that_share_addresses_transitively_are_placed_on_one_node()
    {
        Handle(Observed(Service("one", "fd00::1", "10.0.0.1")), Observed(Service("two", "10.0.0.1", "fd00::2")),
            Observed(Service("three", "fd00::2")), Observed(Service("unshared", "10.0.0.77")),
            Endpoints("one", "a"), Endpoints("two", "a"), Endpoints("three", "a"), Endpoints("unshared", "a"));

        Assert.Equal(GetOwner("one"), GetOwner("two"));
        Assert.Equal(GetOwner("one"), GetOwner("three"));
        Assert.Equal([Name("one"), Name("three"), Name("two")], planner.ClusterState.GetGroup(Name("three")));
        Assert.Equal([Name("unshared")], planner.ClusterState.GetGroup(Name("unshared")));
    }

    [Fact]
    public void Group_splits_when_the_linking_Service_is_deleted()
    {
        Handle(Observed(Service("one", "10.0.0.1")), Observed(Service("two", "10.0.0.1", "fd00::2")),
            Observed(Service("three", "fd00::2")), Endpoints("one", "a"), Endpoints("three", "a"));
        Handle(new PlacementInput.ServiceRemoved(Name("two")));

        Assert.Equal([Name("one")], planner.ClusterState.GetGroup(Name("one")));
        var freshPlanner = new Planner(TimeSpan.Zero);
        freshPlanner.Handle(
            [
                .. new[] { "a", "b", "c" }.SelectMany(node => new[] { Observed(Node(node)), ReadyPod(node) }),
                Observed(DefaultConfiguration), Observed(Service("three", "fd00::2")), Endpoints("three", "a"),
            ],
            Instant.Zero, outbox);
        Assert.Equal(freshPlanner.Placements[Name("three")], planner.Placements[Name("three")]);
    }

    [Fact]
    public void Service_without_endpoints_does_not_block_Services_that_share_its_address()
    {
        Handle(Observed(Service("one", "10.0.0.1")), Observed(Service("two", "10.0.0.1")), Endpoints("two", "a"));

        Assert.Equal("NoEndpoints", planner.Placements[Name("one")].Reason.ToString());
        Assert.NotNull(GetOwner("two"));
    }

    [Fact]
    public void Owner_must_be_eligible_for_all_Services_and_a_Service_without_a_common_node_is_excluded()
    {
        Handle(Observed(Service("one", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local }),
            Observed(Service("two", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local }),
            Endpoints("one", "a", "b"), Endpoints("two", "b", "c"));
        Assert.Equal(new NodeName("b"), GetOwner("one"));
        Assert.Equal(new NodeName("b"), GetOwner("two"));

        Handle(Endpoints("two", "c"));
        Assert.NotNull(GetOwner("one"));
        Assert.Equal("NoCommonNode", planner.Placements[Name("two")].Reason.ToString());
    }

    [Fact]
    public void Merged_group_stays_on_the_node_that_owns_most_of_its_addresses()
    {
        Handle(
            Observed(Service("pair", "10.0.0.1", "fd00::1")), Endpoints("pair", "a"),
            Observed(Service("one", "10.0.0.2")), Endpoints("one", "a"),
            new PlacementInput.OwnersUpdated(new Dictionary<IpAddress, NodeName>
            {
                [IpAddress.ParseOrThrow("10.0.0.1")] = new NodeName("c"),
                [IpAddress.ParseOrThrow("fd00::1")] = new NodeName("c"),
                [IpAddress.ParseOrThrow("10.0.0.2")] = new NodeName("a"),
            }.ToSnapshotDictionary()));
        Assert.Equal(("c", "a"), ($"{GetOwner("pair")}", $"{GetOwner("one")}"));

        Handle(Observed(Service("bridging", "10.0.0.2", "fd00::1")), Endpoints("bridging", "b"));
        Assert.Equal(("c", "c", "c"), ($"{GetOwner("pair")}", $"{GetOwner("one")}", $"{GetOwner("bridging")}"));
    }

    private NodeName? GetOwner(string service) => planner.Placements[Name(service)].Owner;

    private void Handle(params PlacementInput[] inputs) => planner.Handle(inputs, Instant.Zero, outbox);
}
