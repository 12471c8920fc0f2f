using Clarion.Bgp.Messages;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Update;

namespace Clarion.Bgp.Session;

/// <summary>
/// The BGP state machine of one TCP connection, from sending OPEN until the connection closes (RFC 4271, section
/// 8.2.2). It runs the Hold, Keepalive and SendHold timers and is owned by a <see cref="PeerStateMachine"/>.
/// </summary>
/// <param name="id">The caller's identifier for the connection.</param>
/// <param name="isIncoming">Whether the peer initiated the connection.</param>
/// <param name="settings">The configuration of the peer.</param>
/// <param name="localOpen">The OPEN message to send.</param>
/// <param name="counts">The message counters of the peer.</param>
/// <param name="prng">The source of keepalive jitter.</param>
internal sealed class BgpConnection(
    int id, bool isIncoming, PeerSettings settings, OpenMessage localOpen, MessageCounts counts, Prng prng)
{
    /// <summary>The hold time until the peer's OPEN arrives: the "large value" of RFC 4271, section 8.2.2.</summary>
    private static readonly TimeSpan InitialHoldTime = TimeSpan.FromMinutes(4);

    private static readonly SessionCloseReason HoldTimerExpired = SessionCloseReason.FromSentNotification(
        new Notification(NotificationCode.HoldTimerExpired),
        "hold timer expired: no messages received from the peer");

    private static readonly SessionCloseReason SendHoldTimerExpired = SessionCloseReason.FromSentNotification(
        new Notification(NotificationCode.SendHoldTimerExpired),
        "send hold timer expired: the peer stopped reading from the connection");

    /// <summary>Keepalives "MUST NOT be sent more frequently than one per second" (RFC 4271, section 4.4).</summary>
    private static readonly TimeSpan MinKeepaliveInterval = TimeSpan.FromSeconds(1);

    private readonly byte[] buffer = new byte[MessageHeader.MaxLength];
    private ValueArray<byte> peerOpenBody;
    private Instant? holdDeadline;
    private Instant? keepaliveDeadline;
    private Instant? sendHoldDeadline;

    public int Id => id;

    public bool IsIncoming => isIncoming;

    public PeerState State { get; private set; } = PeerState.OpenSent;

    /// <summary>The negotiated parameters, or null until the peer's OPEN has been accepted.</summary>
    public SessionParameters? Parameters { get; private set; }

    /// <summary>The time at which the session reached Established, or null if it has not.</summary>
    public Instant? EstablishedAt { get; private set; }

    /// <summary>The reason why the connection was closed, or null while it is open.</summary>
    public SessionCloseReason? CloseReason { get; private set; }

    /// <summary>The Adj-RIB-Out, or null unless the session is established.</summary>
    public AdjRibOut? AdvertisedRoutes { get; private set; }

    /// <summary>The number of route advertisements received, including repeated ones.</summary>
    public long ReceivedRouteCount { get; private set; }

    /// <summary>The Adj-RIB-In, or null if received routes are discarded.</summary>
    public AdjRibIn? ReceivedRoutes { get; } = settings.KeepsReceivedRoutes ? new() : null;

    public Instant? NextDeadline => CloseReason is not null ? null
        : Instant.Earliest(Instant.Earliest(holdDeadline, keepaliveDeadline), sendHoldDeadline);

    public void SendOpen(Instant now, Outbox<PeerOutput> outbox)
    {
        holdDeadline = now + InitialHoldTime;
        Send(localOpen.Write(buffer), outbox);
    }

    /// <summary>Returns the state of the established session.</summary>
    public SessionSnapshot CreateSnapshot(Instant now) => new(
        localOpen.GetBody(), peerOpenBody, [.. AdvertisedRoutes!.Prefixes], now - EstablishedAt!.Value,
        ReceivedRouteCount);

    /// <summary>Enters Established from a snapshot, instead of <see cref="SendOpen"/>, and sends a KEEPALIVE.</summary>
    public void Resume(SessionSnapshot snapshot, Instant now, Outbox<PeerOutput> outbox)
    {
        HandleOpen(snapshot.PeerOpen.AsSpan(), now, outbox);
        ReceivedRouteCount = snapshot.ReceivedRouteCount;
        EnterEstablished(now - snapshot.Uptime, outbox);
        AdvertisedRoutes!.Inherit(snapshot.Prefixes);
    }

    /// <summary>Processes all complete messages in the received data.</summary>
    /// <returns>
    /// The number of bytes consumed. The caller must pass the remaining bytes again when more data arrives.
    /// </returns>
    public int Receive(ReadOnlySpan<byte> bytes, Instant now, Outbox<PeerOutput> outbox)
    {
        var consumed = 0;
        while (CloseReason is null && bytes.Length - consumed >= MessageHeader.Size)
        {
            var remaining = bytes[consumed..];
            var maxLength = Parameters?.MaxMessageLength ?? MessageHeader.MaxLength;
            if (MessageHeader.Read(remaining, maxLength, out var header) is { } error)
                CloseWithNotification(SessionCloseReason.FromSentNotification(error), outbox);
            else if (remaining.Length < header.Length)
                break;
            else
                HandleMessage(header.Type, remaining[..header.Length], now, outbox);
            consumed += Math.Min(header.Length, remaining.Length);
        }

        return CloseReason is null ? consumed : bytes.Length;
    }

    /// <summary>Writes the next pending UPDATE or ROUTE-REFRESH message.</summary>
    /// <returns>The length of the message, or 0 if nothing is pending.</returns>
    public int WriteRoutes(Span<byte> destination)
    {
        if (CloseReason is not null || AdvertisedRoutes is not { } routes)
            return 0;
        var length = routes.Write(destination[..Parameters!.MaxMessageLength]);
        if (length > 0)
            counts.AddSent(destination);
        return length;
    }

    /// <summary>
    /// Starts the SendHold timer when the peer stops reading and cancels it when the peer resumes (RFC 9687). Without
    /// this timer, a stalled peer would miss withdrawals and keep stale routes.
    /// </summary>
    public void SetSendBlocked(bool isBlocked, Instant now)
    {
        if (!isBlocked)
        {
            sendHoldDeadline = null;
            return;
        }

        var sendHoldTime = (Parameters?.HoldTime ?? TimeSpan.Zero) * 2;
        if (sendHoldTime < PeerSettings.MinSendHoldTime)
            sendHoldTime = PeerSettings.MinSendHoldTime;
        sendHoldDeadline ??= now + sendHoldTime;
    }

    /// <summary>Applies a changed keepalive time, which is not negotiated, to an established session.</summary>
    public void UpdateKeepaliveTime(PeerSettings current, Instant now)
    {
        var keepaliveTime = current.GetKeepaliveTime(Parameters!.HoldTime);
        if (keepaliveTime == Parameters.KeepaliveTime)
            return;
        Parameters = Parameters with { KeepaliveTime = keepaliveTime };
        AdvanceKeepalive(now);
    }

    /// <summary>Makes the next KEEPALIVE due as soon as the protocol allows, if the session uses keepalives.</summary>
    public void AdvanceKeepalive(Instant now)
    {
        if (keepaliveDeadline > now + MinKeepaliveInterval)
            keepaliveDeadline = now + MinKeepaliveInterval;
    }

    public void OnDeadline(Instant now, Outbox<PeerOutput> outbox)
    {
        if (holdDeadline <= now)
            CloseWithNotification(HoldTimerExpired, outbox);
        else if (sendHoldDeadline <= now)
            Close(SendHoldTimerExpired, outbox);
        else if (keepaliveDeadline <= now)
            SendKeepalive(now, outbox);
    }

    /// <summary>Sends the reason's NOTIFICATION, if it has one, and closes the connection.</summary>
    public void CloseWithNotification(SessionCloseReason reason, Outbox<PeerOutput> outbox)
    {
        if (reason.Notification is { } notification)
            Send(notification.Write(buffer), outbox);
        Close(reason, outbox);
    }

    /// <summary>Closes the connection without sending a NOTIFICATION.</summary>
    public void Close(SessionCloseReason reason, Outbox<PeerOutput> outbox)
    {
        CloseReason = reason;
        State = PeerState.Idle;
        AdvertisedRoutes = null;
        outbox.Add(new PeerOutput.Close(id));
    }

    private void HandleMessage(MessageType type, ReadOnlySpan<byte> message, Instant now, Outbox<PeerOutput> outbox)
    {
        counts.AddReceived(type);
        var body = message[MessageHeader.Size..];
        switch (State, type)
        {
            case (_, MessageType.Notification):
                Close(SessionCloseReason.FromReceivedNotification(Notification.Read(body)), outbox);
                break;
            case (PeerState.OpenSent, MessageType.Open):
                HandleOpen(body, now, outbox);
                break;
            case (PeerState.OpenConfirm, MessageType.Keepalive):
                RestartHoldTimer(now);
                EnterEstablished(now, outbox);
                break;
            case (PeerState.Established, MessageType.Keepalive):
                RestartHoldTimer(now);
                break;
            case (PeerState.Established, MessageType.Update):
                HandleUpdate(body, now, outbox);
                break;
            case (PeerState.Established, MessageType.RouteRefresh):
                HandleRouteRefresh(message, outbox);
                break;
            default:
                // The message is not allowed in this state (RFC 6608).
                var code = State switch
                {
                    PeerState.OpenSent => NotificationCode.UnexpectedInOpenSent,
                    PeerState.OpenConfirm => NotificationCode.UnexpectedInOpenConfirm,
                    _ => NotificationCode.UnexpectedInEstablished,
                };
                CloseWithNotification(
                    SessionCloseReason.FromSentNotification(new Notification(code) { Data = [(byte)type] }), outbox);
                break;
        }
    }

    private void HandleOpen(ReadOnlySpan<byte> body, Instant now, Outbox<PeerOutput> outbox)
    {
        if (SessionParameters.CheckPeerOpen(settings, localOpen, body, out var peerOpen) is { } rejection)
        {
            CloseWithNotification(rejection, outbox);
            return;
        }

        State = PeerState.OpenConfirm;
        peerOpenBody = [.. body];
        Parameters = SessionParameters.Negotiate(settings, localOpen, peerOpen);
        SendKeepalive(now, outbox);
        RestartHoldTimer(now);
    }

    private void EnterEstablished(Instant since, Outbox<PeerOutput> outbox)
    {
        State = PeerState.Established;
        EstablishedAt = since;
        AdvertisedRoutes = new AdjRibOut(Parameters!.Families, Parameters.HasFourOctetAsn);
        outbox.Add(new PeerOutput.Established(id, Parameters));
    }

    private void HandleUpdate(ReadOnlySpan<byte> body, Instant now, Outbox<PeerOutput> outbox)
    {
        RestartHoldTimer(now);
        var update = ReceivedUpdate.Read(body, Parameters!.IsInternal, Parameters.HasFourOctetAsn);
        if (update.Error is { } error)
        {
            CloseWithNotification(SessionCloseReason.FromSentNotification(error), outbox);
            return;
        }

        ReceivedRouteCount += update.AdvertisedRouteCount;
        ReceivedRoutes?.Apply(update);
    }

    private void HandleRouteRefresh(ReadOnlySpan<byte> message, Outbox<PeerOutput> outbox)
    {
        if (RouteRefreshMessage.Read(message[MessageHeader.Size..]) is not { } refresh)
        {
            var error = new Notification(NotificationCode.InvalidRouteRefresh) { Data = [.. message] };
            CloseWithNotification(SessionCloseReason.FromSentNotification(error), outbox);
        }
        else if (refresh is { Kind: RouteRefreshKind.Request, Family: { } family })
        {
            AdvertisedRoutes!.Refresh(family, Parameters!.HasEnhancedRouteRefresh);
        }
    }

    private void RestartHoldTimer(Instant now) =>
        holdDeadline = Parameters!.HoldTime == TimeSpan.Zero ? null : now + Parameters.HoldTime;

    private void SendKeepalive(Instant now, Outbox<PeerOutput> outbox)
    {
        var writer = new BgpWriter(buffer);
        MessageHeader.BeginMessage(ref writer, MessageType.Keepalive);
        Send(MessageHeader.EndMessage(ref writer), outbox);
        // Jitter: use 75% to 100% of the keepalive time (RFC 4271, section 10).
        var interval = Parameters!.KeepaliveTime * (1 - (prng.NextDouble() / 4));
        if (interval == TimeSpan.Zero)
            keepaliveDeadline = null;
        else
            keepaliveDeadline = now + (interval > MinKeepaliveInterval ? interval : MinKeepaliveInterval);
    }

    private void Send(int length, Outbox<PeerOutput> outbox)
    {
        counts.AddSent(buffer);
        outbox.Add(new PeerOutput.Send(id, [.. buffer.AsSpan(0, length)]));
    }
}
