using Clarion.Membership.Claims;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;
using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>
/// Runs the gossip protocol of one speaker. It tracks which nodes are alive (<see cref="FailureDetector"/>) and which
/// node claims each address. Choosing the owners is left to placement.
/// </summary>
/// <remarks>
/// The protocol does no I/O and is not thread-safe. The owning loop passes all pending input to <c>Handle</c>, calls
/// <see cref="OnDeadline"/>, sends the contents of the outbox and waits for input or <see cref="NextDeadline"/>.
/// </remarks>
public sealed class MembershipProtocol
{
    /// <summary>Shorter carrier losses are ignored, because no peer declares a node dead that quickly.</summary>
    private static readonly TimeSpan CarrierLossDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The maximum duration of speaker discovery. A speaker that joined without reaching another speaker, for example
    /// alongside MetalLB, discovers the others one at a time. Its view of their claims is incomplete during discovery,
    /// so placement continues to use node rank.
    /// </summary>
    private static readonly TimeSpan DiscoveryWindow = TimeSpan.FromSeconds(10);

    private readonly NodeName self;
    private readonly MembershipTiming timing;
    private readonly NonceSource nonces;
    private readonly Peers peers;
    private readonly FailureDetector detector;
    private readonly Challenger challenger;
    private readonly MemberStatusTracker statuses;
    private readonly ClaimExchange claims;
    private readonly InterfaceExchange interfaces;
    private readonly Heartbeats heartbeats;
    private readonly PathMonitor paths;

    /// <summary>The sync in progress, or null.</summary>
    private InitialSync? initialSync;

    /// <summary>The end of the first initial sync, or null if it has not ended.</summary>
    private Instant? joinedAt;
    private Instant? discoveryStartedAt;
    private Instant? carrierLostAt;
    private bool hadGatewayBeforeIsolation;
    private bool hasEverReachedSpeaker;
    private bool hasDiscoveredSpeakers;
    private bool isLeaving;

    /// <param name="self">The name of this node.</param>
    /// <param name="timing">The failure detection settings.</param>
    /// <param name="seed">The seed for nonces. It must be different at each start.</param>
    /// <param name="unixMillisAtZero">The Unix time at <see cref="Instant.Zero"/>, in milliseconds.</param>
    public MembershipProtocol(NodeName self, MembershipTiming timing, ulong seed, long unixMillisAtZero)
    {
        this.self = self;
        this.timing = timing;
        nonces = new NonceSource(seed);
        peers = new Peers(self);
        challenger = new Challenger(self, timing, nonces);
        detector = new FailureDetector(self, peers, timing, nonces, challenger);
        statuses = new MemberStatusTracker(self, peers);
        claims = new ClaimExchange(self, peers, detector, timing, nonces, new EpochLimit(unixMillisAtZero));
        interfaces = new InterfaceExchange(self, peers, timing, nonces);
        heartbeats = new Heartbeats(self, peers, claims, interfaces, challenger);
        paths = new PathMonitor(self, peers, timing);
    }

    /// <summary>The current membership. Every change produces a new instance.</summary>
    public MembershipState State { get; private set; } = MembershipState.Initial;

    /// <summary>
    /// The node that claims each address. Every change produces a new instance. The map is empty while this speaker has
    /// peers but has never reached any of them. In that case, all speakers decide from the API server's data, so they
    /// agree.
    /// </summary>
    public ImmutableDictionary<IpAddress, NodeName> Owners => hasEverReachedSpeaker || peers.All.Length == 0
        ? claims.Owners : ImmutableDictionary<IpAddress, NodeName>.Empty;

    /// <summary>
    /// The addresses that this node owns but another node also announced recently, as in a split brain. They must be
    /// announced again. The owning loop reads and clears this outbox.
    /// </summary>
    public Outbox<IpAddress> DisputedAddresses => claims.DisputedAddresses;

    /// <summary>The probe statistics of each peer. The instance changes with the member list.</summary>
    public ImmutableSortedDictionary<NodeName, PingStatistics> Pings => peers.Pings;

    /// <summary>The time at which the next probe round is due.</summary>
    public Instant NextProbeRoundAt => detector.NextRoundAt;

    /// <summary>The time at which <see cref="OnDeadline"/> is due.</summary>
    public Instant NextDeadline => Instant.Earliest(detector.NextDeadline, claims.NextDeadline)!.Value;

    /// <summary>
    /// The claims to send in response to a pull. A speaker that has just started withholds its partial table.
    /// Otherwise, a neighbor that has also just started would treat the table as complete and the missing addresses as
    /// unclaimed.
    /// </summary>
    private IEnumerable<Claim> ShareableClaims =>
        joinedAt is null && initialSync is { MustQueryMorePeers: true } ? [] : claims.SharedClaims;

