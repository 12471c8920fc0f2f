using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Wire;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies that routine gossip does not grow with the number of nodes or claims.</summary>
public sealed class GossipCostTests
{
    [Fact]
    public void Idle_node_sends_messages_only_to_its_eight_neighbors()
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 14, addressCount: 4);
        foreach (var node in cluster.Nodes)
            node.Interfaces = new NodeInterfaces([new UsableInterface(VirtualCluster.NodeInterface, [])]);
        cluster.Start();
        cluster.Run(30);

        var pairs = new HashSet<(VirtualNode From, VirtualNode To)>();
        cluster.OnMessageSent = (from, to, _) => pairs.Add((from, to));
        cluster.Run(15);
        Assert.Equal(cluster.Nodes.Count * 8, pairs.Count);
    }

    [Fact]
    public void Missed_claim_is_repaired_without_a_transfer_of_the_whole_table()
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 2, addressCount: 500);
        cluster.Start();
        var address = IpAddress.ParseOrThrow("10.0.9.1");
        cluster.Nodes[1].IsGossipPortInUse = true;
        cluster.Nodes[0].Handle(new MembershipInput.ClaimAddresses([address]));
        cluster.Run(0.5);
        Assert.False(cluster.Nodes[1].Owners.ContainsKey(address));

        var sentClaims = 0;
        cluster.OnMessageSent = (_, _, message) =>
            sentClaims += (message as GossipMessage.ClaimUpdate)?.Claims.Length ?? 0;
        cluster.Nodes[1].IsGossipPortInUse = false;
        foreach (var node in cluster.Nodes)
            node.Handle(Observed(Service("late", address.ToString())));
        cluster.Run(10);
        Assert.Equal(cluster.Nodes[0].Name, cluster.Nodes[1].Owners[address]);
        Assert.InRange(sentClaims, 1, 25);
    }
}
