using Clarion.Membership;
using Clarion.Membership.Paths;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies partial failures in which either a node's kernel or its speaker responds, but not both.</summary>
public sealed class SilenceTests
{
    [Theory]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public void Gossip_proves_liveness_and_failover_takes_6_s_when_a_firewall_blocks_ICMP(
        int nodeCount, bool hasGateway)
    {
        var cluster = new VirtualCluster(seed: 2, nodeCount, addressCount: 12) { HasGateway = hasGateway };
        foreach (var node in cluster.Nodes)
            node.DropsPings = true;
        cluster.Start();
        var startTime = cluster.Now;
        cluster.Run(30);
        Assert.True(cluster.History.CountMoves(startTime) == 0, cluster.History.Describe(startTime));
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        var observer = cluster.Nodes.First(node => node != owner);
        Assert.Equal(IcmpReachability.Blocked, observer.GetReachability(owner).Icmp);

        // A restarting speaker is silent for less than five seconds.
        owner.Kill();
        cluster.Run(3);
        owner.Start();
        cluster.Run(10);
        Assert.True(cluster.History.CountMoves(startTime) == 0, cluster.History.Describe(startTime));

        startTime = cluster.Now;
        owner.PowerOff();
        cluster.Run(10);
        Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalSeconds, 4, 6.5);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));

        owner.Start();
        startTime = cluster.Now;
        cluster.Run(10);
        Assert.True(cluster.History.CountMoves(startTime) == 0, cluster.History.Describe(startTime));
        Assert.Equal(MemberStatus.Present, observer.Membership!.Members[owner.Name]);
    }

    [Fact]
    public void Partition_heals_when_a_firewall_blocks_ICMP()
    {
        var cluster = new VirtualCluster(seed: 7, nodeCount: 4, addressCount: 12);
        foreach (var node in cluster.Nodes)
            node.DropsPings = true;
        cluster.Start();
        cluster.Partition(cluster.Nodes.Take(2));
        cluster.Run(20);
        cluster.HealPartitions();
        cluster.Run(5);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
        Assert.All(cluster.Nodes, node => Assert.All(
            node.Membership!.Members.Values, status => Assert.Equal(MemberStatus.Present, status)));
    }

    [Fact]
    public void Each_address_has_one_owner_when_all_traffic_between_nodes_is_blocked()
    {
        var cluster = new VirtualCluster(seed: 8, nodeCount: 3, addressCount: 12);
        foreach (var node in cluster.Nodes)
        {
            node.DropsPings = true;
            cluster.Partition([node]);
        }

        cluster.Start();
        cluster.Run(30);
        Assert.All(cluster.Nodes, node => Assert.NotEmpty(node.Announced));
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(12)]
    public void Speaker_that_is_silent_for_6_s_on_a_live_node_is_replaced_when_the_API_server_is_unavailable(
        int nodeCount)
    {
        var cluster = new VirtualCluster(seed: 3, nodeCount, addressCount: 12);
        cluster.Start();
        cluster.DisconnectApiServer();
        var silentNode = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        silentNode.Kill();
        cluster.Run(5);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
        cluster.Run(2);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
        Assert.All(cluster.Nodes.Where(node => node != silentNode), node =>
            Assert.Equal(MemberStatus.SpeakerGone, node.Membership!.Members[silentNode.Name]));

        startTime = cluster.Now;
        silentNode.Start();
        cluster.Run(10);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
        Assert.All(cluster.Nodes.Where(node => node != silentNode), node =>
            Assert.NotEqual(MemberStatus.SpeakerGone, node.Membership!.Members[silentNode.Name]));
    }

    [Fact]
    public void Node_that_sends_but_cannot_receive_is_declared_dead()
    {
        // The outcome depends on when a digest arrives, so try many timings.
        for (var seed = 1; seed <= 40; seed++)
        {
            var cluster = new VirtualCluster(seed, nodeCount: 3, addressCount: 3);
            cluster.Start();
            cluster.Run(seed * 0.025);
            var sendOnlyNode = cluster.Nodes[0];
            foreach (var peer in cluster.Nodes.Skip(1))
                cluster.Cut(peer, sendOnlyNode);
            cluster.Run(1);
            Assert.All(cluster.Nodes.Skip(1), node =>
                Assert.Equal(MemberStatus.Gone, node.Membership!.Members[sendOnlyNode.Name]));
        }
    }

    [Fact]
    public void Flapping_link_moves_addresses_only_once()
    {
        var cluster = new VirtualCluster(seed: 4, nodeCount: 3, addressCount: 12);
        cluster.Start();
        var flappingNode = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        for (var i = 0; i < 10; i++)
        {
            cluster.SetConnected(flappingNode, false);
            cluster.Run(1);
            cluster.SetConnected(flappingNode, true);
            cluster.Run(4);
            if (i == 0)
                startTime = cluster.Now;
        }

        Assert.Equal(0, cluster.History.CountMoves(startTime));
        var observer = cluster.Nodes.First(node => node != flappingNode);
        Assert.InRange(observer.GetPingStatistics(flappingNode).LastOutageDuration.TotalSeconds, 0.9, 1.1);
    }
}
