using Clarion.Membership.ControlPlane;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation.ControlPlane;

/// <summary>Tests the ownership of the API server's virtual IP. All durations are in virtual seconds.</summary>
public sealed class VipSimulationTests
{
    private const int SeedCount = 100;

    private static readonly Dictionary<string, Action<VirtualAgent>> Faults = new()
    {
        ["power loss"] = agent => agent.PowerOff(),
        ["killed API server"] = agent => agent.ApiServer = ReadyzResult.ConnectionRefused,
        ["frozen API server"] = agent => agent.ApiServer = ReadyzResult.Failed,
        ["killed agent"] = agent => agent.Kill(),
        ["frozen agent"] = agent => agent.IsFrozen = true,
        ["stopped agent"] = agent => agent.Terminate(),
        ["failed agent"] = agent => agent.Terminate($"Cannot renew {new string('é', 300)}."),
    };

    [Theory]
    [InlineData("power loss", 0.7, "is unreachable")]
    [InlineData("killed API server", 0.7, "is Down")]
    [InlineData("frozen API server", 3.5, "is Degraded")]
    [InlineData("killed agent", 8, "is silent")]
    [InlineData("frozen agent", 8, "is silent")]
    [InlineData("stopped agent", 0.1, "was stopped")]
    [InlineData("failed agent", 0.1, "failed: Cannot renew")]
    public void A_fault_of_the_owner_moves_the_VIP_once_without_a_second_owner(
        string fault, double seconds, string reason)
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var network = new VirtualControlPlane(seed, nodeCount: 2 + (seed % 4));
            network.Run(network.Random.NextDouble());
            var owner = network.Owner;

            Faults[fault](owner);
            network.Run(seconds);
            Assert.NotSame(owner, network.Owner);
            Assert.Contains(
                $"node {owner.Endpoint.Address} {reason}", network.Owner.Protocol.Ownership.Status.Explanation,
                StringComparison.Ordinal);

