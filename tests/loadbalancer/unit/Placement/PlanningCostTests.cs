using System.Collections.Immutable;
using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>
/// Tests that planning one change costs about the same in a small cluster and in one that is ten times as large. The
/// measure is allocated bytes, which do not depend on the load of the machine.
/// </summary>
public sealed class PlanningCostTests
{
    private const int ChangeCount = 20;

    public enum PlannedChange
    {
        NewService,
        NewLocalService,
        DeletedService,
        MovedEndpoint,
        CordonedNode,
    }

    public static TheoryData<PlannedChange> Changes => [.. Enum.GetValues<PlannedChange>()];

    [Theory]
    [MemberData(nameof(Changes))]
    public void Layer_2_cost_of_a_change_does_not_grow_with_the_cluster(PlannedChange change) =>
        AssertConstantCost(change, _ =>
        {
            var planner = new Planner(TimeSpan.Zero);
            return inputs => planner.Handle(inputs, At(1000), new Outbox<ServicePlacement>());
        });

    [Theory]
    [MemberData(nameof(Changes))]
    public void BGP_cost_of_a_change_does_not_grow_with_the_cluster(PlannedChange change) =>
        AssertConstantCost(change, size =>
        {
            var tracker = new ClusterTracker(TimeSpan.Zero);
            var planner = new RoutePlanner(new NodeName("n0"), TimeSpan.Zero, TimeSpan.Zero);
            var readyNodes = Enumerable.Range(0, size).Select(i => new NodeName($"n{i}")).ToImmutableSortedSet();
            var observed = ClusterState.Empty.WithReadyNodes(readyNodes, []);
            return inputs =>
            {
                tracker.Handle(inputs, observed, At(1000));
                Assert.True(planner.PlanRoutes(tracker.ClusterState, At(1000)).Services.Count >= size - ChangeCount);
            };
        });

    [Fact]
    public void Label_that_no_advertisement_selects_replans_no_Service()
    {
        var planner = new Planner(TimeSpan.Zero);
        var outbox = new Outbox<ServicePlacement>();
        planner.Handle(CreateCluster(size: 3), At(1000), outbox);

        var result = planner.Update([Observed(Node("n0", "revision", "2"))], At(1000), outbox);

        Assert.False(result.HasPlannedGroups);
    }

    private static void AssertConstantCost(PlannedChange change, Func<int, Action<PlacementInput[]>> createPlanner)
    {
        var small = Measure(100);
        var large = Measure(1000);
        Assert.True(large < 2 * small, $"A change allocates {small} bytes at size 100, and {large} at size 1,000.");

        long Measure(int size)
        {
            var plan = createPlanner(size);
            plan(CreateCluster(size));
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 1; i <= ChangeCount; i++)
                plan(CreateChange(change, i));
            return (GC.GetAllocatedBytesForCurrentThread() - before) / ChangeCount;
        }
    }

    private static PlacementInput[] CreateChange(PlannedChange change, int i) => change switch
    {
        PlannedChange.NewService => [Observed(Service($"new{i}", $"10.9.0.{i}")), Endpoints($"new{i}", "n0")],
        PlannedChange.NewLocalService =>
        [
            Observed(Service($"new{i}", $"10.9.0.{i}") with { TrafficPolicy = ExternalTrafficPolicy.Local }),
            Endpoints($"new{i}", "n0", "n1"),
        ],
        PlannedChange.DeletedService => [new PlacementInput.ServiceRemoved(Name($"s{i}"))],
        PlannedChange.MovedEndpoint => [Endpoints($"s{i}", "n0")],
        _ => [Observed(Node($"n{i}") with { IsCordoned = true })],
    };

    /// <summary>Creates a cluster in which each node announces one Service, and one more node is cordoned.</summary>
    private static PlacementInput[] CreateCluster(int size)
    {
        var peer = new PeerDefinition("tor", new Asn(64500)) { Address = IpAddress.ParseOrThrow("192.0.2.1") };
        List<PlacementInput> inputs =
        [
            Observed(DefaultConfiguration with { BgpRules = [new BgpRule("all")], Peers = [peer] }),
            Observed(Node("cordoned") with { IsCordoned = true }),
            ReadyPod("cordoned"),
        ];
        var announcers = new Dictionary<IpAddress, NodeName>();
        for (var i = 0; i < size; i++)
        {
            var service = Service($"s{i}", $"10.0.{i / 256}.{i % 256}");
            inputs.AddRange(Observed(Node($"n{i}", "hostname", $"n{i}")), ReadyPod($"n{i}"));
            inputs.AddRange(Observed(service), Endpoints($"s{i}", $"n{i}"));
            announcers[service.Addresses[0]] = new NodeName($"n{i}");
        }

        return [.. inputs, new PlacementInput.AnnouncersUpdated(announcers.ToSnapshotDictionary())];
    }
}
