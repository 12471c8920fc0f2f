namespace Clarion.Tests.Simulation;

/// <summary>Verifies how a node that reaches no peer uses its gateway, and what it does without one.</summary>
public sealed class TiebreakerTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Idle_node_does_not_probe_its_gateway(int nodeCount, bool dropsPings)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 6);
        foreach (var node in cluster.Nodes)
            node.DropsPings = dropsPings;
        cluster.Start();
        cluster.GatewayProbes.Clear();
        cluster.Run(30);
        Assert.Empty(cluster.GatewayProbes);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 0.3)]
    [InlineData(false, 0)]
    public void Node_sends_at_most_four_gateway_probes_in_any_second(bool hasGateway, double lossRate)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 2, addressCount: 6) { HasGateway = hasGateway };
        cluster.LossRate = lossRate;
        cluster.Start();
        cluster.Nodes[1].PowerOff();
        cluster.Run(30);

        var times = cluster.GatewayProbes.Where(probe => probe.From == cluster.Nodes[0]).Select(probe => probe.At);
        Assert.InRange(times.Zip(times.Skip(4), (first, fifth) => (fifth - first).TotalSeconds).Min(), 1, 30);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.01)]
    public void Failover_between_two_nodes_takes_at_most_455_ms_with_a_gateway(double lossRate)
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var cluster = new VirtualCluster(seed, nodeCount: 2, addressCount: 2) { LossRate = lossRate };
            cluster.Start();
            var startTime = cluster.Now;
            cluster.GetOwner(cluster.Addresses[0]).PowerOff();
            cluster.Run(2);
            Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalMilliseconds, 250, 455);
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Last_node_takes_over_within_7_s_without_a_gateway_or_an_API_server(int nodeCount)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 6) { HasGateway = false };
        cluster.Start();
        cluster.DisconnectApiServer();
        foreach (var node in cluster.Nodes.Skip(1))
            node.PowerOff();
        cluster.Run(7);
        Assert.Equal(6, cluster.Nodes[0].Announced.Count);

        // The kernel of a rebooted node replies long before its speaker starts.
        var startTime = cluster.Now;
        cluster.Nodes[1].Start();
        cluster.Nodes[1].Kill();
        cluster.Run(10);
        cluster.Nodes[1].Start();
        cluster.Run(10);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
        Assert.Equal(6, cluster.Nodes[0].Announced.Count);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(12, true)]
    public void Disconnected_node_takes_no_address_from_the_others_when_it_returns(int nodeCount, bool hasGateway)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 12) { HasGateway = hasGateway };
        cluster.Start();
        cluster.SetConnected(cluster.Nodes[1], false);
        cluster.Run(20);
        var owners = cluster.Addresses.Select(cluster.GetOwner).ToList();

        Reconnect(cluster, cluster.Nodes[1]);
        Assert.Equal(owners, cluster.Addresses.Select(cluster.GetOwner));
    }

    [Fact]
    public void Two_isolated_nodes_return_each_other_s_addresses_and_announce_them_again()
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 2, addressCount: 6) { HasGateway = false };
        cluster.Start();
        cluster.SetConnected(cluster.Nodes[1], false);
        cluster.Run(7);
        Assert.Equal(6, cluster.Nodes[0].Announced.Count);

        Reconnect(cluster, cluster.Nodes[1]);
        Assert.All(cluster.Nodes, node => Assert.Equal(3, node.Announced.Intersect(node.DisputedAddresses).Count()));
    }

    private static void Reconnect(VirtualCluster cluster, VirtualNode node)
    {
        var startTime = cluster.Now;
        cluster.SetConnected(node, true);
        cluster.Run(10);
        Assert.Equal(TimeSpan.Zero, cluster.History.GetLongestGap(startTime, cluster.Now));
        Assert.InRange(cluster.History.GetLongestConflict(startTime, cluster.Now).TotalMilliseconds, 0, 50);
    }
}
