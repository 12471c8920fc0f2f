using System.Net.Sockets;
using Clarion.Bgp.Session;

namespace Clarion.Speaker.Bgp;

/// <summary>Describes socket errors on a BGP connection as lowercase clauses for use in messages.</summary>
internal static class ConnectionErrors
{
    public static string Describe(SocketException exception) => exception.SocketErrorCode switch
    {
        SocketError.ConnectionRefused =>
            "the peer refused the connection; check that it runs BGP on this port and has this node as a neighbor",
        // Depending on timing, a closed connection causes either of these errors. Use the same text for both, so that a
        // switch between them is not logged as a new error.
        SocketError.ConnectionReset or SocketError.Shutdown => PeerConnection.ClosedByPeer,
        SocketError.TimedOut => SessionCloseReason.ConnectTimeoutDetail,
        SocketError.HostUnreachable => "the peer is unreachable; check peerAddress and that the peer is running",
        SocketError.NetworkUnreachable => "this node has no route to the peer; check peerAddress or add a route",
        SocketError.AddressNotAvailable =>
            "the source address is not available on this node; add it to an interface, or correct sourceAddress",
        SocketError.AccessDenied =>
            "a firewall on this node blocks the connection, or the NET_RAW capability is missing",
        _ => exception.Message,
    };
}
