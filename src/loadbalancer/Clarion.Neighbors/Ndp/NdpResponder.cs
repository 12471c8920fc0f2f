using Clarion.Neighbors.Frames;

namespace Clarion.Neighbors.Ndp;

/// <summary>
/// Replies to Neighbor Solicitations for owned addresses (RFC 4861, section 7.2.4) without allocating. It handles
/// address resolution, neighbor unreachability detection (with or without a source link-layer address option) and
/// duplicate address detection.
/// </summary>
/// <remarks>
/// Like a kernel, the responder uses the target as the source of its reply. The target is the only address that is
/// certain to be owned and on this link, even if the interface has no link-local address. As in MetalLB, a
/// solicited reply has no Override flag. If a node's kernel also has the address and replies first, the flag would
/// move the client to another node in the middle of its first connection.
/// </remarks>
public static class NdpResponder
{
    /// <summary>
    /// Writes the Neighbor Advertisement for a received frame. The parameters are the same as for
    /// <see cref="ArpResponder.TryReply"/>, but the reply is <see cref="NdpFrame.MaxLength"/> bytes long.
    /// </summary>
    public static bool TryReply(
        OwnedAddresses owned, ReadOnlySpan<byte> frame, Span<byte> reply, out IpAddress target, out DropReason reason)
    {
        target = default;
        if (!NdpFrame.TryRead(frame, NdpType.Solicitation, out var solicitation, out reason))
            return false;
        // The option may be absent from a unicast solicitation (RFC 4861, section 7.2.4). In that case, reply to the
        // Ethernet source.
        var requesterMac = solicitation.LinkLayer ?? solicitation.EthernetSource;
        reason = GetDropReason(owned, solicitation, requesterMac);
        if (reason != DropReason.None)
            return false;
        target = solicitation.Target;
        // A host that performs duplicate address detection has no address yet, so reply to all nodes (RFC 4861, section
        // 7.2.4).
        var destination = solicitation.IsProbe ? Ipv6Multicast.AllNodes : solicitation.Source;
        new NdpFrame(
            NdpType.Advertisement,
            EthernetDestination: solicitation.IsProbe ? Ipv6Multicast.ToMacAddress(destination) : requesterMac,
            EthernetSource: owned.Mac,
            Source: solicitation.Target,
            destination,
            solicitation.Target,
            LinkLayer: owned.Mac,
            solicitation.IsProbe ? NdpFlags.Override : NdpFlags.Solicited).Write(reply);
        return true;
    }

    private static DropReason GetDropReason(OwnedAddresses owned, in NdpFrame solicitation, MacAddress requesterMac)
    {
        if (solicitation.EthernetSource == owned.Mac || requesterMac == owned.Mac)
            return DropReason.FromOurselves;
        if (requesterMac.IsGroup || requesterMac == default || Ipv6Multicast.IsMulticast(solicitation.Source))
            return DropReason.SenderNotUnicast;
        // A conflict about one address must not keep the host from reaching the others.
        var resolvesOtherAddress = solicitation.Target != solicitation.Source && owned.Contains(solicitation.Target);
        if (owned.Contains(solicitation.Source) && !resolvesOtherAddress)
            return DropReason.SenderHasOurAddress;
        if (!owned.Contains(solicitation.Target))
            return DropReason.NotOwned;
        return !solicitation.EthernetDestination.IsGroup && solicitation.EthernetDestination != owned.Mac
            ? DropReason.NotForThisInterface
            : DropReason.None;
    }
}
