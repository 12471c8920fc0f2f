using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;

namespace Clarion.Membership;

/// <summary>An immutable snapshot of the cluster membership as this node sees it.</summary>
/// <param name="Phase">This node's connection to the rest of the cluster.</param>
/// <param name="Members">The status of every node that runs a speaker, including this node.</param>
/// <param name="HasDiscoveredSpeakers">
/// Whether the other speakers have reported which addresses they announce. It is false if a firewall blocks gossip,
/// and initially while Clarion runs alongside MetalLB.
/// </param>
public sealed record MembershipState(
    MembershipPhase Phase, ImmutableSortedDictionary<NodeName, MemberStatus> Members,
    bool HasDiscoveredSpeakers = false)
{
    /// <summary>The state before any input has been received.</summary>
    public static MembershipState Initial { get; } =
        new(MembershipPhase.Syncing, ImmutableSortedDictionary<NodeName, MemberStatus>.Empty);

    /// <summary>
    /// Whether this node receives new claims as they are published. It is false while the node is isolated, and while
    /// the previous speaker on this node still holds the gossip port.
    /// </summary>
    public bool IsReceivingClaims { get; init; }

    /// <summary>The reachability of each peer that this node watches, sorted by name.</summary>
    public ImmutableArray<PeerReachability> Reachability { get; init; } = [];

    /// <summary>The interfaces on which this node exchanges gossip frames.</summary>
    public ImmutableArray<ServedInterface> ServedInterfaces { get; init; } = [];

    /// <summary>The peers that are no longer received on a served network, sorted by interface and name.</summary>
    public ImmutableArray<SilentLink> SilentLinks { get; init; } = [];

    /// <summary>The peers that have been received on each served network without the node IP.</summary>
    public ImmutableArray<BeaconSenders> BeaconSenders { get; init; } = [];

    /// <summary>Whether this speaker lacks CPU time, and must therefore give the other speakers more time.</summary>
    public bool IsOverloaded { get; init; }

    /// <summary>Whether this node is isolated from a gateway that used to reply, and not only from its peers.</summary>
    public bool HasLostGateway { get; init; }

    /// <summary>
    /// The usable interfaces of each node that has published them, including this node. The instance is reused while
    /// the interfaces are unchanged.
    /// </summary>
    public ImmutableDictionary<NodeName, NodeInterfaces> Interfaces { get; init; } =
        ImmutableDictionary<NodeName, NodeInterfaces>.Empty;

    /// <summary>Whether this node must not announce any address.</summary>
    public bool MustNotAnnounce => Phase == MembershipPhase.Syncing;
}

/// <summary>The published status of a node. The names are metric label values and must not change.</summary>
public enum MemberStatus
{
    /// <summary>The node acks probes or is not probed, and the state of its speaker is unknown.</summary>
    Unknown,

    /// <summary>The speaker is reachable, or it is assumed to be starting at the same time as this speaker.</summary>
    Present,

    /// <summary>The node acks probes, but its speaker is unreachable although other speakers are reachable.</summary>
    Silent,

    /// <summary>
    /// The node acks probes, but its speaker has stopped gossiping and no other speaker refuted the suspicion.
    /// </summary>
    SpeakerGone,

    /// <summary>The speaker has reported that it is leaving. Other nodes must take over its addresses.</summary>
    Leaving,

    /// <summary>The node is dead: it does not ack probes, and no other node refuted the suspicion.</summary>
    Gone,

    /// <summary>
    /// A gateway responds, but no other node ever has. Either all of them are dead or a firewall drops their packets.
    /// </summary>
    Unheard,

    /// <summary>
    /// The node has acked probes for 15s, but its speaker has never been reachable. The speaker may be MetalLB's, so
    /// the readiness of its pod decides whether it keeps its addresses.
    /// </summary>
    SpeakerUnheard,
}

/// <summary>The connection of this node to the rest of the cluster.</summary>
public enum MembershipPhase
{
    /// <summary>
    /// The node has just started or was unreachable. Peers may have taken over its addresses, so it waits for their
    /// claims.
    /// </summary>
    Syncing,

    /// <summary>The node receives responses from peers or a gateway, or it is the only member.</summary>
    Connected,

    /// <summary>
    /// No peer or gateway responds. The node keeps its addresses, because it may be the last live node. For the same
    /// reason, it provisionally takes over the addresses of the speakers that time out.
    /// </summary>
    Isolated,
}
