using Clarion.Membership.Paths;
using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// Holds this node's view of another node: its <see cref="PeerLiveness"/> and the evidence for that state.
/// </summary>
/// <remarks>
/// <code>
/// From                        Method                                   To
/// Alive                       BeginSuspicion                           Suspect
/// Suspect                     ClearSuspicion, OnRefutedByWitness       Alive
/// Suspect (node)              OnProbeAck                               Alive
/// Suspect (speaker)           ConfirmSuspicion                         SpeakerDead (Dead if it blocks ICMP)
/// any with a node suspicion   ConfirmSuspicion                         Dead
/// SpeakerDead                 OnSpeakerMessage                         Alive
/// any except Dead             OnLeaveConfirmed                         Left
/// Left                        OnRejoined, then OnSpeakerMessage        Alive
/// Dead                        Revive                                   Alive (Left if the speaker had left)
/// </code>
/// A node and its speaker fail independently. A peer in the state SpeakerDead or Left can therefore be under
/// suspicion too, and it keeps its state until that suspicion is confirmed.
/// </remarks>
internal sealed class Peer(Member member)
{
    /// <summary>
    /// The time after which a silent speaker counts as unreachable. It tolerates three lost or delayed digests.
    /// </summary>
    public static readonly TimeSpan DigestTimeout = TimeSpan.FromMilliseconds(3_500);

    /// <summary>
    /// The number of missed probes that are forgiven when a witness first refutes a suspicion. With a lower value, the
    /// next suspicion would start within the same burst of packet loss.
    /// </summary>
    private const int ForgivenProbes = 2;

    /// <summary>The minimum time between two suspicions of the same speaker.</summary>
    private static readonly TimeSpan SpeakerSuspicionInterval = TimeSpan.FromSeconds(1);

    private SpeakerState speakerState = SpeakerState.Running;
    private ProbeState probeState = ProbeState.NotSent;
    private bool wasRefutedByWitness;
    private Instant nextSpeakerSuspicionAt = new(long.MinValue);

    /// <summary>The state of the speaker process. The state is retained while the node is dead.</summary>
    private enum SpeakerState
    {
        Running,
        Dead,
        Left,

        /// <summary>The speaker has left and has also been declared dead, so it is not suspected again.</summary>
        LeftAndDead,
    }

    /// <summary>The progress of the probe in the current round.</summary>
    private enum ProbeState
    {
        NotSent,
        AwaitingAck,
        Acked,
    }

    public NodeName Node => member.Node;

    public GossipEndpoint Endpoint => member.Endpoint;

    /// <summary>The peer's position on the <see cref="WatchRing"/>.</summary>
    public ulong RingPosition { get; } = WatchRing.GetPosition(member.Node);

    public PeerLiveness State { get; private set; } = PeerLiveness.Alive;

    /// <summary>The suspicion in progress, or null. A dead peer has none.</summary>
    public Suspicion? Suspicion { get; private set; }

    public bool IsDead => State == PeerLiveness.Dead;

    /// <summary>Whether the node or its speaker has been declared dead.</summary>
    public bool HasFailed => State is PeerLiveness.Dead or PeerLiveness.SpeakerDead;

    /// <summary>Whether the peer is dead because a kernel that used to ack probes has stopped doing so.</summary>
    public bool IsKernelDead { get; private set; }

    /// <summary>Whether the speaker has left. This remains true if the node is later declared dead.</summary>
    public bool HasLeft => speakerState is SpeakerState.Left or SpeakerState.LeftAndDead;

    /// <summary>Whether this node probes the peer in every round. See <see cref="WatchRing"/>.</summary>
    public bool IsWatched { get; private set; }

    /// <summary>Whether the peer is probed although it is not watched. See <see cref="RingSweep"/>.</summary>
    public bool IsSweepTarget => !IsWatched && !IsDead && MissedProbes > 0;

    /// <summary>
    /// Whether probe rounds can skip the peer, because only other nodes watch it and it has no pending work.
    /// </summary>
    public bool IsPassive =>
        State == PeerLiveness.Alive && !IsWatched && !WasProbed && MissedProbes == 0
        && ReportedStatus == MemberStatus.Unknown;

    /// <summary>Whether the peer was probed at the start of the current round.</summary>
    public bool WasProbed => probeState != ProbeState.NotSent;

    /// <summary>Whether the probe of the current round is still waiting for an ack.</summary>
    public bool IsAwaitingAck => probeState == ProbeState.AwaitingAck;

    /// <summary>The number of consecutive probes that timed out.</summary>
    public int MissedProbes { get; private set; }

    /// <summary>The time at which the first of the <see cref="MissedProbes"/> was sent.</summary>
    public Instant FirstMissedProbeAt { get; private set; }

    /// <summary>The time of the last probe ack from the peer's kernel, or null if there was none.</summary>
    public Instant? LastAckAt { get; private set; }

    /// <summary>The time of the last trusted sign of life from the speaker, or null if there was none.</summary>
    public Instant? LastSpeakerMessageAt { get; private set; }

