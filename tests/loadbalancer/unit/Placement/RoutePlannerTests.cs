using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Tests which routes node b advertises as the cluster changes.</summary>
public sealed class RoutePlannerTests
{
    private static readonly Configuration BgpConfiguration = DefaultConfiguration with
    {
        L2Rules = [], BgpRules = [new BgpRule("all")],
        Peers =
        [
            new PeerDefinition("tor", new Asn(64500))
            {
                PeerAsn = new Asn(64501),
                Address = IpAddress.ParseOrThrow("192.0.2.1"),
            },
        ],
    };

    private readonly RoutePlanner planner =
        new(new NodeName("b"), TimeSpan.FromSeconds(10), drainDelay: TimeSpan.FromSeconds(3));
    private readonly ClusterTracker tracker = new(TimeSpan.FromSeconds(10));
    private Instant now = Instant.Zero + TimeSpan.FromHours(1);

    public RoutePlannerTests() => Handle(
        Observed(Node("a")), Observed(Node("b")), ReadyPod("a"), ReadyPod("b"), Observed(BgpConfiguration),
        Observed(Service("web", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local }));

    [Fact]
    public void Node_waits_for_kube_proxy_when_another_node_already_advertises()
    {
        Handle(Endpoints("web", "a"));
        Assert.Equal("", PlanAndFormatRoutes());
        Handle(Endpoints("web", "a", "b"));
        Assert.Equal("", PlanAndFormatRoutes());
        Assert.Equal(now + TimeSpan.FromSeconds(2), planner.NextDeadline);
        now += TimeSpan.FromSeconds(2);
        Assert.Equal("10.0.0.1/32 100", PlanAndFormatRoutes());
        Assert.Null(planner.NextDeadline);
    }

    [Fact]
    public void Last_remaining_node_advertises_without_waiting()
    {
        Handle(Endpoints("web", "a"));
        PlanAndFormatRoutes();
        Handle(Endpoints("web", "a", "b"));
        PlanAndFormatRoutes();
        Handle(Endpoints("web", "b"));
        Assert.Equal("10.0.0.1/32 100", PlanAndFormatRoutes());
    }

    [Fact]
    public void Node_keeps_advertising_for_a_moving_pod_until_it_stops_serving()
    {
        var nodeAPlanner = new RoutePlanner(new NodeName("a"), TimeSpan.Zero, RoutePlanner.DefaultDrainDelay);
        void AssertRoutes(string expectedOnA, string expectedOnB) =>
            Assert.Equal((expectedOnA, expectedOnB), (PlanAndFormatRoutes(nodeAPlanner), PlanAndFormatRoutes()));
        Handle(Endpoints("web", "b"));
        AssertRoutes("", "10.0.0.1/32 100");
        Handle(Endpoints("web", "a", "b"));
        AssertRoutes("", "10.0.0.1/32 100");
        Handle(TerminatingEndpoints("b", "a"));
        AssertRoutes("", "10.0.0.1/32 100");
        now += TimeSpan.FromSeconds(2);
        AssertRoutes("10.0.0.1/32 100", "10.0.0.1/32 100");
        now += TimeSpan.FromMinutes(5);
        AssertRoutes("10.0.0.1/32 100", "10.0.0.1/32 100");
        Handle(Endpoints("web", "a"));
        AssertRoutes("10.0.0.1/32 100", "");
        Assert.Null(planner.NextDeadline);
    }

    [Fact]
    public void Node_whose_pod_refuses_connections_withdraws_once_another_node_can_advertise()
    {
        Handle(RefusingEndpoints("b", "c"));
        Assert.Equal("10.0.0.1/32 100", PlanAndFormatRoutes());

        Handle(Observed(Node("c")), ReadyPod("c"));
        Assert.Equal("", PlanAndFormatRoutes());
    }

    [Fact]
    public void Nodes_that_join_together_do_not_wait_for_each_other()
    {
        Handle(Observed(Node("c")), Endpoints("web", "a"));
        PlanAndFormatRoutes();
        Handle(Endpoints("web", "b", "c"));
        Assert.Equal("10.0.0.1/32 100", PlanAndFormatRoutes());
    }

