using Clarion.Membership.Claims;

namespace Clarion.Membership;

/// <summary>
/// Fetches the peers' claims after this node has started or has been isolated. The node announces no address until the
/// sync ends, because a peer may have taken its addresses over.
/// </summary>
internal sealed class InitialSync(
    ClaimExchange claims, Peers peers, MembershipTiming timing, NonceSource nonces, Instant startedAt)
{
    /// <summary>
    /// The number of additional peers that are queried per second in a large cluster. At this rate, claims spread from
    /// one node to all nodes of a 1,000-node cluster in half a second.
    /// </summary>
    private const int PullsPerSecond = 80;

    private static readonly TimeSpan PullRetryInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// After this time, one peer's response is enough, because each peer's table holds the claims of all nodes.
    /// </summary>
    private static readonly TimeSpan PartialSyncTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>After this time, the sync ends on the assumption that no other speaker is running.</summary>
    private static readonly TimeSpan SyncTimeout = TimeSpan.FromMilliseconds(1_500);

    private Instant? firstResponseAt;
    private bool hasReceivedClaims;

    /// <summary>The nonce of all pull requests of this sync.</summary>
    public ulong Nonce { get; } = nonces.Next();

    /// <summary>
    /// Whether peers beyond the ring neighbors must be queried. In a large cluster, all neighbors may have just
    /// started too and have no claims.
    /// </summary>
    public bool MustQueryMorePeers => peers.Ring.IsPartial && !hasReceivedClaims;

    /// <summary>Requests claims from the watched peers and, if necessary, from others. Runs once per round.</summary>
    public void RequestClaims(Instant now, Outbox<Transmission> outbox)
    {
        foreach (var peer in peers.Active)
        {
            if (!peer.IsWatched || peer.ClaimSync.IsComplete || now < peer.ClaimSync.NextPullAt)
                continue;
            peer.ClaimSync.NextPullAt = now + PullRetryInterval;
            claims.SendPull(peer, Nonce, outbox);
        }

        if (!MustQueryMorePeers || firstResponseAt is null)
            return;

        // Nonces count up from a random seed, so each node walks the member list from a different position.
        for (var i = 0; i < PullsPerSecond * timing.PingInterval.TotalSeconds; i++)
            claims.SendPull(peers.All[nonces.Next() % (ulong)peers.All.Length], Nonce, outbox);
    }

    /// <summary>
    /// Records a response from any peer or default gateway. The first response restarts the timeouts.
    /// </summary>
    public void OnResponse(Instant now) => firstResponseAt ??= now;

    /// <summary>Records that a complete response with at least one claim has arrived.</summary>
    public void OnClaimsReceived() => hasReceivedClaims = true;

    /// <summary>Returns the next phase, or <see cref="MembershipPhase.Syncing"/> while the sync continues.</summary>
    public MembershipPhase GetNextPhase(bool hasCarrier, Instant now)
    {
        if (!peers.HasMemberList || !hasCarrier)
            return MembershipPhase.Syncing;
        if (peers.All.Length == 0)
            return MembershipPhase.Connected;
        if (firstResponseAt is not { } respondedAt)
            return now - startedAt >= SyncTimeout ? MembershipPhase.Isolated : MembershipPhase.Syncing;

        var isFinished = now - respondedAt >= SyncTimeout || HasEnoughClaims(respondedAt, now);
        return isFinished ? MembershipPhase.Connected : MembershipPhase.Syncing;
    }

    private bool HasEnoughClaims(Instant respondedAt, Instant now)
    {
        var syncedCount = 0;
        var pendingCount = 0;
        var unresponsiveCount = 0;
        foreach (var peer in peers.Active)
        {
            if (!peer.IsWatched)
                continue;
            if (peer.ClaimSync.IsComplete)
                syncedCount++;
            else if (peer.LastAckAt >= startedAt)
                pendingCount++;
            else if (!peer.IsDead)
                unresponsiveCount++;
        }

        if (syncedCount == 0 || MustQueryMorePeers)
            return false;

        // A live peer acks a probe within two rounds.
        var haveLivePeersAcked = unresponsiveCount == 0 || now - startedAt >= timing.PingInterval * 2;
        var haveLivePeersSynced = haveLivePeersAcked && pendingCount == 0;
        return haveLivePeersSynced || now - respondedAt >= PartialSyncTimeout;
    }
}
