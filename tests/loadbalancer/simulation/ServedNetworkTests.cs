using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies faults that affect the path between the node IPs or a served network, but not both.</summary>
public sealed class ServedNetworkTests
{
    private const string NodeInterface = VirtualCluster.NodeInterface;

    private static readonly ServedInterface ServedNodeInterface = new(NodeInterface, HasNodeAddress: true);
    private static readonly ServedInterface SecondInterface = new("eth1", HasNodeAddress: false);

    [Theory]
    [InlineData(2, true)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(12, true)]
    public void Owner_keeps_its_addresses_when_only_its_cluster_network_fails(int nodeCount, bool hasGateway)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 12)
        {
            ServedInterfaces = [SecondInterface],
            HasGateway = hasGateway,
        };
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        cluster.SetConnected(owner, NodeInterface, false);
        cluster.Run(12);
        AssertNoOwnerChanged(cluster, startTime);
        Assert.All(owner.Membership!.Reachability, peer => Assert.Equal(
            new PeerReachability(peer.Node, IcmpReachability.Blocked, GossipReachability.Blocked, false), peer));

        // Without probes, the speaker's silence is the only evidence, and it does not prove that the kernel is dead.
        owner.PowerOff();
        cluster.Run(8);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
        Assert.DoesNotContain(cluster.Nodes, node => node != owner && node.GetReachability(owner).IsKernelDead);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(12)]
    public void Firewall_that_blocks_ICMP_and_gossip_on_all_nodes_moves_no_address(int nodeCount)
    {
        var cluster = new VirtualCluster(seed: 2, nodeCount, addressCount: 12);
        cluster.Start();
        var startTime = cluster.Now;
        SetFirewalls(cluster, isClosed: true);
        cluster.Run(8);

        var owner = cluster.GetOwner(cluster.Addresses[0]);
        owner.Kill();
        cluster.Run(1);
        owner.Start();
        cluster.Run(6);
        SetFirewalls(cluster, isClosed: false);
        cluster.Run(6);
        AssertNoOwnerChanged(cluster, startTime);

        var frameCount = cluster.FrameCount;
        cluster.Run(5);
        Assert.Equal(frameCount, cluster.FrameCount);
    }

    [Fact]
    public void Firewall_that_blocks_ICMP_and_gossip_on_one_of_two_nodes_is_reported_and_moves_no_address()
    {
        var cluster = new VirtualCluster(seed: 2, nodeCount: 2, addressCount: 12);
        cluster.Start();
        var startTime = cluster.Now;
        var open = cluster.Nodes[0];
        var blocked = cluster.Nodes[1];
        blocked.DropsPings = true;
        blocked.DropsGossip = true;
        cluster.Run(20);

        AssertNoOwnerChanged(cluster, startTime);
        Assert.Equal(IcmpReachability.Blocked, open.GetReachability(blocked).Icmp);
        Assert.Equal(GossipReachability.Blocked, blocked.GetReachability(open).Gossip);
    }

    [Fact]
    public void Blocked_gossip_is_reported_only_by_the_node_that_does_not_receive_it()
    {
        var cluster = new VirtualCluster(seed: 3, nodeCount: 2, addressCount: 4);
        cluster.Start();
        var open = cluster.Nodes[0];
        var blocked = cluster.Nodes[1];
        blocked.DropsGossip = true;
        cluster.Run(10);
        Assert.Equal(
            new PeerReachability(open.Name, IcmpReachability.Reachable, GossipReachability.Blocked, false),
            blocked.GetReachability(open));
        Assert.Equal(GossipReachability.Reachable, open.GetReachability(blocked).Gossip);

        blocked.DropsGossip = false;
        cluster.Run(2);
        Assert.Equal(GossipReachability.Reachable, blocked.GetReachability(open).Gossip);
    }

    [Fact]
    public void Stopped_speaker_is_reported_as_silent_and_a_stopped_node_as_a_dead_kernel()
    {
        var cluster = new VirtualCluster(seed: 4, nodeCount: 3, addressCount: 4);
        cluster.Start();
        var observer = cluster.Nodes[0];
        var peer = cluster.Nodes[1];
        peer.Kill();
        cluster.Run(10);
        Assert.Equal(GossipReachability.Reachable, observer.GetReachability(peer).Gossip);
        cluster.Run(10);
        Assert.Equal(
            new PeerReachability(peer.Name, IcmpReachability.Reachable, GossipReachability.Silent, false),
            observer.GetReachability(peer));

        peer.PowerOff();
        cluster.Run(0.5);
        Assert.True(observer.GetReachability(peer).IsKernelDead);
        cluster.SetConnected(observer, false);
        cluster.Run(1);
        Assert.DoesNotContain(observer.Membership!.Reachability, entry => entry.IsKernelDead);
    }

    [Fact]
    public void Healthy_cluster_on_one_network_sends_no_frames_and_reports_no_problem_despite_packet_loss()
    {
        var cluster = new VirtualCluster(seed: 5, nodeCount: 3, addressCount: 4);
        cluster.Start();
        var frameCount = cluster.FrameCount;
        cluster.Run(10);
        Assert.Equal(frameCount, cluster.FrameCount);

        var reachability = cluster.Nodes[0].Membership!.Reachability;
        cluster.LossRate = 0.05;
        cluster.Run(60);
        Assert.True(reachability == cluster.Nodes[0].Membership!.Reachability, "The reachability changed.");
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(12, false)]
    public void Node_hands_over_when_its_node_interface_is_cut_and_another_served_network_works(
        int nodeCount, bool hasGateway)
    {
        var cluster = new VirtualCluster(seed: 6, nodeCount, addressCount: 12)
        {
            HasGateway = hasGateway,
            ServedInterfaces = [ServedNodeInterface, SecondInterface],
        };
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        cluster.SetConnected(owner, NodeInterface, false);
        cluster.Run(hasGateway ? 0.6 : 4.5);
        Assert.All(cluster.Addresses, address => Assert.NotEqual(owner, cluster.GetOwner(address)));

        var startTime = cluster.Now;
        cluster.Run(30);
        cluster.SetConnected(owner, NodeInterface, true);
        cluster.Run(5);
        AssertNoOwnerChanged(cluster, startTime);
        var watchers = cluster.Nodes.Where(node => node == owner || owner.GetReachability(node).Node == node.Name);
        Assert.All(watchers, node => Assert.Equal(MemberStatus.Present, node.Membership!.Members[owner.Name]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Node_stays_out_of_service_while_its_node_interface_has_no_carrier(bool hasGateway)
    {
        var cluster = new VirtualCluster(seed: 10, nodeCount: 3, addressCount: 12)
        {
            HasGateway = hasGateway,
            ServedInterfaces = [ServedNodeInterface, SecondInterface],
        };
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        cluster.SetConnected(owner, NodeInterface, false);
        owner.Handle(new MembershipInput.ServedInterfacesChanged(owner.Address, [SecondInterface]));
        cluster.Run(10);
        Assert.Empty(owner.Announced);
        Assert.All(cluster.Nodes.Except([owner]), node =>
            Assert.Equal(MemberStatus.Leaving, node.Membership!.Members[owner.Name]));
    }

    [Fact]
    public void Firewall_on_one_node_with_two_served_networks_and_no_gateway_moves_no_address()
    {
        var cluster = new VirtualCluster(seed: 11, nodeCount: 3, addressCount: 12)
        {
            HasGateway = false,
            ServedInterfaces = [SecondInterface, ServedNodeInterface],
        };
        cluster.Start();
        var startTime = cluster.Now;
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        owner.DropsPings = true;
        owner.DropsGossip = true;
        cluster.Run(30);
        AssertNoOwnerChanged(cluster, startTime);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_address_has_one_owner_when_the_node_interfaces_of_all_nodes_are_cut(bool hasGateway)
    {
        var cluster = new VirtualCluster(seed: 7, nodeCount: 3, addressCount: 12)
        {
            HasGateway = hasGateway,
            ServedInterfaces = [ServedNodeInterface, SecondInterface],
        };
        cluster.Start();
        foreach (var node in cluster.Nodes)
            cluster.SetConnected(node, NodeInterface, false);
        cluster.Run(5);
        var startTime = cluster.Now;
        cluster.Run(30);
        AssertNoOwnerChanged(cluster, startTime);
    }

    [Fact]
    public void Cut_served_network_is_reported_but_a_restarting_speaker_is_not()
    {
        var cluster = new VirtualCluster(seed: 8, nodeCount: 3, addressCount: 4)
        {
            ServedInterfaces = [SecondInterface],
        };
        cluster.Start();
        var observer = cluster.Nodes[0];
        var peer = cluster.Nodes[1];
        peer.Kill();
        cluster.Run(12);
        Assert.Empty(observer.Membership!.SilentLinks);
        peer.Start();
        cluster.Run(5);

        cluster.SetConnected(peer, SecondInterface.Name, false);
        cluster.Run(10);
        Assert.Equal(
            new SilentLink("eth1", peer.Name, "eth1", ReceivesOtherNodes: true),
            Assert.Single(observer.Membership!.SilentLinks));
        Assert.Equal([false, false], peer.Membership!.SilentLinks.Select(link => link.ReceivesOtherNodes));

        cluster.SetConnected(peer, SecondInterface.Name, true);
        cluster.Run(3);
        Assert.All(cluster.Nodes, node => Assert.Empty(node.Membership!.SilentLinks));
    }

    [Theory]
    [InlineData(3, 1, true)]
    [InlineData(12, 1, true)]
    [InlineData(2, 1, false)]
    [InlineData(3, 3, false)]
    public void Addresses_leave_a_cut_served_network_only_if_it_still_connects_other_nodes(
        int nodeCount, int cutCount, bool expectsMove)
    {
        var cluster = new VirtualCluster(seed: 9, nodeCount, addressCount: 12) { ServedInterfaces = [SecondInterface] };
        var subnet = Prefix.Create(IpAddress.ParseOrThrow(cluster.Addresses[0]), 16);
        foreach (var node in cluster.Nodes)
            node.Interfaces = new NodeInterfaces([new UsableInterface(SecondInterface.Name, [subnet])]);
        cluster.Start();
        var first = cluster.Nodes[0];
        Assert.NotEmpty(first.Announced);
        foreach (var node in cluster.Nodes.Take(cutCount))
            cluster.SetConnected(node, SecondInterface.Name, false);
        cluster.Run(12);
        Assert.Equal(expectsMove, first.Announced.Count == 0);

        var startTime = cluster.Now;
        cluster.Run(15);
        foreach (var node in cluster.Nodes)
            cluster.SetConnected(node, SecondInterface.Name, true);
        cluster.Run(4);
        AssertNoOwnerChanged(cluster, startTime);
        Assert.All(cluster.Nodes, node => Assert.Equal(first.Interfaces, node.Membership!.Interfaces[first.Name]));
    }

    private static void SetFirewalls(VirtualCluster cluster, bool isClosed)
    {
        foreach (var node in cluster.Nodes)
        {
            node.DropsPings = isClosed;
            node.DropsGossip = isClosed;
        }
    }

    private static void AssertNoOwnerChanged(VirtualCluster cluster, Instant since)
    {
        Assert.True(cluster.History.CountMoves(since) == 0, cluster.History.Describe(since));
        Assert.Equal(TimeSpan.Zero, cluster.History.GetLongestConflict(since, cluster.Now));
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
    }
}
