using Clarion.Neighbors.Announcing;

namespace Clarion.Neighbors.Conflicts;

/// <summary>
/// Performs address conflict detection (duplicate address detection in IPv6) for the addresses of a node. The cost of
/// each call depends only on the addresses that it concerns.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>
/// A new address is probed three times within 12 ms. The timing in RFC 5227, section 2.1, takes seconds. Any other
/// address may be announced at once, and is probed only so that a conflict is reported.
/// </item>
/// <item>If a host replies, <see cref="NeighborClassifier"/> identifies it. A proxy is ignored.</item>
/// <item>A host that still replies after a second is a conflict. Only an external host blocks a new address.</item>
/// <item>The host is rechecked by unicast until it stops replying.</item>
/// </list>
/// </remarks>
/// <param name="sharedPacer">See <see cref="AnnouncementSchedule.SharedPacer"/>.</param>
public sealed class ConflictDetector(ConflictContext context, Pacer? sharedPacer = null)
{
    /// <summary>
    /// How long after a probe a received frame still counts as a reply. Linux delays a proxy's reply by up to 0.8 s
    /// (<c>proxy_delay</c>).
    /// </summary>
    public static readonly TimeSpan LateReplyWindow = TimeSpan.FromSeconds(1);

    // Together with the gateway probes, the rechecks stay below the 15 packets per second of ARP inspection.
    private const int BlockedRechecksPerSecond = 4;
    private const int AnnouncedRechecksPerSecond = 1;

    /// <summary>
    /// The number of rechecks that skip the rate limit when a conflict ends. A host often releases all of its addresses
    /// at once, and the time to notice that then grows only with the logarithm of their number.
    /// </summary>
    private const int RechecksPerEndedConflict = 8;

    private readonly Dictionary<InterfaceIndex, ProbedInterface> interfaces = [];
    private readonly PriorityQueue<AddressProbeState, Instant> deadlines = new();
    private readonly PacedQueue<AddressProbeState> blockedRechecks = new(new Pacer(BlockedRechecksPerSecond));
    private readonly PacedQueue<AddressProbeState> announcedRechecks = new(new Pacer(AnnouncedRechecksPerSecond));

    /// <summary>The probes to send. The caller clears the outbox.</summary>
    public Outbox<AddressProbe> Probes { get; } = new();

    /// <summary>The announcements that defend an address. The caller sends them and clears the outbox.</summary>
    public Outbox<Announcement> Defenses { get; } = new();

    /// <summary>The addresses whose verdict <see cref="OnDeadline"/> changed. The caller clears the outbox.</summary>
    public Outbox<IpAddress> Changes { get; } = new();

    /// <summary>When to call <see cref="OnDeadline"/> next, or <c>null</c> if no probing is in progress.</summary>
    public Instant? NextDeadline
    {
        get
        {
            var next = Instant.Earliest(blockedRechecks.NextDeadline, announcedRechecks.NextDeadline);
            foreach (var link in interfaces.Values)
                next = Instant.Earliest(next, link.Frames.NextDeadline);
            return deadlines.TryPeek(out _, out var deadline) ? Instant.Earliest(next, deadline) : next;
        }
    }

    /// <summary>Returns the verdict for an address, or <c>null</c> if it is not probed on the interface.</summary>
    public AddressVerdict? FindVerdict(InterfaceIndex index, IpAddress address) =>
        interfaces.GetValueOrDefault(index)?.States.GetValueOrDefault(address)?.Verdict;

    /// <summary>Starts probing an address, unless it is already probed on the interface.</summary>
    /// <param name="isNew">Whether the address yields to another host. An address never becomes new again.</param>
    public void SetAddress(InterfaceIndex index, IpAddress address, bool isNew)
    {
        if (!interfaces.TryGetValue(index, out var link))
        {
            link = new ProbedInterface(context, sharedPacer ?? new Pacer(AnnouncementPace.BurstFramesPerSecond));
            interfaces.Add(index, link);
        }

        if (!link.States.TryGetValue(address, out var state))
        {
            state = new AddressProbeState(index, address, isNew, context.ProbeInterval);
            link.States.Add(address, state);
            QueueProbe(state);
        }

        if (!isNew)
            state.PutInService();
    }

    /// <summary>Stops probing an address on an interface.</summary>
    public void RemoveAddress(InterfaceIndex index, IpAddress address)
    {
        if (interfaces.TryGetValue(index, out var link) && link.States.Remove(address, out var state))
            state.IsRemoved = true;
    }

