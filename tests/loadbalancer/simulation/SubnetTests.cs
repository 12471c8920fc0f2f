using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Wire;
using Clarion.Model.Advertisements;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies that addresses follow the nodes that have a working interface in their subnet.</summary>
public sealed class SubnetTests
{
    private static readonly UsableInterface ClusterNetwork = CreateInterface("eth0", "192.168.0.0/16");
    private static readonly NodeInterfaces OffSubnet = new([ClusterNetwork]);
    private static readonly NodeInterfaces OnSubnet = new([ClusterNetwork, CreateInterface("eth1", "10.0.0.0/16")]);

    [Theory]
    [InlineData(3)]
    [InlineData(30)]
    public void Addresses_go_to_the_only_node_in_the_subnet_and_stay_there(int nodeCount)
    {
        var cluster = StartCluster(seed: 1, nodeCount, nodesOnSubnet: 1);
        AssertOwner(cluster, cluster.Nodes[0]);

        var startTime = cluster.Now;
        cluster.Run(40);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(4, 0.05)]
    [InlineData(30, 0)]
    public void Addresses_move_after_a_loss_of_carrier_without_the_API_server(int nodeCount, double lossRate)
    {
        for (var seed = 0; seed < 3; seed++)
        {
            var cluster = StartCluster(seed, nodeCount, nodesOnSubnet: 2);
            cluster.DisconnectApiServer();
            cluster.LossRate = lossRate;

            cluster.Nodes[0].Interfaces = OffSubnet;
            cluster.Run(lossRate == 0 ? 0.1 : 4);
            AssertOwner(cluster, cluster.Nodes[1]);

            // There is no failback while the new owner is in the subnet.
            cluster.Nodes[0].Interfaces = OnSubnet;
            cluster.Run(15);
            AssertOwner(cluster, cluster.Nodes[1]);
        }
    }

    [Fact]
    public void Addresses_return_when_the_only_node_in_the_subnet_recovers()
    {
        var cluster = StartCluster(seed: 2, nodeCount: 3, nodesOnSubnet: 1);
        cluster.Nodes[0].PowerOff();
        cluster.Run(1);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));

        cluster.Nodes[0].Start();
        cluster.Run(2);
        AssertOwner(cluster, cluster.Nodes[0]);
    }

    [Fact]
    public void Restarted_speaker_learns_the_interfaces_of_nodes_that_it_does_not_watch()
    {
        var cluster = StartCluster(seed: 3, nodeCount: 30, nodesOnSubnet: 1);
        var node = cluster.Nodes[15];
        node.Kill();
        node.Start();
        cluster.Run(1.5);

        Assert.Equal(30, node.Membership!.Interfaces.Count);
        Assert.Equal(OnSubnet, node.Membership.Interfaces[cluster.Nodes[0].Name]);
    }

    [Fact]
    public void All_nodes_share_the_addresses_if_none_is_in_the_subnet()
    {
        var cluster = StartCluster(seed: 4, nodeCount: 3, nodesOnSubnet: 0);
        var startTime = cluster.Now;
        var queryCount = 0;
        cluster.OnMessageSent = (_, _, message) => queryCount += message is GossipMessage.InterfaceQuery ? 1 : 0;
        cluster.Run(40);

        Assert.Equal(3, cluster.Addresses.Select(cluster.GetOwner).Distinct().Count());
        Assert.Equal(0, cluster.History.CountMoves(startTime));
        Assert.Equal(0, queryCount);
    }

    [Fact]
    public void Addresses_find_the_only_node_with_the_listed_interface_in_a_large_cluster()
    {
        var cluster = StartCluster(seed: 5, nodeCount: 30, nodesOnSubnet: 0);
        cluster.Nodes[20].Interfaces = new NodeInterfaces([ClusterNetwork, new UsableInterface("eth1", [])]);
        var configuration = DefaultConfiguration with { L2Rules = [new L2Rule("all") { Interfaces = ["eth1"] }] };
        foreach (var node in cluster.Nodes)
            node.Handle(Observed(configuration));
        cluster.Run(2);

        AssertOwner(cluster, cluster.Nodes[20]);
    }

    [Fact]
    public void Replayed_interface_messages_move_no_address()
    {
        var cluster = StartCluster(seed: 7, nodeCount: 3, nodesOnSubnet: 2);
        var victim = cluster.Nodes[0];
        var recorded = new List<(VirtualNode To, GossipMessage Message)>();
        cluster.OnMessageSent = (from, to, message) =>
        {
            if (from == victim && message is GossipMessage.Digest or GossipMessage.InterfaceReport)
                recorded.Add((to, message));
        };
        victim.Interfaces = OffSubnet;
        cluster.Run(2);
        cluster.OnMessageSent = null;
        victim.Interfaces = OnSubnet;
        cluster.Run(15);
        cluster.Nodes[1].Interfaces = OffSubnet;
        cluster.Run(15);
        cluster.Nodes[1].Interfaces = OnSubnet;
        cluster.Run(15);
        AssertOwner(cluster, victim);

        var startTime = cluster.Now;
        Assert.Contains(recorded, entry => entry.Message is GossipMessage.InterfaceReport);
        foreach (var (to, message) in recorded)
            to.Handle(new MembershipInput.MessageReceived(message, new GossipEndpoint(victim.Address, 7946)));
        cluster.Run(5);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
    }

    [Fact]
    public void Interfaces_that_need_several_messages_reach_the_peers()
    {
        var cluster = StartCluster(seed: 8, nodeCount: 2, nodesOnSubnet: 0);
        var vlans = new NodeInterfaces(Enumerable.Range(0, 200)
            .Select(vlan => CreateInterface($"bond0.{vlan}", $"10.{vlan}.0.0/16")));
        cluster.Nodes[1].Interfaces = vlans;
        cluster.Run(1);

        Assert.Equal(vlans, cluster.Nodes[0].Membership!.Interfaces[cluster.Nodes[1].Name]);
        AssertOwner(cluster, cluster.Nodes[1]);
    }

    private static VirtualCluster StartCluster(int seed, int nodeCount, int nodesOnSubnet)
    {
        var cluster = new VirtualCluster(seed, nodeCount, addressCount: 9) { IsRebalancingEnabled = seed % 2 == 1 };
        for (var i = 0; i < nodeCount; i++)
            cluster.Nodes[i].Interfaces = i < nodesOnSubnet ? OnSubnet : OffSubnet;
        cluster.Start();
        return cluster;
    }

    private static void AssertOwner(VirtualCluster cluster, VirtualNode owner) => Assert.All(
        cluster.Addresses, address => Assert.Equal([owner.Name], cluster.GetOwners(address).Select(node => node.Name)));

    private static UsableInterface CreateInterface(string name, string subnet)
    {
        Assert.True(Prefix.TryParse(subnet, out var prefix));
        return new UsableInterface(name, [prefix]);
    }
}
