using Clarion.Linux.Links;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2.Conflicts;

/// <summary>
/// Asks the links for every address before it is announced there, and leaves out of the plan what another station has.
/// The announcer's loop owns it.
/// </summary>
internal sealed class ConflictWatch(
    AnnouncementPace pace, ClusterAddresses cluster, AnswerInbox inbox, ILogger logger)
{
    private readonly ConflictDetector detector = new(pace);
    private readonly Outbox<AddressQuestion> questions = new();
    private readonly byte[] frame = new byte[AddressQuestion.LengthMax];
    private Instant answersAwaitedUntil;
    private ImmutableArray<InterfacePlan> plans = [];
    private ImmutableHashSet<(IpAddress Address, AddressConflict Conflict)> told = [];
    private ImmutableDictionary<IpAddress, AnnouncementOutcome> last =
        ImmutableDictionary<IpAddress, AnnouncementOutcome>.Empty;

    /// <summary>When <see cref="Iterate"/> is due.</summary>
    public Instant? NextDeadline => detector.NextDeadline;

    /// <summary>Takes answers and the time.</summary>
    /// <returns>Whether other addresses may be announced than before.</returns>
    public bool Iterate(LinkSnapshot links, Instant now)
    {
        while (inbox.TryTake(out var answer))
        {
            // A node with two interfaces on one link hears itself.
            if (links.Links.Any(link => link.Mac == answer.Mac))
                continue;
            Handle(new ConflictInput.Answered(answer.Interface, answer.Address, answer.Mac), now);
        }

        detector.OnDeadline(now, questions);
        foreach (var index in detector.WithUnknownStations.ToList())
            Handle(new ConflictInput.NodesKnown(index, cluster.OtherNodes(), cluster.AnnouncedElsewhere()), now);
        inbox.IsAwaited = now < answersAwaitedUntil;
        return detector.TryTakeChanges();
    }

    /// <summary>Puts out what tells the links that an address is ours.</summary>
    public void Defend(Outbox<Announcement> outbox)
    {
        foreach (var defence in detector.Defences.Items)
        {
            // Since then it may have been given up.
            if (detector.VerdictOf(defence.Interface, defence.Address).IsAllowed)
                outbox.Add(defence);
        }

        detector.Defences.Clear();
    }

    /// <summary>Takes over what is to be announced where.</summary>
    /// <param name="wanted">All of it.</param>
    /// <param name="takenOver">Addresses that another node had until now.</param>
    /// <param name="now">The present.</param>
    /// <returns>The same, with only those addresses that may be announced now.</returns>
    public ImmutableArray<InterfacePlan> Narrow(
        ImmutableArray<InterfacePlan> wanted, IEnumerable<IpAddress> takenOver, Instant now)
    {
        foreach (var gone in plans.Where(plan => !wanted.Any(next => next.Index == plan.Index)))
            Lose(gone.Index, now);
        plans = wanted;
        var hasNew = wanted.Any(plan => plan.Addresses.Any(each => detector.VerdictOf(plan.Index, each).IsPending));
        // A node may own an address by its claim, and leave it to a foreign host.
        var held = !hasNew ? []
            : cluster.AnnouncedHere().Union(cluster.AnnouncedElsewhere().Intersect(takenOver)).ToHashSet();
        foreach (var plan in wanted)
            Handle(new ConflictInput.Wanted(plan.Index, plan.Addresses, held), now);
        detector.TryTakeChanges();
        return
        [
            .. wanted.Select(plan => plan with
            {
                Addresses = [.. plan.Addresses.Where(each => detector.VerdictOf(plan.Index, each).IsAllowed)],
            }),
        ];
    }

    /// <summary>Nothing can be sent or heard there: when that changes, all is asked anew.</summary>
    public void Lose(InterfaceIndex index, Instant now) => Handle(new ConflictInput.Lost(index), now);

    /// <summary>Sends the questions.</summary>
    public void Send(ServedInterfaces served, Instant now)
    {
        if (questions.Count == 0)
            return;
        answersAwaitedUntil = now + ConflictDetector.AnswerTimeMax;
        inbox.IsAwaited = true;
        var own = new Dictionary<(InterfaceIndex, IpFamily), IpAddress?>();
        foreach (var question in questions.Items)
        {
            if (served.Find(question.Interface) is not { } found)
                continue;
            var family = question.Address.Family;
            if (!own.TryGetValue((question.Interface, family), out var from))
                own.Add((question.Interface, family), from = InterfaceAddress.Find(found.Plan.Name, family));
            var length = question.Write(found.Plan.Mac, from, frame);
            // A frame that the kernel does not take now is one of three.
            _ = (family == IpFamily.IPv4 ? found.Arp : found.Ndp).Socket.TrySend(frame.AsSpan(0, length), out _);
        }

        questions.Clear();
    }

    /// <summary>
    /// What becomes of the addresses; tells new conflicts. While it is not known, the last outcome stands: a new
    /// address has none.
    /// </summary>
    public ImmutableArray<AnnouncementOutcome> Mark(IEnumerable<AnnouncementOutcome> outcomes)
    {
        var indexes = plans.ToDictionary(plan => plan.Name, plan => plan.Index);
        ImmutableArray<AnnouncementOutcome> current =
            [.. outcomes.Select(outcome => Mark(outcome, indexes)).OfType<AnnouncementOutcome>()];
        var present = current.SelectMany(each => each.Conflicts, (each, conflict) => (each.Address, conflict))
            .ToImmutableHashSet();
        foreach (var (address, conflict) in present.Except(told))
            Tell(address, conflict);
        foreach (var (address, conflict) in told.Except(present))
            Log.ConflictEnded(logger, address, conflict.Mac, conflict.Interface);
        told = present;
        last = current.ToImmutableDictionary(each => each.Address);
        return current;
    }

    private AnnouncementOutcome? Mark(AnnouncementOutcome outcome, Dictionary<string, InterfaceIndex> indexes)
    {
        var verdicts = outcome.Interfaces
            .Select(name => (Name: name, Verdict: detector.VerdictOf(indexes[name], outcome.Address))).ToList();
        if (verdicts.Count > 0 && verdicts.TrueForAll(each => each.Verdict.IsPending))
            return last.GetValueOrDefault(outcome.Address);
        return outcome with
        {
            Interfaces = [.. verdicts.Where(each => each.Verdict.IsAllowed).Select(each => each.Name)],
            Conflicts =
            [
                .. verdicts.Where(each => each.Verdict.Rival is not null).Select(each =>
                    new AddressConflict(each.Name, each.Verdict.Rival!.Value, each.Verdict.IsRivalNode)
                    {
                        IsDefended = each.Verdict.IsDefended,
                    }),
            ],
        };
    }

    private void Tell(IpAddress address, AddressConflict conflict)
    {
        if (conflict.IsNode)
            Log.AnsweredByNode(logger, address, conflict.Mac, conflict.Interface);
        else if (conflict.IsDefended)
            Log.TakenByForeignHost(logger, address, conflict.Mac, conflict.Interface);
        else
            Log.AnsweredByForeignHost(logger, address, conflict.Mac, conflict.Interface);
    }

    private void Handle(ConflictInput input, Instant now) => detector.Handle(input, now, questions);
}

