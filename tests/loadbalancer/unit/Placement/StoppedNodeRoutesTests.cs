using System.Collections.Immutable;
using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Tests the BGP routes of nodes a and b while the kubelet and the kube-proxy of node b are stopped.</summary>
public sealed class StoppedNodeRoutesTests
{
    private const string AllRoutes = "10.0.0.1/32 fd00::1/128";

    private static readonly PlacementInput NotReady = Observed(Node("b") with { IsReady = false });

    private readonly Planner planner = new(TimeSpan.Zero);
    private readonly ClusterTracker tracker = new(TimeSpan.Zero);
    private readonly RoutePlanner nodeA = new(new NodeName("a"), TimeSpan.Zero, TimeSpan.Zero);
    private readonly RoutePlanner nodeB = new(new NodeName("b"), TimeSpan.Zero, TimeSpan.Zero);
    private Instant now = At(3600);

    public StoppedNodeRoutesTests()
    {
        var peer = new PeerDefinition("tor", new Asn(64500))
        {
            Address = IpAddress.ParseOrThrow("192.0.2.1"), IsDualStack = true,
        };
        Handle(
            Observed(Node("a")), Observed(Node("b")), ReadyPod("a"), ReadyPod("b"), Members(MemberStatus.Present),
            Observed(DefaultConfiguration with { L2Rules = [], BgpRules = [new BgpRule("all")], Peers = [peer] }),
            Observed(Service("web", "10.0.0.1", "fd00::1")), Endpoints("web", "a"),
            Checks(KubeProxyStatus.Running, KubeProxyStatus.Running));
    }

    [Theory]
    [InlineData(KubeProxyStatus.Running, KubeProxyStatus.Stopped, false, "")]
    [InlineData(KubeProxyStatus.Running, KubeProxyStatus.Stopped, true, AllRoutes)]
    [InlineData(KubeProxyStatus.Running, KubeProxyStatus.Running, false, AllRoutes)]
    [InlineData(KubeProxyStatus.Running, KubeProxyStatus.Unknown, false, AllRoutes)]
    [InlineData(KubeProxyStatus.Running, KubeProxyStatus.Unhealthy, false, AllRoutes)]
    [InlineData(KubeProxyStatus.Unknown, KubeProxyStatus.Stopped, false, AllRoutes)]
    [InlineData(KubeProxyStatus.Unhealthy, KubeProxyStatus.Stopped, false, AllRoutes)]
    [InlineData(KubeProxyStatus.Stopped, KubeProxyStatus.Stopped, false, AllRoutes)]
    public void Node_withdraws_only_if_it_is_stopped_and_NotReady_and_another_node_passes_the_check(
        KubeProxyStatus other, KubeProxyStatus own, bool isReady, string expected)
    {
        Handle(Observed(Node("b") with { IsReady = isReady }));
        Assert.Equal((AllRoutes, expected), Handle(Checks(other, own)));
    }

    [Fact]
    public void Stopped_node_advertises_nothing_new_while_the_check_of_the_other_node_restarts()
    {
        Stop();
        Assert.Equal("", Handle(Checks(KubeProxyStatus.Unknown, KubeProxyStatus.Stopped)).B);
        Assert.Equal("", Handle(Observed(Service("new", "10.0.0.2")), Endpoints("new", "a")).B);
        now += JoinDelay.Delay;
        Assert.Equal(("10.0.0.1/32 10.0.0.2/32 fd00::1/128", ""), Handle());
    }

    [Fact]
    public void Stopped_node_advertises_while_no_other_node_can_and_leaves_no_gap()
    {
        Stop();
        Assert.Equal(("", AllRoutes), Handle(Observed(Node("a") with { IsOutOfService = true })));
        Assert.Equal((AllRoutes, ""), Handle(Observed(Node("a"))));
        Assert.Equal(AllRoutes, Handle(Members(MemberStatus.Gone)).B);
    }

