using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// Detects dead nodes and dead speakers. A probe is an ICMP echo request, which the peer's kernel acks. Probing the
/// kernel avoids false positives: a speaker can fall silent for many reasons while its node keeps forwarding traffic.
/// </summary>
/// <remarks>
/// <code>
///          missed probes               suspicion timeout
///   Alive ---------------> Suspect ---------------------> Dead or SpeakerDead
///     ^                       |                                   |
///     +-- ack or refutation --+                                   |
///     +------------------------ the peer responds again ----------+
/// </code>
/// Steps:
/// <list type="number">
/// <item><see cref="BeginProbeRound"/> probes every watched peer. The probe timeout is one round.</item>
/// <item>After <see cref="MembershipTiming.MaxMissedProbes"/> consecutive timeouts, the node becomes suspect. A speaker
/// becomes suspect when its <see cref="SpeakerSilence"/> times out.</item>
/// <item>The detector sends a suspect query to the suspect and its watchers, four times within
/// <see cref="MembershipTiming.SuspicionTimeout"/>. Poor <see cref="LocalHealth"/> extends that time.</item>
/// <item>The suspect, or any watcher that can still reach it, refutes the suspicion
/// (<see cref="OnRefutation"/>).</item>
/// <item>Without a refutation, <see cref="AdvanceSuspicions"/> declares the node or the speaker dead.</item>
/// <item>In a large cluster, the detector then sends a dead report to the other nodes, which verify it
/// (<see cref="OnDeadReport"/>).</item>
/// </list>
/// Invariants:
/// <list type="bullet">
/// <item>A node that gets no response from any peer or gateway may be the isolated one. It waits until the speakers
/// time out, and its verdicts are provisional (<see cref="AreFailuresProvisional"/>).</item>
/// <item>A dead report never changes a peer to dead directly. It only starts a suspicion.</item>
/// <item>The caller delivers all pending input before it runs a round, and a late round counts as a single round. A
/// stall of this node therefore does not make peers look dead.</item>
/// <item>Rounds and acks do not allocate while all peers respond.</item>
/// </list>
/// </remarks>
internal sealed class FailureDetector(
    NodeName self, Peers peers, MembershipTiming timing, NonceSource nonces, Challenger challenger)
{
    /// <summary>The query is repeated so that a lost query or refutation does not get a node declared dead.</summary>
    private const int QueriesPerSuspicion = 4;

    private readonly RingSweep sweep = new(self, peers, timing, challenger);
    private readonly GatewayProbeSchedule gateway = new(timing);

    /// <summary>Whether any peer or gateway responded in the current round.</summary>
    private bool hasResponseInRound;
    private bool hasWatchedAckInRound;
    private int roundsWithoutWatchedAck;
    private bool hasMembershipChanged;
    private Instant roundStartedAt;
    private TimeSpan roundInterval;
    private TimeSpan timeWithoutResponse;

    /// <summary>How much longer this node must be connected before its verdicts are final.</summary>
    private TimeSpan provisionalTimeLeft;

    /// <summary>The number of the current round, which probes carry as their ICMP sequence number.</summary>
    public ushort Round { get; private set; }

    /// <summary>The time at which <see cref="BeginProbeRound"/> is due.</summary>
    public Instant NextRoundAt { get; private set; }

    /// <summary>Whether any peer has ever acked a probe.</summary>
    public bool HasEverReceivedAck { get; private set; }

    /// <summary>Whether a gateway has ever replied.</summary>
    public bool HasEverReachedGateway { get; private set; }

    /// <summary>Whether the current round began with a gateway probe.</summary>
    public bool HasProbedGateway { get; private set; }

    /// <summary>Whether no peer or gateway has responded for so long that this node may count as dead.</summary>
    public bool IsIsolated => timeWithoutResponse >= timing.LivenessWindow + Health.GracePeriod;

    /// <summary>
    /// Whether a failure was declared during an isolation, and the peers have not had time to refute it since.
    /// </summary>
    public bool AreFailuresProvisional => provisionalTimeLeft > TimeSpan.Zero;

    /// <summary>Whether messages can also be sent in frames, which bypass IP firewalls.</summary>
    public bool HasServedNetwork { get; set; }

    public LocalHealth Health { get; } = new();

    /// <summary>The time of the next probe round or the next step of a suspicion, whichever is earlier.</summary>
    public Instant NextDeadline
    {
        get
        {
            var next = NextRoundAt;
            foreach (var peer in peers.Active)
            {
                if (peer.Suspicion is { } suspicion && suspicion.NextStepAt < next)
                    next = suspicion.NextStepAt;
            }

            return next;
        }
    }

    /// <summary>
    /// Whether all watched peers fell silent only recently, which suggests a burst of packet loss. No refutation could
    /// arrive during the burst, so a peer that had already missed some probes would wrongly be declared dead.
    /// </summary>
    private bool MayBeLossBurst =>
        roundsWithoutWatchedAck > timing.MaxMissedProbes / 2 && roundsWithoutWatchedAck < timing.MaxMissedProbes;

    /// <summary>
    /// Returns whether the last round started so long ago that peers may have declared this node dead.
    /// </summary>
    public bool HasStalled(Instant now) => Round > 0 && now - roundStartedAt > timing.LivenessWindow;

    /// <summary>Returns whether this node has recent evidence that refutes a suspicion of the given node.</summary>
    public bool IsNodeReachable(NodeName node, Instant now)
    {
        if (peers.Find(node) is not { } peer)
            return false;
        return peer.HasRecentAck(timing, now) || (peer.BlocksIcmp(timing) && peer.IsSpeakerReachable(now));
    }

    /// <summary>Records that the member list changed, or that a node or speaker died or recovered.</summary>
    public void MarkMembershipChanged() => hasMembershipChanged = true;

    /// <summary>Returns whether the membership changed since the last call.</summary>
    public bool ConsumeMembershipChange()
    {
        var hasChanged = hasMembershipChanged;
        hasMembershipChanged = false;
        return hasChanged;
    }

    /// <summary>Records a reply from a gateway, which shows that this node is not isolated.</summary>
    public void OnGatewayReply()
    {
        HasEverReachedGateway = true;
        gateway.OnReply();
        OnResponse();
    }

    /// <summary>Records a probe ack.</summary>
    /// <returns>The peer that sent the ack, or null if the sender is unknown or the ack is too old.</returns>
    public Peer? OnProbeAck(EchoReply reply, Instant now)
    {
        var ageInRounds = (ushort)(Round - reply.Sequence);
        if (peers.Find(reply.From) is not { } peer || ageInRounds > timing.MaxMissedProbes)
            return null;

        HasEverReceivedAck = true;
        OnResponse();
        hasWatchedAckInRound |= peer.IsWatched;

        // The age comes from the wall clock, which may have been stepped since the ack arrived.
        var sentAt = roundStartedAt - (timing.PingInterval * ageInRounds);
        var receivedAt = new Instant(Math.Clamp((now - reply.Age).Nanoseconds, sentAt.Nanoseconds, now.Nanoseconds));
        peer.OnProbeAck(sentAt, receivedAt, now);
        return peer;
    }

    /// <summary>Ends the suspicion with the given nonce, if there is one.</summary>
    /// <param name="nonce">The nonce that the response echoes.</param>
    /// <param name="sender">The peer that responded, or null if it is not a known member.</param>
    /// <returns>True if the suspect itself responded.</returns>
    public bool OnRefutation(ulong nonce, Peer? sender)
    {
        foreach (var peer in peers.Active)
        {
            if (peer.Suspicion?.Nonce != nonce)
                continue;
            if (peer == sender)
            {
                peer.ClearSuspicion();
                return true;
            }

            peer.OnRefutedByWitness();
        }

        return false;
    }

    /// <summary>Verifies another node's dead report by querying the reported node directly.</summary>
    public void OnDeadReport(GossipMessage.DeadReport report, Instant now, Outbox<Transmission> outbox)
    {
        if (peers.Find(report.Node) is not { } peer)
            return;

        // Only the failure of a speaker that has gossiped is reported.
        peer.Silence.HasGossiped |= report.Subject == SuspicionSubject.Speaker;

        // The report also matters for a watched peer: this node may have started to watch it only a moment ago, in
        // place of a neighbor that died at the same time.
        var isUnresponsive = !peer.HasRecentAck(timing, now) && !peer.BlocksIcmp(timing);
        if (!peer.IsWatched || (report.Subject == SuspicionSubject.Node && isUnresponsive))
            Suspect(peer, report.Subject, SuspicionOrigin.DeadReport, now, outbox);
    }

    /// <summary>Evaluates the probes of the current round, then starts the next round.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="isIsolated">Whether this node is isolated. An isolated node probes more often.</param>
    /// <param name="outbox">Receives the packets to send.</param>
    public void BeginProbeRound(Instant now, bool isIsolated, Outbox<Transmission> outbox)
    {
        EvaluateProbes(now, outbox);
        if (hasResponseInRound && HasEverReceivedAck)
            sweep.Advance(Round, now, outbox);
        peers.PruneActive();

        Round++;
        SendProbes(isIsolated, outbox);
        ProbeGateway(now, outbox);
        hasResponseInRound = false;
        hasWatchedAckInRound = false;
        roundStartedAt = now;

        // Keep a fixed rate, but skip any rounds that were missed.
        roundInterval = isIsolated ? timing.RetryInterval : timing.PingInterval;
        NextRoundAt += roundInterval;
        if (NextRoundAt <= now)
            NextRoundAt = now + roundInterval;
    }

    /// <summary>Repeats the suspect queries that are due, and confirms the suspicions that have timed out.</summary>
    public void AdvanceSuspicions(Instant now, Outbox<Transmission> outbox)
    {
        foreach (var peer in peers.Active)
        {
            if (peer.Suspicion is not { } suspicion || now < suspicion.NextStepAt)
                continue;
            if (suspicion.QueriesSent < QueriesPerSuspicion)
            {
                SendSuspectQuery(peer, suspicion, now, outbox);
                continue;
            }

            peer.ConfirmSuspicion(timing);
            MarkMembershipChanged();
            if (IsIsolated)
                provisionalTimeLeft = Peer.DigestTimeout;

            var isConclusive = peer.IsDead || peer.Silence.HasGossiped;
            if (suspicion.Origin == SuspicionOrigin.Local && peers.Ring.IsPartial && isConclusive)
                SendDeadReport(peer, outbox);
        }
    }

    private void SendProbes(bool isIsolated, Outbox<Transmission> outbox)
    {
        foreach (var peer in peers.Active)
        {
            if (peer.IsSweepTarget && (isIsolated || peer.BlocksIcmp(timing)))
                peer.ResetMissedProbes();
            if (peer.BeginProbeRound())
                outbox.Add(Transmission.CreatePing(peer.Endpoint, Round));
        }
    }

    private void ProbeGateway(Instant now, Outbox<Transmission> outbox)
    {
        var isNeeded = !hasWatchedAckInRound && peers.All.Length > 0;
        foreach (var peer in peers.Active)
        {
            if (peer.BlocksIcmp(timing) && !peer.Paths.IsDatagramOverdue(now))
                isNeeded = false;
        }

        if (!isNeeded)
            gateway.Reset();
        HasProbedGateway = isNeeded && gateway.OnSilentRound(now);
        if (HasProbedGateway)
            outbox.Add(Transmission.CreateGatewayProbe());
    }

    private void EvaluateProbes(Instant now, Outbox<Transmission> outbox)
    {
        roundsWithoutWatchedAck = hasWatchedAckInRound
            ? 0
            : Math.Min(roundsWithoutWatchedAck + 1, timing.MaxMissedProbes);
        if (gateway.IsReachable || peers.All.Length == 0 || IsAnyIcmpBlockedPeerReachable(now))
            OnResponse();
        if (!hasResponseInRound)
            timeWithoutResponse += roundInterval;
        else if (AreFailuresProvisional)
            provisionalTimeLeft -= roundInterval;

        var delay = roundInterval == TimeSpan.Zero ? TimeSpan.Zero : now - NextRoundAt;
        var silence = Health.OnRoundEnded(roundInterval, delay, now);
        foreach (var peer in peers.Active)
        {
            if (!peer.WasProbed || peer.IsDead)
                continue;
            if (peer.IsAwaitingAck)
                peer.OnProbeTimeout(roundStartedAt);

            if (peer.IsWatched)
                peer.Silence.Advance(roundInterval, silence);
            if (GetSuspectedSubject(peer, now) is { } subject)
                Suspect(peer, subject, SuspicionOrigin.Local, now, outbox);
        }
    }

    /// <summary>
    /// Returns whether the speaker of a peer that blocks ICMP is reachable. If a firewall drops all ICMP, this is the
    /// only evidence that this node is not isolated.
    /// </summary>
    private bool IsAnyIcmpBlockedPeerReachable(Instant now)
    {
        foreach (var peer in peers.Active)
        {
            if (peer.IsSpeakerReachable(now) && peer.BlocksIcmp(timing))
                return true;
        }

        return false;
    }

    /// <summary>
    /// Returns whether to suspect the peer's node or only its speaker, or null if neither has timed out.
    /// </summary>
    private SuspicionSubject? GetSuspectedSubject(Peer peer, Instant now)
    {
        // An isolated node of a large cluster does not know the state of most nodes, so it cannot replace them.
        if (!hasResponseInRound && (peers.Ring.IsPartial || !IsIsolated))
            return null;

        var silence = peer.Silence;
        if (peer.BlocksIcmp(timing))
            return silence.SinceProofOfLife >= silence.GetTimeout(timing) ? SuspicionSubject.Speaker : null;

        if (hasResponseInRound && peer.MissedProbes >= timing.MaxMissedProbes)
            return MayBeLossBurst ? null : SuspicionSubject.Node;

        if (!peer.IsWatched || silence.SinceHeartbeat < silence.GetTimeout(timing))
            return null;

        var isFirewallRuledOut = (silence.HasGossiped && HasServedNetwork) || peers.IsAnySpeakerReachable(now);
        return isFirewallRuledOut ? SuspicionSubject.Speaker : null;
    }

    private void Suspect(
        Peer peer, SuspicionSubject subject, SuspicionOrigin origin, Instant now, Outbox<Transmission> outbox)
    {
        if (!peer.CanSuspect(subject, now))
            return;

        var suspicion = new Suspicion(nonces.Next(), subject, origin, now) { NextStepAt = now };
        peer.BeginSuspicion(suspicion);
        peers.Activate(peer);
        SendSuspectQuery(peer, suspicion, now, outbox);
    }

    private void SendSuspectQuery(Peer suspect, Suspicion suspicion, Instant now, Outbox<Transmission> outbox)
    {
        // Keep a fixed rate, but leave time for a response after a stall.
        var step = (timing.SuspicionTimeout + Health.GracePeriod) / QueriesPerSuspicion;
        var nextStepAt = suspicion.NextStepAt + step;
        suspect.OnSuspectQuerySent(nextStepAt > now ? nextStepAt : now + step);

        // The suspect is queried too, because it may still be reachable although its acks were lost.
        var query = new GossipMessage.SuspectQuery(self, suspicion.Nonce, suspect.Node, suspicion.Subject);
        outbox.Add(Transmission.CreatePing(suspect.Endpoint, Round));
        outbox.Add(Transmission.CreateMessage(suspect.Endpoint, query));
        foreach (var watcher in GetWitnesses(suspect, suspicion))
        {
            if (watcher != suspect && !watcher.IsDead && !watcher.IsSweepTarget)
                outbox.Add(Transmission.CreateMessage(watcher.Endpoint, query));
        }
    }

    private IEnumerable<Peer> GetWitnesses(Peer suspect, Suspicion suspicion)
    {
        if (suspicion is { Origin: SuspicionOrigin.DeadReport, Subject: SuspicionSubject.Node })
            return [];

        var watchers = peers.Ring.GetNeighbors(suspect.Node);
        if (suspicion.Origin == SuspicionOrigin.Local)
            return watchers;

        // A briefly paused speaker cannot refute a replayed report, but its watchers can. Every node verifies the
        // report, so each query goes to only one of them.
        var index = (suspicion.Nonce + (ulong)suspicion.QueriesSent) % (ulong)watchers.Count;
        return [watchers.ElementAt((int)index)];
    }

    /// <summary>Reports a failure to the rest of a large cluster, where most nodes do not watch the peer.</summary>
    private void SendDeadReport(Peer failedPeer, Outbox<Transmission> outbox)
    {
        var subject = failedPeer.IsDead ? SuspicionSubject.Node : SuspicionSubject.Speaker;
        var report = new GossipMessage.DeadReport(self, failedPeer.Node, subject);

        // Send the report twice if the ring sweep found the failure, because this node may be the only reporter.
        var copies = failedPeer.IsWatched ? 1 : 2;
        for (var copy = 0; copy < copies; copy++)
        {
            foreach (var peer in peers.All)
            {
                if (!peer.IsDead && !peer.IsSweepTarget)
                    outbox.Add(Transmission.CreateMessage(peer.Endpoint, report));
            }
        }
    }

    private void OnResponse()
    {
        hasResponseInRound = true;
        timeWithoutResponse = TimeSpan.Zero;
    }
}
