using System.Collections.Concurrent;
using Clarion.Announcing.Layer2.CacheUpdates;
using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Announcing.Layer2.Responders;
using Clarion.Hosting.Loops;
using Clarion.Linux.Links;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Interfaces;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Layer2;

/// <summary>
/// Announces this node's load balancer IPs on every usable interface. It replies to ARP and NDP requests, and sends
/// gratuitous ARP or unsolicited Neighbor Advertisements for each new address.
/// </summary>
/// <remarks>
/// One loop owns all state, and a dedicated <see cref="ResponderThread"/> sends the replies. When the addresses, the
/// interfaces or a conflict verdict change, the loop takes these steps for the affected addresses:
/// <list type="number">
/// <item><see cref="Layer2Plan"/> finds the usable interfaces.</item>
/// <item><see cref="ConflictMonitor"/> probes new addresses and holds back those that may be in use.</item>
/// <item><see cref="ActiveInterfaceSet"/> opens the sockets and publishes the addresses to the responder thread.</item>
/// <item><see cref="AnnouncementSchedule"/> schedules the announcements, which never precede step 3.</item>
/// <item><see cref="CacheUpdater"/> schedules ordinary requests for the clients that ignore announcements.</item>
/// <item>The outcomes are reported to the caller.</item>
/// </list>
/// </remarks>
/// <param name="linkMonitor">Provides the network interfaces. The caller must run it.</param>
/// <param name="options">The layer 2 settings.</param>
/// <param name="clock">The time source.</param>
/// <param name="logger">Logs interface changes, address conflicts and failed system calls.</param>
/// <param name="onOutcome">
/// Called on the loop with the outcomes of all addresses whenever any of them changes. By then the sockets are replying
/// and the first announcement is under way. It is not called when the loop ends, and it must not block.
/// </param>
public sealed class Layer2Announcer(
    LinkMonitor linkMonitor,
    Layer2Options options,
    TimeProvider clock,
    ILogger<Layer2Announcer> logger,
    Action<SnapshotDictionary<IpAddress, AnnouncementOutcome>> onOutcome) : IAnnouncer
{
    /// <summary>
    /// The delay before a failed socket operation is retried, unless another change triggers a new plan first.
    /// </summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private const string WaitingForSockets = "waiting for sockets on the network interfaces";

    private readonly AnnouncementSchedule schedule = new(options.Pace);
    private readonly Outbox<Announcement> outbox = new();
    private readonly ConcurrentQueue<ImmutableArray<IpAddress>> reannounceRequests = new();
    private readonly byte[] frame = new byte[Announcement.MaxLength];
    private SnapshotDictionary<IpAddress, AnnouncedAddress> desired =
        SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty;
    private SnapshotDictionary<IpAddress, AnnouncedAddress> applied =
        SnapshotDictionary<IpAddress, AnnouncedAddress>.Empty;
    private LinkSnapshot? appliedLinks;
    private Layer2Plan plan = new([], [], []);
    private Instant? retryAt;
    private SnapshotDictionary<IpAddress, AddressCounters> counters =
        SnapshotDictionary<IpAddress, AddressCounters>.Empty;
    private SnapshotDictionary<IpAddress, AnnouncementOutcome> outcomes =
        SnapshotDictionary<IpAddress, AnnouncementOutcome>.Empty;
    private AnnouncerView view = AnnouncerView.Empty;
    private ResponderThread? responderThread;
    private LoopSignal? signal;
    private string? notReadyReason = WaitingForSockets;

    /// <summary>
    /// Why the readiness probe should fail, or <c>null</c> if the announcer is ready. It is ready when at least one
    /// interface is usable and all usable interfaces have open sockets.
    /// </summary>
    public string? NotReadyReason => Volatile.Read(ref notReadyReason);

    /// <summary>
    /// When the loop or the responder thread last iterated, whichever is earlier. It is at most one second old unless
    /// one of the two is stuck.
    /// </summary>
    public Instant LastIteration
    {
        get
        {
            var loopIteration = Volatile.Read(ref signal)?.LastIteration ?? Instant.Zero;
            var threadIteration = Volatile.Read(ref responderThread)?.LastIteration;
            return threadIteration < loopIteration ? threadIteration.Value : loopIteration;
        }
    }

    /// <summary>Returns whether to discard a due announcement or cache update. Requests still get replies.</summary>
    public Func<bool> IsMuted { get; init; } = () => false;

    /// <summary>The counters of frames that got no reply.</summary>
    public UnansweredFrames Unanswered { get; } = new();

    /// <summary>The counters of every announced address.</summary>
    public IReadOnlyDictionary<IpAddress, AddressCounters> Counters => Volatile.Read(ref counters);

    /// <summary>A snapshot of the announcer's state. It may be read from any thread.</summary>
    public AnnouncerView View => Volatile.Read(ref view);

    /// <summary>
    /// Replaces the complete set of addresses to announce. Unchanged addresses are not announced again. Does not block
    /// and may be called from any thread.
    /// </summary>
    public void Announce(SnapshotDictionary<IpAddress, AnnouncedAddress> addresses)
    {
        Volatile.Write(ref desired, addresses);
        Signal();
    }

    /// <summary>
    /// Announces addresses again after another node has replied for them. Does not block and may be called from any
    /// thread.
    /// </summary>
    public void Reannounce(ImmutableArray<IpAddress> addresses)
    {
        reannounceRequests.Enqueue(addresses);
        Signal();
    }

    /// <summary>
    /// Runs until canceled, or until a bug or a lack of file descriptors causes an exception. It may be called again
    /// after that.
    /// </summary>
    /// <exception cref="IOException">A system call that is needed to start the responder thread failed.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var loopSignal = new LoopSignal(clock);
        Volatile.Write(ref signal, loopSignal);
        if (!ResponderThread.TryStart(clock, Unanswered, loopSignal.Set, out var thread, out var failure))
            throw new IOException(failure.ToString());
        using var runningThread = thread!;
        var bindings = new NeighborBindingQueue(loopSignal.Set);
        var conflicts = new ConflictMonitor(options, schedule.SharedPacer, bindings, logger);
        using var interfaces = new ActiveInterfaceSet(runningThread, bindings, logger);
        using var caches = new CacheUpdater(options.CacheUpdates, schedule, interfaces, conflicts, logger);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        appliedLinks = null;
        retryAt = null;
        Volatile.Write(ref responderThread, runningThread);
        var linkWatchTask = WatchLinksAsync(stop.Token);
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                Iterate(runningThread, interfaces, conflicts, caches);
                var deadline = Instant.Earliest(schedule.NextDeadline, conflicts.NextDeadline);
                deadline = Instant.Earliest(deadline, caches.Schedule.GetNextDeadline(Instant.Now(clock)));
                if (conflicts.Changes.Count > 0)
                    loopSignal.Set();
                await loopSignal.WaitAsync(Instant.Earliest(deadline, retryAt), cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
        }
        finally
        {
            Volatile.Write(ref notReadyReason, WaitingForSockets);
            Volatile.Write(ref responderThread, null);
            ResetSchedule(interfaces);
            await stop.CancelAsync();
            await linkWatchTask;
        }
    }

    private void Signal() => Volatile.Read(ref signal)?.Set();

    private async Task WatchLinksAsync(CancellationToken cancellationToken)
    {
        LinkSnapshot? lastSnapshot = null;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                lastSnapshot = await linkMonitor.WaitForChangeAsync(lastSnapshot, cancellationToken);
                Signal();
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private void Iterate(
        ResponderThread thread, ActiveInterfaceSet interfaces, ConflictMonitor conflicts, CacheUpdater caches)
    {
        if (thread.Failure is { } exception)
            throw new InvalidOperationException("The ARP and NDP responder thread stopped unexpectedly.", exception);
        var now = Instant.Now(clock);
        var links = linkMonitor.Current;
        if (links is not null)
            ApplyChanges(links, interfaces, conflicts, caches, now);

        while (reannounceRequests.TryDequeue(out var addresses))
        {
            foreach (var index in interfaces.Indexes)
                UpdateSchedules(new AnnouncementInput.ConflictResolved(index, addresses), caches, now);
        }

        // With pacing, the order of these calls is the priority of their frames.
        now = Instant.Now(clock);
        schedule.EmitFirstFrames(now, outbox);
        if (links is not null)
            conflicts.Iterate(links, interfaces, outbox, now);
        SendAnnouncements(interfaces);
        caches.SendDueFrame(IsMuted, Instant.Now(clock));
        schedule.OnDeadline(now, outbox);
        SendAnnouncements(interfaces);
        caches.ReceiveRequests(now);
    }

    private void UpdateSchedules(AnnouncementInput input, CacheUpdater caches, Instant now)
    {
        schedule.Handle(input, now, outbox);
        // An address with an outcome is being announced again, after a dispute or with another MAC address.
        caches.Schedule.Handle(input, address => applied[address].HasMoved || outcomes.ContainsKey(address), now);
    }

    /// <summary>Replans the addresses that have changed, or all addresses if a usable interface has changed.</summary>
    private void ApplyChanges(
        LinkSnapshot links, ActiveInterfaceSet interfaces, ConflictMonitor conflicts, CacheUpdater caches, Instant now)
    {
        var current = Volatile.Read(ref desired);
        var needsFullPlan = conflicts.RefreshSubnets() || interfaces.HasBrokenSockets || now >= retryAt;
        if (!needsFullPlan && links == appliedLinks && current == applied && conflicts.Changes.Count == 0)
            return;

        SortedSet<IpAddress> changed = [.. current.GetChangedKeys(applied), .. conflicts.Changes.Items];
        conflicts.Changes.Clear();
        applied = current;
        if (links != appliedLinks)
        {
            var previous = plan;
            plan = Layer2Plan.Create(links, options.ExcludedInterfaces);
            needsFullPlan |= appliedLinks is null || !plan.Interfaces.SequenceEqual(previous.Interfaces);
            appliedLinks = links;
            changed.UnionWith(
                outcomes.Values.Where(item => !item.UnusableInterfaces.IsEmpty).Select(item => item.Address));
        }

        if (needsFullPlan || !interfaces.AreAllSocketsOpen)
        {
            foreach (var broken in interfaces.BrokenInterfaces)
                conflicts.RemoveInterface(broken);
            conflicts.SetInterfaces(plan.Interfaces);
            changed.UnionWith(current.Keys.Concat(outcomes.Keys));
        }

        UpdateInterfaces(changed, interfaces, conflicts, caches);
        PublishOutcomes(changed, interfaces, conflicts);
    }

    private void UpdateInterfaces(
        SortedSet<IpAddress> changed, ActiveInterfaceSet interfaces, ConflictMonitor conflicts, CacheUpdater caches)
    {
        foreach (var address in changed)
        {
            if (applied.TryGetValue(address, out var announced))
            {
                conflicts.SetAddress(announced);
                counters = counters.SetItem(address, counters.GetValueOrDefault(address) ?? new AddressCounters());
            }
            else
            {
                conflicts.RemoveAddress(address);
                counters = counters.Remove(address);
            }
        }

        var scheduleInputs = new List<AnnouncementInput>();
        interfaces.Apply([.. plan.Interfaces.Select(AddAllowedAddresses)], scheduleInputs);
        foreach (var closed in plan.Interfaces.Where(item => !interfaces.IsActive(item.Name)))
            conflicts.RemoveInterface(closed.Index);
        var now = Instant.Now(clock);
        foreach (var input in scheduleInputs)
            UpdateSchedules(input, caches, now);
        SendAnnouncements(interfaces);
        retryAt = interfaces is { AreAllSocketsOpen: true, AreAllGroupsJoined: true } ? null : now + RetryDelay;

        InterfacePlan AddAllowedAddresses(InterfacePlan item)
        {
            var allowed = (interfaces.Find(item.Index)?.Plan ?? item).Addresses;
            foreach (var address in changed)
            {
                var isAllowed = applied.TryGetValue(address, out var announced)
                    && InterfaceRules.IsSelected(item.Name, announced.Interfaces)
                    && conflicts.IsAllowed(item.Index, address);
                allowed = isAllowed ? allowed.SetItem(address, counters[address]) : allowed.Remove(address);
            }

            return item with { Addresses = allowed };
        }
    }

    private void PublishOutcomes(SortedSet<IpAddress> changed, ActiveInterfaceSet interfaces, ConflictMonitor conflicts)
    {
        var previous = outcomes;
        foreach (var address in changed)
        {
            var outcome = applied.TryGetValue(address, out var announced)
                ? conflicts.ApplyVerdicts(plan.CreateOutcome(announced, interfaces.IsActive))
                : null;
            outcomes = outcome is null ? outcomes.Remove(address) : outcomes.SetItem(address, outcome);
        }

        var areSocketsReady = interfaces is { HasActiveInterface: true, AreAllSocketsOpen: true };
        Volatile.Write(ref notReadyReason, plan.NoInterfaceMessage ?? (areSocketsReady ? null : WaitingForSockets));
        Volatile.Write(ref view, new AnnouncerView(
            [.. plan.Interfaces.Select(item => item.Name).Where(interfaces.IsActive)], plan.UnusableInterfaces,
            outcomes, counters)
        {
            NoInterfaceMessage = plan.NoInterfaceMessage,
            Overlays = plan.Overlays,
            Unanswered = Unanswered,
        });
        if (outcomes != previous)
            onOutcome(outcomes);
    }

    private void SendAnnouncements(ActiveInterfaceSet interfaces)
    {
        foreach (var announcement in outbox.Items)
        {
            if (IsMuted() || interfaces.Find(announcement.Interface) is not { } active)
                continue;
            var length = announcement.Write(active.Plan.Mac, frame);
            // A failed send can be ignored, because announcements are repeated.
            var isSent = active.GetSocket(announcement.Address.Family).TrySend(frame.AsSpan(0, length), out _);
            // A gratuitous ARP request and its reply count as one announcement.
            if (isSent && announcement.Kind != AnnouncementKind.ArpReply)
                counters[announcement.Address].CountGratuitous();
        }

        outbox.Clear();
    }

    /// <summary>Clears the schedule, so that the next run announces every address again.</summary>
    private void ResetSchedule(ActiveInterfaceSet interfaces)
    {
        foreach (var index in interfaces.Indexes)
            schedule.Handle(new AnnouncementInput.InterfaceLost(index), Instant.Now(clock), outbox);
        outbox.Clear();
    }
}
