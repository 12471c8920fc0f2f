using Clarion.Membership;
using Clarion.Membership.Wire;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies that a lack of CPU time on all nodes does not cause further work.</summary>
public sealed class StarvationTests
{
    [Theory]
    [InlineData(50)]
    [InlineData(2)]
    public void Starved_nodes_move_no_address_and_fail_over_at_full_speed_afterward(int nodeCount)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 100);
        cluster.Start();
        var startTime = cluster.Now;
        Starve(cluster, seconds: 4, affectsKernels: false);
        Starve(cluster, seconds: 30, affectsKernels: true);
        cluster.Run(20);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
        Assert.Equal(TimeSpan.Zero, cluster.History.GetLongestGap(startTime, cluster.Now));

        cluster.Nodes[0].PowerOff();
        cluster.Run(1);
        Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalMilliseconds, 300, 500);
    }

    [Fact]
    public void Starved_nodes_still_detect_a_dead_node()
    {
        var cluster = new VirtualCluster(seed: 2, nodeCount: 3, addressCount: 12);
        cluster.Start();
        Starve(cluster, seconds: 20, affectsKernels: false);
        cluster.Nodes[0].PowerOff();
        Starve(cluster, seconds: 20, affectsKernels: false);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
    }

    /// <summary>
    /// A speaker without a CPU request waits for seconds at a time next to a busy pod. Its gossip thread then finds
    /// that the other loops have not run either.
    /// </summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(20)]
    public void Only_starved_speaker_keeps_its_addresses_until_it_hangs(int nodeCount)
    {
        var cluster = new VirtualCluster(seed: 4, nodeCount, addressCount: 100);
        cluster.Start();
        var startTime = cluster.Now;
        var starved = cluster.Nodes[0];
        foreach (var seconds in new[] { 3, 5, 8, 4, 12, 20, 8 })
        {
            starved.Stall(TimeSpan.FromSeconds(seconds));
            starved.Handle(new MembershipInput.LoopStallChanged(IsStalled: true));
            cluster.Run(seconds + 0.01);
        }

        Assert.Equal(0, cluster.History.CountMoves(startTime));

        starved.Stall(TimeSpan.FromMinutes(5));
        cluster.Run(60);
        Assert.All(cluster.Addresses, address => Assert.Contains(cluster.GetOwners(address), node => node != starved));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 8)]
    public void Starved_node_that_loses_power_fails_over_at_the_usual_speed(bool dropsPings, int seconds)
    {
        var cluster = new VirtualCluster(seed: 5, nodeCount: 3, addressCount: 12);
        cluster.Nodes[0].DropsPings = dropsPings;
        cluster.Start();
        cluster.Run(10);
        for (var i = 0; i < 3; i++)
        {
            cluster.Nodes[0].Stall(TimeSpan.FromSeconds(3));
            cluster.Run(3.01);
        }

        cluster.Nodes[0].PowerOff();
        cluster.Run(seconds);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
    }

    [Fact]
    public void Long_pause_of_all_speakers_moves_no_address_and_transfers_no_claim_table()
    {
        var cluster = new VirtualCluster(seed: 3, nodeCount: 3, addressCount: 300);
        cluster.Start();
        var startTime = cluster.Now;
        var sentClaims = 0;
        cluster.OnMessageSent = (_, _, message) =>
            sentClaims += (message as GossipMessage.ClaimUpdate)?.Claims.Length ?? 0;
        foreach (var (index, node) in cluster.Nodes.Index())
            node.Stall(TimeSpan.FromSeconds(30 + (2 * index)));
        cluster.Run(40);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
        Assert.InRange(sentClaims, 0, cluster.Addresses.Count / 4);
    }

    /// <summary>Lets each speaker run only in short bursts.</summary>
    /// <param name="affectsKernels">Whether a node also drops all packets during some of its stalls.</param>
    private static void Starve(VirtualCluster cluster, double seconds, bool affectsKernels)
    {
        var end = cluster.Now + TimeSpan.FromSeconds(seconds);
        foreach (var node in cluster.Nodes)
            StallRepeatedly(node);
        cluster.Run(seconds);

        void StallRepeatedly(VirtualNode node)
        {
            if (cluster.Now >= end)
                return;

            var dropsPackets = affectsKernels && cluster.Random.Next(10) == 0;
            var stall = TimeSpan.FromSeconds(dropsPackets ? 4 : 0.3 + cluster.Random.NextDouble());
            node.Stall(stall);
            cluster.SetConnected(node, VirtualCluster.NodeInterface, !dropsPackets);
            cluster.Schedule(cluster.Now + stall, () => cluster.SetConnected(node, VirtualCluster.NodeInterface, true));
            cluster.Schedule(cluster.Now + stall + TimeSpan.FromMilliseconds(150), () => StallRepeatedly(node));
        }
    }
}
