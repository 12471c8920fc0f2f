namespace Clarion.Neighbors.Conflicts;

/// <summary>
/// The conflict detection state of one address on one interface. The address is probed in rounds. Each round ends with
/// a verdict, and another round follows as long as another host replies. A host that used the address first keeps it.
/// If a host starts to use the address later, this node defends it (RFC 5227, section 2.4, option c).
/// </summary>
/// <remarks>
/// Any host on the link can forge ARP and NDP frames, so an address that is in service is never withdrawn. An address
/// is in service if the cluster announced it before, or if no host contested it during <see cref="LateReplyWindow"/>.
/// </remarks>
internal sealed class AddressProbeState(IpAddress address, bool wasRecentlyAnnounced)
{
    /// <summary>The number of probes in a round. Detection still works if two of them are lost.</summary>
    public const int ProbesPerRound = 3;

    /// <summary>The maximum number of replying hosts that are recorded. Their MAC addresses can be forged.</summary>
    public const int MaxReplyingHosts = 256;

    public static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(4);

    /// <summary>
    /// How long after the first probe of a round an address is considered free if no host has replied. A kernel replies
    /// in well under a millisecond. The timeout is short because it delays the first reply to every client of a new
    /// Service.
    /// </summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(12);

    /// <summary>
    /// How long a delayed reply, for example from a sleeping host, still counts as a reply to a probe.
    /// </summary>
    public static readonly TimeSpan LateReplyWindow = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long to wait for another cluster node to stop replying. After that the node is unlikely to stop by itself,
    /// and the address is announced anyway so that clients can reach a node.
    /// </summary>
    private static readonly TimeSpan NodeGracePeriod = TimeSpan.FromSeconds(1);

    /// <summary>The delay between probe rounds while another cluster node still replies.</summary>
    private static readonly Backoff NodeBackoff = new(TimeSpan.FromMilliseconds(20), NodeGracePeriod);

