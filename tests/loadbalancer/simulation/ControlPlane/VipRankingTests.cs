using Clarion.Membership.ControlPlane;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation.ControlPlane;

/// <summary>Tests how certificates, reachability and overload move the VIP. Durations are in virtual seconds.</summary>
public sealed class VipRankingTests
{
    private static readonly Dictionary<string, Func<VipNodeFacts, VipNodeFacts>> Flaws = new()
    {
        ["expired"] = facts => facts with { Certificate = facts.Certificate! with { IsCurrent = false } },
        ["unnamed"] = facts => facts with { Certificate = facts.Certificate! with { NamedAddresses = [] } },
        ["issuer name"] = facts => facts with { Certificate = facts.Certificate! with { IssuerName = 2 } },
        ["issuer key"] = facts => facts with { Certificate = facts.Certificate! with { IssuerKey = 2 } },
        ["no route"] = facts => facts with { UnroutedAddresses = [VirtualControlPlane.Vip] },
    };

    private readonly VirtualControlPlane network = new();

    public static TheoryData<string> FlawNames => [.. Flaws.Keys];

    private List<VirtualAgent> Standbys => network.Agents.FindAll(agent => !agent.HasAddress);

    [Theory]
    [MemberData(nameof(FlawNames))]
    public void A_standby_with_a_flaw_is_the_last_resort(string flaw)
    {
        var standbys = Standbys;
        standbys[1].Facts = Flaws[flaw](standbys[1].Facts);
        network.Run(1);

        foreach (var expected in standbys)
        {
            network.Owner.PowerOff();
            network.Run(0.7);
            Assert.Same(expected, network.Owner);
            network.Run(5);
        }
    }

    [Theory]
    [InlineData("expired", 1)]
    [InlineData("unnamed", 1)]
    [InlineData("issuer key", 0)]
    [InlineData("no route", 0)]
    public void Only_a_certificate_that_clients_reject_moves_the_VIP(string flaw, int moves)
    {
        network.Owner.Facts = Flaws[flaw](network.Owner.Facts);
        network.Run(30);

        Assert.Equal(moves, network.Moves);
    }

    [Theory]
    [MemberData(nameof(FlawNames))]
    public void A_flaw_of_all_nodes_neither_moves_the_VIP_nor_prevents_a_move(string flaw)
    {
        foreach (var agent in Standbys.Append(network.Owner))
        {
            agent.Facts = Flaws[flaw](agent.Facts);
            network.Run(5);
        }

        Assert.Equal(0, network.Moves);
        network.Owner.ApiServer = ReadyzResult.Failed;
        network.Run(4);
        Assert.Equal(1, network.Moves);
    }

    [Fact]
    public void Only_node_whose_certificate_names_the_VIP_gives_it_up_while_its_API_server_hangs()
    {
        var owner = network.Owner;
        Standbys.ForEach(agent => agent.Facts = Flaws["unnamed"](agent.Facts));

        owner.ApiServer = ReadyzResult.Failed;
        network.Run(5);
        Assert.NotSame(owner, network.Owner);

        owner.ApiServer = ReadyzResult.Passed;
        network.Run(12);
        Assert.Same(owner, network.Owner);
    }

    [Fact]
    public void A_standby_without_the_DNS_name_of_the_other_nodes_is_the_last_resort()
    {
        var standbys = Standbys;
        SetNames(network.Owner, 1, 10);
        SetNames(standbys[0], 2, 10);
        SetNames(standbys[1], 3);
        network.Run(1);

        foreach (var expected in standbys)
        {
            network.Owner.PowerOff();
            network.Run(0.7);
            Assert.Same(expected, network.Owner);
            network.Run(5);
        }
    }

    [Theory]
    [InlineData(10u, 1)]
    [InlineData(11u, 0)]
    public void Only_a_DNS_name_that_most_nodes_have_moves_the_VIP(uint name, int moves)
    {
        var standbys = Standbys;
        SetNames(network.Owner, 1);
        SetNames(standbys[0], 2, 10);
        SetNames(standbys[1], 3, name);
        network.Run(30);

        Assert.Equal(moves, network.Moves);
    }

    [Fact]
    public void Uneven_overload_causes_one_move()
    {
        for (var stall = 0; stall < 12; stall++)
        {
            network.Agents[stall % 3].ApiServer = ReadyzResult.Failed;
            network.Run(5);
            network.Agents[stall % 3].ApiServer = ReadyzResult.Passed;
            network.Run(2);
        }

        Assert.Equal(1, network.Moves);
    }

    [Theory]
    [InlineData(ReadyzResult.Failed, 11, 19)]
    [InlineData(ReadyzResult.Failed, 601, 4)]
    [InlineData(ReadyzResult.ConnectionRefused, 11, 1)]
    public void The_backoff_ends_and_does_not_apply_to_a_dead_API_server(ReadyzResult fault, int calm, int seconds)
    {
        network.Owner.ApiServer = ReadyzResult.Failed;
        network.Run(4 + calm);

        network.Owner.ApiServer = fault;
        network.Run(seconds);

        Assert.Equal(2, network.Moves);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public void An_owner_hands_over_only_if_no_peer_reaches_it(int blockedPeers, int moves)
    {
        var owner = network.Owner;
        var blocked = Standbys[..blockedPeers];

        SetProbeResults((from, to) => to != owner || !blocked.Contains(from));
        network.Run(30);

        Assert.Equal(moves, network.Moves);
    }

    [Fact]
    public void A_firewall_between_all_nodes_moves_nothing()
    {
        SetProbeResults((_, _) => false);
        network.Run(30);

        Assert.Equal(0, network.Moves);
    }

    [Fact]
    public void Moves_end_after_one_round_if_every_owner_is_unreachable()
    {
        for (var round = 0; round < 150; round++)
        {
            SetProbeResults((_, to) => !to.HasAddress);
            network.Run(6.1);
        }

        Assert.Equal(3, network.Moves);
    }

    [Fact]
    public void Nodes_can_be_forgotten_after_their_entries_have_expired()
    {
        var removed = Standbys;
        removed.ForEach(agent => agent.PowerOff());
        network.Run(3_700);
        Assert.True(network.Owner.Protocol.HadPeers);

        Assert.True(network.Owner.Protocol.TryForget(removed[0].Endpoint.Address, network.Now));
        Assert.False(network.Owner.Protocol.HadPeers);
    }

    private static void SetNames(VirtualAgent agent, params uint[] hashes) =>
        agent.Facts = agent.Facts with { Certificate = agent.Facts.Certificate! with { DnsNames = [.. hashes] } };

    private void SetProbeResults(Func<VirtualAgent, VirtualAgent, bool> reaches)
    {
        foreach (var agent in network.Agents)
        {
            ValueArray<IpAddress> FindPeers(bool isReached) =>
            [
                .. network.Agents.Where(peer => peer != agent && reaches(agent, peer) == isReached)
                    .Select(peer => peer.Endpoint.Address),
            ];

            agent.Facts = agent.Facts with { ReachablePeers = FindPeers(true), UnreachablePeers = FindPeers(false) };
        }
    }
}
