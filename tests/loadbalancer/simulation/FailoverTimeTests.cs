using Clarion.Membership;
using Clarion.Membership.Paths;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies the range of failover times. The other simulations use the fast setting.</summary>
public sealed class FailoverTimeTests
{
    /// <summary>The number of starting points of a fault, which are spread over a heartbeat interval.</summary>
    private const int PhaseCount = 7;

    public enum Interruption
    {
        Blackout,
        Pause,
        CarrierLoss,

        /// <summary>A blackout of the interface with the node IP, while a second served network works.</summary>
        NodeInterfaceBlackout,
    }

    public static TheoryData<int> NodeCounts => [2, 3, 14];

    public static MatrixTheoryData<int, Interruption> Interruptions => new([2, 3, 14], Enum.GetValues<Interruption>());

    [Theory]
    [MemberData(nameof(Interruptions))]
    public void Interruption_of_2_s_moves_nothing_by_default(int nodeCount, Interruption interruption)
    {
        foreach (var (cluster, owner) in StartAtEachPhase(MembershipTiming.Default, nodeCount))
        {
            var startTime = cluster.Now;

            // Stable flows and dead endpoint removal act on these statuses, also in BGP mode.
            MemberStatus[] failures = [MemberStatus.Gone, MemberStatus.SpeakerGone, MemberStatus.Leaving];
            var statuses = cluster.Nodes.SelectMany(node => node.Membership!.Members.Values);
            for (var millis = 0; millis < 5_000; millis += 10)
            {
                cluster.Schedule(
                    startTime + TimeSpan.FromMilliseconds(millis), () => Assert.Empty(statuses.Intersect(failures)));
            }

            Interrupt(cluster, owner, interruption, seconds: 2);
            cluster.Run(8);

            Assert.Equal(0, cluster.History.CountMoves(startTime));
            Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
        }
    }

    [Theory]
    [MemberData(nameof(Interruptions))]
    public void Interruption_of_4_s_moves_the_addresses_by_default(int nodeCount, Interruption interruption)
    {
        var (cluster, owner) = Start(MembershipTiming.Default, nodeCount);
        Interrupt(cluster, owner, interruption, seconds: 4);
        cluster.Run(2);

        Assert.Empty(owner.Announced);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
    }

