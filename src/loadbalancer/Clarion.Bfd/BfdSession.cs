namespace Clarion.Bfd;

/// <summary>The state machine of one BFD session in asynchronous mode (RFC 5880, section 6).</summary>
/// <remarks>
/// A single thread owns the session. That thread must pass in all received packets before it calls
/// <see cref="OnDeadline"/>, so that a scheduling delay does not make a live peer appear down. The session does not
/// allocate.
/// </remarks>
public sealed class BfdSession
{
    /// <summary>The minimum transmit interval while the session is not Up (RFC 5880, section 6.8.3).</summary>
    private static readonly TimeSpan SlowInterval = TimeSpan.FromSeconds(1);

    private readonly uint discriminator;
    private readonly Prng prng;
    private BfdSettings settings;

    /// <summary>The intervals that the peer may still rely on, or null once it has confirmed a change.</summary>
    private (TimeSpan Transmit, TimeSpan Receive)? previousIntervals;

    private BfdPacket lastReceived;
    private Instant? lastSent;
    private Instant? nextSend;
    private Instant? detectionDeadline;
    private bool isPolling;
    private bool mustSendFinal;

    /// <summary>Creates a session in the Down state.</summary>
    /// <param name="settings">The timers and the role of the local system.</param>
    /// <param name="discriminator">
    /// The local discriminator. It must be nonzero and unique among this node's sessions.
    /// </param>
    /// <param name="seed">The seed for the transmit jitter.</param>
    /// <param name="now">The current time.</param>
    public BfdSession(BfdSettings settings, uint discriminator, ulong seed, Instant now)
    {
        this.settings = settings;
        this.discriminator = discriminator;
        prng = new Prng(seed);
        SendInterval = DesiredMinTx;
        nextSend = settings.IsPassive ? null : now;
    }

    /// <summary>Continues a session that another process has suspended. The first packet is due at once.</summary>
    /// <param name="settings">The timers to use. If they differ from the snapshot's, the change is negotiated.</param>
    /// <param name="seed">The seed for the transmit jitter.</param>
    public BfdSession(BfdSnapshot snapshot, BfdSettings settings, ulong seed, Instant now)
        : this(settings, snapshot.Local.MyDiscriminator, seed, now)
    {
        var local = snapshot.Local;
        State = local.State;
        Diagnostic = local.Diagnostic;
        isPolling = local.IsPoll;
        if (snapshot.Remote is not { } remote)
            return;
        lastReceived = remote;
        if (State == BfdState.Up && CreatePacket() != local)
        {
            previousIntervals = (local.DesiredMinTx, local.RequiredMinRx);
            isPolling = true;
        }

        detectionDeadline = now + DetectionTime;
        nextSend = now;
        ScheduleNextSend(now);
    }

    public BfdState State { get; private set; } = BfdState.Down;

    /// <summary>The reason for the last state change.</summary>
    public BfdDiagnostic Diagnostic { get; private set; }

    /// <summary>
    /// The state that the peer last reported, or null if no packet arrived within the detection time. A peer in
    /// AdminDown does not indicate a path failure (RFC 5882, section 4.2).
    /// </summary>
    public BfdState? PeerState => detectionDeadline is null ? null : lastReceived.State;

    /// <summary>The negotiated interval between transmitted packets, before jitter.</summary>
    public TimeSpan SendInterval { get; private set; }

    /// <summary>How long the peer may be silent before it is declared down (RFC 5880, section 6.8.4).</summary>
    public TimeSpan DetectionTime =>
        lastReceived.DetectMultiplier * Max(ActiveReceiveInterval, lastReceived.DesiredMinTx);

    /// <summary>
    /// The time at which to call <see cref="OnDeadline"/>, or null if nothing is due until a packet arrives.
    /// </summary>
    public Instant? NextDeadline => mustSendFinal ? Instant.Zero : Instant.Earliest(nextSend, detectionDeadline);

    private TimeSpan DesiredMinTx =>
        State == BfdState.Up ? settings.TransmitInterval : Max(settings.TransmitInterval, SlowInterval);

    /// <summary>A longer transmit interval applies only after the poll sequence (RFC 5880, section 6.8.3).</summary>
    private TimeSpan ActiveTransmitInterval =>
        previousIntervals is { Transmit: var previous } && previous < DesiredMinTx ? previous : DesiredMinTx;

    /// <summary>A shorter receive interval applies only after the poll sequence (RFC 5880, section 6.8.3).</summary>
    private TimeSpan ActiveReceiveInterval => Max(settings.ReceiveInterval, previousIntervals?.Receive ?? default);

    /// <summary>Changes the settings without taking the session down (RFC 5880, section 6.8.3).</summary>
    public void Reconfigure(BfdSettings next, Instant now)
    {
        var previousDetectionTime = DetectionTime;
        if (State == BfdState.Up)
        {
            previousIntervals = (ActiveTransmitInterval, ActiveReceiveInterval);
            isPolling = true;
        }

        settings = next;
        if (detectionDeadline is { } deadline)
            detectionDeadline = deadline + (DetectionTime - previousDetectionTime);
        ScheduleNextSend(now);
    }

