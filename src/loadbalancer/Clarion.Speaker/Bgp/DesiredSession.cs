using Clarion.Bgp.Session;
using Clarion.Linux.Streams;
using Clarion.Model.Peers;
using Clarion.Placement.Bgp;

namespace Clarion.Speaker.Bgp;

/// <summary>The desired configuration and routes of a BGP session.</summary>
/// <param name="Peer">The peer, with its TCP MD5 password resolved.</param>
/// <param name="RouterId">The BGP Identifier of this node.</param>
/// <param name="Routes">All routes to advertise to the peer.</param>
internal sealed record DesiredSession(
    PeerDefinition Peer, uint RouterId, IReadOnlyDictionary<Prefix, RoutePolicy> Routes)
{
    /// <summary>
    /// Whether the routes come from a saved snapshot of the cluster, which may lack the most recent Services.
    /// </summary>
    public bool IsFromSnapshot { get; init; }

    public PeerSettings Settings => new(Peer.LocalAsn, RouterId)
    {
        PeerAs = new(Peer.PeerAsn, Peer.IsInternal),
        HoldTime = Peer.HoldTime ?? PeerSettings.DefaultHoldTime,
        KeepaliveTime = Peer.KeepaliveTime,
        ConnectTime = Peer.ConnectTime ?? PeerSettings.DefaultConnectTime,
        MaxRetryDelay = Peer.ConnectTime,
        Families = [.. Enum.GetValues<IpFamily>().Where(Peer.CarriesFamily)],
        GracefulRestartTime = Peer.GracefulRestartTime,
    };

    /// <summary>Creates the TCP connection options for the peer, including the TCP MD5 key and TTL security.</summary>
    /// <param name="address">The configured or discovered address of the peer.</param>
    public TcpTarget CreateTcpTarget(IpAddress address) => new(address, Peer.Port)
    {
        Source = Peer.SourceAddress,
        SourceInterface = Peer.SourceInterface,
        Device = Peer.Device,
        Md5Key = Peer.Password?.Value,
        UsesTtlSecurity = Peer.HasTtlSecurity,
        UserTimeout = PeerSettings.MinSendHoldTime,
    };

    /// <summary>
    /// Returns whether a session with the previous configuration can continue without a reset. The hold time is
    /// negotiated in the OPEN message, so a change needs a new session.
    /// </summary>
    public bool CanReuseSession(DesiredSession previous) => Settings.HoldTime == previous.Settings.HoldTime
        && RouterId == previous.RouterId && Peer.CanReuseSession(previous.Peer);
}
