using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;
using Clarion.Model.Advertisements;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies the situations in which missing beacons do not mean that an interface is disconnected.</summary>
public sealed class BeaconTests
{
    private static readonly ServedInterface SecondInterface = new("eth1", HasNodeAddress: false);

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Node_that_regains_its_address_and_stops_its_beacons_is_never_reported(int nodeCount)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 4);
        cluster.Start();
        var node = cluster.Nodes[0];
        SetServedInterface(node, new ServedInterface(VirtualCluster.NodeInterface, HasNodeAddress: false));
        cluster.Run(8);
        SetServedInterface(node, new ServedInterface(VirtualCluster.NodeInterface, HasNodeAddress: true));

        for (var second = 0; second < 20; second++)
        {
            cluster.Run(1);
            Assert.All(cluster.Nodes, observer => Assert.Empty(observer.Membership!.SilentLinks));
        }
    }

    [Fact]
    public void Node_on_another_segment_lists_no_senders_until_it_is_connected()
    {
        var cluster = new VirtualCluster(seed: 2, nodeCount: 3, addressCount: 6);
        cluster.Start();
        var stray = cluster.Nodes[0];
        cluster.SetConnected(stray, SecondInterface.Name, false);
        foreach (var node in cluster.Nodes)
            SetServedInterface(node, SecondInterface);
        cluster.Run(4);
        Assert.All(cluster.Nodes, node => Assert.Empty(node.Membership!.BeaconSenders));

        cluster.Run(10);
        Assert.Equal([0, 1, 1], CountSenders());

        cluster.SetConnected(stray, SecondInterface.Name, true);
        cluster.Run(3);
        Assert.Equal([2, 2, 2], CountSenders());

        stray.DropsFrames = true;
        cluster.Run(3);
        Assert.Empty(stray.Membership!.BeaconSenders);

        int[] CountSenders() =>
            [.. cluster.Nodes.Select(node => Assert.Single(node.Membership!.BeaconSenders).Peers.Length)];
    }

    [Fact]
    public void Silent_link_expires_when_the_peer_no_longer_serves_the_network()
    {
        var cluster = StartOnSecondNetwork();
        cluster.SetConnected(cluster.Nodes[0], SecondInterface.Name, false);
        cluster.Run(12);
        Assert.NotEmpty(cluster.Nodes[1].Membership!.SilentLinks);

        SetServedInterface(cluster.Nodes[0], new ServedInterface(VirtualCluster.NodeInterface, HasNodeAddress: true));
        cluster.Run(3);
        Assert.All(cluster.Nodes, node => Assert.Empty(node.Membership!.SilentLinks));
    }

    [Fact]
    public void Disconnected_node_blames_no_peer_while_its_link_fails_or_recovers()
    {
        var cluster = StartOnSecondNetwork();
        var node = cluster.Nodes[0];
        cluster.Nodes[1].Kill();
        cluster.Run(0.7);
        cluster.Nodes[1].Start();
        cluster.Run(5);
        foreach (var isConnected in new[] { false, true })
        {
            cluster.SetConnected(node, SecondInterface.Name, isConnected);
            for (var step = 0; step < 120; step++)
            {
                cluster.Run(0.1);
                Assert.DoesNotContain(node.Membership!.SilentLinks, link => link.ReceivesOtherNodes);
            }
        }
    }

    /// <summary>A switch that isolates a port or filters its EtherTypes stops the beacons, but not clients.</summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void Missing_beacons_move_addresses_only_if_another_node_is_eligible(int eligibleCount, bool expectsMove)
    {
        var cluster = StartOnSecondNetwork();
        var configuration = DefaultConfiguration with { L2Rules = [new L2Rule("all") { Interfaces = ["eth1"] }] };
        foreach (var (index, node) in cluster.Nodes.Index())
        {
            node.Interfaces = new NodeInterfaces([new UsableInterface(index < eligibleCount ? "eth1" : "eth2", [])]);
            node.Handle(Observed(configuration));
        }

        cluster.Run(3);
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        cluster.SetConnected(owner, SecondInterface.Name, false);
        cluster.Run(20);

        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
        Assert.Equal(expectsMove, owner.Announced.Count == 0);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Rollout_of_a_host_firewall_that_drops_frames_is_not_reported_and_moves_no_address(int nodeCount)
    {
        var cluster = StartServing(nodeCount);
        var startTime = cluster.Now;
        foreach (var dropsFrames in new[] { true, false })
        {
            foreach (var node in cluster.Nodes)
            {
                node.DropsFrames = dropsFrames;
                for (var second = 0; second < 15; second++)
                {
                    cluster.Run(1);
                    Assert.All(cluster.Nodes, observer => Assert.Empty(observer.Membership!.SilentLinks));
                }
            }
        }

        Assert.Equal(0, cluster.History.CountMoves(startTime));

        // Without the firewall, a cut is detected again.
        cluster.SetConnected(cluster.Nodes[0], SecondInterface.Name, false);
        cluster.Run(12);
        Assert.NotEmpty(cluster.Nodes[1].Membership!.SilentLinks);
    }

    [Fact]
    public void Failover_works_behind_host_firewalls_that_drop_frames()
    {
        var cluster = StartServing(nodeCount: 3);
        foreach (var node in cluster.Nodes)
            node.DropsFrames = true;
        cluster.Run(20);

        var owner = cluster.GetOwner(cluster.Addresses[0]);
        owner.PowerOff();
        cluster.Run(1);
        Assert.All(cluster.Addresses, address => Assert.NotEqual(owner, cluster.GetOwner(address)));
    }

    /// <summary>Starts a cluster whose addresses leave a node if its second interface is disconnected.</summary>
    private static VirtualCluster StartServing(int nodeCount)
    {
        var cluster = StartOnSecondNetwork(nodeCount);
        var subnet = Prefix.Create(IpAddress.ParseOrThrow(cluster.Addresses[0]), 16);
        foreach (var node in cluster.Nodes)
            node.Interfaces = new NodeInterfaces([new UsableInterface(SecondInterface.Name, [subnet])]);
        cluster.Run(3);
        return cluster;
    }

    private static VirtualCluster StartOnSecondNetwork(int nodeCount = 3)
    {
        var cluster = new VirtualCluster(seed: 2, nodeCount, addressCount: 6)
        {
            ServedInterfaces = [SecondInterface],
        };
        cluster.Start();
        return cluster;
    }

    private static void SetServedInterface(VirtualNode node, ServedInterface served) =>
        node.Handle(new MembershipInput.ServedInterfacesChanged(node.Address, [served]));
}