    [Theory]
    [InlineData(0.5, 3, 1)]
    [InlineData(1.3, 3, 1)]
    [InlineData(3, 2, 1)]
    [InlineData(3, 3, 1)]
    [InlineData(3, 14, 1)]
    [InlineData(3, 30, 20)]
    [InlineData(10, 2, 1)]
    [InlineData(10, 14, 1)]
    public void Power_loss_is_repaired_within_the_failover_time(double seconds, int nodeCount, int victimCount)
    {
        var timing = new MembershipTiming(TimeSpan.FromSeconds(seconds));
        foreach (var (cluster, _) in StartAtEachPhase(timing, nodeCount))
        {
            var startTime = cluster.Now;
            var victims = cluster.Nodes.OrderByDescending(node => node.Announced.Count).Take(victimCount).ToList();
            var unaffected = cluster.Nodes.Except(victims).SelectMany(node => node.Announced).ToList();
            victims.ForEach(node => node.PowerOff());
            cluster.Run(seconds + 2);

            Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalSeconds, seconds * 0.7, seconds);
            Assert.Equal(0, cluster.History.CountMoves(startTime, unaffected));
            Assert.Equal(0, cluster.History.CountMoves(startTime + timing.FailoverTime));
        }
    }

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Planned_handover_does_not_wait_for_a_probe_round(int nodeCount)
    {
        foreach (var (cluster, owner) in StartAtEachPhase(MembershipTiming.Default, nodeCount))
        {
            owner.Leave();
            cluster.Run(0.02);
            Assert.All(cluster.Addresses, address => Assert.NotEqual(owner, cluster.GetOwner(address)));
        }
    }

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Killed_speaker_has_5_s_to_return_by_default(int nodeCount)
    {
        foreach (var (cluster, owner) in StartAtEachPhase(MembershipTiming.Default, nodeCount))
        {
            var startTime = cluster.Now;
            owner.Kill();
            cluster.Run(4.99);
            owner.Start();
            cluster.Run(3);
            Assert.Equal(0, cluster.History.CountMoves(startTime));

            owner.Kill();
            cluster.Run(7.5);
            Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
        }
    }

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Rolling_updates_of_the_setting_move_no_address(int nodeCount)
    {
        var (cluster, _) = Start(MembershipTiming.Default, nodeCount);
        var startTime = cluster.Now;
        cluster.LossRate = 0.01;
        foreach (var seconds in new[] { 0.5, 10, 0.5, 3 })
        {
            foreach (var node in cluster.Nodes)
                Restart(cluster, node, new MembershipTiming(TimeSpan.FromSeconds(seconds)));
        }

        Assert.Equal(0, cluster.History.CountMoves(startTime));
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
    }

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Power_loss_with_mixed_settings_is_repaired_within_the_longer_time(int nodeCount)
    {
        foreach (var (cluster, owner) in StartAtEachPhase(MembershipTiming.Default, nodeCount))
        {
            Restart(cluster, cluster.Nodes.First(node => node != owner), MembershipTiming.Fast);
            owner.PowerOff();
            cluster.Run(3);
            Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
        }
    }

    [Theory]
    [MemberData(nameof(NodeCounts))]
    public void Firewall_moves_nothing_by_default(int nodeCount)
    {
        foreach (var (dropsPings, dropsGossip) in new[] { (true, false), (false, true), (true, true) })
        {
            var (cluster, owner) = Start(MembershipTiming.Default, nodeCount);
            var startTime = cluster.Now;
            owner.DropsPings = dropsPings;
            owner.DropsGossip = dropsGossip;
            cluster.Run(30);

            Assert.Equal(0, cluster.History.CountMoves(startTime));
            Assert.Equal(TimeSpan.Zero, cluster.History.GetLongestGap(startTime, cluster.Now));
        }
    }

    [Fact]
    public void Default_setting_sends_four_probes_per_second()
    {
        var (cluster, _) = Start(MembershipTiming.Default, nodeCount: 2);
        var pings = cluster.Nodes[0].GetPingStatistics(cluster.Nodes[1]);
        var initialCount = pings.SentCount;
        cluster.Run(10);
        Assert.Equal(40, pings.SentCount - initialCount);
    }

    private static void Restart(VirtualCluster cluster, VirtualNode node, MembershipTiming timing)
    {
        node.Kill();
        node.Timing = timing;
        node.Start();
        cluster.Run(4);
    }

    private static void Interrupt(VirtualCluster cluster, VirtualNode node, Interruption interruption, double seconds)
    {
        void SetConnected(bool isConnected)
        {
            if (interruption == Interruption.CarrierLoss)
                node.Handle(new MembershipInput.CarrierChanged(isConnected));
            else if (interruption == Interruption.NodeInterfaceBlackout)
                cluster.SetConnected(node, VirtualCluster.NodeInterface, isConnected);
            else
                cluster.SetConnected(node, isConnected);
        }

        SetConnected(false);
        if (interruption == Interruption.Pause)
            node.Stall(TimeSpan.FromSeconds(seconds));
        cluster.Run(seconds);
        SetConnected(true);
    }

    private static IEnumerable<(VirtualCluster Cluster, VirtualNode Owner)> StartAtEachPhase(
        MembershipTiming timing, int nodeCount) =>
        Enumerable.Range(0, PhaseCount).Select(phase => Start(timing, nodeCount, (double)phase / PhaseCount));

    private static (VirtualCluster Cluster, VirtualNode Owner) Start(
        MembershipTiming timing, int nodeCount, double delaySeconds = 0)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 14)
        {
            ServedInterfaces =
            [
                new ServedInterface(VirtualCluster.NodeInterface, HasNodeAddress: true),
                new ServedInterface("eth1", HasNodeAddress: false),
            ],
        };
        foreach (var node in cluster.Nodes)
            node.Timing = timing;
        cluster.Start();
        cluster.Run(delaySeconds);
        return (cluster, cluster.GetOwner(cluster.Addresses[0]));
    }
}
