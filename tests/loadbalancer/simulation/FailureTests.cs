using Clarion.Membership;
using Clarion.Placement.Cluster;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies how failures affect clients on a link without packet loss.</summary>
public sealed class FailureTests
{
    private static readonly TimeSpan MaxFailoverTime = TimeSpan.FromMilliseconds(500);

    private readonly VirtualCluster cluster = new(seed: 1, nodeCount: 3, addressCount: 12);

    [Fact]
    public void Speakers_share_addresses_evenly_and_move_none_when_they_start_together()
    {
        cluster.Start();
        var startTime = cluster.Now;
        cluster.Run(60);

        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero, 0), MeasureSince(startTime));
        Assert.All(cluster.Nodes, node => Assert.Equal(4, node.Announced.Count));
    }

    [Fact]
    public void Addresses_do_not_move_when_gossip_starts_late()
    {
        for (var seed = 0; seed < 50; seed++)
        {
            var cluster = new VirtualCluster(seed, nodeCount: 3, addressCount: 6);
            foreach (var node in cluster.Nodes)
                node.IsGossipPortInUse = true;
            cluster.Start();
            Assert.DoesNotContain(cluster.Nodes, node => node.Membership!.HasDiscoveredSpeakers);
            var startTime = cluster.Now;
            foreach (var node in cluster.Nodes)
            {
                var portFreedAt = startTime + (TimeSpan.FromSeconds(2) * cluster.Random.NextDouble());
                cluster.Schedule(portFreedAt, () => node.IsGossipPortInUse = false);
            }

            cluster.Run(10);
            Assert.True(
                cluster.History.CountMoves(startTime) == 0, $"seed {seed}: {cluster.History.Describe(startTime)}");
            Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
        }
    }

    [Fact]
    public void First_speaker_keeps_its_addresses_when_other_speakers_join()
    {
        cluster.Nodes[1].PowerOff();
        cluster.Nodes[2].PowerOff();
        cluster.Nodes[0].Start();
        cluster.Run(5);
        foreach (var absentNode in cluster.Nodes.Skip(1))
            cluster.Nodes[0].Handle(new PlacementInput.SpeakerPodRemoved($"speaker-{absentNode.Name}"));
        cluster.Run(60);
        Assert.Equal(cluster.Addresses.Count, cluster.Nodes[0].Announced.Count);
        var startTime = cluster.Now;
        cluster.Nodes[1].Start();
        cluster.Nodes[2].Start();
        // This node is up, but it is still pulling the speaker image.
        cluster.Nodes[2].Kill();
        cluster.Run(30);
        cluster.Nodes[2].Start();
        cluster.Run(30);
        var (gap, conflict, moves) = MeasureSince(startTime);
        Assert.True((gap, conflict, moves) == (TimeSpan.Zero, TimeSpan.Zero, 0), cluster.History.Describe(startTime));
    }

    [Fact]
    public void Failover_takes_under_half_a_second_without_failback_when_a_node_loses_power()
    {
        cluster.Start();
        var deadNode = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        deadNode.PowerOff();
        cluster.Run(5);
        var (gap, conflict, moves) = MeasureSince(startTime);
        Assert.True(gap < MaxFailoverTime, cluster.History.Describe(startTime));
        Assert.Equal(TimeSpan.Zero, conflict);
        Assert.NotEqual(0, moves);

        startTime = cluster.Now;
        deadNode.Start();
        cluster.Run(30);
        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero, 0), MeasureSince(startTime));
    }

    [Fact]
    public void Split_brain_ends_within_50_ms_when_a_node_is_reconnected()
    {
        cluster.Start();
        var isolatedNode = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        var initialAddresses = isolatedNode.Announced.ToList();
        cluster.SetConnected(isolatedNode, false);
        cluster.Run(5);
        Assert.True(MeasureSince(startTime).Gap < MaxFailoverTime, cluster.History.Describe(startTime));

        startTime = cluster.Now;
        cluster.SetConnected(isolatedNode, true);
        cluster.Run(5);
        // The node kept announcing its addresses while disconnected, so the new owners must announce them again.
        Assert.Equal(
            initialAddresses.Order(), cluster.Nodes.SelectMany(node => node.DisputedAddresses).Distinct().Order());
        var (gap, conflict, _) = MeasureSince(startTime);
        Assert.Equal(TimeSpan.Zero, gap);
        Assert.True(conflict < TimeSpan.FromMilliseconds(50), cluster.History.Describe(startTime));
    }

    [Fact]
    public void Isolated_node_stops_announcing_as_soon_as_the_gateway_replies()
    {
        cluster.Start();
        var isolatedNode = cluster.GetOwner(cluster.Addresses[0]);
        cluster.SetConnected(isolatedNode, false);
        cluster.Run(5);
        Assert.Equal((MembershipPhase.Isolated, 4), (isolatedNode.Membership!.Phase, isolatedNode.Announced.Count));

        cluster.Partition([isolatedNode]);
        cluster.SetConnected(isolatedNode, true);
        cluster.GatewayProbes.Clear();
        while (cluster.GatewayProbes.Count == 0)
            cluster.Run(0.01);
        AssertSilentUntilConnected(isolatedNode);
    }

    [Fact]
    public void Node_announces_nothing_when_its_carrier_returns_until_it_reaches_its_peers()
    {
        cluster.HasGateway = false;
        cluster.Start();
        var isolatedNode = cluster.GetOwner(cluster.Addresses[0]);
        cluster.SetConnected(isolatedNode, false);
        isolatedNode.Handle(new MembershipInput.CarrierChanged(false));
        cluster.Run(5);
        Assert.Empty(isolatedNode.Announced);

        cluster.Partition([isolatedNode]);
        cluster.SetConnected(isolatedNode, true);
        isolatedNode.Handle(new MembershipInput.CarrierChanged(true));
        AssertSilentUntilConnected(isolatedNode);
    }

    [Fact]
    public void Speaker_keeps_its_addresses_when_it_stalls_or_restarts()
    {
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        owner.Stall(TimeSpan.FromSeconds(3));
        cluster.Run(10);
        Assert.Equal(0, MeasureSince(startTime).Moves);

        owner.Kill();
        cluster.Run(1.5);
        owner.Start();
        cluster.Run(10);
        Assert.True(MeasureSince(startTime).Moves == 0, cluster.History.Describe(startTime));
    }

    [Fact]
    public void Speaker_announces_immediately_after_a_stall_while_its_peers_are_still_stalled()
    {
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        foreach (var node in cluster.Nodes)
            node.Stall(TimeSpan.FromSeconds(node == owner ? 1 : 3));
        cluster.Run(10);
        Assert.Equal(
            (TimeSpan.Zero, 0), (cluster.History.GetLongestGap(startTime, cluster.Now), MeasureSince(startTime).Moves));
    }

    [Fact]
    public void Speaker_keeps_its_addresses_when_it_runs_only_once_per_second()
    {
        cluster.Start();
        cluster.DisconnectApiServer();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        for (var second = 0; second < 60; second++)
        {
            owner.Stall(TimeSpan.FromSeconds(1));
            cluster.Run(1);
        }

        Assert.Equal(
            (TimeSpan.Zero, 0), (cluster.History.GetLongestGap(startTime, cluster.Now), MeasureSince(startTime).Moves));
    }

    [Fact]
    public void Resumed_node_releases_its_addresses_on_the_first_claim_that_it_receives()
    {
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        owner.Stall(TimeSpan.FromSeconds(3));
        cluster.SetConnected(owner, false);
        cluster.Run(3);
        var newOwner = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        cluster.Nodes.First(node => node != owner && node != newOwner).Stall(TimeSpan.FromSeconds(2));
        cluster.SetConnected(owner, true);
        cluster.Run(5);
        Assert.InRange(cluster.History.GetLongestConflict(startTime, cluster.Now).TotalMilliseconds, 0, 100);
        Assert.Equal(newOwner, cluster.GetOwner(cluster.Addresses[0]));
    }

    [Theory]
    [InlineData(0.12)]
    [InlineData(0.2)]
    public void Resumed_node_requests_claims_again_when_only_a_starting_speaker_has_responded(double partitionSeconds)
    {
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        owner.Stall(TimeSpan.FromSeconds(3));
        cluster.SetConnected(owner, false);
        cluster.Run(2.99);
        var newOwner = cluster.GetOwner(cluster.Addresses[0]);
        var startingNode = cluster.Nodes.First(node => node != owner && node != newOwner);
        cluster.Partition([owner, startingNode]);
        startingNode.Start();
        cluster.SetConnected(owner, true);
        cluster.Run(partitionSeconds);
        var startTime = cluster.Now;
        cluster.HealPartitions();
        cluster.Run(5);
        Assert.InRange(cluster.History.GetLongestConflict(startTime, cluster.Now).TotalMilliseconds, 0, 100);
        Assert.Equal(newOwner, cluster.GetOwner(cluster.Addresses[0]));
    }

    [Fact]
    public void Resumed_node_cannot_take_an_address_that_was_claimed_while_it_was_paused()
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 5, addressCount: 12);
        cluster.Start();
        // Claim epochs follow the clock that is furthest ahead. These two nodes have the same clock, so neither has an
        // advantage.
        var pausedNode = cluster.Nodes[1];
        var claimant = cluster.Nodes[4];
        var claim = new MembershipInput.ClaimAddresses([IpAddress.ParseOrThrow("10.9.9.9")]);
        foreach (var node in cluster.Nodes)
            node.Handle(new MembershipInput.AddressesInUseChanged(_ => true));
        pausedNode.Stall(TimeSpan.FromSeconds(3));
        cluster.SetConnected(pausedNode, false);
        cluster.Run(1);
        claimant.Handle(claim);
        pausedNode.Handle(claim);
        cluster.Run(2);
        cluster.SetConnected(pausedNode, true);
        cluster.Run(2);
        Assert.All(cluster.Nodes, node => Assert.Equal(claimant.Name, node.Owners[claim.Addresses[0]]));
    }

    [Fact]
    public void Graceful_shutdown_hands_over_addresses_without_a_gap()
    {
        cluster.Start();
        var leavingNode = cluster.GetOwner(cluster.Addresses[0]);
        var startTime = cluster.Now;
        leavingNode.Leave();
        cluster.Run(1);
        Assert.Empty(leavingNode.Announced);
        Assert.Equal(TimeSpan.Zero, MeasureSince(startTime).Gap);
        leavingNode.PowerOff();
        cluster.Run(5);
        Assert.Equal(TimeSpan.Zero, MeasureSince(startTime).Gap);

        startTime = cluster.Now;
        leavingNode.Start();
        cluster.Run(10);
        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero, 0), MeasureSince(startTime));
    }

    [Fact]
    public void Rebalancing_moves_the_minimum_number_of_addresses_and_then_stops()
    {
        cluster.IsRebalancingEnabled = true;
        cluster.Start();
        var deadNode = cluster.Nodes[0];
        deadNode.PowerOff();
        cluster.Run(5);
        deadNode.Start();
        var startTime = cluster.Now;
        cluster.Run(29);
        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero, 0), MeasureSince(startTime));

        cluster.Run(31);
        Assert.All(cluster.Nodes, node => Assert.Equal(4, node.Announced.Count));
        var (gap, conflict, moves) = MeasureSince(startTime);
        Assert.Equal((TimeSpan.Zero, 4), (gap, moves));
        Assert.True(conflict < TimeSpan.FromMilliseconds(50), cluster.History.Describe(startTime));

        startTime = cluster.Now;
        cluster.Run(300);
        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero, 0), MeasureSince(startTime));
    }

    [Fact]
    public void Surviving_node_takes_over_all_addresses_when_two_of_three_nodes_die()
    {
        cluster.Start();
        var startTime = cluster.Now;
        cluster.Nodes[0].PowerOff();
        cluster.Nodes[1].PowerOff();
        cluster.Run(5);
        Assert.True(MeasureSince(startTime).Gap < MaxFailoverTime, cluster.History.Describe(startTime));
    }

    [Fact]
    public void Failover_skips_a_node_that_has_no_speaker()
    {
        cluster.Start();
        var deadNode = cluster.Nodes[0];
        var nodeWithoutSpeaker = cluster.Nodes[1];
        var survivor = cluster.Nodes[2];
        var initialAddresses = deadNode.Announced.ToList();
        nodeWithoutSpeaker.Kill();
        deadNode.PowerOff();
        cluster.Run(1);
        Assert.Empty(initialAddresses.Except(survivor.Announced));
    }

    [Fact]
    public void Failover_is_not_delayed_by_probes_lost_just_before_the_failure()
    {
        cluster.Start();
        cluster.Cut(cluster.Nodes[0], cluster.Nodes[1]);
        cluster.Run(0.12);
        var startTime = cluster.Now;
        cluster.Nodes[0].PowerOff();
        cluster.Run(2);
        Assert.True(MeasureSince(startTime).Gap < MaxFailoverTime, cluster.History.Describe(startTime));
    }

    [Fact]
    public void Split_brain_ends_promptly_when_the_first_datagrams_after_a_partition_are_lost()
    {
        cluster.Start();
        cluster.Partition([cluster.Nodes[0]]);
        cluster.Run(3);
        cluster.HealPartitions();
        foreach (var node in cluster.Nodes)
        {
            node.IsGossipPortInUse = true;
            cluster.Schedule(cluster.Now + TimeSpan.FromMilliseconds(100), () => node.IsGossipPortInUse = false);
        }

        cluster.Run(0.16);
        Assert.All(cluster.Addresses, address => Assert.Single(cluster.GetOwners(address)));
    }

    [Fact]
    public void Loss_burst_of_300_ms_moves_no_address_even_after_earlier_lost_probes()
    {
        cluster.Start();
        var startTime = cluster.Now;
        for (var phase = 0; phase < 10; phase++)
        {
            cluster.Cut(cluster.Nodes[1], cluster.Nodes[0]);
            cluster.Run(0.15);
            cluster.Partition([cluster.Nodes[0]]);
            cluster.Run(0.3);
            cluster.HealPartitions();
            cluster.Run(1.005);
        }

        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero, 0), MeasureSince(startTime));
    }

    private void AssertSilentUntilConnected(VirtualNode node)
    {
        cluster.Run(0.05);
        var startTime = cluster.Now;
        Assert.Empty(node.Announced);
        cluster.Run(1);
        Assert.Empty(node.Announced);

        cluster.HealPartitions();
        cluster.Run(5);
        Assert.Equal(MembershipPhase.Connected, node.Membership!.Phase);
        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero, 0), MeasureSince(startTime));
    }

    private (TimeSpan Gap, TimeSpan Conflict, int Moves) MeasureSince(Instant startTime) => (
        cluster.History.GetLongestGap(startTime, cluster.Now),
        cluster.History.GetLongestConflict(startTime, cluster.Now),
        cluster.History.CountMoves(startTime));
}
