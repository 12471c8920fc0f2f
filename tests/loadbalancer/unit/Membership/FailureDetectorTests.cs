using Clarion.Membership;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Membership;

/// <summary>Tests the probe rounds of a <see cref="FailureDetector"/> with one peer.</summary>
public sealed class FailureDetectorTests
{
    private static readonly MembershipTiming Timing = MembershipTiming.Fast;

    private readonly Outbox<Transmission> outbox = new();
    private readonly FailureDetector detector;
    private readonly Peer peer;
    private Instant now = Instant.Zero + TimeSpan.FromSeconds(100);

    public FailureDetectorTests()
    {
        var self = new NodeName("node-a");
        var endpoint = new GossipEndpoint(IpAddress.FromBytes([192, 0, 2, 2]), 7946);
        var peers = new Peers(self);
        peers.Replace([new Member(new NodeName("node-b"), endpoint)]);
        peer = peers.All[0];
        var nonces = new NonceSource(seed: 1);
        detector = new FailureDetector(self, peers, Timing, nonces, new Challenger(self, Timing, nonces));
    }

    [Fact]
    public void First_round_sends_a_ping_and_a_gateway_probe()
    {
        RunRound();
        Assert.Equal(
            [TransmissionKind.Ping, TransmissionKind.GatewayProbe],
            outbox.Items.ToArray().Select(transmission => transmission.Kind));
    }

    [Fact]
    public void Silent_peer_is_suspected_and_then_declared_dead_while_the_gateway_replies()
    {
        for (var i = 0; i < Timing.MaxMissedProbes; i++)
        {
            RunRound();
            detector.OnGatewayReply();
            Assert.Equal(PeerLiveness.Alive, peer.State);
        }

        RunRound();
        var suspectedAt = now;
        Assert.Equal(PeerLiveness.Suspect, peer.State);

        while (peer.State == PeerLiveness.Suspect && detector.NextDeadline < detector.NextRoundAt)
        {
            now = detector.NextDeadline;
            detector.AdvanceSuspicions(now, outbox);
        }

        Assert.Equal(PeerLiveness.Dead, peer.State);
        Assert.Equal(Timing.SuspicionTimeout, now - suspectedAt);
    }

    [Fact]
    public void Isolated_node_suspects_no_peer()
    {
        for (var i = 0; i < 100; i++)
            RunRound();
        Assert.Equal(PeerLiveness.Alive, peer.State);
        Assert.True(detector.IsIsolated);
    }

    [Fact]
    public void Rounds_and_acks_do_not_allocate() => Allocations.AssertNone(() => RunAckedRounds(100));

    private void RunAckedRounds(int count)
    {
        for (var i = 0; i < count; i++)
        {
            RunRound();
            detector.OnProbeAck(new EchoReply(peer.Endpoint.Address, detector.Round, Age: TimeSpan.Zero), now);
        }
    }

    private void RunRound()
    {
        outbox.Clear();
        now += Timing.PingInterval;
        detector.BeginProbeRound(now, isIsolated: false, outbox);
    }
}
