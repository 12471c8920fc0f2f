using Clarion.Membership.Wire;

namespace Clarion.Membership.Paths;

/// <summary>
/// Tracks the paths on which one peer's messages arrive: UDP between the node IPs, and Ethernet frames on a served
/// network. It decides when messages to the peer need the second path, and it identifies blocked traffic.
/// </summary>
internal sealed class PeerPaths
{
    /// <summary>The time without a datagram after which UDP is in doubt: two digest intervals.</summary>
    private static readonly TimeSpan DatagramOverdueAfter = TimeSpan.FromSeconds(2);

    /// <summary>The time that a peer has for its first UDP response before the served networks are used too.</summary>
    private static readonly TimeSpan FirstResponseTimeout = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How long one kind of traffic must fail while another works before it counts as blocked. A speaker on an
    /// ephemeral port receives a datagram only every three seconds.
    /// </summary>
    private static readonly TimeSpan BlockedAfter = TimeSpan.FromSeconds(5);

    /// <summary>The time after which unexplained silence is reported. It is longer than a speaker restart.</summary>
    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(15);

    /// <summary>A longer gap between two updates means that the peer was not watched or this speaker stalled.</summary>
    private static readonly TimeSpan MaxUpdateGap = TimeSpan.FromSeconds(2);

    private Instant? firstSentAt;
    private Instant? lastDatagramAt;
    private Instant? lastFrameAt;
    private Instant? lastFrameRequestAt;

    /// <summary>The time of the first frame since the last datagram, or null if there was no such frame.</summary>
    private Instant? onlyFramesSince;
    private Instant? lastRejectionAt;
    private GossipReachability rejectionCause;
    private Instant? lastUpdateAt;
    private Instant monitoredSince;

    public IcmpReachability Icmp { get; private set; }

    public GossipReachability Gossip { get; private set; }

    /// <summary>Returns whether no datagram has arrived for two digest intervals.</summary>
    public bool IsDatagramOverdue(Instant now) => !(now - lastDatagramAt < DatagramOverdueAfter);

    /// <summary>Returns whether a frame other than a beacon has arrived within two digest intervals.</summary>
    public bool HasRecentFrame(Instant now) => now - lastFrameAt < DatagramOverdueAfter;

    /// <summary>Records an authenticated UDP datagram from the peer.</summary>
    public void OnDatagram(Instant now)
    {
        lastDatagramAt = now;
        onlyFramesSince = null;
    }

    /// <summary>Records a datagram from the peer's address that could not be used.</summary>
    public void OnDatagramRejected(GossipReachability cause, Instant now)
    {
        lastRejectionAt = now;
        rejectionCause = cause;
    }

    /// <summary>Records an authenticated message that the peer sent on a served network.</summary>
    public void OnFrame(GossipMessage message, Instant now)
    {
        lastFrameAt = now;
        onlyFramesSince ??= now;

        // Only requests count. Otherwise, two speakers would keep each other on the served network forever.
        if (message.IsLivenessRequest)
            lastFrameRequestAt = now;
    }

    /// <summary>Records that a message is being sent to the peer.</summary>
    /// <returns>True if the message must also be sent on the served networks.</returns>
    public bool OnSending(Peer peer, Instant now)
    {
        firstSentAt ??= now;

        // A peer that sends its requests as frames does not receive this node's datagrams.
        if (now - lastFrameRequestAt < Peer.DigestTimeout)
            return true;
        if (!peer.IsWatched)
            return false;

        var areDatagramsMissing = IsDatagramOverdue(now) && now - firstSentAt >= FirstResponseTimeout;
        return areDatagramsMissing || peer.MissedProbes > 1;
    }

    /// <summary>Updates <see cref="Icmp"/> and <see cref="Gossip"/>, which change only with new evidence.</summary>
    public void Update(Peer peer, MembershipTiming timing, Instant now)
    {
        if (peer.IsDead || !(now - lastUpdateAt < MaxUpdateGap))
            monitoredSince = now;
        lastUpdateAt = now;
        Icmp = GetIcmp(peer, timing, now);
        Gossip = GetGossip(peer, now);
    }

    private IcmpReachability GetIcmp(Peer peer, MembershipTiming timing, Instant now)
    {
        if (peer.IsDead)
            return IcmpReachability.NoReply;
        if (peer.HasRecentAck(timing, now))
            return IcmpReachability.Reachable;

        var silentSince = GetSilenceStart(peer.LastAckAt);
        if (now - peer.LastProofOfLifeAt < SilentAfter && peer.LastProofOfLifeAt - silentSince >= BlockedAfter)
            return IcmpReachability.Blocked;
        return now - silentSince >= SilentAfter ? IcmpReachability.NoReply : Icmp;
    }

    private GossipReachability GetGossip(Peer peer, Instant now)
    {
        if (peer.IsDead)
            return GossipReachability.Unknown;
        if (!IsDatagramOverdue(now))
            return GossipReachability.Reachable;

        var silence = now - GetSilenceStart(lastDatagramAt);
        if (silence < BlockedAfter)
            return Gossip;
        if (now - lastRejectionAt < BlockedAfter)
            return rejectionCause;
        if (now - lastFrameAt < SilentAfter && lastFrameAt - onlyFramesSince >= BlockedAfter)
            return GossipReachability.Blocked;
        if (silence < SilentAfter)
            return Gossip;
        return Icmp == IcmpReachability.Reachable ? GossipReachability.Silent : GossipReachability.Unknown;
    }

    private Instant GetSilenceStart(Instant? lastReceivedAt) =>
        lastReceivedAt > monitoredSince ? lastReceivedAt.Value : monitoredSince;
}
