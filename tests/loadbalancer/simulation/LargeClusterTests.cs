using Clarion.Membership;
using Clarion.Membership.Paths;

namespace Clarion.Tests.Simulation;

/// <summary>
/// Verifies clusters of more than nine nodes, in which each node probes only its nearest neighbors in a ring.
/// </summary>
public sealed class LargeClusterTests
{
    private const int NodeCount = 60;

    private readonly VirtualCluster cluster = new(seed: 6, NodeCount, addressCount: 80);

    public LargeClusterTests() => cluster.Start();

    [Theory]
    [InlineData(3)]
    [InlineData(20)]
    [InlineData(55)]
    [InlineData(59)]
    public void Failover_takes_under_half_a_second_when_many_nodes_die_together(int count)
    {
        var startTime = cluster.Now;
        PowerOff(count);
        cluster.Run(3);
        Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalMilliseconds, 300, 500);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
    }

    [Fact]
    public void Nodes_that_restart_together_with_all_their_neighbors_take_no_addresses_and_are_seen_as_alive()
    {
        var deadNodes = PowerOff(58);
        var startTime = cluster.Now;
        deadNodes.ForEach(node => node.Start());
        cluster.Run(3);
        Assert.True(cluster.History.CountMoves(startTime) == 0, cluster.History.Describe(startTime));
        Assert.All(cluster.Nodes, node => Assert.DoesNotContain(MemberStatus.Gone, node.Membership!.Members.Values));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Nodes_that_restart_together_with_all_their_neighbors_wait_for_the_complete_set_of_claims(int seed)
    {
        // Use enough addresses for the claims to span several datagrams.
        var largeCluster = new VirtualCluster(seed, NodeCount, addressCount: 600);
        largeCluster.Start();
        var deadNodes = largeCluster.Nodes.SkipLast(2).ToList();
        deadNodes.ForEach(node => node.PowerOff());
        largeCluster.Run(2);
        var startTime = largeCluster.Now;
        largeCluster.LossRate = 0.1;
        deadNodes.ForEach(node => node.Start());
        largeCluster.Run(3);
        Assert.True(largeCluster.History.CountMoves(startTime) == 0, largeCluster.History.Describe(startTime));
        Assert.All(deadNodes, node => Assert.Equal(MembershipPhase.Connected, node.Membership!.Phase));
    }

    [Fact]
    public void Loss_burst_moves_no_address_when_it_also_drops_the_ARP_requests_of_a_sweep()
    {
        var startTime = cluster.Now;
        var isolated = cluster.Nodes[0];
        var unresolvedNodes = cluster.Nodes.Skip(1).Where(node => isolated.GetPingStatistics(node).SentCount == 0)
            .ToList();
        cluster.Partition([isolated]);
        cluster.Run(0.3);
        cluster.HealPartitions();
        // Linux retries an ARP request only after one second.
        unresolvedNodes.ForEach(node => cluster.Cut(isolated, node));
        cluster.Run(1);
        Assert.DoesNotContain(MemberStatus.Gone, isolated.Membership!.Members.Values);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
    }

    [Fact]
    public void Last_live_node_does_not_probe_all_dead_nodes()
    {
        PowerOff(59);
        var initialSentCount = cluster.SentCount;
        cluster.Run(1);
        Assert.InRange(cluster.SentCount - initialSentCount, 160, 220);
    }

    [Fact]
    public void Blocking_ICMP_on_all_nodes_moves_no_address_and_keeps_probing_bounded()
    {
        var startTime = cluster.Now;
        foreach (var node in cluster.Nodes)
            node.DropsPings = true;
        cluster.Run(10);
        Assert.True(cluster.History.CountMoves(startTime) == 0, cluster.History.Describe(startTime));
        Assert.InRange(
            cluster.Nodes.Skip(1).Count(node => cluster.Nodes[0].GetPingStatistics(node).SentCount > 0), 8, 40);
    }

    [Fact]
    public void Stalled_speaker_that_blocks_ICMP_is_not_declared_dead_while_one_of_its_monitors_acks_probes()
    {
        var survivors = cluster.Nodes.Skip(40).ToList();
        var firewalledNodes = survivors.Where((_, i) => i % 4 == 0).ToList();
        firewalledNodes.ForEach(node => node.DropsPings = true);
        cluster.Run(7);
        var monitoredNodes = firewalledNodes.FindAll(
            node =>
                survivors.Except(firewalledNodes).Any(
                    monitor => monitor.GetReachability(node).Icmp == IcmpReachability.Blocked));
        firewalledNodes.ForEach(node => node.Stall(TimeSpan.FromSeconds(1)));
        var addressesByNode = firewalledNodes.ToDictionary(node => node, node => node.Announced.ToList());
        PowerOff(40);
        Assert.NotEmpty(monitoredNodes);
        Assert.All(monitoredNodes, node => Assert.Empty(addressesByNode[node].Except(node.Announced)));
    }

    private List<VirtualNode> PowerOff(int count)
    {
        var deadNodes = cluster.Nodes.Take(count).ToList();
        deadNodes.ForEach(node => node.PowerOff());
        cluster.Run(2);
        return deadNodes;
    }
}