    [Fact]
    public void Stopped_node_keeps_the_routes_of_a_Service_whose_only_local_endpoint_it_has()
    {
        var service = Service("web", "10.0.0.1", "fd00::1") with { TrafficPolicy = ExternalTrafficPolicy.Local };
        Handle(Observed(service), Endpoints("web", "b"));
        Assert.Equal(("", AllRoutes), Handle(NotReady, Checks(KubeProxyStatus.Running, KubeProxyStatus.Stopped)));
    }

    [Fact]
    public void Recovered_node_advertises_again_after_the_join_delay()
    {
        Stop();
        Assert.Equal("", Handle(Checks(KubeProxyStatus.Running, KubeProxyStatus.Running)).B);
        now += JoinDelay.Delay;
        Assert.Equal(AllRoutes, Handle().B);
    }

    [Fact]
    public void Node_is_not_considered_stopped_until_the_hold_after_an_API_server_outage_ends()
    {
        Handle(new PlacementInput.ApiServerLost(), Checks(KubeProxyStatus.Running, KubeProxyStatus.Stopped));
        Assert.Equal(AllRoutes, Handle(new PlacementInput.ApiServerRecovered(), NotReady).B);
        now = planner.NextDeadline!.Value;
        Assert.Equal("", Handle().B);

        // Another outage does not bring the routes back.
        Assert.Equal("", Handle(new PlacementInput.ApiServerLost()).B);
    }

    private static PlacementInput.MembersUpdated Members(MemberStatus nodeA) => new(
        ImmutableSortedDictionary<NodeName, MemberStatus>.Empty
            .Add(new NodeName("a"), nodeA).Add(new NodeName("b"), MemberStatus.Present));

    [Fact]
    public void Stopped_node_whose_kube_proxy_keeps_crashing_stays_withdrawn_until_it_is_Ready()
    {
        Stop();

        Assert.Equal("", Handle(Checks(KubeProxyStatus.Running, KubeProxyStatus.Unknown)).B);

        Handle(Observed(Node("b")));
        now += JoinDelay.Delay;
        Assert.Equal(AllRoutes, Handle().B);
    }

    [Theory]
    [InlineData(KubeProxyStatus.Running, "a")]
    [InlineData(KubeProxyStatus.Unknown, "a b")]
    public void Stopped_node_shares_spread_clients_unless_another_node_passes_the_check(
        KubeProxyStatus other, string expected)
    {
        Handle(Observed(DefaultConfiguration), NotReady, Checks(other, KubeProxyStatus.Stopped));

        Assert.Equal(expected, string.Join(' ', SpreadNodes.Find(tracker.ClusterState, Name("web"))));
    }

    private static PlacementInput.InterfacesUpdated Checks(KubeProxyStatus nodeA, KubeProxyStatus nodeB) => new(
        ImmutableDictionary<NodeName, NodeInterfaces>.Empty
            .Add(new NodeName("a"), new NodeInterfaces([new UsableInterface("eth0", [])], nodeA))
            .Add(new NodeName("b"), new NodeInterfaces([new UsableInterface("eth0", [])], nodeB)));

    private void Stop() =>
        Assert.Equal((AllRoutes, ""), Handle(NotReady, Checks(KubeProxyStatus.Running, KubeProxyStatus.Stopped)));

    /// <summary>Applies the inputs as the speaker's loop does, and returns the routes of both nodes.</summary>
    private (string A, string B) Handle(params PlacementInput[] inputs)
    {
        planner.Handle(inputs, now, new Outbox<ServicePlacement>());
        tracker.Handle(
            [.. inputs.Where(input => input is not PlacementInput.InterfacesUpdated)], planner.ClusterState, now);
        return (Plan(nodeA), Plan(nodeB));
    }

    private string Plan(RoutePlanner node) => string.Join(' ', node.PlanRoutes(tracker.ClusterState, now).All
        .Select(route => route.Prefix.ToString()).Order(StringComparer.Ordinal));
}
