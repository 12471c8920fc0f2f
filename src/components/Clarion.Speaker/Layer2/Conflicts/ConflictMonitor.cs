using Clarion.Linux.Links;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2.Conflicts;

/// <summary>
/// Connects <see cref="ConflictDetector"/> to the sockets. It probes every address before the address is announced on
/// an interface. If another host uses an address, the address is removed from the plan. Only the announcer loop may
/// call this type.
/// </summary>
internal sealed class ConflictMonitor(
    AnnouncementPace pace, ClusterAddresses cluster, NeighborBindingQueue bindings, ILogger logger)
{
    private readonly ConflictDetector detector = new(pace);
    private readonly Outbox<AddressProbe> probes = new();
    private readonly byte[] frame = new byte[AddressProbe.MaxLength];
    private Instant repliesExpectedUntil;
    private ImmutableArray<InterfacePlan> plans = [];
    private ImmutableHashSet<(IpAddress Address, AddressConflict Conflict)> loggedConflicts = [];
    private ImmutableDictionary<IpAddress, AnnouncementOutcome> previousOutcomes =
        ImmutableDictionary<IpAddress, AnnouncementOutcome>.Empty;

    /// <summary>When to call <see cref="Iterate"/> next, or <c>null</c> if no probing is in progress.</summary>
    public Instant? NextDeadline => detector.NextDeadline;

    /// <summary>Processes the received bindings and expired deadlines.</summary>
    /// <returns>Whether any verdict has changed, in which case the plan must be recomputed.</returns>
    public bool Iterate(LinkSnapshot links, Instant now)
    {
        while (bindings.TryDequeue(out var binding))
        {
            // A node with two interfaces on the same link receives its own frames.
            if (links.Links.Any(link => link.Mac == binding.Mac))
                continue;
            Handle(new ConflictInput.BindingObserved(binding.Interface, binding.Address, binding.Mac), now);
        }

        detector.OnDeadline(now, probes);
        foreach (var index in detector.InterfacesWithUnclassifiedHosts.ToList())
            Handle(
                new ConflictInput.NodeAddressesLoaded(
                    index, cluster.GetOtherNodeIps(), cluster.GetAnnouncedByOtherNodes()), now);
        bindings.IsExpectingReplies = now < repliesExpectedUntil;
        return detector.ConsumeChanges();
    }

    /// <summary>Moves the announcements that defend an address to the outbox.</summary>
    public void EmitDefenses(Outbox<Announcement> outbox)
    {
        foreach (var defense in detector.Defenses.Items)
        {
            // The address may have been released since the defense was queued.
            if (detector.GetVerdict(defense.Interface, defense.Address).IsAllowed)
                outbox.Add(defense);
        }

        detector.Defenses.Clear();
    }

    /// <summary>Starts probing the desired addresses and filters the plans by the current verdicts.</summary>
    /// <param name="desired">The plans of all usable interfaces.</param>
    /// <param name="takenOver">The addresses that another node owned until now.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The same plans with only the addresses that may be announced now.</returns>
    public ImmutableArray<InterfacePlan> FilterPlans(
        ImmutableArray<InterfacePlan> desired, IEnumerable<IpAddress> takenOver, Instant now)
    {
        foreach (var removed in plans.Where(plan => !desired.Any(next => next.Index == plan.Index)))
            RemoveInterface(removed.Index, now);
        plans = desired;
        var hasPendingAddress = desired.Any(
            plan => plan.Addresses.Any(address => detector.GetVerdict(plan.Index, address).IsPending));
        // Ownership alone does not prove that an address is free: the previous owner may have stopped announcing it
        // because an external host uses it. An address may be announced during probing only if a node was already
        // announcing it.
        var recentlyAnnounced = hasPendingAddress
            ? cluster.GetAnnouncedByThisNode().Union(cluster.GetAnnouncedByOtherNodes().Intersect(takenOver))
                .Union(cluster.GetRecentlyWithdrawn()).ToHashSet()
            : [];
        foreach (var plan in desired)
            Handle(new ConflictInput.AddressesDesired(plan.Index, plan.Addresses, recentlyAnnounced), now);
        detector.ConsumeChanges();
        return
        [
            .. desired.Select(plan => plan with
            {
                Addresses = [.. plan.Addresses.Where(address => detector.GetVerdict(plan.Index, address).IsAllowed)],
            }),
        ];
    }

    /// <summary>
    /// Discards the state of an interface that can no longer send or receive. Its addresses are probed again when the
    /// interface recovers.
    /// </summary>
    public void RemoveInterface(InterfaceIndex index, Instant now) =>
        Handle(new ConflictInput.InterfaceLost(index), now);

    /// <summary>Sends the queued probes.</summary>
    public void SendProbes(ActiveInterfaceSet interfaces, Instant now)
    {
        if (probes.Count == 0)
            return;
        repliesExpectedUntil = now + ConflictDetector.LateReplyWindow;
        bindings.IsExpectingReplies = true;
        var sourceAddresses = new Dictionary<(InterfaceIndex, IpFamily), IpAddress?>();
        foreach (var probe in probes.Items)
        {
            if (interfaces.Find(probe.Interface) is not { } active)
                continue;
            var family = probe.Address.Family;
            if (!sourceAddresses.TryGetValue((probe.Interface, family), out var sourceAddress))
            {
                sourceAddress = InterfaceAddress.Find(active.Plan.Name, family);
                sourceAddresses.Add((probe.Interface, family), sourceAddress);
            }
            var length = probe.Write(active.Plan.Mac, sourceAddress, frame);
            // A failed send can be ignored, because each round has three probes.
            _ = (family == IpFamily.IPv4 ? active.Arp : active.Ndp).Socket.TrySend(frame.AsSpan(0, length), out _);
        }

        probes.Clear();
    }

    /// <summary>
    /// Applies the verdicts to the outcomes and logs conflicts that have started or ended. While an address is still
    /// being probed, its previous outcome is kept, and a new address is omitted.
    /// </summary>
    public ImmutableArray<AnnouncementOutcome> ApplyVerdicts(IEnumerable<AnnouncementOutcome> outcomes)
    {
        var indexesByName = plans.ToDictionary(plan => plan.Name, plan => plan.Index);
        ImmutableArray<AnnouncementOutcome> current =
            [.. outcomes.Select(outcome => ApplyVerdicts(outcome, indexesByName)).OfType<AnnouncementOutcome>()];
        var currentConflicts =
            current.SelectMany(outcome => outcome.Conflicts, (outcome, conflict) => (outcome.Address, conflict))
            .ToImmutableHashSet();
        foreach (var (address, conflict) in currentConflicts.Except(loggedConflicts))
            LogConflict(address, conflict);
        foreach (var (address, conflict) in loggedConflicts.Except(currentConflicts))
            Log.ConflictEnded(logger, address, conflict.Mac, conflict.Interface);
        loggedConflicts = currentConflicts;
        previousOutcomes = current.ToImmutableDictionary(outcome => outcome.Address);
        return current;
    }

    private AnnouncementOutcome? ApplyVerdicts(
        AnnouncementOutcome outcome, Dictionary<string, InterfaceIndex> indexesByName)
    {
        var verdicts = outcome.Interfaces
            .Select(name => (Name: name, Verdict: detector.GetVerdict(indexesByName[name], outcome.Address))).ToList();
        if (verdicts.Count > 0 && verdicts.TrueForAll(entry => entry.Verdict.IsPending))
            return previousOutcomes.GetValueOrDefault(outcome.Address);
        return outcome with
        {
            Interfaces = [.. verdicts.Where(entry => entry.Verdict.IsAllowed).Select(entry => entry.Name)],
            Conflicts =
            [
                .. verdicts.Where(entry => entry.Verdict.ConflictingMac is not null).Select(entry =>
                    new AddressConflict(
                        entry.Name, entry.Verdict.ConflictingMac!.Value, entry.Verdict.IsConflictWithNode)
                    {
                        IsDefended = entry.Verdict.IsDefended,
                    }),
            ],
        };
    }

    private void LogConflict(IpAddress address, AddressConflict conflict)
    {
        if (conflict.IsNode)
            Log.AddressInUseByNode(logger, address, conflict.Mac, conflict.Interface);
        else if (conflict.IsDefended)
            Log.DefendingAddress(logger, address, conflict.Mac, conflict.Interface);
        else
            Log.AddressInUseByExternalHost(logger, address, conflict.Mac, conflict.Interface);
    }

    private void Handle(ConflictInput input, Instant now) => detector.Handle(input, now, probes);
}

