using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies a two-node cluster without a gateway, in which the API server is the tiebreaker.</summary>
public sealed class TiebreakerTests
{
    private readonly VirtualCluster cluster = new(seed: 1, nodeCount: 2, addressCount: 6) { HasGateway = false };

    [Fact]
    public void Survivor_keeps_the_addresses_and_the_split_brain_ends_at_once_when_a_NotReady_node_reconnects()
    {
        cluster.Start();
        var survivor = cluster.Nodes[0];
        var disconnected = cluster.Nodes[1];
        Assert.False(survivor.Membership!.HasGateway);
        cluster.SetConnected(disconnected, false);
        cluster.Run(10);
        Assert.Equal(3, survivor.Announced.Count);

        survivor.Handle(Observed(Node(disconnected.Name.Value) with { IsReady = false }));
        cluster.Run(2);
        Assert.Equal(6, survivor.Announced.Count);

        var startTime = cluster.Now;
        cluster.SetConnected(disconnected, true);
        cluster.Run(5);
        Assert.Equal(6, survivor.Announced.Count);
        Assert.Equal(TimeSpan.Zero, cluster.History.GetLongestGap(startTime, cluster.Now));
        Assert.InRange(cluster.History.GetLongestConflict(startTime, cluster.Now).TotalMilliseconds, 0, 50);
    }

    [Fact]
    public void Every_address_has_one_owner_when_a_node_becomes_NotReady_and_Ready_again_during_a_partition()
    {
        cluster.Start();
        cluster.Partition([cluster.Nodes[1]]);
        cluster.Run(10);
        foreach (var isReady in new[] { false, true })
        {
            foreach (var node in cluster.Nodes)
                node.Handle(Observed(Node(cluster.Nodes[1].Name.Value) with { IsReady = isReady }));
            cluster.Run(40);
            Assert.All(cluster.Addresses, address => Assert.Equal(cluster.Nodes[0], cluster.GetOwner(address)));
        }
    }
}
