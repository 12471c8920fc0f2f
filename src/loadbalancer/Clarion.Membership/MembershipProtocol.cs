using Clarion.Membership.Claims;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;

namespace Clarion.Membership;

/// <summary>
/// Runs the gossip protocol of one speaker. It tracks which nodes are alive (<see cref="FailureDetector"/>) and which
/// node claims each address. Choosing the owners is left to placement. This class dispatches inputs and timers:
/// <see cref="GossipMessageHandler"/> handles the peers' messages, and <see cref="LocalMember"/> tracks this node's
/// phase.
/// </summary>
/// <remarks>
/// The protocol does no I/O and is not thread-safe. The owning loop passes all pending input to <c>Handle</c>, calls
/// <see cref="OnDeadline"/>, sends the contents of the outbox and waits for input or <see cref="NextDeadline"/>.
/// </remarks>
public sealed class MembershipProtocol
{
    private readonly Peers peers;
    private readonly FailureDetector detector;
    private readonly ClaimExchange claims;
    private readonly InterfaceExchange interfaces;
    private readonly Heartbeats heartbeats;
    private readonly PathMonitor paths;
    private readonly LocalMember local;
    private readonly GossipMessageHandler messages;

    /// <param name="self">The name of this node.</param>
    /// <param name="timing">The failure detection settings.</param>
    /// <param name="seed">The seed for nonces. It must be different at each start.</param>
    /// <param name="unixMillisAtZero">The Unix time at <see cref="Instant.Zero"/>, in milliseconds.</param>
    public MembershipProtocol(NodeName self, MembershipTiming timing, ulong seed, long unixMillisAtZero)
    {
        var nonces = new NonceSource(seed);
        peers = new Peers(self);
        var challenger = new Challenger(self, timing, nonces);
        detector = new FailureDetector(self, peers, timing, nonces, challenger);
        claims = new ClaimExchange(self, peers, detector, timing, nonces, new EpochLimit(unixMillisAtZero));
        interfaces = new InterfaceExchange(self, peers, timing, nonces);
        heartbeats = new Heartbeats(self, peers, claims, interfaces, challenger);
        paths = new PathMonitor(self, peers, timing);
        var subprotocols = new Subprotocols(challenger, detector, claims, interfaces, heartbeats, paths);
        local = new LocalMember(self, peers, timing, nonces, subprotocols);
        messages = new GossipMessageHandler(self, peers, timing, local, subprotocols);
    }

    /// <summary>The current membership. Every change produces a new instance.</summary>
    public MembershipState State => local.State;

    /// <summary>
    /// The node that claims each address. Every change produces a new instance. The map is empty while this speaker has
    /// peers but has never reached any of them. In that case, all speakers decide from the API server's data, so they
    /// agree.
    /// </summary>
    public SnapshotDictionary<IpAddress, NodeName> Owners => local.HasEverReachedSpeaker || peers.All.Length == 0
        ? claims.Owners : SnapshotDictionary<IpAddress, NodeName>.Empty;

    /// <summary>
    /// The addresses that this node owns but another node also announced recently, as in a split brain. They must be
    /// announced again. The owning loop reads and clears this outbox.
    /// </summary>
    public Outbox<IpAddress> DisputedAddresses => claims.DisputedAddresses;

    /// <inheritdoc cref="Peers.Pings"/>
    public ImmutableSortedDictionary<NodeName, PingStatistics> Pings => peers.Pings;

    /// <summary>The time at which the next probe round is due.</summary>
    public Instant NextProbeRoundAt => detector.NextRoundAt;

    /// <summary>The time at which <see cref="OnDeadline"/> is due.</summary>
    public Instant NextDeadline => Instant.Earliest(detector.NextDeadline, claims.NextDeadline)!.Value;

    /// <summary>Handles a probe ack. It does not allocate unless the membership changes.</summary>
    public void Handle(EchoReply reply, Instant now, Outbox<Transmission> outbox)
    {
        if (detector.OnProbeAck(reply, now) is not { } peer)
            return;
        paths.OnProbeAck();
        messages.OnProbeAck(peer, now, outbox);
    }

