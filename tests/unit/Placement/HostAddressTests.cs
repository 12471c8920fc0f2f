using Clarion.Model.Hosts;
using Clarion.Model.Selectors;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Tests that no speaker announces an address that belongs to a node.</summary>
public sealed class HostAddressTests
{
    private static readonly Configuration ConfigurationWithHostAddress = DefaultConfiguration with
    {
        HostAddresses = [new HostAddress(IpAddress.ParseOrThrow("10.0.0.1"), "node \"a\"")],
    };

    private readonly Planner planner = new(Planner.DefaultOrphanGrace);
    private readonly Outbox<ServicePlacement> outbox = new();

    [Fact]
    public void Announcement_stops_immediately_when_a_node_has_the_address()
    {
        Start(DefaultConfiguration);
        Assert.Equal(PlacementReason.Ranked, GetReason("s"));

        Handle(Observed(ConfigurationWithHostAddress));
        Assert.Equal(
            new ServicePlacement(Name("s"), null, PlacementReason.IpUsedByHost), planner.Placements[Name("s")]);
        Assert.Equal(PlacementReason.LeastLoaded, GetReason("other"));

        Handle(Observed(DefaultConfiguration));
        Assert.Equal(PlacementReason.LeastLoaded, GetReason("s"));
    }

    [Fact]
    public void Grace_period_of_a_deleted_pool_does_not_announce_a_node_address()
    {
        Start(ConfigurationWithHostAddress);
        Handle(Observed(Configuration.Empty));
        Assert.Equal((PlacementReason.IpNotAllowed, PlacementReason.Ranked), (GetReason("s"), GetReason("other")));
    }

    [Fact]
    public void Frozen_pool_does_not_announce_a_node_address()
    {
        Start(ConfigurationWithHostAddress with
        {
            Pools = [],
            FrozenPools = [new(new("first"), [], LabelSet.Empty, MatchesAnyAddress: true)],
        });
        Assert.Equal((PlacementReason.IpUsedByHost, PlacementReason.Ranked), (GetReason("s"), GetReason("other")));
    }

    private void Start(Configuration configuration) => Handle(
        Observed(Node("a")), Observed(Node("b")), ReadyPod("a"), ReadyPod("b"), Observed(configuration),
        Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"),
        Observed(Service("other", "10.0.0.2")), Endpoints("other", "a"));

    private void Handle(params PlacementInput[] inputs) => planner.Handle(inputs, Instant.Zero, outbox);

    private PlacementReason GetReason(string name) => planner.Placements[Name(name)].Reason;
}
