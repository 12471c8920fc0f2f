using Clarion.Bfd;
using Clarion.Bgp.Session;
using Clarion.Model.Peers;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>Everything except the sockets that the next speaker needs to continue a BGP session.</summary>
/// <param name="Key">The configured values that identify the session.</param>
/// <param name="PeerAddress">The configured or discovered address of the peer.</param>
internal sealed record SessionState(
    PeerConnectionKey Key, TransportOptions Options, IpAddress PeerAddress, SessionSnapshot Bgp)
{
    /// <summary>The TCP MD5 password. The next speaker may not have read its Secret yet.</summary>
    public Password? Password { get; init; }

    /// <summary>The next hop for each family. A session keeps its next hops while they remain valid.</summary>
    public ValueArray<(IpFamily Family, IpAddress Address)> NextHops { get; init; }

    /// <summary>The bytes that were read from the connection and not processed yet.</summary>
    public ValueArray<byte> UnreadBytes { get; init; }

    /// <summary>The BFD session, or null if there is none.</summary>
    public (BfdSnapshot Snapshot, bool IsMultihop)? Bfd { get; init; }

    /// <summary>Returns whether the session can continue with a configuration that has the same key.</summary>
    public bool Matches(DesiredSession desired) => Options == GetOptions(desired.Peer) && Bgp.Matches(desired.Settings);

    public static TransportOptions GetOptions(PeerDefinition peer) =>
        (peer.HasTtlSecurity ? TransportOptions.TtlSecurity : TransportOptions.None)
        | (peer.IsMultihop ? TransportOptions.Multihop : TransportOptions.None)
        | (peer.IsGateway ? TransportOptions.Gateway : TransportOptions.None);
}

/// <summary>The settings whose change needs a new session, although they are not part of the OPEN message.</summary>
[Flags]
internal enum TransportOptions : byte
{
    None = 0,
    TtlSecurity = 1,
    Multihop = 2,
    Gateway = 4,
}