    /// <summary>Handles any input other than a probe ack.</summary>
    public void Handle(MembershipInput input, Instant now, Outbox<Transmission> outbox)
    {
        switch (input)
        {
            case MembershipInput.MembersChanged { OtherMembers: var otherMembers }:
                local.OnMembersChanged(otherMembers, now, outbox);
                break;
            case MembershipInput.CarrierChanged { HasCarrier: var hasCarrier }:
                local.OnCarrierChanged(hasCarrier, now, outbox);
                break;
            case MembershipInput.GatewayReplied { Interface: var interfaceName }:
                paths.OnGatewayReply(interfaceName);
                detector.OnGatewayReply();
                local.OnNetworkReachable(now, outbox);
                break;
            case MembershipInput.InterfacesChanged { Interfaces: var usable }:
                paths.SetUsableInterfaces(usable);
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
                local.IsLeaving = true;
                heartbeats.ScheduleNow(now);
                break;
            case MembershipInput.LoopStallChanged { IsStalled: var isStalled }:
                detector.Health.IsLoopStalled = isStalled;
                break;
            case MembershipInput.MessageReceived { Message: var message, From: var from }:
                paths.OnDatagram(message, now, outbox);
                messages.OnMessageReceived(message, from, now, outbox);
                break;
            case MembershipInput.FrameReceived frame when paths.OnFrame(frame, now) is { } sender:
                messages.OnMessageReceived(frame.Message, sender.Endpoint, now, outbox);
                break;
            case MembershipInput.ServedInterfacesChanged { Interfaces: var interfaces }:
                paths.SetInterfaces(interfaces);
                detector.HasServedNetwork = !interfaces.IsEmpty;
                break;
            case MembershipInput.AddressesInUseChanged change:
                claims.SetAddressesInUse(change.IsInUse, change.Changed);
                break;
            case MembershipInput.ReportStalenessChanged { IsStale: var isStale }:
                heartbeats.IsReportStale = isStale;
                break;
            case MembershipInput.KeysChanged:
                claims.OnKeysChanged(now);
                paths.OnKeysChanged();
                peers.OnKeysChanged();
                break;
        }
    }

    /// <summary>Records a datagram that could not be decrypted or decoded. It does not allocate.</summary>
    /// <param name="from">The source address, which is not authenticated.</param>
    /// <param name="cause">The cause to report if no valid datagram arrives from that address either.</param>
    /// <param name="now">The current time.</param>
    public void OnDatagramRejected(IpAddress from, GossipReachability cause, Instant now)
    {
        if (peers.Find(from) is not { } peer)
            return;

        peer.Paths.OnDatagramRejected(cause, now);
        peer.Silence.OnHeartbeat(now);
    }

    /// <summary>Records that this node's own firewall dropped the latest beacon on an interface.</summary>
    public void OnBeaconDropped(string interfaceName) => paths.OnBeaconDropped(interfaceName);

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
        claims.ResolveProvisionalClaims(now, outbox);
        claims.Retransmit(now, outbox);
        if (paths.ConsumeInterfaceChange() is { } published && interfaces.SetLocal(published))
            heartbeats.ScheduleBroadcast(now);
        if (paths.ConsumeDisconnection())
            heartbeats.ScheduleNow(now);
        if (now >= heartbeats.NextDeadline)
            SendHeartbeat(now, outbox);

        local.UpdateState(now);
    }

    private void BeginProbeRound(Instant now, Outbox<Transmission> outbox)
    {
        claims.BeginProbeRound(now);
        interfaces.BeginProbeRound(outbox);
        paths.BeginProbeRound(now, outbox);
        detector.BeginProbeRound(now, isIsolated: State.Phase == MembershipPhase.Isolated, outbox);
        if (detector.HasProbedGateway)
            paths.OnGatewayProbe();
        local.BeginProbeRound(now, outbox);
    }

    private void SendHeartbeat(Instant now, Outbox<Transmission> outbox)
    {
        // A speaker that is syncing cannot announce addresses. It sends no digests, so that it is not assigned any.
        var hasLostLink = local.HasLostLink(now);
        if (local.Sync is not null && !hasLostLink)
            return;
        if (local.IsLeaving || hasLostLink)
            heartbeats.SendLeave(isShuttingDown: local.IsLeaving, now, outbox);
        else if (!detector.Health.IsLoopHung)
            heartbeats.SendDigests(detector.Round, detector.Health.IsStarved, now, outbox);
    }
}