    /// <summary>Handles a probe ack. It does not allocate unless the membership changes.</summary>
    public void Handle(EchoReply reply, Instant now, Outbox<Transmission> outbox)
    {
        if (detector.OnProbeAck(reply, now) is not { } peer)
            return;
        paths.OnProbeAck();
        if (peer.IsDead)
            Revive(peer, now, outbox);
        OnNetworkReachable(now, outbox);
    }

    /// <summary>Handles any input other than a probe ack.</summary>
    public void Handle(MembershipInput input, Instant now, Outbox<Transmission> outbox)
    {
        switch (input)
        {
            case MembershipInput.MembersChanged { OtherMembers: var otherMembers }:
                OnMembersChanged(otherMembers, now, outbox);
                break;
            case MembershipInput.CarrierChanged { HasCarrier: var hasCarrier }:
                OnCarrierChanged(hasCarrier, now, outbox);
                break;
            case MembershipInput.GatewayReplied { Interface: var interfaceName }:
                paths.OnGatewayReply(interfaceName);
                detector.OnGatewayReply();
                OnNetworkReachable(now, outbox);
                break;
            case MembershipInput.InterfacesChanged { Interfaces: var local }:
                paths.SetUsableInterfaces(local);
                break;
            case MembershipInput.ClaimAddresses { Addresses: var addresses }:
                claims.Claim(addresses, now, outbox);
                break;
            case MembershipInput.TransferAddresses(var addresses, var newOwner):
                claims.Transfer(addresses, newOwner, now, outbox);
                break;
            case MembershipInput.ReleaseAddresses { Addresses: var addresses }:
                claims.Release(addresses, now, outbox);
                break;
            case MembershipInput.Leave:
                isLeaving = true;
                heartbeats.ScheduleNow(now);
                break;
            case MembershipInput.MessageReceived { Message: var message, From: var from }:
                paths.OnDatagram(message, now);
                OnMessageReceived(message, from, now, outbox);
                break;
            case MembershipInput.FrameReceived frame when paths.OnFrame(frame, now) is { } sender:
                OnMessageReceived(frame.Message, sender.Endpoint, now, outbox);
                break;
            case MembershipInput.ServedInterfacesChanged { Interfaces: var interfaces }:
                paths.SetInterfaces(interfaces);
                break;
            case MembershipInput.AddressesInUseChanged { IsInUse: var isInUse }:
                claims.SetAddressesInUse(isInUse);
                break;
            case MembershipInput.ReportStalenessChanged { IsStale: var isStale }:
                heartbeats.IsReportStale = isStale;
                break;
            case MembershipInput.KeysChanged:
                claims.OnKeysChanged(now);
                paths.OnKeysChanged();
                break;
        }
    }

    /// <summary>Records a datagram that could not be decrypted or decoded. It does not allocate.</summary>
    /// <param name="from">The source address, which is not authenticated.</param>
    /// <param name="cause">The cause to report if no valid datagram arrives from that address either.</param>
    /// <param name="now">The current time.</param>
    public void OnDatagramRejected(IpAddress from, GossipReachability cause, Instant now) =>
        peers.Find(from)?.Paths.OnDatagramRejected(cause, now);

    /// <summary>
    /// Decides whether a message must also be sent in Ethernet frames on the served networks, because the path between
    /// the node IPs is failing. Call it for every <see cref="TransmissionKind.Message"/>.
    /// </summary>
    /// <returns>The node to address the frames to, or null if the UDP datagram is enough.</returns>
    public NodeName? SelectFrameRecipient(GossipEndpoint destination, Instant now) =>
        peers.Find(destination.Address) is { } peer && peer.Paths.OnSending(peer, now) ? peer.Node : null;

    /// <summary>Runs the timers that have expired and updates <see cref="State"/>.</summary>
    public void OnDeadline(Instant now, Outbox<Transmission> outbox)
    {
        ArgumentNullException.ThrowIfNull(outbox);
        if (now >= detector.NextRoundAt)
            BeginProbeRound(now, outbox);
        detector.AdvanceSuspicions(now, outbox);
        claims.Retransmit(now, outbox);
        if (paths.ConsumeInterfaceChange() is { } local && interfaces.SetLocal(local))
            heartbeats.ScheduleBroadcast(now);
        if (paths.ConsumeDisconnection())
            heartbeats.ScheduleNow(now);
        if (now >= heartbeats.NextDeadline)
            SendHeartbeat(now, outbox);

        UpdateState(now);
    }

    private bool IsLinkDown(Instant now) => now - carrierLostAt >= CarrierLossDelay;

    /// <summary>
    /// Returns whether peers must take over this node's addresses. A node cannot serve clients while its announcing
    /// interface is down, even if peers still reach the node over another interface.
    /// </summary>
    private bool HasLostLink(Instant now) => joinedAt is not null && (IsLinkDown(now) || paths.IsNodeInterfaceCut);

