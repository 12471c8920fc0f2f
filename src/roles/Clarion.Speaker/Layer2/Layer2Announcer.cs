using System.Collections.Concurrent;
using Clarion.Hosting.Loops;
using Clarion.Linux.Links;
using Clarion.Neighbors.Announcing;
using Clarion.Speaker.Layer2.Conflicts;
using Clarion.Speaker.Layer2.Responders;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2;

/// <summary>
/// Answers ARP and NDP for the addresses that this node announces, on every usable interface, and tells the link of
/// each new one. One loop owns all state; answers come from a thread of their own.
/// </summary>
/// <param name="monitor">The interfaces; the caller runs it.</param>
/// <param name="options">What the operator has set.</param>
/// <param name="clock">The time.</param>
/// <param name="logger">Tells of interfaces and of what the kernel refuses.</param>
/// <param name="onOutcome">
/// Called by the loop with every announced address whenever it has become true somewhere else than before, after the
/// sockets answer and the first announcement is on its way; not when the loop ends. Must not block.
/// </param>
public sealed class Layer2Announcer(
    LinkMonitor monitor,
    Layer2Options options,
    TimeProvider clock,
    ILogger<Layer2Announcer> logger,
    Action<ImmutableArray<AnnouncementOutcome>> onOutcome) : IAnnouncer
{
    /// <summary>After the kernel refused something, and nothing else happened.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A plan is always of all addresses, and takes some 15 µs for each. Where thousands come one after the other, so
    /// much time passes for each between two plans: planning leaves most of the processor to others.
    /// </summary>
    private static readonly TimeSpan RestPerAddress = TimeSpan.FromMicroseconds(50);

    /// <summary>Longer, and a second node that dies would be missed.</summary>
    private static readonly TimeSpan RestMax = TimeSpan.FromMilliseconds(50);

    private const string WaitingForSockets = "waiting for sockets on the network interfaces";

    private readonly AnnouncementSchedule schedule = new(options.Pace);
    private readonly Outbox<Announcement> outbox = new();
    private readonly ConcurrentQueue<ImmutableArray<IpAddress>> disputes = new();
    private readonly byte[] frame = new byte[Announcement.LengthMax];
    private Layer2Desired desired = Layer2Desired.Empty;
    private Layer2Desired? appliedDesired;
    private LinkSnapshot? appliedLinks;
    private Instant? retryAt;
    private Instant plansFrom;
    private bool hasNews;
    private IReadOnlyDictionary<IpAddress, AddressCounters> counters = new Dictionary<IpAddress, AddressCounters>();
    private ImmutableArray<AnnouncementOutcome> outcomes = [];
    private AnnouncerView view = AnnouncerView.Empty;
    private ResponderThread? answering;
    private LoopSignal? signal;
    private string? notOpenBecause = WaitingForSockets;

    /// <summary>
    /// What readiness asks, as a sentence; null when an interface is usable and the sockets of all usable ones are open
    /// </summary>
    public string? NotOpenBecause => Volatile.Read(ref notOpenBecause);

    /// <summary>
    /// When both the loop and the answering thread last iterated; never more than a second ago unless one is stuck.
    /// </summary>
    public Instant LastIteration
    {
        get
        {
            var loop = Volatile.Read(ref signal)?.LastIteration ?? Instant.Zero;
            return Volatile.Read(ref answering)?.LastIteration is { } thread && thread < loop ? thread : loop;
        }
    }

    /// <summary>Frames that were not answered.</summary>
    public UnansweredFrames Unanswered { get; } = new();

    /// <summary>The counters of every announced address.</summary>
    public IReadOnlyDictionary<IpAddress, AddressCounters> Counters => Volatile.Read(ref counters);

    /// <summary>What it does now, for those who ask; from any thread.</summary>
    public AnnouncerView View => Volatile.Read(ref view);

    /// <summary>
    /// Says which addresses this node is to answer for: all of them. Returns at once, from any thread; the last call
    /// wins. What was announced before and is unchanged sends nothing.
    /// </summary>
    /// <param name="addresses">Each address once.</param>
    public void Announce(ImmutableArray<AnnouncedAddress> addresses)
    {
        Volatile.Write(ref desired, new(addresses));
        Signal();
    }

    /// <summary>
    /// Tells the link again of addresses that another node has answered for. Returns at once, from any thread.
    /// </summary>
    public void Repeat(ImmutableArray<IpAddress> disputed)
    {
        disputes.Enqueue(disputed);
        Signal();
    }

    /// <summary>Runs until cancelled, or until a bug or a lack of descriptors ends it; may be run again then.</summary>
    /// <exception cref="IOException">The kernel refused what nothing works without.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var own = new LoopSignal(clock);
        Volatile.Write(ref signal, own);
        if (!ResponderThread.TryStart(clock, Unanswered, own.Set, out var thread, out var failure))
            throw new IOException(failure.ToString());
        using var started = thread!;
        var inbox = new AnswerInbox(own.Set);
        var conflicts = new ConflictWatch(options.Pace, options.Cluster, inbox, logger);
        using var served = new ServedInterfaces(started, inbox, logger);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        (appliedDesired, appliedLinks, retryAt) = (null, null, null);
        Volatile.Write(ref answering, started);
        var following = FollowLinksAsync(stop.Token);
        try
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                Iterate(started, served, conflicts);
                var due = Instant.Earlier(schedule.NextDeadline, conflicts.NextDeadline);
                if (hasNews && appliedLinks is not null)
                    due = Instant.Earlier(due, plansFrom);
                await own.WaitAsync(Instant.Earlier(due, retryAt), cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
        }
        finally
        {
            Volatile.Write(ref notOpenBecause, WaitingForSockets);
            Volatile.Write(ref answering, null);
            Forget(served);
            await stop.CancelAsync();
            await following;
        }
    }

    private void Signal() => Volatile.Read(ref signal)?.Set();

    private async Task FollowLinksAsync(CancellationToken cancellationToken)
    {
        LinkSnapshot? seen = null;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                seen = await monitor.NextAsync(seen, cancellationToken);
                Signal();
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private void Iterate(ResponderThread thread, ServedInterfaces served, ConflictWatch conflicts)
    {
        if (thread.Failure is { } bug)
            throw new InvalidOperationException("the answering thread has ended", bug);
        var now = Instant.Now(clock);
        var links = monitor.Current;
        var wanted = Volatile.Read(ref desired);
        hasNews |= links != appliedLinks || wanted != appliedDesired || served.AnyBroken || now >= retryAt;
        if (links is not null)
        {
            hasNews |= conflicts.Iterate(links, now);
            if (hasNews && now >= plansFrom)
            {
                Apply(links, wanted, served, conflicts);
                var rest = RestPerAddress * wanted.Addresses.Length;
                plansFrom = Instant.Now(clock) + (rest < RestMax ? rest : RestMax);
            }
        }

        while (disputes.TryDequeue(out var disputed))
        {
            foreach (var index in served.Indexes)
                schedule.Handle(new AnnouncementInput.Disputed(index, disputed), now, outbox);
        }

        schedule.OnDeadline(Instant.Now(clock), outbox);
        conflicts.Defend(outbox);
        Send(served);
        conflicts.Send(served, now);
    }

    private void Apply(
        LinkSnapshot links, Layer2Desired wanted, ServedInterfaces served, ConflictWatch conflicts)
    {
        (appliedLinks, appliedDesired, hasNews) = (links, wanted, false);
        var plan = Layer2Plan.Make(links, options.ExcludedInterfaces, wanted.Addresses);
        Volatile.Write(ref counters, wanted.Addresses.ToDictionary(
            each => each.Address, each => counters.GetValueOrDefault(each.Address) ?? new()));
        var changed = new List<AnnouncementInput>();
        var now = Instant.Now(clock);
        foreach (var broken in served.Broken)
            conflicts.Lose(broken, now);
        var takenOver = wanted.Addresses.Where(each => each.IsTakenOver).Select(each => each.Address);
        served.Apply(conflicts.Narrow(plan.Interfaces, takenOver, now), counters, changed);
        foreach (var closed in plan.Interfaces.Where(each => !served.IsServed(each.Name)))
            conflicts.Lose(closed.Index, now);
        foreach (var input in changed)
            schedule.Handle(input, now, outbox);
        Send(served);
        retryAt = served is { AllOpen: true, AllJoined: true } ? null : now + RetryDelay;
        var isOpen = served is { Any: true, AllOpen: true };
        Volatile.Write(ref notOpenBecause, plan.NoInterface ?? (isOpen ? null : WaitingForSockets));
        ImmutableArray<AnnouncementOutcome> present =
            conflicts.Mark(plan.Outcomes.Select(each => served.AllOpen ? each : Without(each, served)));
        Volatile.Write(ref view, new(
            [.. plan.Interfaces.Select(each => each.Name).Where(served.IsServed)], plan.Refused, present, counters)
        {
            NoInterface = plan.NoInterface,
            Unanswered = Unanswered,
        });
        Report(present);
    }

    private static AnnouncementOutcome Without(AnnouncementOutcome outcome, ServedInterfaces served) =>
        outcome with { Interfaces = [.. outcome.Interfaces.Where(served.IsServed)] };

    private void Send(ServedInterfaces served)
    {
        foreach (var announcement in outbox.Items)
        {
            if (served.Find(announcement.Interface) is not { } found)
                continue;
            var port = announcement.Kind == AnnouncementKind.NeighborAdvertisement ? found.Ndp : found.Arp;
            var length = announcement.Write(found.Plan.Mac, frame);
            // A frame that the kernel does not take now is repeated soon enough.
            if (port.Socket.TrySend(frame.AsSpan(0, length), out _) && announcement.Kind != AnnouncementKind.ArpReply)
                counters[announcement.Address].CountGratuitous();
        }

        outbox.Clear();
    }

    private void Report(ImmutableArray<AnnouncementOutcome> current)
    {
        if (current.AsSpan().SequenceEqual(outcomes.AsSpan()))
            return;
        outcomes = current;
        onOutcome(current);
    }

    /// <summary>Nothing is announced any more, so that a second run announces everything again.</summary>
    private void Forget(ServedInterfaces served)
    {
        foreach (var index in served.Indexes)
            schedule.Handle(new AnnouncementInput.Lost(index), Instant.Now(clock), outbox);
        outbox.Clear();
    }
}