            Repair(owner);
            network.Run(15);
            Assert.Equal(1, network.Moves);
            Assert.False(network.HadTwoOwners);
        }
    }

    [Theory]
    [InlineData(0.1, 0)]
    [InlineData(0.3, 1)]
    public void Only_a_lasting_loss_of_carrier_moves_the_VIP(double seconds, int moves)
    {
        var network = new VirtualControlPlane();
        var owner = network.Owner;
        owner.HasCarrier = false;
        network.Run(seconds);
        owner.HasCarrier = true;
        network.Run(5);

        Assert.Equal(moves, network.Moves);
    }

    [Fact]
    public void A_restart_of_the_switch_does_not_move_the_VIP()
    {
        var network = new VirtualControlPlane();
        network.Agents[^1].Terminate();
        network.Agents[^1].Start();
        network.Run(15);
        var owner = network.Owner;

        network.Agents.ForEach(network.Isolate);
        network.Agents.ForEach(agent => agent.HasCarrier = false);
        network.Run(10);
        network.Cuts.Clear();
        network.Agents.ForEach(agent => agent.HasCarrier = true);
        network.Run(5);

        Assert.Same(owner, network.Owner);
    }

    [Theory]
    [InlineData(0.05, 1)]
    [InlineData(0.05, 20)]
    [InlineData(0.5, 0.1)]
    [InlineData(0.5, 0.9)]
    public void A_restart_of_all_agents_in_any_order_leaves_no_gap(double stagger, double downtime)
    {
        const double Step = 0.01;
        for (var seed = 0; seed < 20; seed++)
        {
            var network = new VirtualControlPlane(seed);
            var order = network.Agents.OrderBy(_ => network.Random.Next()).ToList();
            var gap = 0.0;
            for (var tick = 0; tick < 3_000; tick++)
            {
                foreach (var (index, agent) in order.Index())
                {
                    if (tick == (int)(index * stagger / Step))
                        agent.Terminate();
                    if (tick == (int)(((index * stagger) + downtime) / Step))
                        agent.Start();
                }

                network.Run(Step);
                gap += network.Agents.Exists(agent => agent.HasAddress) ? 0 : Step;
            }

            Assert.InRange(gap, 0, 0.2);
            Assert.True(network.Owner.Protocol.Ownership.Status.IsOwner, $"Seed {seed}");
            Assert.False(network.HadTwoOwners, $"Seed {seed}");
        }
    }

    [Fact]
    public void The_address_of_the_last_agent_expires_if_that_agent_does_not_return()
    {
        var network = new VirtualControlPlane(nodeCount: 2);
        var first = network.Owner;
        first.Terminate();
        network.Run(1);
        network.Owner.Terminate();

        first.Start();
        network.Run(62);

        Assert.Same(first, network.Owner);
        Assert.False(network.HadTwoOwners);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_owner_that_can_only_send_stops_announcing(bool hasGateway)
    {
        var network = new VirtualControlPlane { HasGateway = hasGateway };
        var first = network.Owner;

        first.CanReceive = false;
        network.Run(10);

        Assert.Same(first, Assert.Single(network.Agents, agent => agent.Protocol.IsMuted));
    }

    [Fact]
    public void All_agents_forget_a_node_unless_it_may_have_the_VIP_and_it_can_join_again()
    {
        var network = new VirtualControlPlane();
        var removed = network.Owner;
        var others = network.Agents.FindAll(agent => agent != removed);
        Assert.False(others[0].Protocol.TryForget(others[1].Endpoint.Address, network.Now));
        removed.Kill();
        network.Run(4);
        Assert.False(others[0].Protocol.TryForget(removed.Endpoint.Address, network.Now));
        network.Run(4);

        Assert.True(others[0].Protocol.TryForget(removed.Endpoint.Address, network.Now));
        network.Run(1);
        Assert.All(others, agent => Assert.Equal(2, agent.Protocol.GetMembers(network.Now).Count));

        removed.Start();
        network.Run(5);
        removed.PowerOff();
        network.Run(5);
        Assert.All(others, agent => Assert.Equal(3, agent.Protocol.GetMembers(network.Now).Count));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(15, false)]
    public void An_API_server_that_fails_every_few_seconds_is_flapping(int period, bool isFlapping)
    {
        var tracker = new ApiServerHealthTracker();
        for (var second = 0; second < 60; second++)
        {
            var result = second % period == 0 ? ReadyzResult.Failed : ReadyzResult.Passed;
            tracker.Record(result, Instant.Zero + TimeSpan.FromSeconds(second));
        }

        Assert.Equal(isFlapping, tracker.IsFlapping);
    }

    [Fact]
    public void An_owner_that_crashes_again_before_discovery_does_not_extend_the_lifetime()
    {
        var network = new VirtualControlPlane();
        var owner = network.Owner;
        owner.Start();
        owner.Step();
        owner.Kill();
        network.Run(8);

        Assert.NotSame(owner, network.Owner);
    }

    [Fact]
    public void A_flood_of_replayed_challenges_does_not_hide_the_owner_from_a_new_agent()
    {
        var network = new VirtualControlPlane(nodeCount: 2);
        var owner = network.Owner;
        var other = network.Agents.Single(agent => agent != owner);
        var recorded = network.SentHellos.First(entry => entry.From == other).Message;
        other.Start();
        for (var tick = 0; tick < 500; tick++)
        {
            for (var copy = 0; copy < 40; copy++)
                owner.Receive(recorded, other.Endpoint);
            network.Run(0.01);
        }

        Assert.False(network.HadTwoOwners);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_wrong_key_moves_nothing_and_is_still_reported_after_an_hour(bool isOwner)
    {
        var network = new VirtualControlPlane();
        var owner = network.Owner;
        var outsider = network.Agents.First(agent => agent.HasAddress == isOwner);

        outsider.Key = 1;
        network.Run(3_700);

        Assert.False(network.HadTwoOwners);
        foreach (var members in network.Agents.Select(agent => agent.Protocol.GetMembers(network.Now)))
        {
            Assert.Contains(members, member => member.HasUnknownKey);
            Assert.DoesNotContain(
                members, member => member.IsServing && member.Node != VipProtocol.GetNodeName(owner.Endpoint.Address));
        }

        outsider.Key = 0;
        network.Run(5);
        Assert.Same(owner, network.Owner);
        Assert.Single(network.Agents, agent => agent.Protocol.Ownership.Status.IsOwner);
        Assert.Equal(0, network.Moves);
    }

    [Fact]
    public void An_agent_that_waits_for_an_owner_with_an_unknown_key_takes_over_when_that_owner_fails()
    {
        var network = new VirtualControlPlane();
        var owner = network.Owner;
        owner.Key = 1;
        network.Run(30);

        owner.PowerOff();
        network.Run(1);

        Assert.NotSame(owner, network.Owner);
        Assert.False(network.HadTwoOwners);
    }

    [Fact]
    public void An_agent_with_the_old_key_keeps_waiting_after_a_handover_between_agents_with_the_new_key()
    {
        var network = new VirtualControlPlane();
        var owner = network.Owner;
        var successor = network.Agents.First(agent => agent != owner);
        owner.Key = 1;
        successor.Key = 1;
        network.Run(30);

        owner.Terminate();
        network.Run(30);

        Assert.Single(network.Agents, agent => agent.HasAddress);
        Assert.False(network.HadTwoOwners);
    }

    [Fact]
    public void Forged_datagrams_from_the_address_of_a_killed_owner_do_not_prevent_a_takeover()
    {
        var network = new VirtualControlPlane();
        var owner = network.Owner;
        var forged = network.SentHellos.First(entry => entry.From == owner).Message;
        owner.Kill();
        owner.Key = 1;

        for (var second = 0; second < 9; second++)
        {
            network.Agents.ForEach(agent => agent.Receive(forged, owner.Endpoint));
            network.Run(1);
        }

        Assert.NotSame(owner, network.Owner);
        Assert.False(network.HadTwoOwners);
    }

    [Fact]
    public void Slow_API_servers_everywhere_move_nothing()
    {
        var network = new VirtualControlPlane();
        for (var round = 0; round < 20; round++)
        {
            network.Agents.ForEach(agent => agent.ApiServer = ReadyzResult.Failed);
            network.Run(4);
            network.Agents[round % 3].ApiServer = ReadyzResult.Passed;
            network.Run(8);
        }

        Assert.NotNull(network.Owner);
        Assert.Equal(0, network.Moves);
    }

    [Fact]
    public void The_last_owner_keeps_the_VIP_when_it_is_Down_and_a_Down_node_never_takes_it()
    {
        var network = new VirtualControlPlane();
        var owner = network.Owner;
        foreach (var agent in network.Agents.OrderBy(agent => agent == owner))
        {
            agent.ApiServer = ReadyzResult.ConnectionRefused;
            network.Run(5);
        }

        Assert.Same(owner, network.Owner);
        owner.PowerOff();
        network.Run(20);
        Assert.DoesNotContain(network.Agents, agent => agent.HasAddress);
    }

    [Fact]
    public void A_witness_prevents_a_takeover_by_a_node_that_cannot_reach_the_owner()
    {
        var network = new VirtualControlPlane();
        var other = network.Agents.First(agent => !agent.HasAddress);
        network.Cuts.UnionWith([(network.Owner, other), (other, network.Owner)]);

        network.Run(30);

        Assert.False(network.HadTwoOwners);
        Assert.Equal(0, network.Moves);
    }

    [Fact]
    public void A_node_that_can_only_send_is_replaced_and_does_not_outrank_a_Degraded_owner()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var network = new VirtualControlPlane(seed, nodeCount: 2 + (seed % 4));
            network.Run(network.Random.NextDouble());
            var first = network.Owner;
            var others = network.Agents.FindAll(agent => agent != first);

            first.CanReceive = false;
            network.Run(3);
            var second = Assert.Single(others, agent => agent.HasAddress);

            others.ForEach(agent => agent.ApiServer = ReadyzResult.Failed);
            network.Run(10);
            Assert.True(second.HasAddress, $"Seed {seed}");

            others.ForEach(Repair);
            network.Run(1);
            second.Terminate();
            second.Start();
            network.Run(5);
            var third = Assert.Single(others, agent => agent.HasAddress);

            first.CanReceive = true;
            network.Run(3);
            Assert.Contains(network.Owner, new[] { first, third });
        }
    }

    [Fact]
    public void A_node_that_was_isolated_does_not_take_the_VIP_from_the_others()
    {
        var network = new VirtualControlPlane { HasGateway = false };
        var owner = network.Owner;
        network.Isolate(network.Agents.First(agent => agent != owner));
        network.Run(30);
        Assert.True(network.HadTwoOwners);

        network.Cuts.Clear();
        network.Run(1.1);

        Assert.Same(owner, network.Owner);
    }

    [Fact]
    public void After_a_partition_the_better_level_wins_against_the_higher_epoch()
    {
        var network = new VirtualControlPlane(nodeCount: 2);
        var owner = network.Owner;
        network.Isolate(owner);
        network.Agents.Single(agent => agent != owner).ApiServer = ReadyzResult.Failed;
        network.Run(10);
        Assert.True(network.HadTwoOwners);

        network.Cuts.Clear();
        network.Run(5);

        Assert.Same(owner, network.Owner);
        Assert.Equal(0, network.Moves);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replayed_hellos_of_a_dead_owner_do_not_prevent_a_takeover(bool restartsSurvivor)
    {
        var network = new VirtualControlPlane(nodeCount: 2);
        var owner = network.Owner;
        var survivor = network.Agents.Single(agent => agent != owner);
        var recorded = network.SentHellos.FindAll(entry => entry.From == owner);
        owner.PowerOff();
        if (restartsSurvivor)
            survivor.Start();

        for (var i = 0; i < 30; i++)
        {
            recorded.ForEach(entry => survivor.Receive(entry.Message, owner.Endpoint));
            network.Run(0.1);
        }

        Assert.Same(survivor, network.Owner);
    }

    [Fact]
    public void Changes_of_health_move_the_VIP_only_to_a_healthier_node()
    {
        Parallel.For(0, SeedCount, seed =>
        {
            var network = new VirtualControlPlane(seed);
            for (var step = 0; step < 8; step++)
            {
                var owner = network.Owner;
                network.Agents[network.Random.Next(3)].ApiServer = (ReadyzResult)network.Random.Next(3);
                network.Run(11);
                Assert.True(network.Owner == owner || network.Owner.Health.Level > owner.Health.Level, $"Seed {seed}");
            }

            Assert.False(network.HadTwoOwners, $"Seed {seed}");
        });
    }

    [Fact]
    public void After_random_faults_a_connected_network_has_one_owner_whose_API_server_is_ready()
    {
        Parallel.For(0, SeedCount, seed =>
        {
            var network = new VirtualControlPlane(seed, nodeCount: 2 + (seed % 4)) { HasGateway = seed % 3 != 0 };
            network.LossRate = network.Random.NextDouble() / 5;
            for (var step = 0; step < 15; step++)
            {
                InjectRandomFault(network);
                network.Run(network.Random.NextDouble() * 6);
            }

            network.Cuts.Clear();
            network.LossRate = 0;
            Repair(network.Agents[0]);

            // An agent that started in isolation and then died leaves its address for a minute.
            network.Run(62);
            var owners = network.Agents.FindAll(agent => agent.HasAddress);
            Assert.True(owners is [{ IsRunning: true, ApiServer: ReadyzResult.Passed }], $"Seed {seed}");
        });
    }

    private static void InjectRandomFault(VirtualControlPlane network)
    {
        var agent = network.Agents[network.Random.Next(network.Agents.Count)];
        var choice = network.Random.Next(Faults.Count + 2);
        if (!agent.IsRunning)
            Repair(agent);
        else if (choice < Faults.Count)
            Faults.Values.ElementAt(choice)(agent);
        else if (choice == Faults.Count)
            network.Isolate(agent);
        else
            network.Cuts.Add((agent, network.Agents[network.Random.Next(network.Agents.Count)]));
    }

    private static void Repair(VirtualAgent agent)
    {
        agent.ApiServer = ReadyzResult.Passed;
        agent.IsFrozen = false;
        if (!agent.IsRunning)
            agent.Start();
    }
}