    [Fact]
    public void Earliest_waiting_node_advertises_when_the_old_nodes_leave()
    {
        Handle(Observed(Node("c")), Endpoints("web", "a"));
        PlanAndFormatRoutes();
        Handle(Endpoints("web", "a", "b"));
        PlanAndFormatRoutes();
        Handle(Endpoints("web", "a", "b", "c"));
        Assert.Equal("", PlanAndFormatRoutes());
        Handle(Endpoints("web", "b", "c"));
        Assert.Equal("10.0.0.1/32 100", PlanAndFormatRoutes());
    }

    [Fact]
    public void Speaker_waits_after_a_node_boot_but_not_after_a_pod_replacement()
    {
        Handle(Endpoints("web", "a", "b"));
        Assert.Equal("10.0.0.1/32 100", PlanAndFormatRoutes());
        var bootedPlanner = new RoutePlanner(new NodeName("b"), TimeSpan.Zero, RoutePlanner.DefaultDrainDelay);
        // A speaker that has just started has no ready nodes in its cluster state yet.
        var withoutReadyNodes = tracker.ClusterState.WithReadyNodes([], []);
        Assert.Empty(bootedPlanner.PlanRoutes(withoutReadyNodes, Instant.Zero + TimeSpan.FromMinutes(1)).Services);
        Assert.Empty(bootedPlanner.PlanRoutes(tracker.ClusterState, Instant.Zero + TimeSpan.FromMinutes(1)).Services);
        Assert.NotEmpty(
            bootedPlanner.PlanRoutes(tracker.ClusterState, Instant.Zero + TimeSpan.FromMinutes(2)).Services);
    }

    [Fact]
    public void Speaker_that_replaces_another_soon_after_a_boot_skips_the_delay()
    {
        Handle(Endpoints("web", "a", "b"));
        var successor = new RoutePlanner(new NodeName("b"), TimeSpan.Zero, RoutePlanner.DefaultDrainDelay);
        Assert.Empty(successor.PlanRoutes(tracker.ClusterState, At(60)).Services);

        successor.SkipJoinDelay(At(60));

        Assert.Equal(At(60), successor.NextDeadline);
        Assert.NotEmpty(successor.PlanRoutes(tracker.ClusterState, At(60)).Services);
    }

    [Fact]
    public void Nodes_of_a_peer_restart_their_sessions_in_consecutive_turns()
    {
        Handle(Observed(Node("b", "rack", "1")), Observed(Node("c", "rack", "1")));
        var peer = BgpConfiguration.Peers[0];
        var rackPeer = peer with { NodeSelectors = [MatchLabel("rack", "1")] };

        Assert.Equal((0, 1, 2), (GetTurn("a", peer), GetTurn("b", peer), GetTurn("c", peer)));
        Assert.Equal((0, 1), (GetTurn("b", rackPeer), GetTurn("c", rackPeer)));

        double GetTurn(string node, PeerDefinition edited) =>
            RestartTurn.GetDelay(tracker.ClusterState, new NodeName(node), edited) / RestartTurn.Length;
    }

    [Fact]
    public void Drained_node_advertises_graceful_shutdown_before_it_withdraws()
    {
        Handle(Endpoints("web", "a", "b"));
        PlanAndFormatRoutes();
        Handle(Observed(Node("b") with { IsExcluded = true }));
        Assert.Equal("10.0.0.1/32 0 65535:0", PlanAndFormatRoutes());
        now += TimeSpan.FromSeconds(3);
        Assert.Equal("", PlanAndFormatRoutes());
        Assert.Null(planner.NextDeadline);
    }

    [Fact]
    public void Routes_to_a_deleted_peer_remain_for_the_grace_period()
    {
        Handle(Endpoints("web", "a", "b"));
        PlanAndFormatRoutes();
        Handle(Observed(BgpConfiguration with { Peers = [] }));
        Assert.Equal("10.0.0.1/32 100", PlanAndFormatRoutes());
        now += TimeSpan.FromSeconds(10);
        Assert.Equal("", PlanAndFormatRoutes());
    }

    private void Handle(params PlacementInput[] inputs) => tracker.Handle(
        inputs, ClusterState.Empty.WithReadyNodes([new NodeName("a"), new NodeName("b"), new NodeName("c")], []), now);

    private string PlanAndFormatRoutes(RoutePlanner? otherPlanner = null)
    {
        var routes = (otherPlanner ?? planner).PlanRoutes(tracker.ClusterState, now);
        return string.Join(", ", routes.All.Select(
            route => $"{route.Prefix} {route.Policy.LocalPref} {route.Policy.Communities}".TrimEnd()));
    }
}
