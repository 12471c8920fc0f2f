namespace Clarion.Neighbors.Frames;

/// <summary>
/// Why a received frame could not be parsed or got no reply. The member names are the values of the <c>reason</c> label
/// of <c>clarion_layer2_unanswered_frames_total</c>.
/// </summary>
public enum DropReason
{
    /// <summary>The frame was parsed and, if it was a request, got a reply.</summary>
    None = 0,

    /// <summary>The frame is shorter than its headers require.</summary>
    Truncated,

    /// <summary>The EtherType does not match the expected protocol (ARP or IPv6).</summary>
    WrongEtherType,

    /// <summary>This interface sent the frame, and the network reflected it.</summary>
    FromOurselves,

    /// <summary>The sender address is multicast or its MAC address is zero, so a reply has no destination.</summary>
    SenderNotUnicast,

    /// <summary>The Ethernet destination is another host.</summary>
    NotForThisInterface,

    /// <summary>The interface does not own the target address.</summary>
    NotOwned,

    /// <summary>
    /// The sender uses an owned address as its source, which is an address conflict (RFC 5227, section 2.4).
    /// </summary>
    SenderHasOurAddress,

    /// <summary>The ARP packet is not for IPv4 over Ethernet (RFC 826).</summary>
    NotIpv4OverEthernet,

    NotArpRequest,

    NotIcmpV6,

    /// <summary>The hop limit is not 255, so the packet may come from another link (RFC 4861, section 7.1).</summary>
    HopLimitNot255,

    WrongIcmpType,

    /// <summary>The ICMPv6 code is not 0 (RFC 4861, section 7.1).</summary>
    CodeNotZero,

    WrongChecksum,

    /// <summary>The target is a multicast address (RFC 4861, section 7.1).</summary>
    TargetIsMulticast,

    /// <summary>
    /// An option has length 0 or extends beyond the packet, or a link-layer address option does not hold an Ethernet
    /// address (RFC 4861, section 4.6).
    /// </summary>
    MalformedOption,

    /// <summary>
    /// The destination is neither the target nor its solicited-node multicast address (RFC 4861, section 4.3).
    /// </summary>
    DestinationNotTarget,

    /// <summary>
    /// The source is the unspecified address, but the solicitation has a source link-layer address option or is not
    /// sent to the solicited-node multicast address (RFC 4861, section 7.1.1).
    /// </summary>
    MalformedProbe,

    /// <summary>
    /// An advertisement has the Solicited flag and a multicast destination (RFC 4861, section 7.1.2).
    /// </summary>
    SolicitedToGroup,
}
