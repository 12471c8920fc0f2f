using Clarion.Membership.Wire;
using Clarion.Model.Advertisements;
using Clarion.Placement.Cluster;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies failover from nodes that are reachable by their peers but cannot serve clients.</summary>
public sealed class HealthTests
{
    private static readonly PlacementInput.HealthUpdated Healthy = new(["eth0", "eth1"], false);
    private static readonly PlacementInput.HealthUpdated Unplugged = new(["eth0"], false);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Addresses_move_to_the_only_healthy_node_and_stay_there(bool isKubeProxyFailure)
    {
        for (var seed = 0; seed < 10; seed++)
        {
            var cluster = StartCluster(seed, nodeCount: 4);
            var startTime = cluster.Now;
            foreach (var node in cluster.Nodes.SkipLast(1))
                node.Handle(isKubeProxyFailure ? Healthy with { IsKubeProxyUnhealthy = true } : Unplugged);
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
    [InlineData(3)]
    [InlineData(12)]
    public void Addresses_stop_moving_when_no_node_is_healthy_and_are_retried_later(int nodeCount)
    {
        var cluster = StartCluster(seed: 1, nodeCount);
        foreach (var node in cluster.Nodes)
            node.Handle(Unplugged);
        cluster.Run(75);
        var claimCount = 0;
        cluster.OnMessageSent = (_, _, message) =>
            claimCount += message is GossipMessage.ClaimUpdate { Nonce: 0 } ? 1 : 0;
        cluster.Run(60);
        Assert.Equal(0, claimCount);

        var owner = cluster.GetOwner(cluster.Addresses[0]);
        foreach (var node in cluster.Nodes.Except([owner]))
            node.Handle(Healthy);
        cluster.Run(60);
        Assert.NotEqual(owner, cluster.GetOwner(cluster.Addresses[0]));
    }

    [Fact]
    public void Returning_node_takes_over_from_unhealthy_nodes_before_the_next_retry()
    {
        var cluster = StartCluster(seed: 1, nodeCount: 3);
        cluster.Nodes[2].PowerOff();
        cluster.Run(1);
        foreach (var node in cluster.Nodes)
            node.Handle(Unplugged);
        cluster.Run(75);
        cluster.Nodes[2].Start();
        cluster.Run(15);
        Assert.All(cluster.Addresses, address => Assert.Equal(cluster.Nodes[2], cluster.GetOwner(address)));
    }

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
            node.Handle(Healthy);
            node.Handle(Observed(Node(cluster.Nodes[0].Name.Value, "rack", "a")));
            node.Handle(Observed(DefaultConfiguration with { L2Rules = [rule] }));
        }

        cluster.Run(1);
        return cluster;
    }
}
