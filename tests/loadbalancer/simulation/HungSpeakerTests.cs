using Clarion.Membership;
using Clarion.Membership.Wire;
using Clarion.Placement.Cluster;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies speakers that stop working while their node replies to probes and their pod is Ready.</summary>
public sealed class HungSpeakerTests
{
    public static TheoryData<int> NodeCounts => [2, 3, 14];

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Hung_speaker_loses_its_addresses_within_7_s_and_takes_none_when_it_resumes(int nodeCount)
    {
        var (cluster, owner) = Start(nodeCount);
        owner.Stall(TimeSpan.FromSeconds(20));
        cluster.Run(7);
        AssertOthersAnnounceEverything(cluster, owner);

        var startTime = cluster.Now;
        cluster.Run(20);
        Assert.Empty(owner.Announced);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
        Assert.All(cluster.Nodes, node =>
            Assert.DoesNotContain(MemberStatus.SpeakerGone, node.Membership!.Members.Values));
    }

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Crash_loop_moves_the_addresses_once(int nodeCount)
    {
        var (cluster, owner) = Start(nodeCount);
        var startTime = cluster.Now;
        var ownedCount = owner.Announced.Count;
        for (var i = 0; i < 3; i++)
        {
            owner.Kill();
            cluster.Run(10);
            owner.Start();
            cluster.Run(1);
        }

        Assert.Equal(ownedCount, cluster.History.CountMoves(startTime));
        Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalSeconds, 5, 7);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(14, false)]
    public void Pause_of_less_than_5_s_moves_no_address(int nodeCount, bool dropsPings)
    {
        var (cluster, owner) = Start(nodeCount);
        owner.DropsPings = dropsPings;
        var startTime = cluster.Now;
        for (var phase = 0; phase < 6; phase++)
        {
            cluster.Run(2 + (phase * 0.19));
            owner.Stall(TimeSpan.FromSeconds(4.99));
            cluster.Run(4.99);
        }

        Assert.Equal(0, cluster.History.CountMoves(startTime));
    }

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Firewall_that_blocks_gossip_is_not_mistaken_for_a_hung_speaker(int nodeCount)
    {
        var (cluster, _) = Start(nodeCount);
        var startTime = cluster.Now;
        foreach (var node in cluster.Nodes)
            node.DropsGossip = true;
        cluster.Run(20);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
    }

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Speaker_with_a_stalled_loop_loses_its_addresses_unless_all_speakers_are_stalled(int nodeCount)
    {
        var (cluster, owner) = Start(nodeCount);
        var startTime = cluster.Now;
        foreach (var isStalled in new[] { true, false })
        {
            foreach (var node in cluster.Nodes)
                node.Handle(new MembershipInput.LoopStallChanged(isStalled));
            cluster.Run(15);
        }

        Assert.Equal(0, cluster.History.CountMoves(startTime));

        owner.Handle(new MembershipInput.LoopStallChanged(IsStalled: true));
        cluster.Run(7);
        AssertOthersAnnounceEverything(cluster, owner);
    }

    [Fact]
    public void Speaker_that_restarts_without_its_gossip_port_is_not_declared_dead()
    {
        var (cluster, owner) = Start(nodeCount: 2);
        owner.Kill();
        owner.IsGossipPortInUse = true;
        cluster.Run(10);
        owner.Start();
        cluster.Run(20);
        Assert.All(cluster.Nodes, node =>
            Assert.DoesNotContain(MemberStatus.SpeakerGone, node.Membership!.Members.Values));
    }

    [Fact]
    public void Replayed_dead_report_does_not_move_the_addresses_of_a_paused_speaker()
    {
        var (cluster, owner) = Start(nodeCount: 14);
        var startTime = cluster.Now;
        var reporter = cluster.Nodes.First(node => node != owner);
        var report = new GossipMessage.DeadReport(reporter.Name, owner.Name, SuspicionSubject.Speaker);
        owner.Stall(TimeSpan.FromSeconds(4));
        foreach (var node in cluster.Nodes)
            node.Handle(new MembershipInput.MessageReceived(report, new GossipEndpoint(reporter.Address, 7946)));
        cluster.Run(5);
        Assert.Equal(0, cluster.History.CountMoves(startTime));
    }

    [Fact]
    public void Speaker_that_has_never_gossiped_keeps_its_addresses_while_its_pod_is_Ready()
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 3, addressCount: 1);
        var otherProduct = cluster.Nodes[2];
        foreach (var node in cluster.Nodes.Take(2))
        {
            node.Start();
            node.Handle(new PlacementInput.AnnouncersUpdated(
                node.Owners.SetItem(IpAddress.ParseOrThrow(cluster.Addresses[0]), otherProduct.Name)));
        }

        cluster.Run(30);
        Assert.Empty(cluster.GetOwners(cluster.Addresses[0]));

        cluster.DisconnectApiServer();
        cluster.Run(1);
        Assert.Single(cluster.GetOwners(cluster.Addresses[0]));
    }

    [Fact]
    public void Last_speaker_keeps_announcing_when_its_node_becomes_NotReady()
    {
        var (cluster, owner) = Start(nodeCount: 2);
        cluster.Nodes.Single(node => node != owner).PowerOff();
        owner.Handle(Observed(Node(owner.Name.Value) with { IsReady = false }));
        cluster.Run(5);
        Assert.Equal(cluster.Addresses.Count, owner.Announced.Count);
    }

    private static (VirtualCluster Cluster, VirtualNode Owner) Start(int nodeCount)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 28);
        cluster.Start();
        return (cluster, cluster.GetOwner(cluster.Addresses[0]));
    }

    private static void AssertOthersAnnounceEverything(VirtualCluster cluster, VirtualNode hung) =>
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address), node => node != hung));
}
