using Clarion.Membership.Claims;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// Sends the speaker's periodic messages: a digest of the claim table, which also serves as a heartbeat, or a leave
/// message. It also challenges the speakers whose digests are missing.
/// </summary>
internal sealed class Heartbeats(
    NodeName self, Peers peers, ClaimExchange claims, InterfaceExchange interfaces, Challenger challenger)
{
    /// <summary>
    /// The number of dead, unwatched peers that are challenged per digest, in round-robin order. Each challenge makes
    /// the kernel send three ARP requests.
    /// </summary>
    private const int MaxDeadPeerChallenges = 1;

    private static readonly TimeSpan DigestInterval = TimeSpan.FromSeconds(1);

    /// <summary>The interval between leave messages while the speaker shuts down.</summary>
    private static readonly TimeSpan ShutdownInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A speaker is challenged after it has been silent for two digest intervals.</summary>
    private static readonly TimeSpan DigestOverdueAfter = TimeSpan.FromSeconds(2);

    private bool sendNextDigestToAll;
    private int deadPeerCursor;
    private Instant expectRecoveriesUntil = new(long.MinValue);
    private Instant? lastDigestReceivedAt;

    /// <summary>The time at which the next digest or leave message is due.</summary>
    public Instant NextDeadline { get; private set; }

    /// <inheritdoc cref="GossipMessage.Digest.IsReportStale"/>
    public bool IsReportStale { get; set; }

    public void OnDigestReceived(Instant now) => lastDigestReceivedAt = now;

    /// <summary>Returns whether digests arrive, which shows that unsolicited messages reach this speaker.</summary>
    public bool IsReceivingDigests(Instant now) => now - lastDigestReceivedAt < DigestOverdueAfter;

    /// <summary>Makes the next digest or leave message due immediately.</summary>
    public void ScheduleNow(Instant now) => NextDeadline = now;

    /// <summary>
    /// Schedules an immediate digest to all peers, including those that consider this node dead or departed. One
    /// digest is enough, because those peers also challenge this node periodically.
    /// </summary>
    public void ScheduleBroadcast(Instant now)
    {
        sendNextDigestToAll = true;
        NextDeadline = now;
    }

    /// <summary>
    /// Temporarily challenges all dead peers after any peer recovers, because a network partition may have healed.
    /// </summary>
    public void OnPeerRevived(Instant now)
    {
        if (peers.Ring.IsPartial && now >= expectRecoveriesUntil)
            NextDeadline = now;
        expectRecoveriesUntil = now + Peer.DigestTimeout;
    }

    public void SendLeave(bool isShuttingDown, Instant now, Outbox<Transmission> outbox)
    {
        NextDeadline = now + (isShuttingDown ? ShutdownInterval : DigestInterval);
        peers.Broadcast(new GossipMessage.Leaving(self, Nonce: 0), outbox);
    }

    public void SendDigests(ushort round, bool isStarved, Instant now, Outbox<Transmission> outbox)
    {
        NextDeadline = now + DigestInterval;
        var digest = interfaces.AddHash(claims.Digest, sendNextDigestToAll);
        if (IsReportStale || isStarved)
            digest = digest with { IsReportStale = IsReportStale, IsStarved = isStarved };
        if (sendNextDigestToAll)
            interfaces.OnBroadcast();
        else if (interfaces.GetNextUnwatchedPeer() is { } unwatchedPeer)
            outbox.Add(Transmission.CreateMessage(unwatchedPeer.Endpoint, digest with { IsBroadcast = true }));
        foreach (var peer in sendNextDigestToAll ? peers.All : peers.Active)
        {
            if (!peer.IsDead && (peer.IsWatched || sendNextDigestToAll))
                outbox.Add(Transmission.CreateMessage(peer.Endpoint, digest));
            if (NeedsChallenge(peer, now))
                challenger.Challenge(peer, round, now, outbox);
        }

        sendNextDigestToAll = false;
        ChallengeUnwatchedDeadPeers(round, now, outbox);

        // While the previous speaker on this node still holds the gossip port, this speaker receives only responses to
        // its own requests, so it must poll for claims.
        if (!IsReceivingDigests(now) && Array.Find(peers.Active, peer => peer.IsWatched && !peer.IsDead) is { } source)
            claims.Pull(source, now, outbox);
    }

    private static bool NeedsChallenge(Peer peer, Instant now)
    {
        // While only frames arrive, the challenges test UDP and make the peer keep sending frames.
        var hasRecentMessage =
            now - peer.LastSpeakerMessageAt < DigestOverdueAfter && !peer.Paths.IsDatagramOverdue(now);
        return peer.State switch
        {
            PeerLiveness.Dead => peer.IsWatched,
            PeerLiveness.SpeakerDead or PeerLiveness.Left => true,
            _ => peer.IsWatched && !hasRecentMessage,
        };
    }

    private void ChallengeUnwatchedDeadPeers(ushort round, Instant now, Outbox<Transmission> outbox)
    {
        var challengesLeft = now < expectRecoveriesUntil ? int.MaxValue : MaxDeadPeerChallenges;
        for (var i = 0; i < peers.Active.Length && challengesLeft > 0; i++)
        {
            deadPeerCursor = (deadPeerCursor + 1) % peers.Active.Length;
            var peer = peers.Active[deadPeerCursor];
            if (!peer.IsDead || peer.IsWatched)
                continue;
            challenger.Challenge(peer, round, now, outbox);
            challengesLeft--;
        }
    }
}
