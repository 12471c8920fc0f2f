using Clarion.Model.Pools;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>
/// Tests which Services stay announced after their pool or advertisement is deleted or becomes invalid.
/// </summary>
public sealed class OrphanGraceTests
{
    private readonly Planner planner = new(TimeSpan.FromSeconds(10));
    private readonly Outbox<ServicePlacement> outbox = new();

    [Fact]
    public void Recreating_an_advertisement_within_the_grace_period_moves_nothing()
    {
        Start(DefaultConfiguration);
        outbox.Clear();
        Handle(1, Observed(DefaultConfiguration with { L2Rules = [] }));
        Handle(5, Observed(DefaultConfiguration with { L2Rules = [new("all")] }));

        Assert.Null(planner.NextDeadline);
        Assert.Equal(0, outbox.Count);
    }

    [Fact]
    public void Service_stays_announced_for_10_seconds_after_its_advertisement_is_deleted()
    {
        Start(DefaultConfiguration);
        Handle(1, Observed(DefaultConfiguration with { L2Rules = [] }));
        Handle(10.999);
        Assert.Equal(PlacementReason.Ranked, Placement.Reason);
        Assert.Equal(At(11), planner.NextDeadline);

        Handle(11);
        Assert.Equal(new ServicePlacement(Name("s"), null, PlacementReason.NoMatchingAdvertisement), Placement);
        Assert.Null(planner.NextDeadline);
    }

    [Fact]
    public void Grace_period_allows_failover_and_is_not_extended_by_a_second_change()
    {
        Start(DefaultConfiguration);
        Handle(1, Observed(DefaultConfiguration with { L2Rules = [] }));
        Handle(6, Observed(Configuration.Empty));
        var owner = Placement.Owner!.Value;
        Handle(7, new PlacementInput.NodeRemoved(owner));

        Assert.NotNull(Placement.Owner);
        Assert.NotEqual(owner, Placement.Owner);
        Handle(11);
        Assert.Equal(new ServicePlacement(Name("s"), null, PlacementReason.IpNotAllowed), Placement);
    }

    [Fact]
    public void Grace_period_applies_only_to_announced_Services()
    {
        Start(DefaultConfiguration with { L2Rules = [] });
        Handle(1, Observed(Configuration.Empty));

        Assert.Equal(PlacementReason.IpNotAllowed, Placement.Reason);
        Assert.Null(planner.NextDeadline);
    }

    [Fact]
    public void Recreated_Service_does_not_inherit_the_grace_period()
    {
        Start(DefaultConfiguration);
        Handle(1, Observed(DefaultConfiguration with { L2Rules = [] }));
        Handle(2, new PlacementInput.ServiceRemoved(Name("s")), Observed(Service("s", "10.0.0.1")));

        Assert.Equal(PlacementReason.NoMatchingAdvertisement, Placement.Reason);
    }

    [Fact]
    public void Node_selector_change_takes_effect_immediately()
    {
        Start(DefaultConfiguration);
        var otherNode = Placement.Owner == new NodeName("a") ? "b" : "a";
        Handle(1, Observed(Node(otherNode, "rack", "1")), Observed(DefaultConfiguration with
        {
            L2Rules = [new("rack") { NodeSelectors = [MatchLabel("rack", "1")] }],
        }));

        Assert.Equal(new NodeName(otherNode), Placement.Owner);
    }

    [Fact]
    public void Frozen_pool_is_still_selected_by_its_labels()
    {
        var frozen = new FrozenPool(new PoolName("first"), [], Labels("zone", "east"), MatchesAnyAddress: true);
        Start(new Configuration
        {
            FrozenPools = [frozen],
            L2Rules = [new("zone") { PoolSelectors = [MatchLabel("zone", "east")] }],
        });

        Assert.Equal(PlacementReason.Ranked, Placement.Reason);
    }

    [Fact]
    public void Frozen_advertisement_keeps_existing_Services_announced_but_adds_no_new_ones()
    {
        Start(DefaultConfiguration with { L2Rules = [new("refused") { IsFrozen = true }] });
        Assert.Equal(PlacementReason.Ranked, Placement.Reason);

        Handle(1, Observed(Service("new", "10.0.0.2")), Endpoints("new", "a"));
        Assert.Equal(PlacementReason.NoMatchingAdvertisement, planner.Placements[Name("new")].Reason);
        Handle(2, Observed(DefaultConfiguration));
        Assert.Equal(PlacementReason.LeastLoaded, planner.Placements[Name("new")].Reason);
    }

    [Fact]
    public void Frozen_advertisement_that_appears_later_announces_nothing()
    {
        Start(DefaultConfiguration with { L2Rules = [] });
        Handle(1, Observed(DefaultConfiguration with { L2Rules = [new("refused") { IsFrozen = true }] }));

        Assert.Equal(PlacementReason.NoMatchingAdvertisement, Placement.Reason);
    }

    [Fact]
    public void Advertisement_recreated_as_invalid_keeps_announced_Services()
    {
        Start(DefaultConfiguration);
        Handle(1, Observed(DefaultConfiguration with { L2Rules = [] }));
        Handle(2, Observed(DefaultConfiguration with { L2Rules = [new("refused") { IsFrozen = true }] }));
        Handle(100);

        Assert.Equal(PlacementReason.Ranked, Placement.Reason);
    }

    private ServicePlacement Placement => planner.Placements[Name("s")];

    private void Start(Configuration configuration) => Handle(0,
        Observed(Node("a")), Observed(Node("b")), ReadyPod("a"), ReadyPod("b"), Observed(configuration),
        Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"));

    private void Handle(double seconds, params PlacementInput[] inputs) =>
        planner.Handle(inputs, At(seconds), outbox);
}