    /// <summary>The last time that the speaker echoed a fresh nonce, which a replayed message cannot do.</summary>
    public Instant? LastProofOfLifeAt { get; private set; }

    /// <summary>The duration of the speaker's silence.</summary>
    public SpeakerSilence Silence { get; } = new();

    /// <summary>The status that was last published in <see cref="MembershipState.Members"/>.</summary>
    public MemberStatus ReportedStatus { get; private set; }

    /// <summary>Whether the speaker's last digest stated that it cannot write its SpeakerReport.</summary>
    public bool IsReportStale { get; set; }

    /// <summary>The paths on which the peer's messages arrive.</summary>
    public PeerPaths Paths { get; } = new();

    /// <summary>The replay protection for the peer's speaker.</summary>
    public PeerChallenge Challenge { get; } = new();

    /// <summary>The progress of exchanging claims with the peer.</summary>
    public PeerClaimSync ClaimSync { get; } = new();

    /// <summary>The probe statistics for metrics and diagnostics.</summary>
    public PingStatistics Pings { get; } = new();

    /// <summary>
    /// Returns whether the speaker is running and its messages are trusted. A speaker that was silent, was dead or had
    /// left must first pass a challenge, because any host on the link can replay that speaker's earlier messages.
    /// </summary>
    public bool IsSpeakerReachable(Instant now) => !IsDead && !HasLeft && now - LastSpeakerMessageAt < DigestTimeout;

    /// <summary>
    /// Returns whether the speaker kept responding while probes timed out. This means that a firewall drops ICMP, so
    /// the node's liveness depends on its speaker alone.
    /// </summary>
    public bool BlocksIcmp(MembershipTiming timing) =>
        MissedProbes >= timing.MaxMissedProbes && LastProofOfLifeAt - FirstMissedProbeAt >= timing.LivenessWindow;

    public bool HasRecentAck(MembershipTiming timing, Instant now) => now - LastAckAt < timing.LivenessWindow;

    public void StartWatching() => IsWatched = true;

    public void StopWatching() => IsWatched = false;

    /// <summary>Starts a probe round for this peer.</summary>
    /// <returns>True if the caller must send a probe.</returns>
    public bool BeginProbeRound()
    {
        if (!IsWatched && !IsSweepTarget)
        {
            probeState = ProbeState.NotSent;
            return false;
        }

        probeState = ProbeState.AwaitingAck;
        Pings.RecordSent();
        return true;
    }

    /// <summary>
    /// Records a probe ack, which refutes a suspicion of the node but not a suspicion of its speaker. A dead peer
    /// remains dead until <see cref="Revive"/> is called.
    /// </summary>
    /// <param name="sentAt">The start of the round whose sequence number the ack carries.</param>
    /// <param name="receivedAt">The time at which the ack arrived at the socket.</param>
    /// <param name="now">The current time.</param>
    public void OnProbeAck(Instant sentAt, Instant receivedAt, Instant now)
    {
        if (probeState == ProbeState.AwaitingAck)
            probeState = ProbeState.Acked;
        LastAckAt = receivedAt;
        ResetMissedProbes();

        // Suspect and dead peers also get probes between rounds. The send time of those probes is not tracked, so their
        // acks yield no latency sample.
        if (!IsDead && Suspicion is null)
            Pings.RecordAck(receivedAt - sentAt, now);

        if (Suspicion?.Subject == SuspicionSubject.Node)
            ClearSuspicion();
    }

    /// <summary>Records that the probe sent at <paramref name="sentAt"/> was not acked within its round.</summary>
    public void OnProbeTimeout(Instant sentAt)
    {
        if (MissedProbes == 0)
            FirstMissedProbeAt = sentAt;
        MissedProbes++;
        Pings.RecordTimeout();
    }

    /// <summary>Assigns missed probes to a peer that was not probed but may have failed with its neighbors.</summary>
    public void AssumeMissedProbes(int count, Instant since)
    {
        MissedProbes = count;
        FirstMissedProbeAt = since;
    }

    public void ResetMissedProbes()
    {
        MissedProbes = 0;
        wasRefutedByWitness = false;
    }

    /// <summary>Returns whether <see cref="BeginSuspicion"/> is allowed now for the given subject.</summary>
    public bool CanSuspect(SuspicionSubject subject, Instant now)
    {
        if (IsDead || Suspicion is not null)
            return false;
        if (subject != SuspicionSubject.Speaker)
            return true;

        var isSpeakerDead = speakerState is SpeakerState.Dead or SpeakerState.LeftAndDead;
        return !isSpeakerDead && now >= nextSpeakerSuspicionAt;
    }

    /// <summary>Starts a suspicion. The caller must check <see cref="CanSuspect"/> first.</summary>
    public void BeginSuspicion(Suspicion suspicion)
    {
        if (suspicion.Subject == SuspicionSubject.Speaker)
            nextSpeakerSuspicionAt = suspicion.StartedAt + SpeakerSuspicionInterval;
        Suspicion = suspicion;
        UpdateState();
    }

