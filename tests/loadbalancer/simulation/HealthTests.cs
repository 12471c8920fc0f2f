using Clarion.Membership.Interfaces;
using Clarion.Model.Advertisements;
using Clarion.Placement.Cluster;
using Clarion.Placement.Readiness;
using Clarion.Primitives;

using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies failover from nodes that are reachable by their peers but cannot serve clients.</summary>
public sealed class HealthTests
{
    [Theory]
    [InlineData("eth0", KubeProxyStatus.Running)]
    [InlineData("eth1", KubeProxyStatus.Unhealthy)]
    public void Addresses_move_to_the_only_healthy_node_and_stay_there(string usable, KubeProxyStatus status)
    {
        for (var seed = 0; seed < 10; seed++)
        {
            var cluster = StartCluster(seed, nodeCount: 4);
            var startTime = cluster.Now;
            foreach (var node in cluster.Nodes.SkipLast(1))
                Publish(node, status, usable);
            cluster.Run(0.5);
            Assert.All(cluster.Addresses, address => Assert.Equal(cluster.Nodes[^1], cluster.GetOwner(address)));
            Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalMilliseconds, 0, 150);

            // Neither a node preference nor rebalancing moves the addresses back.
            startTime = cluster.Now;
            cluster.Run(70);
            Assert.Equal(0, cluster.History.CountMoves(startTime));
        }
    }

    [Theory]
    [InlineData(2, 20, false)]
    [InlineData(12, 20, false)]
    [InlineData(2, 40, true)]
    [InlineData(12, 40, true)]
    public void Failing_check_moves_addresses_only_if_other_nodes_keep_passing(
        int nodeCount, int secondsAlone, bool shouldMove)
    {
        var cluster = StartCluster(seed: 1, nodeCount);
        cluster.Run(40);
        var trackers = cluster.Nodes.ToDictionary(node => node, _ => new KubeProxyTracker());
        var startTime = cluster.Now;

        // The owner of all addresses fails first and recovers last.
        for (var second = 0; second < 180; second++)
        {
            foreach (var (node, tracker) in trackers)
            {
                var margin = node == cluster.Nodes[0] ? 0 : secondsAlone;
                var isFailing = second > margin && second < 140 - margin;
                var result = isFailing ? KubeProxyStatus.Unhealthy : KubeProxyStatus.Running;
                Publish(node, tracker.Update(result, cluster.Now));
            }

            cluster.Run(1);
        }

        Assert.Equal(shouldMove, cluster.History.CountMoves(startTime) > 0);
    }

    [Theory]
    [InlineData(KubeProxyStatus.Unhealthy, KubeProxyStatus.Unhealthy)]
    [InlineData(KubeProxyStatus.Unhealthy, KubeProxyStatus.Stopped)]
    [InlineData(KubeProxyStatus.Stopped, KubeProxyStatus.Unhealthy)]
    [InlineData(KubeProxyStatus.Stopped, KubeProxyStatus.Stopped)]
    public void Check_that_fails_everywhere_is_published_and_moves_no_address_in_any_order(
        KubeProxyStatus ownerFailure, KubeProxyStatus otherFailure)
    {
        // The owner fails and recovers this many seconds after the other nodes.
        foreach (var (failureDelay, recoveryDelay) in new[] { (-20, -20), (-20, 20), (20, -20), (20, 20) })
        {
            var cluster = StartCluster(seed: 2, nodeCount: 3);
            cluster.Run(40);
            var trackers = cluster.Nodes.ToDictionary(node => node, _ => new KubeProxyTracker());
            var startTime = cluster.Now;
            for (var second = 0; second < 180; second++)
            {
                foreach (var (node, tracker) in trackers)
                {
                    var isOwner = node == cluster.Nodes[0];
                    var failure = isOwner ? ownerFailure : otherFailure;
                    var failsAt = 30 + (isOwner ? failureDelay : 0);
                    var recoversAt = 120 + (isOwner ? recoveryDelay : 0);
                    var result = second >= failsAt && second < recoversAt ? failure : KubeProxyStatus.Running;
                    var status = tracker.Update(result, cluster.Now);
                    Publish(node, status);
                    if (second == recoversAt - 1)
                        Assert.Equal(failure, status);
                }

                cluster.Run(1);
            }

            Assert.Equal(0, cluster.History.CountMoves(startTime));
        }
    }

    [Fact]
    public void Port_that_has_always_been_closed_is_not_a_failure()
    {
        var tracker = new KubeProxyTracker();
        tracker.Update(KubeProxyStatus.Stopped, Instant.Zero);
        Assert.Equal(
            KubeProxyStatus.Unknown, tracker.Update(KubeProxyStatus.Stopped, Instant.Zero + TimeSpan.FromHours(1)));
    }

    [Fact]
    public void First_failing_check_of_a_new_speaker_does_not_count() => Assert.Equal(
        KubeProxyStatus.Unknown, new KubeProxyTracker().Update(KubeProxyStatus.Unhealthy, Instant.Zero));

    [Theory]
    [InlineData(KubeProxyStatus.Unknown)]
    [InlineData(KubeProxyStatus.Stopped)]
    [InlineData(KubeProxyStatus.Unhealthy)]
    public void Node_that_does_not_pass_the_check_takes_over_only_from_a_dead_owner(KubeProxyStatus status)
    {
        var cluster = StartCluster(seed: 1, nodeCount: 2);
        cluster.Run(40);
        var startTime = cluster.Now;
        Publish(cluster.Nodes[1], status);
        cluster.Run(1);
        Publish(cluster.Nodes[0], KubeProxyStatus.Unhealthy);
        cluster.Run(75);
        Assert.Equal(0, cluster.History.CountMoves(startTime));

        cluster.Nodes[0].PowerOff();
        cluster.Run(5);
        Assert.Equal(cluster.Addresses.Count, cluster.Nodes[1].Announced.Count);
    }

    [Fact]
    public void Preferred_node_takes_nothing_back_while_its_check_fails()
    {
        var cluster = StartCluster(seed: 1, nodeCount: 2);
        Publish(cluster.Nodes[0], KubeProxyStatus.Unhealthy);
        cluster.Run(1);
        Publish(cluster.Nodes[1], KubeProxyStatus.Unhealthy);
        cluster.Run(75);
        Assert.Empty(cluster.Nodes[0].Announced);

        Publish(cluster.Nodes[0], KubeProxyStatus.Running);
        cluster.Run(1);
        Assert.Empty(cluster.Nodes[1].Announced);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(2, false)]
    [InlineData(12, true)]
    public void Stopped_node_gives_up_its_addresses_and_gets_none_until_it_recovers(int nodeCount, bool seesItself)
    {
        var cluster = StartCluster(seed: 1, nodeCount);
        var stopped = cluster.Nodes[0];
        cluster.Run(40);
        var startTime = cluster.Now;
        Publish(stopped, KubeProxyStatus.Stopped);
        cluster.Run(40);
        Assert.Equal(0, cluster.History.CountMoves(startTime));

        SetFirstNodeReady(cluster, false, cluster.Nodes.Skip(seesItself ? 0 : 1));
        cluster.Run(1);
        Assert.Empty(stopped.Announced);
        Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalMilliseconds, 0, 150);
        startTime = cluster.Now;
        cluster.Run(100);
        Assert.Equal(0, cluster.History.CountMoves(startTime));

        Publish(stopped, KubeProxyStatus.Running);
        SetFirstNodeReady(cluster, true, cluster.Nodes);
        cluster.Run(40);
        Assert.Equal(cluster.Addresses.Count, stopped.Announced.Count);
    }

    [Fact]
    public void Ready_node_without_kube_proxy_does_not_block_the_rebalancing_of_the_others()
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 3, addressCount: 8) { IsRebalancingEnabled = true };
        cluster.Start();
        foreach (var node in cluster.Nodes.Take(2))
        {
            node.PowerOff();
            cluster.Run(5);
        }

        foreach (var node in cluster.Nodes.Take(2))
            node.Start();
        Publish(cluster.Nodes[0], KubeProxyStatus.Stopped);
        cluster.Run(120);

        Assert.Equal([0, 4, 4], cluster.Nodes.Select(node => node.Announced.Count));
    }

    [Fact]
    public void Stopped_node_gets_no_new_address_but_takes_over_from_the_last_other_node()
    {
        var cluster = StartCluster(seed: 1, nodeCount: 2);
        Publish(cluster.Nodes[0], KubeProxyStatus.Stopped);
        SetFirstNodeReady(cluster, false, cluster.Nodes);
        cluster.Run(40);
        Broadcast(cluster, new PlacementInput.ServiceRemoved(Name("s0")));
        cluster.Run(5);
        Broadcast(cluster, Observed(Service("s0", cluster.Addresses[0])));
        cluster.Run(5);
        Assert.Equal(cluster.Addresses.Count, cluster.Nodes[1].Announced.Count);

        cluster.Nodes[1].PowerOff();
        cluster.Run(5);
        Assert.Equal(cluster.Addresses.Count, cluster.Nodes[0].Announced.Count);
    }

    [Theory]
    [InlineData(KubeProxyStatus.Running, KubeProxyStatus.Running)]
    [InlineData(KubeProxyStatus.Unknown, KubeProxyStatus.Unknown)]
    [InlineData(KubeProxyStatus.Unknown, KubeProxyStatus.Running)]
    [InlineData(KubeProxyStatus.Stopped, KubeProxyStatus.Unknown)]
    public void NotReady_node_keeps_its_addresses_unless_it_is_stopped_and_another_node_passes_the_check(
        KubeProxyStatus owner, KubeProxyStatus other)
    {
        var cluster = StartCluster(seed: 1, nodeCount: 2);
        cluster.Run(40);
        var startTime = cluster.Now;
        Publish(cluster.Nodes[0], owner);
        Publish(cluster.Nodes[1], other);
        cluster.Run(1);
        SetFirstNodeReady(cluster, false, cluster.Nodes);
        cluster.Run(75);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
    }

    /// <summary>The first node is a k3s server, whose kube-proxy and kubelet stop with its API server.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Outage_of_the_control_plane_moves_nothing_from_a_node_that_returns_with_it(bool isApiServerLost)
    {
        var cluster = StartCluster(seed: 1, nodeCount: 2);
        cluster.Run(40);
        var startTime = cluster.Now;
        var otherNode = Node(cluster.Nodes[1].Name.Value);
        var notReady = Observed(otherNode with { IsReady = false });
        Broadcast(cluster, isApiServerLost ? new PlacementInput.ApiServerLost() : notReady);
        SetFirstNodeReady(cluster, isApiServerLost, cluster.Nodes);
        Publish(cluster.Nodes[0], KubeProxyStatus.Stopped);
        cluster.Run(100);

        Broadcast(cluster, isApiServerLost ? new PlacementInput.ApiServerRecovered() : Observed(otherNode));
        SetFirstNodeReady(cluster, false, cluster.Nodes);
        cluster.Run(20);
        Publish(cluster.Nodes[0], KubeProxyStatus.Unknown);
        cluster.Run(60);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
    }

    private static void Broadcast(VirtualCluster cluster, PlacementInput input)
    {
        foreach (var node in cluster.Nodes)
            node.Handle(input);
    }

    private static void SetFirstNodeReady(VirtualCluster cluster, bool isReady, IEnumerable<VirtualNode> observers)
    {
        foreach (var node in observers)
            node.Handle(Observed(Node(cluster.Nodes[0].Name.Value, "rack", "a") with { IsReady = isReady }));
    }

    private static void Publish(VirtualNode node, KubeProxyStatus status, string usable = "eth1") =>
        node.Interfaces = new NodeInterfaces([new UsableInterface(usable, [])], status);

    /// <summary>Starts a cluster that announces on eth1 and prefers the first node for all addresses.</summary>
    private static VirtualCluster StartCluster(int seed, int nodeCount)
    {
        var cluster = new VirtualCluster(seed, nodeCount, addressCount: 8) { IsRebalancingEnabled = seed % 2 == 0 };
        cluster.Start();
        var rule = new L2Rule("all")
        {
            Interfaces = ["eth1"], Preferences = [new NodePreference(Weight: 1, NodeSelector: MatchLabel("rack", "a"))],
        };
        foreach (var node in cluster.Nodes)
        {
            Publish(node, KubeProxyStatus.Running);
            node.Handle(Observed(Node(cluster.Nodes[0].Name.Value, "rack", "a")));
            node.Handle(Observed(DefaultConfiguration with { L2Rules = [rule] }));
        }

        cluster.Run(1);
        return cluster;
    }
}
