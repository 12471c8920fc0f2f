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
}

/// <summary>Another node, as a speaker observes it.</summary>
public sealed record MembershipPeer
{
    /// <summary>The name of the node.</summary>
    public string Node { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// The membership status: Unknown, Present, Silent, SpeakerGone, Leaving, Gone or Unheard. Gone means that the node
    /// is dead.
    /// </summary>
    public string Status { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// Whether the node's speaker is reachable by gossip while the node does not reply to ICMP probes.
    /// </summary>
    public bool IsIcmpBlocked { get; init; }

    /// <summary>Whether the node's kernel has stopped replying to probes, and not only its speaker.</summary>
    public bool IsKernelDead { get; init; }
}
