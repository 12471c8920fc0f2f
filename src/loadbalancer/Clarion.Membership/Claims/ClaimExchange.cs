using Clarion.Membership.Wire;

namespace Clarion.Membership.Claims;

/// <summary>
/// Replicates the <see cref="ClaimTable"/> between speakers over UDP. <c>IpOwnership</c>, not this class, decides which
/// addresses this node claims.
/// </summary>
/// <remarks>
/// Three mechanisms make the tables converge despite packet loss:
/// <list type="bullet">
/// <item>A new claim is broadcast immediately and retransmitted twice.</item>
/// <item>A node pulls the differences when a peer's digest differs from its own (anti-entropy).</item>
/// <item>A node pulls its neighbors' tables after it has stalled or a neighbor was unreachable. Until the response
/// arrives, an address may have two owners.</item>
/// </list>
/// </remarks>
internal sealed class ClaimExchange(
    NodeName self,
    Peers peers,
    FailureDetector detector,
    MembershipTiming timing,
    NonceSource nonces,
    EpochLimit epochs)
{
    /// <summary>The time after a pull during which a digest mismatch causes no new pull from the same peer.</summary>
    private static readonly TimeSpan PeerPullInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The minimum time between two pulls triggered by digest mismatches, across all peers. Even if 1,000 peers have a
    /// different digest, pulling from a few of them yields all missing claims.
    /// </summary>
    private static readonly TimeSpan GlobalPullInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The retransmission delays, measured from the first broadcast. If all copies are lost, the next digest exposes
    /// the missing claims.
    /// </summary>
    private static readonly TimeSpan[] RetransmitDelays =
        [TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(400)];

    private readonly ClaimTable table = new();
    private readonly List<PendingBroadcast> pendingBroadcasts = [];

    /// <summary>The addresses that this node announces without a claim, by their provisionally failed owner.</summary>
    private readonly Dictionary<NodeName, HashSet<IpAddress>> provisionalClaims = [];

    private GossipMessage.Digest cachedDigest = new(self, 0);
    private Instant nextGlobalPullAt = new(long.MinValue);
    private Instant nextResponseToUnknownNodeAt = new(long.MinValue);

    /// <summary>The number of probe rounds left for catching up on claims after a stall.</summary>
    private int catchUpRoundsLeft;

    /// <summary>The owner of each claimed address. Every change produces a new instance.</summary>
    public SnapshotDictionary<IpAddress, NodeName> Owners => table.Owners;

    /// <summary>The digest message for the current table. It is reused until the table changes.</summary>
    public GossipMessage.Digest Digest
    {
        get
        {
            if (cachedDigest.Value != table.Digest)
                cachedDigest = new GossipMessage.Digest(self, table.Digest);
            return cachedDigest;
        }
    }

    /// <summary>
    /// The addresses that this node owns but another node may have announced recently, during a split brain or before a
    /// transfer. They must be announced again, because clients may have cached the other node's MAC address.
    /// </summary>
    public Outbox<IpAddress> DisputedAddresses { get; } = new();

    /// <summary>When <see cref="Retransmit"/> is due, or null if no broadcast is pending.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>
    /// Claims addresses for this node, regardless of their current owner. A claim that rests on a provisional failure
    /// is held back. Otherwise, a node that was merely disconnected would take all addresses when it returns.
    /// </summary>
    public void Claim(ImmutableArray<IpAddress> addresses, Instant now, Outbox<Transmission> outbox)
    {
        var finalAddresses = new List<IpAddress>();
        foreach (var address in addresses)
        {
            if (Owners.TryGetValue(address, out var owner) && detector.AreFailuresProvisional
                && peers.Find(owner) is { HasFailed: true })
            {
                provisionalClaims.TryAdd(owner, []);
                provisionalClaims[owner].Add(address);
            }
            else
            {
                finalAddresses.Add(address);
            }
        }

        Publish(table.CreateClaims(finalAddresses, self, GetMinEpoch(now)), now, outbox);
    }

    /// <summary>Publishes the held-back claims once a failure is final, and drops them if the owner returns.</summary>
    public void ResolveProvisionalClaims(Instant now, Outbox<Transmission> outbox)
    {
        foreach (var (owner, addresses) in provisionalClaims)
        {
            if (detector.AreFailuresProvisional && peers.Find(owner) is { HasFailed: true })
                continue;

            provisionalClaims.Remove(owner);
            ResolveProvisionalClaims(owner, addresses, now, outbox);
        }
    }

    /// <summary>Releases this node's claims on addresses, so that they are placed from scratch when reused.</summary>
    public void Release(ImmutableArray<IpAddress> addresses, Instant now, Outbox<Transmission> outbox) =>
        Publish(table.CreateTombstones(addresses, self, GetMinEpoch(now)), now, outbox);

    /// <summary>Claims addresses on behalf of another node. Addresses that this node has lost are skipped.</summary>
    public void Transfer(
        ImmutableArray<IpAddress> addresses, NodeName newOwner, Instant now, Outbox<Transmission> outbox)
    {
        var ownedAddresses = addresses.Where(address => Owners.GetValueOrDefault(address) == self);
        Publish(table.CreateClaims(ownedAddresses, newOwner, GetMinEpoch(now)), now, outbox);
    }

    /// <inheritdoc cref="ClaimTable.SetAddressesInUse"/>
    public void SetAddressesInUse(Func<IpAddress, bool> isInUse, IEnumerable<IpAddress>? changed) =>
        table.SetAddressesInUse(isInUse, changed);

    /// <summary>Removes what a holder of a previous key may have left in the table.</summary>
    public void OnKeysChanged(Instant now)
    {
        epochs.OnKeysChanged(now);
        table.RemoveUnused();
        table.LimitEpochs(epochs.GetMaxEpoch(now));
    }

    /// <summary>Merges claims from another node. This is where a split brain ends.</summary>
    public void OnClaimsReceived(GossipMessage.ClaimUpdate message, Instant now, Outbox<Transmission> outbox)
    {
        var maxEpoch = epochs.GetMaxEpoch(now);
        ImmutableArray<Claim> claims = [.. message.Claims.Select(claim => claim.Limit(maxEpoch))];
        var previousOwners = table.Owners;
        var lostClaimsByWinner = claims
            .Where(claim => table.TakesAddressFrom(claim, self))
            .ToLookup(claim => claim.Owner, claim => table.Get(claim.Address));
        table.Merge(claims);

        // Send each losing claim to the winner, which then marks the address as disputed.
        foreach (var lostClaims in lostClaimsByWinner)
        {
            if (peers.Find(lostClaims.Key) is { } winner)
                Send(winner.Endpoint, nonce: 0, lostClaims, outbox);
        }

        if (message.Sender == self)
            return;
        foreach (var claim in claims)
        {
            if (claim.IsReleased || table.Owners.GetValueOrDefault(claim.Address) != self)
                continue;
            var isClaimedBySender = claim.Owner == message.Sender;
            var isTransferredBySender =
                claim.Owner == self && previousOwners.GetValueOrDefault(claim.Address) == message.Sender;
            if (isClaimedBySender || isTransferredBySender)
                DisputedAddresses.Add(claim.Address);
        }
    }

    /// <summary>Pulls a peer's claims if its digest differs from this node's and the rate limits allow it.</summary>
    public void OnDigest(Peer peer, ulong peerDigest, Instant now, Outbox<Transmission> outbox)
    {
        if (peerDigest == table.Digest || now < peer.ClaimSync.NextPullAt || now < nextGlobalPullAt)
            return;
        nextGlobalPullAt = now + GlobalPullInterval;
        Pull(peer, now, outbox);
    }

    /// <summary>Requests the claims that this node lacks from a peer.</summary>
    public void Pull(Peer peer, Instant now, Outbox<Transmission> outbox)
    {
        peer.ClaimSync.NextPullAt = now + PeerPullInterval;
        SendPull(peer, nonces.Next(), outbox);
    }

    /// <summary>Sends a pull with the given nonce. The caller limits the rate.</summary>
    public void SendPull(Peer peer, ulong nonce, Outbox<Transmission> outbox)
    {
        peer.ClaimSync.OnPullSent();
        var pull = new GossipMessage.Pull(self, nonce) { BucketHashes = table.Shared.GetBucketHashes() };
        outbox.Add(Transmission.CreateMessage(peer.Endpoint, pull));
    }

    /// <summary>
    /// Responds to a pull. Responses are rate-limited, because they can fill many datagrams and a replayed request
    /// would otherwise allow an amplification attack.
    /// </summary>
    /// <param name="sender">The requesting peer, or null if it is not in the member list yet.</param>
    /// <param name="canShareClaims">False to respond as if the table were empty.</param>
    public void RespondToPull(
        Peer? sender,
        GossipMessage.Pull pull,
        GossipEndpoint destination,
        bool canShareClaims,
        Instant now,
        Outbox<Transmission> outbox)
    {
        var notBefore = sender?.ClaimSync.NextResponseAt ?? nextResponseToUnknownNodeAt;
        if (now < notBefore)
            return;

        if (sender is null)
            nextResponseToUnknownNodeAt = now + timing.RetryInterval;
        else
            sender.ClaimSync.NextResponseAt = now + timing.RetryInterval;

        // An empty response means that this node has no claims, so a peer that lacks none still gets one.
        var claims = canShareClaims ? table.Shared.GetDifference(pull.BucketHashes).ToList() : [];
        if (canShareClaims && claims.Count == 0)
            claims.AddRange(table.Shared.Take(1));
        Send(destination, pull.Nonce, claims, outbox);
    }

    /// <summary>Ends the catch-up after a stall, because a peer has sent its complete table.</summary>
    public void OnPullCompleted() => catchUpRoundsLeft = 0;

    /// <summary>
    /// Checks for a stall. Call this before the failure detector starts its round, because starting a round resets
    /// stall detection.
    /// </summary>
    public void BeginProbeRound(Instant now)
    {
        if (detector.HasStalled(now))
            catchUpRoundsLeft = timing.MaxMissedProbes + 1;
        else if (catchUpRoundsLeft > 0)
            catchUpRoundsLeft--;
    }

    /// <summary>
    /// Pulls from each recently reconnected neighbor that has not responded yet. Call it once per probe round.
    /// </summary>
    public void PullFromReconnectedPeers(Instant now, Outbox<Transmission> outbox)
    {
        foreach (var peer in peers.Active)
        {
            if (!peer.IsWatched)
                continue;

            // After a stall, all neighbors count as reconnected, because they have taken over if the whole machine was
            // paused. The link may come back later than the process, so keep restarting the pull window until the first
            // response arrives. One response is not enough: its sender may have just started with an empty table.
            var sync = peer.ClaimSync;
            if (catchUpRoundsLeft > 0)
            {
                sync.Reset();
                sync.ReconnectedAt = now;
            }

            if (!sync.IsComplete && now - sync.ReconnectedAt < timing.LivenessWindow)
                Pull(peer, now, outbox);
        }
    }

    /// <summary>Retransmits the broadcasts that are due, omitting superseded claims.</summary>
    public void Retransmit(Instant now, Outbox<Transmission> outbox)
    {
        if (NextDeadline is not { } deadline || now < deadline)
            return;

        for (var i = pendingBroadcasts.Count - 1; i >= 0; i--)
        {
            var pending = pendingBroadcasts[i];
            if (now < pending.DueAt)
                continue;

            Broadcast([.. pending.Claims.Where(table.Contains)], outbox);
            var retransmitCount = pending.RetransmitCount + 1;
            if (retransmitCount == RetransmitDelays.Length)
                pendingBroadcasts.RemoveAt(i);
            else
                pendingBroadcasts[i] = pending with { RetransmitCount = retransmitCount };
        }

        UpdateDeadline();
    }

    /// <summary>
    /// Returns the lowest epoch for a new claim: the Unix time in milliseconds. Until this node has caught up after a
    /// stall, returns 0, so that the claims that peers made during the stall win.
    /// </summary>
    private long GetMinEpoch(Instant now) =>
        catchUpRoundsLeft > 0 || detector.HasStalled(now) ? 0 : epochs.GetClockEpoch(now);

    private void ResolveProvisionalClaims(
        NodeName owner, HashSet<IpAddress> addresses, Instant now, Outbox<Transmission> outbox)
    {
        addresses.RemoveWhere(address => Owners.GetValueOrDefault(address) != owner);
        if (peers.Find(owner) is { HasFailed: false, HasLeft: false } peer)
        {
            // A losing claim makes the owner announce the address again, which corrects the clients' caches.
            var losingClaims = addresses.Order().Select(address => new Claim(address, self, Epoch: 0));
            Send(peer.Endpoint, nonce: 0, losingClaims, outbox);
        }
        else
        {
            Publish(table.CreateClaims(addresses, self, GetMinEpoch(now)), now, outbox);
        }
    }

    private void Publish(ImmutableArray<Claim> claims, Instant now, Outbox<Transmission> outbox)
    {
        if (claims.IsEmpty)
            return;

        table.Merge(claims);
        Broadcast(claims, outbox);
        pendingBroadcasts.Add(new PendingBroadcast(claims, now, RetransmitCount: 0));
        UpdateDeadline();
    }

    private void Broadcast(ImmutableArray<Claim> claims, Outbox<Transmission> outbox)
    {
        if (claims.IsEmpty)
            return;
        foreach (var message in CreateMessages(nonce: 0, claims))
            peers.Broadcast(message, outbox);
    }

    private void Send(GossipEndpoint destination, ulong nonce, IEnumerable<Claim> claims, Outbox<Transmission> outbox)
    {
        foreach (var message in CreateMessages(nonce, claims))
            outbox.Add(Transmission.CreateMessage(destination, message));
    }

    /// <summary>Splits claims into messages that each fit in one datagram.</summary>
    private IEnumerable<GossipMessage> CreateMessages(ulong nonce, IEnumerable<Claim> claims)
    {
        var parts = GossipWriter.Split(claims);
        return parts.Select((part, index) => new GossipMessage.ClaimUpdate(self, nonce, index, parts.Length, part));
    }

    private void UpdateDeadline() => NextDeadline = pendingBroadcasts.Min(pending => (Instant?)pending.DueAt);

    private readonly record struct PendingBroadcast(
        ImmutableArray<Claim> Claims, Instant FirstSentAt, int RetransmitCount)
    {
        public Instant DueAt => FirstSentAt + RetransmitDelays[RetransmitCount];
    }
}
