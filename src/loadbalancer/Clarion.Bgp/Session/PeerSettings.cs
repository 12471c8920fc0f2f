using Clarion.Bgp.Messages;

namespace Clarion.Bgp.Session;

/// <summary>The configuration of the BGP session with one peer.</summary>
/// <param name="LocalAsn">The AS number that this node presents to the peer.</param>
/// <param name="RouterId">The BGP Identifier. It must be nonzero and unique per node.</param>
public sealed record PeerSettings(Asn LocalAsn, uint RouterId)
{
    /// <summary>The hold time suggested by RFC 4271, section 10.</summary>
    public static readonly TimeSpan DefaultHoldTime = TimeSpan.FromSeconds(90);

    public static readonly TimeSpan DefaultConnectTime = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The minimum SendHoldTime: how long the peer may go without reading before the session is closed. Twice the hold
    /// time applies if that is longer (RFC 9687, section 3.2). The Hold timer detects a dead peer, whereas the SendHold
    /// timer detects a peer that is alive but stalled.
    /// </summary>
    public static readonly TimeSpan MinSendHoldTime = TimeSpan.FromMinutes(8);

    /// <summary>The AS that the peer must belong to.</summary>
    public required PeerAs PeerAs { get; init; }

    /// <summary>
    /// The proposed hold time in whole seconds: 0, or 3 to 65535. With 0, a dead peer goes undetected.
    /// </summary>
    public TimeSpan HoldTime { get; init; } = DefaultHoldTime;

    /// <summary>
    /// The interval between KEEPALIVE messages. It is capped at a third of the negotiated hold time. Null selects that
    /// maximum.
    /// </summary>
    public TimeSpan? KeepaliveTime { get; init; }

    /// <summary>The timeout of a connection attempt.</summary>
    public TimeSpan ConnectTime { get; init; } = DefaultConnectTime;

    /// <summary>The longest delay between connection attempts, or null to let the backoff grow to 60 s.</summary>
    public TimeSpan? MaxRetryDelay { get; init; }

    /// <summary>The address families whose routes are advertised.</summary>
    public ValueArray<IpFamily> Families { get; init; } = [IpFamily.IPv4];

    /// <summary>
    /// How long to ask the peer to retain the routes while this speaker restarts (RFC 4724), in whole seconds up to
    /// 4095. Null turns graceful restart off.
    /// </summary>
    public TimeSpan? GracefulRestartTime { get; init; }

    /// <summary>Whether to store the routes received from the peer. If false, they are counted and discarded.</summary>
    public bool KeepsReceivedRoutes { get; init; }

    /// <summary>Returns the interval between KEEPALIVE messages for a negotiated hold time.</summary>
    internal TimeSpan GetKeepaliveTime(TimeSpan holdTime) =>
        KeepaliveTime is { } configured && configured < holdTime / 3 ? configured : holdTime / 3;

    /// <param name="isRestarting">Whether the peer may still have routes from the previous run of this speaker.</param>
    internal OpenMessage CreateOpenMessage(bool isRestarting) =>
        new(LocalAsn, (int)HoldTime.TotalSeconds, RouterId, new Capabilities
        {
            SupportsMultiprotocol = true,
            Families = Families,
            FourOctetAsn = LocalAsn,
            SupportsRouteRefresh = true,
            SupportsEnhancedRouteRefresh = true,
            SupportsExtendedMessages = true,
            SupportsExtendedNextHop = Families.Contains(IpFamily.IPv4),
            GracefulRestart = GracefulRestartTime is { } restartTime
                ? new GracefulRestart(isRestarting, (int)restartTime.TotalSeconds) { Families = Families }
                : null,
        });
}

/// <summary>A constraint on the AS number of a peer.</summary>
/// <param name="Asn">The required AS number, or null for any number that <paramref name="IsInternal"/> allows.</param>
/// <param name="IsInternal">
/// True to require the local AS (iBGP), false to require a different AS (eBGP), or null to allow both.
/// </param>
public readonly record struct PeerAs(Asn? Asn, bool? IsInternal)
{
    /// <summary>Creates a constraint that accepts only the given AS number.</summary>
    public static PeerAs FromAsn(Asn asn) => new(asn, null);

    internal bool Accepts(Asn peer, Asn local)
    {
        if (Asn is { } required && required != peer)
            return false;
        return IsInternal is null || IsInternal == (peer == local);
    }
}
