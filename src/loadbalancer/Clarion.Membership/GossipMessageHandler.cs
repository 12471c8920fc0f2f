using Clarion.Membership.Claims;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// Handles the messages of other speakers. It decides which messages prove that their sender is alive, because any
/// host on the link can replay an earlier message.
/// </summary>
internal sealed class GossipMessageHandler(
    NodeName self, Peers peers, MembershipTiming timing, LocalMember local, Subprotocols subprotocols)
{
    private readonly Challenger challenger = subprotocols.Challenger;
    private readonly FailureDetector detector = subprotocols.Detector;
    private readonly ClaimExchange claims = subprotocols.Claims;
    private readonly InterfaceExchange interfaces = subprotocols.Interfaces;
    private readonly Heartbeats heartbeats = subprotocols.Heartbeats;

    /// <summary>Handles a probe ack, which shows that the peer's kernel is alive and the network works.</summary>
    public void OnProbeAck(Peer peer, Instant now, Outbox<Transmission> outbox)
    {
        if (peer.IsDead)
            Revive(peer, now, outbox);
        else if (peer.HasFailed && detector.AreFailuresProvisional)
            challenger.Challenge(peer, detector.Round, now, outbox);
        local.OnNetworkReachable(now, outbox);
    }

    /// <summary>Handles a message that arrived in a datagram or in a frame.</summary>
    public void OnMessageReceived(GossipMessage message, GossipEndpoint from, Instant now, Outbox<Transmission> outbox)
    {
        // A message from a dead peer may be a replay. Only a response to the challenge revives the peer.
        var sender = peers.Find(message.Sender);
        if (sender is { IsDead: true })
            challenger.Challenge(sender, detector.Round, now, outbox);
        if (sender is not null)
            interfaces.OnMessage(sender, message, from, now, outbox);

        switch (message)
        {
            case GossipMessage.SuspectQuery query:
                OnSuspectQuery(query, from, now, outbox);
                break;
            case GossipMessage.Refutation { Nonce: var nonce }:
                OnRefutation(sender, nonce, now, outbox);
                break;
            case GossipMessage.DeadReport report:
                detector.OnDeadReport(report, now, outbox);
                break;
            case GossipMessage.Leaving { Nonce: var nonce } when sender is not null:
                OnLeaving(sender, nonce, now, outbox);
                break;
            case GossipMessage.Digest digest when sender is not null:
                sender.IsReportStale = digest.IsReportStale;
                sender.Silence.IsStarved = digest.IsStarved;
                sender.Silence.OnHeartbeat(now);
                OnDigest(sender, digest.Value, now, outbox);
                break;
            case GossipMessage.Pull pull:
                claims.RespondToPull(sender, pull, from, local.CanShareClaims, now, outbox);
                break;
            case GossipMessage.ClaimUpdate update:
                claims.OnClaimsReceived(update, now, outbox);
                if (sender is not null && update.Nonce != 0)
                    OnPullResponse(sender, update, now, outbox);
                local.UpdateState(now);
                break;
        }
    }

    /// <summary>
    /// Revives a dead peer and fetches its claims. The peer may not know that it was declared dead, or both sides of a
    /// network partition may have taken over each other's addresses (split brain).
    /// </summary>
    private void Revive(Peer peer, Instant now, Outbox<Transmission> outbox)
    {
        peer.Revive();
        peer.Pings.RecordRecovery(now);
        detector.MarkMembershipChanged();
        peer.ClaimSync.ReconnectedAt = now;
        if (local.Sync is null)
            peer.ClaimSync.Reset();
        claims.Pull(peer, now, outbox);
        heartbeats.OnPeerRevived(now);
    }

    /// <summary>Refutes a suspicion if this node has evidence against it. Otherwise, no response is sent.</summary>
    private void OnSuspectQuery(
        GossipMessage.SuspectQuery query, GossipEndpoint from, Instant now, Outbox<Transmission> outbox)
    {
        if (query.Node == self && (local.IsLeaving || local.HasLostLink(now)))
            outbox.Add(Transmission.CreateMessage(from, new GossipMessage.Leaving(self, query.Nonce)));
        else if (CanRefute(query, now))
            outbox.Add(Transmission.CreateMessage(from, new GossipMessage.Refutation(self, query.Nonce)));
    }

    private bool CanRefute(GossipMessage.SuspectQuery query, Instant now)
    {
        // During a sync or a stall, this speaker confirms only that its own node is alive.
        var isAboutNode = query.Subject == SuspicionSubject.Node;
        if (query.Node == self)
            return isAboutNode || (local.Sync is null && !detector.Health.IsLoopHung);
        if (local.Sync is not null)
            return false;
        if (isAboutNode)
            return detector.IsNodeReachable(query.Node, now);
        return peers.Find(query.Node) is { } peer && peer.IsSpeakerReachable(now);
    }

    private void OnRefutation(Peer? sender, ulong nonce, Instant now, Outbox<Transmission> outbox)
    {
        var isProofOfLife = AcceptNonce(sender, nonce);
        if (sender is null || !isProofOfLife)
            return;
        sender.OnRejoined();
        sender.OnProofOfLife(now);
        OnSpeakerAlive(sender, now, outbox);
    }

    /// <summary>Accepts a leave message only with a fresh nonce, because a replay would move addresses.</summary>
    private void OnLeaving(Peer sender, ulong nonce, Instant now, Outbox<Transmission> outbox)
    {
        if (AcceptNonce(sender, nonce))
            sender.OnLeaveConfirmed(now);
        else if (!sender.HasLeft)
            challenger.Challenge(sender, detector.Round, now, outbox);
        peers.Activate(sender);
        local.UpdateState(now);
    }

    /// <summary>Ends the suspicion or the challenge that a response refers to.</summary>
    /// <returns>
    /// True if the query was about the sender itself, which proves that the response is not a replay.
    /// </returns>
    private bool AcceptNonce(Peer? sender, ulong nonce)
    {
        var isFromSuspect = detector.OnRefutation(nonce, sender);
        var hasPassedChallenge = sender is not null && sender.Challenge.TryAccept(nonce);
        return isFromSuspect || hasPassedChallenge;
    }

    private void OnDigest(Peer sender, ulong digest, Instant now, Outbox<Transmission> outbox)
    {
        heartbeats.OnDigestReceived(now);

        // Without this check, 1,000 speakers that start together would send each other a million challenges.
        if (sender.IsPassive && local.HasEverReachedSpeaker)
            return;

        // If the sender misses probes, either a firewall drops ICMP or the sender is dead and the digest is a replay.
        var isTrusted = sender.IsSpeakerReachable(now);
        if (!isTrusted || sender.MissedProbes > 0)
            challenger.Challenge(sender, detector.Round, now, outbox);
        if (!isTrusted)
            return;

        OnSpeakerAlive(sender, now, outbox);
        claims.OnDigest(sender, digest, now, outbox);
    }

    /// <summary>
    /// Handles one part of a pull response. During a sync, only responses with the sync's nonce count, and they also
    /// prove that the sender is alive.
    /// </summary>
    private void OnPullResponse(
        Peer sender, GossipMessage.ClaimUpdate response, Instant now, Outbox<Transmission> outbox)
    {
        if (local.Sync is not null && response.Nonce != local.Sync.Nonce)
            return;
        var hasAllParts = sender.ClaimSync.RecordPart(response.Part, response.PartCount);
        if (sender.ClaimSync.IsComplete)
            claims.OnPullCompleted();
        if (local.Sync is null)
            return;

        if (hasAllParts && !response.Claims.IsEmpty)
            local.Sync.OnClaimsReceived();
        sender.OnProofOfLife(now);
        OnSpeakerAlive(sender, now, outbox);
    }

    /// <summary>Handles a message from a speaker that has just echoed a fresh nonce or is still trusted.</summary>
    private void OnSpeakerAlive(Peer peer, Instant now, Outbox<Transmission> outbox)
    {
        local.OnSpeakerReached(now);

        var wasReachable = peer.IsSpeakerReachable(now);
        var wasSpeakerDead = peer.OnSpeakerMessage(now);
        if (wasSpeakerDead)
            detector.MarkMembershipChanged();
        if (peer.IsDead)
            Revive(peer, now, outbox);
        else if (!wasReachable && peer.IsWatched && local.Sync is null)
            claims.Pull(peer, now, outbox);

        if (peer.BlocksIcmp(timing))
            local.OnNetworkReachable(now, outbox);
        local.Sync?.OnResponse(now);
    }
}