    /// <summary>
    /// Stops the detection timer, because another process will receive the peer's packets. The session keeps
    /// transmitting, so the peer detects no gap until that process has taken over.
    /// </summary>
    public BfdSnapshot Suspend()
    {
        detectionDeadline = null;
        return new BfdSnapshot(CreatePacket(), lastReceived.MyDiscriminator == 0 ? null : lastReceived);
    }

    /// <summary>Processes a control packet received for this session (RFC 5880, section 6.8.6).</summary>
    public void OnPacket(in BfdPacket packet, Instant now)
    {
        if (State == BfdState.AdminDown || (packet.YourDiscriminator != 0 && packet.YourDiscriminator != discriminator))
            return;
        lastReceived = packet;
        if (packet.IsFinal)
        {
            isPolling = false;
            previousIntervals = null;
        }

        mustSendFinal |= packet.IsPoll;
        detectionDeadline = now + DetectionTime;
        var nextState = (State, packet.State) switch
        {
            (BfdState.Down, BfdState.Down) => BfdState.Init,
            (BfdState.Down, BfdState.Init) or (BfdState.Init, BfdState.Init or BfdState.Up) => BfdState.Up,
            (BfdState.Init or BfdState.Up, BfdState.AdminDown) or (BfdState.Up, BfdState.Down) => BfdState.Down,
            _ => State,
        };
        if (nextState != State)
        {
            var diagnostic = nextState == BfdState.Down ? BfdDiagnostic.NeighborSignaledDown : BfdDiagnostic.None;
            TransitionTo(nextState, diagnostic, now);
        }
        ScheduleNextSend(now);
    }

    /// <summary>
    /// Enables or administratively disables the session. A disabled session reports AdminDown to the peer.
    /// </summary>
    public void SetEnabled(bool isEnabled, Instant now)
    {
        if (isEnabled == (State != BfdState.AdminDown))
            return;
        // Keep the peer's parameters when disabling, so that the AdminDown packet is sent repeatedly.
        if (isEnabled)
            lastReceived = default;
        detectionDeadline = null;
        TransitionTo(isEnabled ? BfdState.Down : BfdState.AdminDown,
            isEnabled ? BfdDiagnostic.None : BfdDiagnostic.AdministrativelyDown, now);
    }

    /// <summary>
    /// Declares the peer down if the detection time has expired, and adds the packets that are due to the outbox.
    /// </summary>
    public void OnDeadline(Instant now, Outbox<BfdPacket> outbox)
    {
        ArgumentNullException.ThrowIfNull(outbox);
        if (detectionDeadline <= now)
        {
            // This also resets the remote discriminator (RFC 5880, section 6.8.1).
            lastReceived = default;
            detectionDeadline = null;
            if (State is BfdState.Init or BfdState.Up)
                TransitionTo(BfdState.Down, BfdDiagnostic.DetectionTimeExpired, now);
        }

        if (mustSendFinal)
            outbox.Add(CreatePacket() with { IsFinal = true, IsPoll = false });
        mustSendFinal = false;
        if (!(nextSend <= now))
            return;
        outbox.Add(CreatePacket());
        lastSent = now;
        nextSend = null;
        ScheduleNextSend(now);
    }

    private void TransitionTo(BfdState state, BfdDiagnostic diagnostic, Instant now)
    {
        // The transmit interval changes when the session comes up, which requires a poll sequence (RFC 5880,
        // section 6.8.3).
        isPolling = state == BfdState.Up;
        previousIntervals = null;
        State = state;
        if (state != BfdState.Up)
            Diagnostic = diagnostic;

        var isWaitingForPeer = settings.IsPassive && lastReceived.MyDiscriminator == 0 && state != BfdState.AdminDown;
        nextSend = isWaitingForPeer ? null : now;
    }

    /// <summary>
    /// Schedules the next periodic packet (RFC 5880, section 6.8.7). If the peer lowers its receive interval, the
    /// packet is rescheduled earlier, because the peer already expects the faster rate and would otherwise declare the
    /// session down.
    /// </summary>
    private void ScheduleNextSend(Instant now)
    {
        var mustNotTransmit = lastReceived is { MyDiscriminator: not 0, RequiredMinRx.Ticks: 0 }
            || (settings.IsPassive && lastReceived.MyDiscriminator == 0);
        if (mustNotTransmit)
        {
            nextSend = null;
            return;
        }

        SendInterval = Max(ActiveTransmitInterval, lastReceived.RequiredMinRx);
        // Jitter: use 75% to 100% of the interval, or at most 90% if a single missed packet takes the session down.
        var minReduction = settings.DetectMultiplier == 1 ? 0.1 : 0;
        var sendTime = (lastSent ?? now)
            + (SendInterval * (1 - minReduction - (prng.NextDouble() * (0.25 - minReduction))));
        if (nextSend is not { } scheduled || sendTime < scheduled)
            nextSend = sendTime > now ? sendTime : now;
    }

    private BfdPacket CreatePacket() => new()
    {
        State = State,
        Diagnostic = Diagnostic,
        IsPoll = isPolling,
        DetectMultiplier = settings.DetectMultiplier,
        MyDiscriminator = discriminator,
        YourDiscriminator = lastReceived.MyDiscriminator,
        DesiredMinTx = DesiredMinTx,
        RequiredMinRx = settings.ReceiveInterval,
        RequiredMinEchoRx = settings.EchoInterval,
    };

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