    private void OnMembersChanged(ImmutableArray<Member> members, Instant now, Outbox<Transmission> outbox)
    {
        var isFirstList = !peers.HasMemberList;
        peers.Replace(members);
        statuses.Reset();
        interfaces.OnMembersChanged();
        detector.MarkMembershipChanged();

        // Restart a running sync, so that its timeouts count from the moment when peers can respond.
        if (isFirstList && initialSync is not null)
            BeginInitialSync(now, outbox);
        else
            UpdateState(now);
    }

    private void OnCarrierChanged(bool hasCarrier, Instant now, Outbox<Transmission> outbox)
    {
        var isRestored = hasCarrier && carrierLostAt is not null;
        if (hasCarrier)
            carrierLostAt = null;
        else
            carrierLostAt ??= now;

        // Restart a running sync, because no peer could respond without a carrier.
        if (isRestored && initialSync is not null)
            BeginInitialSync(now, outbox);
        else
            UpdateState(now);
    }

    private void BeginProbeRound(Instant now, Outbox<Transmission> outbox)
    {
        claims.BeginProbeRound(now);
        interfaces.BeginProbeRound(outbox);
        paths.BeginProbeRound(now, outbox);
        detector.BeginProbeRound(now, isIsolated: State.Phase == MembershipPhase.Isolated, outbox);
        if (initialSync is not null)
            initialSync.RequestClaims(now, outbox);
        else if (IsLinkDown(now) || joinedAt is null)
            BeginInitialSync(now, outbox);
        else
            claims.PullFromReconnectedPeers(now, outbox);
    }

    /// <summary>Handles evidence that this node is not isolated.</summary>
    private void OnNetworkReachable(Instant now, Outbox<Transmission> outbox)
    {
        if (State.Phase == MembershipPhase.Isolated)
        {
            // Peers may have declared this node dead and taken over its addresses.
            if (peers.All.Length > 1 || hadGatewayBeforeIsolation || paths.HasGateway == true)
                BeginInitialSync(now, outbox);
            else
                ReconnectWithoutSync(now, outbox);
        }

        initialSync?.OnResponse(now);
    }

    /// <summary>
    /// Ends the isolation in a two-node cluster without a gateway. The peer was isolated too, so it has taken over only
    /// if the API server marked this node NotReady. This node keeps announcing while it fetches the peer's claims.
    /// </summary>
    private void ReconnectWithoutSync(Instant now, Outbox<Transmission> outbox)
    {
        State = State with { Phase = MembershipPhase.Connected };
        foreach (var peer in peers.All)
        {
            peer.ClaimSync.ReconnectedAt = now;
            peer.ClaimSync.Reset();
            claims.Pull(peer, now, outbox);
        }
    }

    private void BeginInitialSync(Instant now, Outbox<Transmission> outbox)
    {
        initialSync = new InitialSync(self, peers, timing, nonces, now);
        foreach (var peer in peers.All)
        {
            if (!peer.BlocksIcmp(timing))
                peer.ResetMissedProbes();
            peer.ClaimSync.NextPullAt = now;
            peer.ClaimSync.Reset();
        }

        initialSync.RequestClaims(now, outbox);
        UpdateState(now);
    }

    /// <summary>
    /// Revives a dead peer and fetches its claims. The peer may not know that it was declared dead, or both sides of a
    /// network partition may have taken over each other's addresses (split brain).
    /// </summary>
    private void Revive(Peer peer, Instant now, Outbox<Transmission> outbox)
    {
        peer.Revive(now);
        detector.MarkMembershipChanged();
        peer.ClaimSync.ReconnectedAt = now;
        if (initialSync is null)
            peer.ClaimSync.Reset();
        claims.Pull(peer, now, outbox);
        heartbeats.OnPeerRevived(now);
    }