    public void OnSuspectQuerySent(Instant nextStepAt)
    {
        if (Suspicion is { } suspicion)
            Suspicion = suspicion with { QueriesSent = suspicion.QueriesSent + 1, NextStepAt = nextStepAt };
    }

    /// <summary>Ends the suspicion without declaring a failure.</summary>
    public void ClearSuspicion()
    {
        Suspicion = null;
        UpdateState();
    }

    /// <summary>Ends the suspicion because another node, the witness, can still reach the peer.</summary>
    public void OnRefutedByWitness()
    {
        var wasNodeSuspected = Suspicion?.Subject == SuspicionSubject.Node;
        ClearSuspicion();
        if (!wasNodeSuspected)
            return;

        // If probes were lost just before a real failure, the suspicion starts too early and witnesses still have a
        // recent ack. The first refutation therefore forgives only some missed probes, so that the next suspicion
        // starts soon.
        if (wasRefutedByWitness || MissedProbes <= ForgivenProbes)
        {
            ResetMissedProbes();
        }
        else
        {
            MissedProbes -= ForgivenProbes;
            wasRefutedByWitness = true;
        }
    }

    /// <summary>Declares the node or its speaker dead because the suspicion timed out without a refutation.</summary>
    public void ConfirmSuspicion(MembershipTiming timing)
    {
        if (Suspicion is not { } suspicion)
            return;
        Suspicion = null;

        // If the node blocks ICMP, its speaker was the only sign of life, so the whole node counts as dead.
        if (suspicion.Subject == SuspicionSubject.Speaker && !BlocksIcmp(timing))
        {
            speakerState = HasLeft ? SpeakerState.LeftAndDead : SpeakerState.Dead;
            UpdateState();
            return;
        }

        State = PeerLiveness.Dead;
        IsKernelDead = Paths.Icmp == IcmpReachability.Reachable && !BlocksIcmp(timing);
        ClearSpeakerDeath();
        Pings.RecordDeath(GetLastContact() ?? suspicion.StartedAt - timing.LivenessWindow);
    }

    /// <summary>Takes the peer out of the dead state because its kernel or its speaker responded.</summary>
    public void Revive()
    {
        State = GetStateOfLiveNode();
        IsKernelDead = false;
        Silence.OnNodeRevived();
        ResetMissedProbes();
    }

    /// <summary>Records a trusted message from the speaker. This does not cancel a confirmed leave.</summary>
    /// <returns>True if the speaker had been declared dead.</returns>
    public bool OnSpeakerMessage(Instant now)
    {
        var previousState = speakerState;
        Silence.HasGossiped = true;
        Silence.OnHeartbeat(now);
        LastSpeakerMessageAt = now;
        ClearSpeakerDeath();
        UpdateState();
        return speakerState != previousState;
    }

    /// <summary>Records that the speaker echoed a fresh nonce.</summary>
    public void OnProofOfLife(Instant now)
    {
        LastProofOfLifeAt = now;
        Silence.OnProofOfLife();
    }

    /// <summary>Records that the speaker responded to a fresh nonce with a leave message.</summary>
    public void OnLeaveConfirmed(Instant now)
    {
        speakerState = speakerState switch
        {
            SpeakerState.Running => SpeakerState.Left,
            SpeakerState.Dead => SpeakerState.LeftAndDead,
            _ => speakerState,
        };
        LastSpeakerMessageAt = now;
        Silence.OnHeartbeat(now);
        UpdateState();
    }

    /// <summary>Cancels a confirmed leave because the speaker responded to a fresh nonce with a refutation.</summary>
    public void OnRejoined()
    {
        speakerState = speakerState switch
        {
            SpeakerState.Left => SpeakerState.Running,
            SpeakerState.LeftAndDead => SpeakerState.Dead,
            _ => speakerState,
        };
        UpdateState();
    }

    /// <summary>Records the status that is published for this peer.</summary>
    /// <returns>True if it differs from the previous status.</returns>
    public bool UpdateReportedStatus(MemberStatus status)
    {
        var hasChanged = status != ReportedStatus;
        ReportedStatus = status;
        return hasChanged;
    }

    private void ClearSpeakerDeath() => speakerState = HasLeft ? SpeakerState.Left : SpeakerState.Running;

    private void UpdateState()
    {
        if (!IsDead)
            State = GetStateOfLiveNode();
    }

    private PeerLiveness GetStateOfLiveNode() => speakerState switch
    {
        SpeakerState.Left or SpeakerState.LeftAndDead => PeerLiveness.Left,
        SpeakerState.Dead => PeerLiveness.SpeakerDead,
        _ => Suspicion is null ? PeerLiveness.Alive : PeerLiveness.Suspect,
    };

    /// <summary>Returns the time of the last ack or speaker message, or null if it is not tracked.</summary>
    private Instant? GetLastContact()
    {
        if (!IsWatched)
            return null;
        if (LastAckAt is null || LastSpeakerMessageAt > LastAckAt)
            return LastSpeakerMessageAt;
        return LastAckAt;
    }
}