/// <summary>
/// Provides the cluster state that conflict detection cannot learn from the link. The announcer loop calls the
/// functions on demand, so they must not block.
/// </summary>
/// <param name="GetOtherNodeIps">Returns the internal IPs of the other nodes.</param>
/// <param name="GetAnnouncedByThisNode">Returns the load balancer IPs that this node is known to announce.</param>
/// <param name="GetAnnouncedByOtherNodes">Returns the load balancer IPs that other nodes are known to announce.</param>
public sealed record ClusterAddresses(
    Func<ImmutableArray<IpAddress>> GetOtherNodeIps,
    Func<IReadOnlySet<IpAddress>> GetAnnouncedByThisNode,
    Func<IReadOnlySet<IpAddress>> GetAnnouncedByOtherNodes)
{
    /// <summary>Returns the load balancer IPs that any node announced until a moment ago.</summary>
    public Func<IReadOnlySet<IpAddress>> GetRecentlyWithdrawn { get; init; } = () => ImmutableHashSet<IpAddress>.Empty;

    /// <summary>A single-node cluster in which nothing has been announced yet.</summary>
    public static ClusterAddresses None { get; } = new(
        () => [], () => ImmutableHashSet<IpAddress>.Empty, () => ImmutableHashSet<IpAddress>.Empty);
}

/// <summary>Another host that uses one of this node's load balancer IPs.</summary>
/// <param name="Interface">The name of the interface on which the host was seen.</param>
/// <param name="Mac">The MAC address of the host.</param>
/// <param name="IsNode">Whether the host is a cluster node. In that case the address is announced anyway.</param>
public readonly record struct AddressConflict(string Interface, MacAddress Mac, bool IsNode)
{
    /// <summary>
    /// Whether an external host started to use an address that this node was already announcing. This node then keeps
    /// announcing and defends the address. If the external host used the address first, this node does not announce it.
    /// </summary>
    public bool IsDefended { get; init; }
}