    /// <summary>Removes all addresses of an interface that was removed or went down.</summary>
    public void RemoveInterface(InterfaceIndex index)
    {
        if (!interfaces.Remove(index, out var link))
            return;
        foreach (var state in link.States.Values)
            state.IsRemoved = true;
    }

    /// <summary>Records a frame that shows that a host other than this node uses an address.</summary>
    public void OnBindingObserved(NeighborBinding binding, Instant now)
    {
        if (!interfaces.TryGetValue(binding.Interface, out var link))
            return;
        link.Classifier.OnBindingObserved(binding.Address, binding.Mac);
        if (!link.States.TryGetValue(binding.Address, out var state))
            return;
        var previousDeadline = state.Deadline;
        state.OnAddressInUse(binding.Mac, now);
        if (state.Deadline != previousDeadline)
            ScheduleDeadline(state);
    }

    /// <summary>Updates the verdicts and adds the frames that are due to the outboxes.</summary>
    public void OnDeadline(Instant now)
    {
        while (deadlines.TryPeek(out var state, out var deadline) && deadline <= now)
        {
            deadlines.Dequeue();
            if (!state.IsRemoved && state.Deadline == deadline)
                Advance(state, now);
        }

        StartRechecks(blockedRechecks, now);
        StartRechecks(announcedRechecks, now);
        foreach (var (index, link) in interfaces)
        {
            while (link.Frames.TryDequeue(now, frame => frame.State?.IsRemoved == true, out var next))
                Send(index, next, now);
        }
    }

    private void Advance(AddressProbeState state, Instant now)
    {
        var link = interfaces[state.Interface];
        var previous = state.Verdict;
        var rechecks = previous.IsAllowed ? announcedRechecks : blockedRechecks;
        var isRecheck = previous.ConflictingMac is not null;
        switch (state.OnDeadline(link.Classifier, now))
        {
            case ProbeStep.StartRound when isRecheck:
                rechecks.Enqueue(state);
                break;
            case ProbeStep.StartRound or ProbeStep.RepeatProbe:
                QueueProbe(state);
                break;
            case ProbeStep.HostReplied when isRecheck:
                rechecks.Charge(state.ProbesSent - 1, now);
                break;
            case ProbeStep.NoHostReplied when isRecheck:
                rechecks.Expedite(RechecksPerEndedConflict);
                break;
        }

        if (state.TakeDefense(now))
        {
            foreach (var defense in Announcement.CreateAllKinds(state.Interface, state.Address))
                link.Frames.Enqueue(new QueuedFrame(state.Address) { State = state, Defense = defense });
        }

        ScheduleDeadline(state);
        if (state.Verdict != previous)
            Changes.Add(state.Address);
    }

    private void StartRechecks(PacedQueue<AddressProbeState> rechecks, Instant now)
    {
        while (rechecks.TryDequeue(now, state => state.IsRemoved, out var next))
            QueueProbe(next);
    }

    private void Send(InterfaceIndex index, QueuedFrame frame, Instant now)
    {
        if (frame.Defense is { } defense)
        {
            Defenses.Add(defense);
        }
        else if (frame.State is { } state)
        {
            Probes.Add(state.SendProbe(now));
            ScheduleDeadline(state);
        }
        else if (frame.Survey is { } survey)
        {
            Probes.Add(new AddressProbe(index, frame.Address) { Destination = frame.Destination });
            survey.OnProbeSent(now);
        }
    }

    private void QueueProbe(AddressProbeState state) =>
        interfaces[state.Interface].Frames.Enqueue(new QueuedFrame(state.Address) { State = state });

    private void ScheduleDeadline(AddressProbeState state)
    {
        if (state.Deadline is { } deadline)
            deadlines.Enqueue(state, deadline);
    }

    /// <summary>A probe or defense of one of this node's addresses, or a probe of a survey.</summary>
    private sealed record QueuedFrame(IpAddress Address)
    {
        public AddressProbeState? State { get; init; }

        public Announcement? Defense { get; init; }

        public NeighborSurvey? Survey { get; init; }

        public MacAddress? Destination { get; init; }
    }

    private sealed class ProbedInterface
    {
        public ProbedInterface(ConflictContext context, Pacer pacer)
        {
            Frames = new PacedQueue<QueuedFrame>(pacer);
            Classifier = new NeighborClassifier(context, (address, destination, survey) =>
                Frames.Enqueue(new QueuedFrame(address) { Survey = survey, Destination = destination }));
        }

        public Dictionary<IpAddress, AddressProbeState> States { get; } = [];

        public PacedQueue<QueuedFrame> Frames { get; }

        public NeighborClassifier Classifier { get; }
    }
}
