using Clarion.Bgp.Messages;
using Clarion.Bgp.Routes;

namespace Clarion.Bgp.Session;

/// <summary>
/// The BGP finite state machine for one peer (RFC 4271, section 8). It performs no I/O: a single owning loop passes
/// in events, received bytes and the current time, and executes the resulting <see cref="PeerOutput"/> actions.
/// </summary>
/// <remarks>
/// <para>A session goes through these steps:</para>
/// <list type="number">
/// <item>When the ConnectRetry timer expires, request a TCP connection (Connect). The peer may also connect.</item>
/// <item>For each connection, create a <see cref="BgpConnection"/>, which sends OPEN (OpenSent).</item>
/// <item>
/// Validate the peer's OPEN and send KEEPALIVE (OpenConfirm). If two connections get this far, resolve the collision
/// (RFC 4271, section 6.8).
/// </item>
/// <item>
/// On the peer's KEEPALIVE, enter Established and close all other connections. The owner then supplies the routes and
/// fetches UPDATE messages with <see cref="WriteRoutes"/>.
/// </item>
/// <item>When the last connection closes, start the ConnectRetry timer with exponential backoff (Active).</item>
/// </list>
/// <para>
/// Invariants: at most one connection remains Established; the machine keeps reconnecting until it is stopped; and
/// invalid input from the peer closes the connection instead of throwing an exception.
/// </para>
/// </remarks>
public sealed class PeerStateMachine
{
    /// <summary>
    /// The backoff of the ConnectRetry timer. It resets only after a session has stayed up for one hold time. This
    /// avoids a tight retry loop if a router keeps rejecting this node.
    /// </summary>
    private static readonly Backoff ConnectRetryBackoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(60));

    /// <summary>
    /// The maximum number of concurrent incoming connections. An outgoing connection may exist in addition.
    /// </summary>
    private const int MaxIncomingConnections = 2;

    /// <summary>
    /// A new connection from a peer with an established session normally means that the peer has restarted (RFC 4724,
    /// section 4.2). If the session is younger than this window, the new connection is treated as a collision instead.
    /// </summary>
    private static readonly TimeSpan CollisionWindow = TimeSpan.FromSeconds(10);

    private readonly Prng prng;
    private readonly List<BgpConnection> connections = [];
    private bool isRestarting;
    private bool omitsCapabilities;
    private int consecutiveFailures;
    private Instant? connectRetryDeadline;
    private Instant? connectTimeoutDeadline;
    private bool isStopped;

    /// <summary>Creates the state machine. The first connection attempt is due immediately.</summary>
    /// <param name="settings">The configuration of the peer.</param>
    /// <param name="isRestarting">Whether the peer may still have routes from the previous run of this speaker.</param>
    /// <param name="seed">The seed for timer jitter. Use a different one for each peer.</param>
    /// <param name="now">The current time.</param>
    public PeerStateMachine(PeerSettings settings, bool isRestarting, ulong seed, Instant now)
    {
        Settings = settings;
        this.isRestarting = isRestarting;
        prng = new Prng(seed);
        connectRetryDeadline = now;
    }

    /// <summary>The configuration of the peer.</summary>
    public PeerSettings Settings { get; private set; }

    /// <summary>The session state. With several connections, this is the state of the most advanced one.</summary>
    public PeerState State { get; private set; } = PeerState.Idle;

    /// <summary>
    /// The reason why the last session ended or the last attempt failed, or null if neither has happened.
    /// </summary>
    public SessionCloseReason? LastCloseReason { get; private set; }

    /// <summary>The negotiated parameters, or null if no session is established.</summary>
    public SessionParameters? Parameters => EstablishedConnection?.Parameters;

    /// <summary>The identifier of the established connection, or null if no session is established.</summary>
    public int? ConnectionId => EstablishedConnection?.Id;

    /// <summary>When the session was established, or null if no session is established.</summary>
    public Instant? EstablishedAt => EstablishedConnection?.EstablishedAt;

    public MessageCounts Counts { get; } = new();

    /// <summary>The number of routes currently advertised to the peer.</summary>
    public int AdvertisedRouteCount => EstablishedConnection?.AdvertisedRoutes?.Count ?? 0;

    /// <summary>An immutable snapshot of the routes that were sent in this session, with their attributes.</summary>
    public SnapshotDictionary<Prefix, RouteAttributes> SentRoutes =>
        EstablishedConnection?.AdvertisedRoutes?.Sent ?? SnapshotDictionary<Prefix, RouteAttributes>.Empty;

    /// <summary>The number of route advertisements received in this session, including repeated ones.</summary>
    public long ReceivedRouteCount => EstablishedConnection?.ReceivedRouteCount ?? 0;

    /// <summary>
    /// The routes received from the peer. Null if no session is established or
    /// <see cref="PeerSettings.KeepsReceivedRoutes"/> is false.
    /// </summary>
    public Routes.AdjRibIn? ReceivedRoutes => EstablishedConnection?.ReceivedRoutes;

    /// <summary>The time at which to call <see cref="OnDeadline"/>, or null if no timer is running.</summary>
    public Instant? NextDeadline => connections.Aggregate(
        Instant.Earliest(connectRetryDeadline, connectTimeoutDeadline),
        (next, connection) => Instant.Earliest(next, connection.NextDeadline));

    private bool MayConnect => !isStopped && EstablishedConnection is null;

    private BgpConnection? EstablishedConnection =>
        connections.Find(connection => connection.State == PeerState.Established);

    /// <summary>
    /// Replaces the settings. The keepalive time and the retry delay apply at once, and the others apply to the next
    /// connection.
    /// </summary>
    public void Reconfigure(PeerSettings settings, Instant now)
    {
        if (settings.MaxRetryDelay != Settings.MaxRetryDelay && connectRetryDeadline is not null)
            connectRetryDeadline = now;
        Settings = settings;
        EstablishedConnection?.UpdateKeepaliveTime(settings, now);
    }

    /// <summary>Processes an event and adds the resulting actions to the outbox.</summary>
    public void Handle(PeerInput input, Instant now, Outbox<PeerOutput> outbox)
    {
        switch (input)
        {
            case PeerInput.Connected { Connection: var id, IsIncoming: var isIncoming }:
                OnConnected(id, isIncoming, now, outbox);
                break;
            case PeerInput.ConnectFailed { Reason: var reason } when connectTimeoutDeadline is not null:
                ScheduleConnectRetry(new SessionCloseReason(SessionCloseCause.ConnectionLost, reason), now);
                break;
            case PeerInput.Disconnected { Connection: var id, Reason: var reason } when FindConnection(id) is { } lost:
                lost.Close(new SessionCloseReason(SessionCloseCause.ConnectionLost, reason), outbox);
                break;
            case PeerInput.Blocked { Connection: var id, IsBlocked: var isBlocked }:
                FindConnection(id)?.SetSendBlocked(isBlocked, now);
                break;
            case PeerInput.SetRoutes { Routes: var routes, AreComplete: var areComplete }:
                EstablishedConnection?.AdvertisedRoutes?.SetDesired(routes, areComplete);
                break;
            case PeerInput.Reset { Notification: var notification }:
                var resetReason = new SessionCloseReason(SessionCloseCause.Stopped, notification.ToString())
                {
                    Notification = notification,
                };
                CloseAllConnections(resetReason, outbox);
                break;
            case PeerInput.RetryNow:
                consecutiveFailures = 0;
                if (connectRetryDeadline is not null)
                    connectRetryDeadline = now;
                break;
            case PeerInput.Probe:
                EstablishedConnection?.AdvanceKeepalive(now);
                break;
            case PeerInput.Stop { Notification: var notification }:
                isStopped = true;
                connectRetryDeadline = null;
                connectTimeoutDeadline = null;
                CloseAllConnections(
                    new SessionCloseReason(SessionCloseCause.Stopped, "stopped") { Notification = notification },
                    outbox);
                break;
        }

        UpdateState(now);
    }

    /// <summary>Processes bytes received on a connection.</summary>
    /// <returns>
    /// The number of bytes consumed. The caller must pass the remaining bytes again when more data arrives.
    /// </returns>
    public int Receive(int connectionId, ReadOnlySpan<byte> bytes, Instant now, Outbox<PeerOutput> outbox)
    {
        if (FindConnection(connectionId) is not { } target)
            return bytes.Length;
        var previousState = target.State;
        var consumed = target.Receive(bytes, now, outbox);
        if (previousState == PeerState.OpenSent && target.Parameters is not null && target.CloseReason is null)
            ResolveCollision(target, now, outbox);
        if (previousState != PeerState.Established && target.State == PeerState.Established)
            OnEstablished(target, outbox);
        UpdateState(now);
        return consumed;
    }

    /// <summary>
    /// Removes the established connection without closing it, so that another process can continue the session. All of
    /// its messages must have been sent completely.
    /// </summary>
    /// <exception cref="InvalidOperationException">No session is established.</exception>
    public SessionSnapshot Detach(Instant now)
    {
        var connection = EstablishedConnection ?? throw new InvalidOperationException("No session is established.");
        connections.Remove(connection);
        UpdateState(now);
        return connection.CreateSnapshot(now);
    }

    /// <summary>Continues a session that another process has detached. Call it before any other method.</summary>
    /// <param name="snapshot">A session that <see cref="SessionSnapshot.Matches"/> the settings.</param>
    public void Resume(int connectionId, SessionSnapshot snapshot, Instant now, Outbox<PeerOutput> outbox)
    {
        var localOpen = snapshot.FindLocalOpen(Settings)
            ?? throw new ArgumentException("The session does not match the settings.", nameof(snapshot));
        var connection = new BgpConnection(connectionId, isIncoming: false, Settings, localOpen, Counts, prng);
        connections.Add(connection);
        connection.Resume(snapshot, now, outbox);
        OnEstablished(connection, outbox);
        UpdateState(now);
    }

    /// <summary>Writes the next pending UPDATE or ROUTE-REFRESH message for <see cref="ConnectionId"/>.</summary>
    /// <param name="buffer">The destination, at least 65,535 bytes long.</param>
    /// <returns>The length of the message, or 0 if the peer is up to date.</returns>
    public int WriteRoutes(Span<byte> buffer) => EstablishedConnection?.WriteRoutes(buffer) ?? 0;

    /// <summary>Handles expired timers: Hold, SendHold, Keepalive, the connect timeout and ConnectRetry.</summary>
    public void OnDeadline(Instant now, Outbox<PeerOutput> outbox)
    {
        foreach (var connection in connections)
            connection.OnDeadline(now, outbox);
        if (connectTimeoutDeadline <= now)
            ScheduleConnectRetry(
                new SessionCloseReason(SessionCloseCause.ConnectionLost, SessionCloseReason.ConnectTimeoutDetail), now);
        if (connectRetryDeadline <= now)
        {
            connectRetryDeadline = null;
            connectTimeoutDeadline = now + Settings.ConnectTime;
            outbox.Add(new PeerOutput.Connect());
        }

        UpdateState(now);
    }

    private BgpConnection? FindConnection(int id) => connections.Find(connection => connection.Id == id);

    private void OnConnected(int id, bool isIncoming, Instant now, Outbox<PeerOutput> outbox)
    {
        if (!isIncoming)
            connectTimeoutDeadline = null;
        // Reject a second connection while Established, unless the peer has restarted (RFC 4724, section 4.2).
        var isDuplicate = EstablishedConnection is { } established
            && !(isIncoming && HasPeerRestarted(established, now));
        var exceedsLimit = isIncoming && connections.Count(other => other.IsIncoming) == MaxIncomingConnections;
        if (isStopped || isDuplicate || exceedsLimit)
        {
            outbox.Add(new PeerOutput.Close(id));
            return;
        }

        connectRetryDeadline = null;
        var connection = new BgpConnection(id, isIncoming, Settings, CreateOpenMessage(), Counts, prng);
        connections.Add(connection);
        connection.SendOpen(now, outbox);
    }

    private static bool HasPeerRestarted(BgpConnection established, Instant now) =>
        established.Parameters!.GracefulRestartTime is not null && now - established.EstablishedAt >= CollisionWindow;

    /// <summary>Closes all other connections, stops connecting and clears the graceful restart state.</summary>
    private void OnEstablished(BgpConnection established, Outbox<PeerOutput> outbox)
    {
        foreach (var connection in connections)
        {
            if (connection == established || connection.CloseReason is not null)
                continue;
            var notification = new Notification(NotificationCode.ConnectionCollisionResolution);
            connection.CloseWithNotification(SessionCloseReason.FromSentNotification(notification), outbox);
        }
        if (connectTimeoutDeadline is not null)
            outbox.Add(new PeerOutput.CancelConnect());
        isRestarting = false;
        connectRetryDeadline = null;
        connectTimeoutDeadline = null;
    }

    private OpenMessage CreateOpenMessage()
    {
        var open = Settings.CreateOpenMessage(isRestarting);
        return omitsCapabilities ? open with { Capabilities = Capabilities.None } : open;
    }

    /// <summary>
    /// Resolves a connection collision (RFC 4271, section 6.8). The speaker with the higher BGP Identifier keeps its
    /// outgoing connection. The AS number breaks a tie (RFC 6286, section 2.3).
    /// </summary>
    private void ResolveCollision(BgpConnection latest, Instant now, Outbox<PeerOutput> outbox)
    {
        var existing = connections.Find(
            connection => connection != latest && connection.Parameters is not null && connection.CloseReason is null);
        if (existing is null)
            return;
        if (existing.State == PeerState.Established && HasPeerRestarted(existing, now))
        {
            existing.Close(new SessionCloseReason(SessionCloseCause.ConnectionLost, "the peer has restarted"), outbox);
            return;
        }

        var parameters = latest.Parameters!;
        var localIdentity = (Settings.RouterId, Settings.LocalAsn.Value);
        var keepsOutgoing = localIdentity.CompareTo((parameters.PeerRouterId, parameters.PeerAsn.Value)) > 0;
        var keepsExisting = existing.State == PeerState.Established || existing.IsIncoming != keepsOutgoing;
        var loser = keepsExisting ? latest : existing;
        loser.CloseWithNotification(
            SessionCloseReason.FromSentNotification(new Notification(NotificationCode.ConnectionCollisionResolution)),
            outbox);
    }

    private void CloseAllConnections(SessionCloseReason reason, Outbox<PeerOutput> outbox)
    {
        foreach (var connection in connections.Where(connection => connection.CloseReason is null))
            connection.CloseWithNotification(reason, outbox);
    }

    private void ScheduleConnectRetry(SessionCloseReason reason, Instant now)
    {
        LastCloseReason = reason;
        connectTimeoutDeadline = null;
        // If the peer does not support capabilities, omit them from the next attempt only (RFC 5492, section 3).
        omitsCapabilities = !omitsCapabilities && reason is
        {
            Cause: SessionCloseCause.PeerNotified,
            Notification.Code: NotificationCode.UnsupportedOptionalParameter,
        };
        var delay = ConnectRetryBackoff.GetDelay(consecutiveFailures++, prng.NextDouble());
        if (Settings.MaxRetryDelay is { } limit && delay > limit)
            delay = limit;
        // If the router's prefix limit was exceeded, an early retry would fail in the same way.
        if (reason.Notification?.Code == NotificationCode.MaximumPrefixesReached)
            delay = ConnectRetryBackoff.MaxDelay;
        connectRetryDeadline = MayConnect ? now + delay : null;
    }

    /// <summary>
    /// Removes closed connections, restarts the ConnectRetry timer if needed and recomputes <see cref="State"/>.
    /// </summary>
    private void UpdateState(Instant now)
    {
        foreach (var closed in connections.Where(connection => connection.CloseReason is not null).ToList())
        {
            connections.Remove(closed);
            var holdTime = closed.Parameters is { HoldTime.Ticks: > 0 } negotiated
                ? negotiated.HoldTime : PeerSettings.DefaultHoldTime;
            if (now - closed.EstablishedAt >= holdTime)
                consecutiveFailures = 0;
            // The loser of a collision needs no retry while the other connection remains.
            if (connections.Count == 0)
                ScheduleConnectRetry(closed.CloseReason!, now);
        }

        // Keep connecting even while an incoming connection is pending, because the peer may never send OPEN.
        var isConnectScheduled = connectRetryDeadline is not null || connectTimeoutDeadline is not null;
        var hasOnlyIncoming = connections.TrueForAll(connection => connection.IsIncoming);
        if (MayConnect && !isConnectScheduled && hasOnlyIncoming)
            connectRetryDeadline = now + Settings.ConnectTime;

        if (connections.Count > 0)
            State = connections.Max(connection => connection.State);
        else if (connectTimeoutDeadline is not null)
            State = PeerState.Connect;
        else
            State = isStopped ? PeerState.Idle : PeerState.Active;
    }
}
