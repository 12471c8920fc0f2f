using Clarion.Bgp.Messages;

namespace Clarion.Bgp.Session;

/// <summary>The parameters of a session, negotiated from the OPEN messages of both speakers.</summary>
/// <param name="PeerAsn">The AS number of the peer.</param>
/// <param name="PeerRouterId">The BGP Identifier of the peer.</param>
/// <param name="IsInternal">Whether both speakers are in the same AS (iBGP).</param>
public sealed record SessionParameters(Asn PeerAsn, uint PeerRouterId, bool IsInternal)
{
    /// <summary>The negotiated hold time. Zero disables the Hold and Keepalive timers.</summary>
    public TimeSpan HoldTime { get; init; }

    /// <summary>The interval between KEEPALIVE messages, before jitter.</summary>
    public TimeSpan KeepaliveTime { get; init; }

    /// <summary>The address families whose routes are advertised.</summary>
    public ImmutableArray<IpFamily> Families { get; init; } = [];

    /// <summary>Whether IPv4 routes may have an IPv6 next hop (RFC 8950).</summary>
    public bool HasExtendedNextHop { get; init; }

    /// <summary>
    /// How long the peer retains this node's routes after the session ends without a NOTIFICATION, or null if graceful
    /// restart was not negotiated.
    /// </summary>
    public TimeSpan? GracefulRestartTime { get; init; }

    /// <summary>Whether the session uses four-octet AS numbers (RFC 6793).</summary>
    public bool HasFourOctetAsn { get; init; }

    /// <summary>Whether messages may be longer than 4,096 bytes (RFC 8654).</summary>
    public bool HasExtendedMessages => MaxMessageLength > MessageHeader.MaxLength;

    internal bool HasEnhancedRouteRefresh { get; init; }

    internal int MaxMessageLength { get; init; } = MessageHeader.MaxLength;

    /// <summary>Parses the body of the peer's OPEN message, and returns why it is rejected, or null.</summary>
    internal static SessionCloseReason? CheckPeerOpen(
        PeerSettings settings, OpenMessage localOpen, ReadOnlySpan<byte> body, out OpenMessage peerOpen)
    {
        var error = OpenMessage.Read(body, out peerOpen);
        if (error is null && !settings.PeerAs.Accepts(peerOpen.Asn, settings.LocalAsn))
        {
            var detail = $"the peer is in unexpected AS {peerOpen.Asn}";
            return SessionCloseReason.FromSentNotification(new Notification(NotificationCode.BadPeerAs), detail);
        }

        // The BGP Identifier must be unique within an AS (RFC 6286, section 2.2).
        if (error is null && peerOpen.RouterId == localOpen.RouterId && peerOpen.Asn == settings.LocalAsn)
            error = new Notification(NotificationCode.BadBgpIdentifier);
        // Reject hold time 0 unless it is configured locally: it disables keepalives, so a dead peer would go
        // undetected.
        if (error is null && peerOpen.HoldTimeSeconds == 0 && localOpen.HoldTimeSeconds != 0)
            error = new Notification(NotificationCode.UnacceptableHoldTime);
        return error is null ? null : SessionCloseReason.FromSentNotification(error);
    }

    /// <summary>Negotiates the parameters from the local settings and both OPEN messages.</summary>
    internal static SessionParameters Negotiate(PeerSettings settings, OpenMessage localOpen, OpenMessage peerOpen)
    {
        var local = localOpen.Capabilities;
        var remote = peerOpen.Capabilities;
        var holdTime = TimeSpan.FromSeconds(Math.Min(localOpen.HoldTimeSeconds, peerOpen.HoldTimeSeconds));
        return new SessionParameters(peerOpen.Asn, peerOpen.RouterId, peerOpen.Asn == settings.LocalAsn)
        {
            HoldTime = holdTime,
            KeepaliveTime = settings.GetKeepaliveTime(holdTime),
            Families = [.. local.EffectiveFamilies.Intersect(remote.EffectiveFamilies).Intersect(settings.Families)],
            HasExtendedNextHop = local.SupportsExtendedNextHop && remote.SupportsExtendedNextHop,
            GracefulRestartTime = local.GracefulRestart is { } restart && remote.GracefulRestart is not null
                ? TimeSpan.FromSeconds(restart.RestartTimeSeconds) : null,
            HasFourOctetAsn = local.FourOctetAsn is not null && remote.FourOctetAsn is not null,
            HasEnhancedRouteRefresh = local.SupportsEnhancedRouteRefresh && remote.SupportsEnhancedRouteRefresh,
            MaxMessageLength = local.SupportsExtendedMessages && remote.SupportsExtendedMessages
                ? MessageHeader.MaxExtendedLength : MessageHeader.MaxLength,
        };
    }
}
