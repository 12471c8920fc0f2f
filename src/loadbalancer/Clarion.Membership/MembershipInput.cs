using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;
using Clarion.Membership.Wire;

namespace Clarion.Membership;

/// <summary>An event or a command for <see cref="MembershipProtocol"/>.</summary>
public abstract record MembershipInput
{
    private MembershipInput()
    {
    }

    /// <summary>Replaces the list of other nodes that run a speaker. Nodes that are not listed are removed.</summary>
    public sealed record MembersChanged(ImmutableArray<Member> OtherMembers) : MembershipInput;

    /// <summary>Reports whether any interface on which addresses are announced has a carrier.</summary>
    public sealed record CarrierChanged(bool HasCarrier) : MembershipInput;

    /// <summary>Reports that a default gateway replied to an ARP request or a Neighbor Solicitation.</summary>
    /// <param name="Interface">The name of the interface on which the reply arrived.</param>
    public sealed record GatewayReplied(string Interface) : MembershipInput;

    /// <summary>Replaces the list of interfaces on which messages are sent when the node IPs are unreachable.</summary>
    /// <param name="NodeAddress">This node's IP, as it appears in the other speakers' member lists.</param>
    /// <param name="Interfaces">The interfaces on the served networks.</param>
    public sealed record ServedInterfacesChanged(IpAddress NodeAddress, ImmutableArray<ServedInterface> Interfaces)
        : MembershipInput;

    /// <summary>Reports which addresses Services use. Claims on other addresses are not passed on.</summary>
    /// <param name="IsInUse">A thread-safe function whose results never change.</param>
    /// <param name="Changed">The addresses whose use may have changed since the last report, or null for all.</param>
    public sealed record AddressesInUseChanged(
        Func<IpAddress, bool> IsInUse, IReadOnlyCollection<IpAddress>? Changed = null) : MembershipInput;

    /// <summary>Reports a key rotation, after which nothing that a holder of an old key sent may persist.</summary>
    public sealed record KeysChanged : MembershipInput;

    /// <summary>Reports whether this speaker is unable to write its SpeakerReport. Peers report that for it.</summary>
    public sealed record ReportStalenessChanged(bool IsStale) : MembershipInput;

    /// <summary>Replaces the usable interfaces that this node publishes.</summary>
    public sealed record InterfacesChanged(NodeInterfaces Interfaces) : MembershipInput;

    /// <summary>Claims addresses for this node, regardless of their current owner.</summary>
    public sealed record ClaimAddresses(ImmutableArray<IpAddress> Addresses) : MembershipInput;

    /// <summary>Transfers addresses to another node, provided that this node still owns them.</summary>
    public sealed record TransferAddresses(ImmutableArray<IpAddress> Addresses, NodeName NewOwner) : MembershipInput;

    /// <summary>Releases this node's claims on addresses that no Service uses anymore.</summary>
    public sealed record ReleaseAddresses(ImmutableArray<IpAddress> Addresses) : MembershipInput;

    /// <summary>
    /// Reports that this speaker is about to stop without a running successor, so other nodes must take over first.
    /// </summary>
    public sealed record Leave : MembershipInput;

    /// <summary>
    /// Reports whether a loop that announcements depend on makes no progress. The speaker sends no heartbeats
    /// meanwhile, so that its peers treat it like a hung process, unless the whole process lacks CPU time.
    /// </summary>
    public sealed record LoopStallChanged(bool IsStalled) : MembershipInput;

    /// <summary>Delivers a message from another speaker.</summary>
    /// <param name="Message">The decoded message.</param>
    /// <param name="From">The source of the datagram. Responses are sent to this endpoint.</param>
    public sealed record MessageReceived(GossipMessage Message, GossipEndpoint From) : MembershipInput;

    /// <summary>Delivers a message that another speaker sent in an Ethernet frame on a served network.</summary>
    /// <param name="Message">The decoded message.</param>
    /// <param name="Interface">The name of the interface on which the frame arrived.</param>
    public sealed record FrameReceived(GossipMessage Message, string Interface) : MembershipInput;
}

/// <summary>A node that runs a speaker.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Endpoint">The speaker's gossip endpoint. Probes go to the same address.</param>
public readonly record struct Member(NodeName Node, GossipEndpoint Endpoint);

/// <summary>The UDP endpoint on which a speaker listens.</summary>
/// <param name="Address">The node's IP address.</param>
/// <param name="Port">The port. A new speaker uses a temporary port while the previous one is still running.</param>
public readonly record struct GossipEndpoint(IpAddress Address, ushort Port);

/// <summary>An ICMP echo reply, which acks a probe and shows that the node's kernel is alive.</summary>
/// <param name="From">The source address.</param>
/// <param name="Sequence">The sequence number of the echo request.</param>
/// <param name="Age">The time that the reply waited in the socket before it was read.</param>
public readonly record struct EchoReply(IpAddress From, ushort Sequence, TimeSpan Age);