    /// <summary>
    /// The delay between probe rounds during a conflict. The first delay exceeds 0.8 s, because Linux can delay a proxy
    /// ARP reply for that long (<c>proxy_delay</c>).
    /// </summary>
    private static readonly Backoff ConflictBackoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(60));

    /// <summary>
    /// DEFEND_INTERVAL from RFC 5227. It keeps two hosts that defend the same address from flooding the link.
    /// </summary>
    private static readonly TimeSpan DefendInterval = TimeSpan.FromSeconds(10);

    private readonly HashSet<MacAddress> replyingMacs = [];
    private Instant? firstProbeAt;
    private Instant roundStartedAt;
    private Instant roundEndsAt;
    private int nodeRounds;
    private int conflictRounds;
    private bool isNextRoundScheduled;
    private bool isConflictSuspected;
    private bool isDefending;
    private bool isInService = wasRecentlyAnnounced;
    private Instant? lastDefendedAt;

    public IpAddress Address => address;

    public AddressVerdict Verdict { get; private set; } = wasRecentlyAnnounced
        ? AddressVerdict.Free
        : AddressVerdict.Pending;

    /// <summary>Records that a probe is being sent.</summary>
    /// <returns>The earliest time at which the round can end with a verdict.</returns>
    public Instant OnProbeSent(bool isFirstOfRound, Instant now)
    {
        if (isFirstOfRound)
        {
            firstProbeAt ??= now;
            roundStartedAt = now;
            isNextRoundScheduled = false;
            // While defending, keep the recorded hosts: a host may announce the address but ignore probes.
            if (!isDefending)
                replyingMacs.Clear();
        }

        roundEndsAt = GetRoundDeadline(roundStartedAt, now);
        return roundEndsAt;
    }

    /// <summary>
    /// Returns the time at which a round times out. A probe that was sent late, because the loop stalled, still gets
    /// one probe interval to receive a reply.
    /// </summary>
    public static Instant GetRoundDeadline(Instant firstProbeSentAt, Instant lastProbeSentAt)
    {
        var roundTimeout = firstProbeSentAt + ProbeTimeout;
        var lastProbeTimeout = lastProbeSentAt + ProbeInterval;
        return roundTimeout > lastProbeTimeout ? roundTimeout : lastProbeTimeout;
    }

    /// <summary>
    /// Records that another host uses the address. Frames received before the first probe are ignored.
    /// </summary>
    public void OnAddressInUse(MacAddress mac, Instant now)
    {
        if (firstProbeAt is null)
            return;
        // A host that used the address first would have replied by now, so this host is a newcomer.
        isDefending |= Verdict == AddressVerdict.Free && now - roundStartedAt >= LateReplyWindow;
        isInService |= isDefending || Verdict.IsConflictWithNode;
        if (replyingMacs.Count < MaxReplyingHosts)
            replyingMacs.Add(mac);
    }

    /// <summary>
    /// Updates <see cref="Verdict"/> if the current round has ended and all replying hosts are classified.
    /// </summary>
    /// <param name="mustDefend">Whether the caller must announce the address now to defend it.</param>
    /// <returns>When the next round starts, or <c>null</c> if no round is needed or one is already scheduled.</returns>
    public Instant? UpdateVerdict(NeighborClassifier classifier, Instant now, out bool mustDefend)
    {
        mustDefend = false;
        if (firstProbeAt is null || isNextRoundScheduled || now < roundEndsAt)
            return null;
        var (kind, conflictingMac) = FindWorstConflict(classifier, now);
        if (kind == NeighborClassifier.HostKind.Unknown)
            return null;
        // One round with a reply is not enough, because the previous owner may not have been recognized as a node.
        isDefending |= isInService && isConflictSuspected && kind == NeighborClassifier.HostKind.External;
        if (isDefending)
            return Defend(kind == NeighborClassifier.HostKind.External ? conflictingMac : null, now, out mustDefend);
        var shouldKeepVerdict = kind switch
        {
            NeighborClassifier.HostKind.Node => now - firstProbeAt < NodeGracePeriod,
            // Withdraw an announced address only after the second round with a reply, because a proxy ARP router may be
            // identified late.
            NeighborClassifier.HostKind.External => Verdict.IsAllowed && !isConflictSuspected,
            _ => false,
        };
        isConflictSuspected = kind == NeighborClassifier.HostKind.External;
        if (!shouldKeepVerdict)
        {
            Verdict = new AddressVerdict(
                IsAllowed: kind != NeighborClassifier.HostKind.External, conflictingMac,
                IsConflictWithNode: kind == NeighborClassifier.HostKind.Node);
        }

        if (conflictingMac is null)
            return null;
        isNextRoundScheduled = true;
        if (shouldKeepVerdict && kind == NeighborClassifier.HostKind.Node)
            return now + NodeBackoff.GetDelay(nodeRounds++);
        return now + ConflictBackoff.GetDelay(conflictRounds++);
    }

    /// <summary>
    /// Defends the address at most once per defend interval. One final defense follows after the other host has
    /// stopped, so that neighbor caches end up pointing to this node. The address is not defended against routers or
    /// cluster nodes, because ownership claims decide which node has an address.
    /// </summary>
    private Instant? Defend(MacAddress? conflictingMac, Instant now, out bool mustDefend)
    {
        var isConflictOver = conflictingMac is null && Verdict.ConflictingMac is null;
        var nextDefenseAt = lastDefendedAt + DefendInterval;
        replyingMacs.Clear();
        var isRateLimited = now < nextDefenseAt;
        mustDefend = !isConflictOver && !isRateLimited;
        if (mustDefend)
        {
            lastDefendedAt = now;
            nextDefenseAt = now + DefendInterval;
        }

        Verdict = AddressVerdict.Free with { ConflictingMac = conflictingMac };
        isNextRoundScheduled = conflictingMac is not null;
        isDefending = isNextRoundScheduled;
        return isNextRoundScheduled ? nextDefenseAt : null;
    }

    /// <summary>
    /// Finds the replying host that poses the most serious conflict. The MAC address is <c>null</c> if no host or only
    /// proxy ARP routers replied.
    /// </summary>
    private (NeighborClassifier.HostKind Kind, MacAddress? ConflictingMac) FindWorstConflict(
        NeighborClassifier classifier, Instant now)
    {
        (NeighborClassifier.HostKind Kind, MacAddress? ConflictingMac) worst =
            (NeighborClassifier.HostKind.Router, null);
        foreach (var mac in replyingMacs)
        {
            var kind = classifier.Classify(mac, address, now);
            if (kind < worst.Kind)
                worst = (kind, mac);
        }

        return worst;
    }
}

/// <summary>The result of conflict detection for one address on one interface.</summary>
/// <param name="ConflictingMac">
/// The MAC address of another host that uses the address, or <c>null</c> if none is known.
/// </param>
/// <param name="IsConflictWithNode">
/// Whether that host is a cluster node, which is expected to stop using the address.
/// </param>
/// <param name="IsAllowed">Whether the interface may announce the address and reply to requests for it.</param>
public readonly record struct AddressVerdict(bool IsAllowed, MacAddress? ConflictingMac, bool IsConflictWithNode)
{
    /// <summary>No other host uses the address.</summary>
    public static readonly AddressVerdict Free = new(true, null, false);

    /// <summary>Probing has not finished, so the address must not be announced yet.</summary>
    public static readonly AddressVerdict Pending;

    public bool IsPending => this == Pending;

    /// <summary>Whether this node defends the address against an external host that started to use it later.</summary>
    public bool IsDefended => IsAllowed && ConflictingMac is not null && !IsConflictWithNode;
}
