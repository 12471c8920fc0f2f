using Clarion.Membership;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Membership;

/// <summary>Tests the state transitions of <see cref="Peer"/>.</summary>
public sealed class PeerLivenessTests
{
    private static readonly MembershipTiming Timing = MembershipTiming.Fast;
    private static readonly Instant Now = Instant.Zero + TimeSpan.FromSeconds(100);

    private readonly Peer peer = new(new Member(new NodeName("node-b"), default));

    [Fact]
    public void New_peer_is_alive_and_passive()
    {
        Assert.Equal(PeerLiveness.Alive, peer.State);
        Assert.True(peer.IsPassive);
    }

    [Theory]
    [InlineData(SuspicionSubject.Node)]
    [InlineData(SuspicionSubject.Speaker)]
    public void Suspect_peer_becomes_alive_when_the_suspicion_is_cleared(SuspicionSubject subject)
    {
        Suspect(subject);
        Assert.Equal(PeerLiveness.Suspect, peer.State);
        Assert.False(peer.IsPassive);
        Assert.False(peer.CanSuspect(SuspicionSubject.Node, Now));

        peer.ClearSuspicion();
        Assert.Equal(PeerLiveness.Alive, peer.State);
    }

    [Fact]
    public void Probe_ack_refutes_a_suspicion_of_the_node()
    {
        MissProbes(Timing.MaxMissedProbes);
        Suspect(SuspicionSubject.Node);
        peer.OnProbeAck(Now, Now, Now);
        Assert.Equal(PeerLiveness.Alive, peer.State);
        Assert.Equal(0, peer.MissedProbes);
    }

    [Fact]
    public void Probe_ack_does_not_refute_a_suspicion_of_the_speaker()
    {
        Suspect(SuspicionSubject.Speaker);
        peer.OnProbeAck(Now, Now, Now);
        Assert.Equal(PeerLiveness.Suspect, peer.State);
    }

    [Fact]
    public void First_witness_cancels_two_missed_probes_and_the_second_cancels_all()
    {
        MissProbes(7);
        Suspect(SuspicionSubject.Node);
        peer.OnRefutedByWitness();
        Assert.Equal(PeerLiveness.Alive, peer.State);
        Assert.Equal(5, peer.MissedProbes);

        MissProbes(2);
        Suspect(SuspicionSubject.Node);
        peer.OnRefutedByWitness();
        Assert.Equal(0, peer.MissedProbes);
    }

    [Fact]
    public void Dead_peer_cannot_be_suspected_and_stays_dead_until_it_is_revived()
    {
        DeclareDead(SuspicionSubject.Node);
        Assert.Equal(PeerLiveness.Dead, peer.State);
        Assert.False(peer.CanSuspect(SuspicionSubject.Node, Now));

        peer.OnSpeakerMessage(Now);
        Assert.Equal(PeerLiveness.Dead, peer.State);
        Assert.False(peer.IsSpeakerReachable(Now));

        peer.Revive();
        Assert.Equal(PeerLiveness.Alive, peer.State);
    }

    [Fact]
    public void Dead_speaker_recovers_on_a_speaker_message_but_not_on_a_probe_ack()
    {
        DeclareDead(SuspicionSubject.Speaker);
        peer.OnProbeAck(Now, Now, Now);
        Assert.Equal(PeerLiveness.SpeakerDead, peer.State);

        Assert.True(peer.OnSpeakerMessage(Now));
        Assert.Equal(PeerLiveness.Alive, peer.State);
    }

    [Fact]
    public void Node_that_blocks_ICMP_is_declared_dead_when_its_speaker_dies()
    {
        MissProbes(Timing.MaxMissedProbes);
        peer.OnProofOfLife(Now + Timing.LivenessWindow);
        DeclareDead(SuspicionSubject.Speaker);
        Assert.Equal(PeerLiveness.Dead, peer.State);
    }

    [Fact]
    public void Peer_with_a_dead_speaker_keeps_its_state_until_a_node_suspicion_is_confirmed()
    {
        DeclareDead(SuspicionSubject.Speaker);
        Suspect(SuspicionSubject.Node);
        Assert.Equal(PeerLiveness.SpeakerDead, peer.State);

        peer.ConfirmSuspicion(Timing);
        Assert.Equal(PeerLiveness.Dead, peer.State);
        peer.Revive();
        Assert.Equal(PeerLiveness.Alive, peer.State);
    }

    [Fact]
    public void Speaker_is_suspected_at_most_once_per_second()
    {
        Suspect(SuspicionSubject.Speaker);
        peer.OnRefutedByWitness();
        Assert.False(peer.CanSuspect(SuspicionSubject.Speaker, Now + TimeSpan.FromMilliseconds(999)));
        Assert.True(peer.CanSuspect(SuspicionSubject.Speaker, Now + TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void Peer_that_left_becomes_alive_only_when_it_rejoins()
    {
        peer.OnLeaveConfirmed(Now);
        peer.OnSpeakerMessage(Now);
        Assert.Equal(PeerLiveness.Left, peer.State);
        Assert.False(peer.IsSpeakerReachable(Now));

        peer.OnRejoined();
        Assert.Equal(PeerLiveness.Alive, peer.State);
    }

    [Fact]
    public void Peer_that_left_and_died_returns_to_the_left_state_when_it_is_revived()
    {
        peer.OnLeaveConfirmed(Now);
        DeclareDead(SuspicionSubject.Node);
        Assert.Equal(PeerLiveness.Dead, peer.State);

        peer.Revive();
        Assert.Equal(PeerLiveness.Left, peer.State);
    }

    [Fact]
    public void Speaker_that_left_is_declared_dead_only_once()
    {
        peer.OnLeaveConfirmed(Now);
        DeclareDead(SuspicionSubject.Speaker);
        Assert.Equal(PeerLiveness.Left, peer.State);
        Assert.False(peer.CanSuspect(SuspicionSubject.Speaker, Now + TimeSpan.FromMinutes(1)));
    }

    private void MissProbes(int count)
    {
        for (var i = 0; i < count; i++)
            peer.OnProbeTimeout(Now);
    }

    private void Suspect(SuspicionSubject subject)
    {
        Assert.True(peer.CanSuspect(subject, Now));
        peer.BeginSuspicion(new Suspicion(Nonce: 1, subject, SuspicionOrigin.Local, Now));
    }

    private void DeclareDead(SuspicionSubject subject)
    {
        Suspect(subject);
        peer.ConfirmSuspicion(Timing);
    }
}
