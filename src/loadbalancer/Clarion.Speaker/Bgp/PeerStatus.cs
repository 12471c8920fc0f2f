using System.Net;
using Clarion.Bfd;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Model.Peers;
using Clarion.Speaker.Bfd;

namespace Clarion.Speaker.Bgp;

/// <summary>A snapshot of the BGP session with one peer.</summary>
/// <param name="Address">The peer's address and port or, for a discovered peer, the interface name.</param>
internal sealed record PeerStatus(string Peer, string Address, PeerState State)
{
    /// <summary>The TCP port of the peer.</summary>
    public int Port { get; init; }

    /// <summary>The VRF of the session, or an empty string for the default VRF.</summary>
    public string Vrf { get; init; } = "";

    /// <summary>
    /// The local AS number and BGP Identifier. The identifier is 0 before the first connection attempt.
    /// </summary>
    public (Asn Asn, uint RouterId) Local { get; init; }

    /// <summary>Whether a TCP MD5 password is configured, even if its Secret is not available yet.</summary>
    public bool HasPassword { get; init; }

    /// <summary>The time when the session entered its current state.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The negotiated parameters, or null if no session is established.</summary>
    public SessionParameters? Parameters { get; init; }

    /// <summary>
    /// The addresses of the established session or else of the last connection attempt, or null if there was none.
    /// </summary>
    public (IpAddress Local, IpAddress Peer)? Endpoints { get; init; }

    /// <summary>The next hop for the routes of each family. It is empty if no session is established.</summary>
    public ImmutableDictionary<IpFamily, IpAddress> NextHops { get; init; } =
        ImmutableDictionary<IpFamily, IpAddress>.Empty;

    /// <summary>The message counters, or null before the first connection attempt.</summary>
    public MessageCounts? Messages { get; init; }

    public int AdvertisedRouteCount { get; init; }

    /// <summary>The routes that were sent in this session. It is the same instance until they change.</summary>
    public SnapshotDictionary<Prefix, RouteAttributes> SentRoutes { get; init; } =
        SnapshotDictionary<Prefix, RouteAttributes>.Empty;

    public long ReceivedRouteCount { get; init; }

    /// <summary>The BFD session state, or null if BFD is not running.</summary>
    public BfdState? Bfd { get; init; }

    /// <summary>The BFD statistics, accumulated over all sessions with the peer.</summary>
    public BfdStatistics? BfdStatistics { get; init; }

    /// <summary>The reason why the last session ended or the last connection attempt failed.</summary>
    public string? LastError { get; init; }

    /// <summary>The observed problems, in order of root cause.</summary>
    public ImmutableArray<SessionProblem> Problems { get; init; } = [];

    /// <summary>The problems that exist although the session is established.</summary>
    public ImmutableArray<SessionProblem> Impairments => State == PeerState.Established ? Problems : [];

    public static PeerStatus Create(PeerDefinition peer, PeerState state) =>
        new PeerStatus(
            peer.Name, peer.Interface ?? new IPEndPoint(peer.Address.ToIPAddress(), peer.Port).ToString(), state)
        {
            Port = peer.Port,
            Vrf = peer.Vrf ?? "",
            Local = (peer.LocalAsn, 0),
            HasPassword = peer.Password is not null || peer.PasswordSecret is not null,
        };
}