    private void OnMessageReceived(GossipMessage message, GossipEndpoint from, Instant now, Outbox<Transmission> outbox)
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
                OnDigest(sender, digest.Value, now, outbox);
                break;
            case GossipMessage.Pull { Nonce: var nonce }:
                claims.RespondToPull(sender, nonce, from, ShareableClaims, now, outbox);
                break;
            case GossipMessage.ClaimUpdate update:
                claims.OnClaimsReceived(update, now, outbox);
                if (sender is not null && update.Nonce != 0)
                    OnPullResponse(sender, update, now, outbox);
                UpdateState(now);
                break;
        }
    }

    /// <summary>Refutes a suspicion if this node has evidence against it. Otherwise, no response is sent.</summary>
    private void OnSuspectQuery(
        GossipMessage.SuspectQuery query, GossipEndpoint from, Instant now, Outbox<Transmission> outbox)
    {
        if (query.Node == self && (isLeaving || HasLostLink(now)))
            outbox.Add(Transmission.CreateMessage(from, new GossipMessage.Leaving(self, query.Nonce)));
        else if (CanRefute(query, now))
            outbox.Add(Transmission.CreateMessage(from, new GossipMessage.Refutation(self, query.Nonce)));
    }

    private bool CanRefute(GossipMessage.SuspectQuery query, Instant now)
    {
        // During a sync, this speaker confirms only that its own node is alive.
        var isAboutNode = query.Subject == SuspicionSubject.Node;
        if (query.Node == self)
            return isAboutNode || initialSync is null;
        if (initialSync is not null)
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
        UpdateState(now);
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
        if (sender.IsPassive && hasEverReachedSpeaker)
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
        if (initialSync is not null && response.Nonce != initialSync.Nonce)
            return;
        var hasAllParts = sender.ClaimSync.RecordPart(response.Part, response.PartCount);
        if (sender.ClaimSync.IsComplete)
            claims.OnPullCompleted();
        if (initialSync is null)
            return;

        if (hasAllParts && !response.Claims.IsEmpty)
            initialSync.OnClaimsReceived();
        sender.OnProofOfLife(now);
        OnSpeakerAlive(sender, now, outbox);
    }

    /// <summary>Handles a message from a speaker that has just echoed a fresh nonce or is still trusted.</summary>
    private void OnSpeakerAlive(Peer peer, Instant now, Outbox<Transmission> outbox)
    {
        if (!hasEverReachedSpeaker && joinedAt is not null)
            discoveryStartedAt = now;
        hasEverReachedSpeaker = true;

        var wasReachable = peer.IsSpeakerReachable(now);
        var wasSpeakerDead = peer.OnSpeakerMessage(now);
        if (wasSpeakerDead)
            detector.MarkMembershipChanged();
        if (peer.IsDead)
            Revive(peer, now, outbox);
        else if (!wasReachable && peer.IsWatched && initialSync is null)
            claims.Pull(peer, now, outbox);

        if (peer.BlocksIcmp(timing))
            OnNetworkReachable(now, outbox);
        initialSync?.OnResponse(now);
    }

    private void SendHeartbeat(Instant now, Outbox<Transmission> outbox)
    {
        // A speaker that is syncing cannot announce addresses. It sends no digests, so that it is not assigned any.
        var hasLostLink = HasLostLink(now);
        if (initialSync is not null && !hasLostLink)
            return;
        if (isLeaving || hasLostLink)
            heartbeats.SendLeave(isShuttingDown: isLeaving, now, outbox);
        else
            heartbeats.SendDigests(detector.Round, now, outbox);
    }

    private void UpdateState(Instant now)
    {
        var phase = GetNextPhase(now);
        if (initialSync is not null && phase != MembershipPhase.Syncing)
        {
            initialSync = null;
            joinedAt ??= now;
            heartbeats.ScheduleBroadcast(now);
        }

        if (phase == MembershipPhase.Isolated && State.Phase != phase)
            hadGatewayBeforeIsolation = paths.HasGateway == true;

        hasDiscoveredSpeakers |= hasEverReachedSpeaker && IsDiscoveryFinished(now);
        var hasMembershipChanged = detector.ConsumeMembershipChange();
        if (hasMembershipChanged)
            peers.SelectWatchedPeers();

        var hasEverReachedPeer = hasEverReachedSpeaker || detector.HasEverReceivedAck;
        var hasStatusChanged = statuses.Update(hasEverReachedPeer, hasDiscoveredSpeakers, joinedAt, now);
        var isReceivingClaims = heartbeats.IsReceivingDigests(now);
        var hasLocalStateChanged = phase != State.Phase
            || hasDiscoveredSpeakers != State.HasDiscoveredSpeakers
            || isReceivingClaims != State.IsReceivingClaims;
        if (hasMembershipChanged || hasStatusChanged || hasLocalStateChanged)
            State = statuses.CreateSnapshot(phase, hasDiscoveredSpeakers, isReceivingClaims);
        if (!ReferenceEquals(State.Interfaces, interfaces.Known))
            State = State with { Interfaces = interfaces.Known };
        State = paths.AddObservations(State, hasMembershipChanged, now);
    }

    private MembershipPhase GetNextPhase(Instant now)
    {
        if (initialSync is not null)
            return initialSync.GetNextPhase(hasCarrier: carrierLostAt is null, now);
        if (peers.All.Length == 0 && State.Phase == MembershipPhase.Isolated)
            return MembershipPhase.Connected;
        var isIsolated = peers.All.Length > 0 && now - detector.IsolatedSince >= timing.LivenessWindow;
        return isIsolated ? MembershipPhase.Isolated : State.Phase;
    }

    private bool IsDiscoveryFinished(Instant now) =>
        discoveryStartedAt is not { } startedAt || now - startedAt >= DiscoveryWindow || peers.HaveAllSentClaims;
}
