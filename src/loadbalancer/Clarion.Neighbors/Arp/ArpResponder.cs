using Clarion.Neighbors.Frames;

namespace Clarion.Neighbors.Arp;

/// <summary>
/// Replies to ARP requests for owned addresses (RFC 826) without allocating. It handles broadcast requests, unicast
/// requests that refresh a cache entry, and ARP probes from 0.0.0.0 (RFC 5227).
/// </summary>
public static class ArpResponder
{
    /// <summary>Writes the ARP reply to a received frame. Returns <c>false</c> if no reply is due.</summary>
    /// <param name="owned">The addresses of the receiving interface.</param>
    /// <param name="frame">The received frame, starting at the Ethernet header.</param>
    /// <param name="reply">Receives the reply, which is <see cref="ArpFrame.Length"/> bytes long.</param>
    /// <param name="target">The owned address that the request resolves.</param>
    /// <param name="reason">Why no reply is due, or <see cref="DropReason.None"/> on success.</param>
    public static bool TryReply(
        OwnedAddresses owned, ReadOnlySpan<byte> frame, Span<byte> reply, out IpAddress target, out DropReason reason)
    {
        target = default;
        if (!ArpFrame.TryRead(frame, out var request, out reason))
            return false;
        reason = GetDropReason(owned, request);
        if (reason != DropReason.None)
            return false;
        target = request.TargetIp;
        new ArpFrame(
            Destination: request.SenderMac,
            Source: owned.Mac,
            ArpOperation.Reply,
            SenderMac: owned.Mac,
            SenderIp: request.TargetIp,
            TargetMac: request.SenderMac,
            TargetIp: request.SenderIp).Write(reply);
        return true;
    }

    private static DropReason GetDropReason(OwnedAddresses owned, in ArpFrame request)
    {
        if (request.SenderMac == owned.Mac || request.Source == owned.Mac)
            return DropReason.FromOurselves;
        if (request.SenderMac.IsGroup || request.SenderMac == default)
            return DropReason.SenderNotUnicast;
        // A conflict about one address must not keep the host from reaching the others.
        var resolvesOtherAddress = request.Operation == ArpOperation.Request && request.TargetIp != request.SenderIp
            && owned.Contains(request.TargetIp);
        if (owned.Contains(request.SenderIp) && !resolvesOtherAddress)
            return DropReason.SenderHasOurAddress;
        if (request.Operation != ArpOperation.Request)
            return DropReason.NotArpRequest;
        if (!owned.Contains(request.TargetIp))
            return DropReason.NotOwned;
        return request.Destination != MacAddress.Broadcast && request.Destination != owned.Mac
            ? DropReason.NotForThisInterface
            : DropReason.None;
    }
}
