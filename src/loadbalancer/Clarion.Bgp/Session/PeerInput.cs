using Clarion.Bgp.Routes;

namespace Clarion.Bgp.Session;

/// <summary>
/// An event for <see cref="PeerStateMachine"/>. Received bytes are passed to <see cref="PeerStateMachine.Receive"/>
/// instead.
/// </summary>
public abstract record PeerInput
{
    private PeerInput()
    {
    }

    /// <summary>A TCP connection to the peer was established.</summary>
    /// <param name="Connection">An identifier that no other connection to this peer has used.</param>
    /// <param name="IsIncoming">Whether the peer initiated the connection.</param>
    public sealed record Connected(int Connection, bool IsIncoming = false) : PeerInput;

    /// <summary>The connection attempt requested by <see cref="PeerOutput.Connect"/> failed.</summary>
    /// <param name="Reason">The cause, as a lowercase clause for use in messages.</param>
    public sealed record ConnectFailed(string Reason) : PeerInput;

    /// <summary>A connection was lost unexpectedly.</summary>
    /// <param name="Reason">The cause, as a lowercase clause for use in messages.</param>
    public sealed record Disconnected(int Connection, string Reason) : PeerInput;

    /// <summary>Sending on a connection has blocked or resumed. This event controls the SendHold timer.</summary>
    public sealed record Blocked(int Connection, bool IsBlocked) : PeerInput;

    /// <summary>
    /// Replaces the set of routes to advertise to the peer. See <see cref="PeerOutput.Established"/>.
    /// </summary>
    /// <param name="AreComplete">
    /// False defers the End-of-RIB marker, which would make the peer delete the routes that it retains from before a
    /// graceful restart (RFC 4724, section 4.2).
    /// </param>
    public sealed record SetRoutes(IReadOnlyDictionary<Prefix, RouteAttributes> Routes, bool AreComplete = true)
        : PeerInput;

    /// <summary>Closes the session, for example after a BFD failure. The state machine then reconnects.</summary>
    /// <param name="Notification">The NOTIFICATION to send to the peer.</param>
    public sealed record Reset(Messages.Notification Notification) : PeerInput;

    /// <summary>Resets the ConnectRetry backoff, because the probable cause of the failures has ended.</summary>
    public sealed record RetryNow : PeerInput;

    /// <summary>Sends a KEEPALIVE on the established connection within a second, to test the connection.</summary>
    public sealed record Probe : PeerInput;

    /// <summary>Closes the session permanently (the ManualStop event of RFC 4271).</summary>
    /// <param name="Notification">
    /// The NOTIFICATION to send, or null to send none so that the peer retains the routes during a graceful restart.
    /// </param>
    public sealed record Stop(Messages.Notification? Notification) : PeerInput;
}

/// <summary>An I/O action that <see cref="PeerStateMachine"/> requests from its owner.</summary>
public abstract record PeerOutput
{
    private PeerOutput()
    {
    }

    /// <summary>Starts a connection attempt and cancels any attempt in progress.</summary>
    public sealed record Connect : PeerOutput;

    /// <summary>
    /// Cancels the connection attempt in progress, because the peer's own connection was established first.
    /// </summary>
    public sealed record CancelConnect : PeerOutput;

    /// <summary>Sends a message on a connection.</summary>
    public sealed record Send(int Connection, ImmutableArray<byte> Message) : PeerOutput;

    /// <summary>Closes a connection after all pending data has been sent, or after one second at the latest.</summary>
    public sealed record Close(int Connection) : PeerOutput;

    /// <summary>
    /// The session is established. The owner should supply the routes with <see cref="PeerInput.SetRoutes"/> and
    /// then send the output of <see cref="PeerStateMachine.WriteRoutes"/> whenever the connection is writable.
    /// </summary>
    public sealed record Established(int Connection, SessionParameters Parameters) : PeerOutput;
}