/// <summary>
/// What the API server knows and the link does not say. The announcer's loop asks when it needs it; must not block.
/// </summary>
/// <param name="OtherNodes">The addresses of the cluster's other nodes, by which they know each other.</param>
/// <param name="AnnouncedHere">The load balancer addresses that this node is known to announce.</param>
/// <param name="AnnouncedElsewhere">Those that other nodes are.</param>
public sealed record ClusterAddresses(
    Func<ImmutableArray<IpAddress>> OtherNodes,
    Func<IReadOnlySet<IpAddress>> AnnouncedHere,
    Func<IReadOnlySet<IpAddress>> AnnouncedElsewhere)
{
    /// <summary>A node alone, which announced nothing before.</summary>
    public static ClusterAddresses None { get; } = new(
        () => [], () => ImmutableHashSet<IpAddress>.Empty, () => ImmutableHashSet<IpAddress>.Empty);
}

/// <summary>Another station answers for an address that this node is to announce.</summary>
/// <param name="Interface">Where, by name.</param>
/// <param name="Mac">The station.</param>
/// <param name="IsNode">Whether it is a node of the cluster: the address is announced all the same.</param>
public readonly record struct AddressConflict(string Interface, MacAddress Mac, bool IsNode)
{
    /// <summary>
    /// Whether a host outside of the cluster came for an address that this node was announcing: it goes on, and says
    /// so. One that had the address before keeps it.
    /// </summary>
    public bool IsDefended { get; init; }
}
