namespace Clarion.Api.Reports;

/// <summary>The state of a speaker's failure detector.</summary>
public sealed record MembershipSection
{
    /// <summary>The node's connection to the other nodes: Syncing, Connected or Isolated.</summary>
    public string Phase { get; init => field = value ?? ""; } = "";

    /// <summary>The nodes that the speaker monitors, sorted by name.</summary>
    public IReadOnlyList<MembershipPeer> Peers { get; init => field = value ?? []; } = [];

    /// <summary>The number of monitored nodes that were left out because of the size limit.</summary>
    public int OmittedPeers { get; init; }

    /// <summary>The UDP port that the speakers use for gossip.</summary>
    public int GossipPort { get; init; }

    /// <summary>Whether the speaker cannot exchange gossip with its peers because it has no encryption key.</summary>
    public bool IsKeyMissing { get; init; }

    /// <summary>The interfaces on which the speaker exchanges gossip frames, sorted by name.</summary>
    public IReadOnlyList<string> ServedInterfaces { get; init => field = value ?? []; } = [];

    /// <summary>The peers that are reachable on the cluster network, but no longer on a served network.</summary>
    public IReadOnlyList<MembershipSilentLink> SilentLinks { get; init => field = value ?? []; } = [];

    /// <summary>The served interfaces that have sent beacons for several seconds, sorted by name.</summary>
    public IReadOnlyList<MembershipBeacons> Beacons { get; init => field = value ?? []; } = [];
}

/// <summary>Another node, as a speaker observes it.</summary>
public sealed record MembershipPeer
{
    /// <summary>The name of the node.</summary>
    public string Node { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// The membership status: Unknown, Present, Silent, SpeakerGone, SpeakerUnheard, Leaving, Gone or Unheard. Gone
    /// means that the node is dead.
    /// </summary>
    public string Status { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// The result of ICMP echo probes to the node: Unknown, Reachable, Blocked (only its speaker responds) or NoReply.
    /// </summary>
    public string Icmp { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// Whether UDP gossip from the node arrives: Unknown, Reachable, Blocked (messages arrive only on a served
    /// network), Silent (only probes succeed), WrongKey or Incompatible.
    /// </summary>
    public string Gossip { get; init => field = value ?? ""; } = "";

    /// <summary>Whether the node's kernel has stopped replying to probes, and not only its speaker.</summary>
    public bool IsKernelDead { get; init; }

    /// <summary>Whether the node's speaker states in its gossip that it cannot write its own SpeakerReport.</summary>
    public bool IsReportStale { get; init; }
}

/// <summary>A peer whose beacons have stopped arriving on a served network.</summary>
public sealed record MembershipSilentLink
{
    /// <summary>The local interface on which the beacons used to arrive.</summary>
    public string Interface { get; init => field = value ?? ""; } = "";

    /// <summary>The name of the peer.</summary>
    public string Node { get; init => field = value ?? ""; } = "";

    /// <summary>The peer's interface that sent the beacons.</summary>
    public string PeerInterface { get; init => field = value ?? ""; } = "";

    /// <summary>Whether beacons of another peer still arrive on the local interface.</summary>
    public bool ReceivesOtherNodes { get; init; }
}

/// <summary>The monitored nodes that an interface shares a network segment with.</summary>
public sealed record MembershipBeacons
{
    /// <summary>The local interface.</summary>
    public string Interface { get; init => field = value ?? ""; } = "";

    /// <summary>The nodes whose beacons have arrived on the interface, sorted by name.</summary>
    public IReadOnlyList<string> Senders { get; init => field = value ?? []; } = [];
}
