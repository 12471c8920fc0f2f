namespace Clarion.Membership.Paths;

/// <summary>Describes which traffic from a watched peer reaches this node.</summary>
/// <param name="Node">The peer.</param>
/// <param name="Icmp">The result of the probes to the peer's node IP.</param>
/// <param name="Gossip">Whether UDP datagrams from the peer's speaker arrive.</param>
/// <param name="IsKernelDead">
/// Whether the peer's kernel acked probes and was then declared dead. It is false if only a speaker fell silent, and
/// while this node is isolated or syncing.
/// </param>
public readonly record struct PeerReachability(
    NodeName Node, IcmpReachability Icmp, GossipReachability Gossip, bool IsKernelDead)
{
    /// <summary>Whether the peer's speaker is running but cannot write its SpeakerReport.</summary>
    public bool IsReportStale { get; init; }
}

/// <summary>The result of the ICMP echo probes to a peer.</summary>
public enum IcmpReachability
{
    /// <summary>Probing has only just started.</summary>
    Unknown,

    /// <summary>The peer acks probes.</summary>
    Reachable,

    /// <summary>The peer's speaker responds but its kernel does not, so a firewall drops ICMP echo.</summary>
    Blocked,

    /// <summary>Neither the peer's kernel nor its speaker responds.</summary>
    NoReply,
}

/// <summary>Whether UDP gossip from a peer arrives, and the cause if it does not.</summary>
public enum GossipReachability
{
    /// <summary>Monitoring has only just started, or the whole node is unreachable.</summary>
    Unknown,

    /// <summary>Datagrams arrive.</summary>
    Reachable,

    /// <summary>The speaker's messages arrive on a served network but not over UDP.</summary>
    Blocked,

    /// <summary>The kernel acks probes but no message arrives. The speaker is stopped, or UDP is blocked.</summary>
    Silent,

    /// <summary>Datagrams arrive, but none of this speaker's keys decrypts them.</summary>
    WrongKey,

    /// <summary>Datagrams arrive, but they belong to another program or another protocol version.</summary>
    Incompatible,
}
