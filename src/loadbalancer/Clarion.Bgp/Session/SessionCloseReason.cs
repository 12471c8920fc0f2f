using Clarion.Bgp.Messages;

namespace Clarion.Bgp.Session;

/// <summary>The reason why a session was closed or could not be established.</summary>
/// <param name="Detail">A description for operators, as a lowercase clause for use in messages.</param>
public sealed record SessionCloseReason(SessionCloseCause Cause, string Detail)
{
    /// <summary>The <see cref="Detail"/> of a connection attempt that timed out.</summary>
    public const string ConnectTimeoutDetail =
        "the peer did not respond; check the route to the peer, its firewall, and that both sides use the same "
        + "TCP MD5 password";

    /// <summary>The NOTIFICATION that was sent or received, or null if there was none.</summary>
    public Notification? Notification { get; init; }

    /// <summary>Creates the reason for a NOTIFICATION received from the peer.</summary>
    internal static SessionCloseReason FromReceivedNotification(Notification notification) =>
        new SessionCloseReason(SessionCloseCause.PeerNotified, $"the peer closed the session: {notification}")
        {
            Notification = notification,
        };

    /// <summary>Creates the reason for a NOTIFICATION that this node sends to the peer.</summary>
    internal static SessionCloseReason FromSentNotification(Notification notification, string? detail = null) =>
        new SessionCloseReason(SessionCloseCause.PeerAtFault, detail ?? $"this node closed the session: {notification}")
        {
            Notification = notification,
        };
}

/// <summary>The category of a <see cref="SessionCloseReason"/>.</summary>
public enum SessionCloseCause
{
    /// <summary>The TCP connection failed or was lost.</summary>
    ConnectionLost,

    /// <summary>The peer sent a NOTIFICATION.</summary>
    PeerNotified,

    /// <summary>The peer violated the protocol, did not match the configuration or let a timer expire.</summary>
    PeerAtFault,

    /// <summary>This node stopped or reset the session.</summary>
    Stopped,
}
