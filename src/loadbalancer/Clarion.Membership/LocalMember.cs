using Clarion.Membership.Claims;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;

namespace Clarion.Membership;

/// <summary>
/// Tracks this node's own part in the cluster: its <see cref="MembershipPhase"/>, its link and its discovery of the
/// other speakers. It publishes the result as a <see cref="MembershipState"/>.
/// </summary>
internal sealed class LocalMember(
    NodeName self, Peers peers, MembershipTiming timing, NonceSource nonces, Subprotocols subprotocols)
{
    /// <summary>
    /// The maximum duration of speaker discovery. A speaker that joined without reaching another speaker, for example
    /// alongside MetalLB, discovers the others one at a time. Its view of their claims is incomplete during discovery,
    /// so placement continues to use node rank.
    /// </summary>
    private static readonly TimeSpan DiscoveryWindow = TimeSpan.FromSeconds(10);

    private readonly FailureDetector detector = subprotocols.Detector;
    private readonly ClaimExchange claims = subprotocols.Claims;
    private readonly InterfaceExchange interfaces = subprotocols.Interfaces;
    private readonly Heartbeats heartbeats = subprotocols.Heartbeats;
    private readonly PathMonitor paths = subprotocols.Paths;
    private readonly MemberStatusTracker statuses = new(self, peers, timing, subprotocols.Detector.Health);

    /// <summary>The end of the first initial sync, or null if it has not ended.</summary>
    private Instant? joinedAt;
    private Instant? discoveryStartedAt;
    private Instant? carrierLostAt;
    private bool hasDiscoveredSpeakers;

    /// <inheritdoc cref="MembershipProtocol.State"/>
    public MembershipState State { get; private set; } = MembershipState.Initial;

    /// <summary>The sync in progress, or null.</summary>
    public InitialSync? Sync { get; private set; }

    /// <summary>Whether any other speaker has ever proved that it is running.</summary>
    public bool HasEverReachedSpeaker { get; private set; }

    /// <summary>Whether the speaker is about to stop. See <see cref="MembershipInput.Leave"/>.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>
    /// Whether a pull gets any claims. A speaker that has just started withholds its partial table.
    /// Otherwise, a neighbor that has also just started would treat the table as complete and the missing addresses as
    /// unclaimed.
    /// </summary>
    public bool CanShareClaims => joinedAt is not null || Sync is not { MustQueryMorePeers: true };

    /// <summary>
    /// Returns whether peers must take over this node's addresses. A node cannot serve clients while its announcing
    /// interface is down, even if peers still reach the node over another interface.
    /// </summary>
    public bool HasLostLink(Instant now) => joinedAt is not null && (IsLinkDown(now) || paths.IsNodeInterfaceCut);

    public void OnMembersChanged(ImmutableArray<Member> members, Instant now, Outbox<Transmission> outbox)
    {
        var isFirstList = !peers.HasMemberList;
        peers.Replace(members);
        statuses.Reset();
        interfaces.OnMembersChanged();
        detector.MarkMembershipChanged();

        // Restart a running sync, so that its timeouts count from the moment when peers can respond.
        if (isFirstList && Sync is not null)
            BeginInitialSync(now, outbox);
        else
            UpdateState(now);
    }

    public void OnCarrierChanged(bool hasCarrier, Instant now, Outbox<Transmission> outbox)
    {
        var isRestored = hasCarrier && carrierLostAt is not null;
        if (hasCarrier)
            carrierLostAt = null;
        else
            carrierLostAt ??= now;

        // Restart a running sync, because no peer could respond without a carrier.
        if (isRestored && Sync is not null)
            BeginInitialSync(now, outbox);
        else
            UpdateState(now);
    }

    /// <summary>Starts or continues the exchange of claims that the current phase requires.</summary>
    public void BeginProbeRound(Instant now, Outbox<Transmission> outbox)
    {
        if (Sync is not null)
            Sync.RequestClaims(now, outbox);
        else if (IsLinkDown(now) || joinedAt is null)
            BeginInitialSync(now, outbox);
        else
            claims.PullFromReconnectedPeers(now, outbox);
    }

    /// <summary>Handles evidence that this node is not isolated.</summary>
    public void OnNetworkReachable(Instant now, Outbox<Transmission> outbox)
    {
        if (State.Phase == MembershipPhase.Isolated)
        {
            if (CanPeersHaveTakenOver())
                BeginInitialSync(now, outbox);
            else
                ReconnectWithoutSync(now, outbox);
        }

        Sync?.OnResponse(now);
    }

    /// <summary>Records contact with a speaker. The first contact after a lone start begins discovery.</summary>
    public void OnSpeakerReached(Instant now)
    {
        if (!HasEverReachedSpeaker && joinedAt is not null)
            discoveryStartedAt = now;
        HasEverReachedSpeaker = true;
    }

    /// <summary>Advances the phase, and replaces <see cref="State"/> if anything has changed.</summary>
    public void UpdateState(Instant now)
    {
        var phase = GetNextPhase(now);
        if (Sync is not null && phase != MembershipPhase.Syncing)
        {
            Sync = null;
            joinedAt ??= now;
            heartbeats.ScheduleBroadcast(now);
        }

        hasDiscoveredSpeakers |= HasEverReachedSpeaker && IsDiscoveryFinished(now);
        var hasMembershipChanged = detector.ConsumeMembershipChange();
        if (hasMembershipChanged)
            peers.SelectWatchedPeers();

        var hasEverReachedPeer = HasEverReachedSpeaker || detector.HasEverReceivedAck;
        var hasStatusChanged = statuses.Update(hasEverReachedPeer, hasDiscoveredSpeakers, joinedAt, now);

        // Digests are irregular during an overload, and each change of this value replans all Services.
        var isOverloaded = detector.Health.IsOverloaded;
        var isReceivingClaims = heartbeats.IsReceivingDigests(now) || (isOverloaded && State.IsReceivingClaims);
        var hasLocalStateChanged = phase != State.Phase
            || hasDiscoveredSpeakers != State.HasDiscoveredSpeakers
            || isOverloaded != State.IsOverloaded
            || isReceivingClaims != State.IsReceivingClaims;
        if (hasMembershipChanged || hasStatusChanged || hasLocalStateChanged)
            State = statuses.CreateSnapshot(phase, hasDiscoveredSpeakers, isReceivingClaims);
        var hasLostGateway = phase == MembershipPhase.Isolated && detector.HasEverReachedGateway;
        if (hasLostGateway != State.HasLostGateway)
            State = State with { HasLostGateway = hasLostGateway };
        if (!ReferenceEquals(State.Interfaces, interfaces.Known))
            State = State with { Interfaces = interfaces.Known };
        State = paths.AddObservations(State, hasMembershipChanged, now);
    }

    private bool IsLinkDown(Instant now) => now - carrierLostAt >= timing.LinkLossDelay;

    /// <summary>
    /// Returns whether other nodes may have claimed this node's addresses during its isolation. Nodes that were dead
    /// before have not. Neither has an only peer without a gateway, because it was isolated too.
    /// </summary>
    private bool CanPeersHaveTakenOver()
    {
        var isLastNode = !detector.AreFailuresProvisional && Array.TrueForAll(peers.All, peer => peer.IsDead);
        return !isLastNode && (peers.All.Length > 1 || detector.HasEverReachedGateway);
    }

    /// <summary>Ends the isolation. This node keeps announcing while it fetches its neighbors' claims.</summary>
    private void ReconnectWithoutSync(Instant now, Outbox<Transmission> outbox)
    {
        State = State with { Phase = MembershipPhase.Connected };
        foreach (var peer in peers.Active.Where(peer => peer.IsWatched))
        {
            peer.ClaimSync.ReconnectedAt = now;
            peer.ClaimSync.Reset();
            claims.Pull(peer, now, outbox);
        }
    }

    private void BeginInitialSync(Instant now, Outbox<Transmission> outbox)
    {
        Sync = new InitialSync(claims, peers, timing, nonces, now);
        foreach (var peer in peers.All)
        {
            if (!peer.BlocksIcmp(timing))
                peer.ResetMissedProbes();
            peer.ClaimSync.NextPullAt = now;
            peer.ClaimSync.Reset();
        }

        Sync.RequestClaims(now, outbox);
        UpdateState(now);
    }

    private MembershipPhase GetNextPhase(Instant now)
    {
        if (Sync is not null)
            return Sync.GetNextPhase(hasCarrier: carrierLostAt is null, now);
        if (peers.All.Length == 0 && State.Phase == MembershipPhase.Isolated)
            return MembershipPhase.Connected;
        var isIsolated = peers.All.Length > 0 && detector.IsIsolated;
        return isIsolated ? MembershipPhase.Isolated : State.Phase;
    }

    private bool IsDiscoveryFinished(Instant now) =>
        discoveryStartedAt is not { } startedAt || now - startedAt >= DiscoveryWindow || peers.HaveAllSentClaims;
}
