using HostKind = Clarion.Neighbors.Conflicts.NeighborClassifier.HostKind;

namespace Clarion.Neighbors.Conflicts;

/// <summary>
/// The conflict detection state of one address on one interface. The address is probed in rounds, and another round
/// follows as long as a host replies. Only a new address yields to that host. Any other address is defended (RFC 5227,
/// section 2.4, option c), because any host on the link can forge ARP and NDP frames.
/// </summary>
/// <param name="probeInterval">See <see cref="ConflictContext.ProbeInterval"/>.</param>
internal sealed class AddressProbeState(InterfaceIndex index, IpAddress address, bool isNew, TimeSpan? probeInterval)
{
    /// <summary>The maximum number of replying hosts that are recorded. Their MAC addresses can be forged.</summary>
    public const int MaxReplyingHosts = 256;

    /// <summary>The number of unanswered probes after which a new or conflicting address is free.</summary>
    private const int ProbesPerRound = 3;

    /// <summary>
    /// The time to wait for a reply. A kernel replies in well under a millisecond. The timeout is short because it
    /// delays the first client of a new Service.
    /// </summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(4);

    /// <summary>The time to wait for a host that has replied before.</summary>
    private static readonly TimeSpan RecheckTimeout = TimeSpan.FromMilliseconds(600);

    /// <summary>How long a host must keep replying. A previous owner stops within this time.</summary>
    private static readonly TimeSpan ConfirmationTime = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan BlockedRecheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AnnouncedRecheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>The delay while the address waits for a classification, or for another node to stop replying.</summary>
    private static readonly Backoff RetryBackoff = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(250));

    /// <summary>DEFEND_INTERVAL from RFC 5227. It keeps two defending hosts from flooding the link.</summary>
    private static readonly TimeSpan DefendInterval = TimeSpan.FromSeconds(10);

    private ProbePhase phase = ProbePhase.Queued;
    private SuspectedConflict? suspicion;
    private Instant roundStartedAt;
    private Instant? lastProbeAt;
    private Instant nextDefenseAt;
    private bool needsDefense;

    private enum ProbePhase
    {
        /// <summary>A probe is waiting for a rate limit.</summary>
        Queued,

        /// <summary>Replies are evaluated at the deadline. Without a deadline, the address is idle.</summary>
        Listening,

        /// <summary>The next round starts at the deadline.</summary>
        Sleeping,
    }

    public InterfaceIndex Interface => index;

    public IpAddress Address => address;

    public AddressVerdict Verdict { get; private set; } = AddressVerdict.Pending;

    /// <summary>When to call <see cref="OnDeadline"/>, or <c>null</c>.</summary>
    public Instant? Deadline { get; private set; }

    /// <summary>The number of probes that were sent in the latest round.</summary>
    public int ProbesSent { get; private set; }

    /// <summary>Whether the node has released the address, which makes its entries in all queues obsolete.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>Allows the address from now on, regardless of conflicts.</summary>
    public void PutInService()
    {
        isNew = false;
        Verdict = Verdict with { IsAllowed = true };
    }

    /// <summary>
    /// Returns the next probe. A recheck starts with a unicast probe. The repeats are broadcast, because the address
    /// may have moved to another host.
    /// </summary>
    public AddressProbe SendProbe(Instant now)
    {
        var probe = new AddressProbe(index, address) { Destination = ProbesSent == 0 ? suspicion?.Host : null };
        if (ProbesSent == 0)
        {
            roundStartedAt = now;
            if (suspicion is { IsContested: false })
                suspicion.Replies.Clear();
        }

        ProbesSent++;
        lastProbeAt = now;
        Enter(ProbePhase.Listening, now + (suspicion?.Host is null ? ProbeTimeout : RecheckTimeout));
        return probe;
    }

    /// <summary>Records that another host uses the address. Frames before the first probe are ignored.</summary>
    public void OnAddressInUse(MacAddress mac, Instant now)
    {
        if (lastProbeAt is null)
            return;
        var hasRepliedInTime = isNew && suspicion is not null && Verdict.ConflictingMac is null;
        suspicion ??= new SuspectedConflict(now);
        if (suspicion.Replies.Count < MaxReplyingHosts)
            suspicion.Replies.Add(mac);

        // A host that used the address first would have replied by now. If one has, the next probe decides.
        if (Verdict.IsAllowed && !hasRepliedInTime && now - lastProbeAt >= ConflictDetector.LateReplyWindow)
        {
            suspicion.IsContested = true;
            PutInService();
        }

        if (phase == ProbePhase.Listening)
            Deadline = Instant.Earliest(Deadline, now + ProbeTimeout);
    }

    /// <summary>Starts a round, or evaluates the replies and updates <see cref="Verdict"/>.</summary>
    public ProbeStep OnDeadline(NeighborClassifier classifier, Instant now)
    {
        var isPeriodicProbeDue = suspicion is null && now >= roundStartedAt + probeInterval;
        if (phase == ProbePhase.Sleeping || isPeriodicProbeDue)
        {
            ProbesSent = 0;
            Enter(ProbePhase.Queued, null);
            return ProbeStep.StartRound;
        }

        if (suspicion?.FindWorstHost(classifier, address, now) is not var (kind, mac))
            return OnSilence();
        if (kind == HostKind.Unknown)
        {
            Enter(ProbePhase.Listening, now + RetryBackoff.GetDelay(suspicion.Retries++));
            if (suspicion.ConfirmAt < now)
                suspicion.ConfirmAt = now;
            return ProbeStep.Wait;
        }

        if (roundStartedAt < suspicion.ConfirmAt)
            ScheduleConfirmation(suspicion, kind, mac, now);
        else
            Confirm(suspicion, kind, mac, now);
        return ProbeStep.HostReplied;
    }

    /// <summary>
    /// Returns whether to announce the address now. That happens after another host has claimed it, and once more
    /// after a conflict, so that the neighbor caches end up pointing to this node.
    /// </summary>
    public bool TakeDefense(Instant now)
    {
        if (!needsDefense || now < nextDefenseAt)
            return false;
        needsDefense = false;
        nextDefenseAt = now + DefendInterval;
        return true;
    }

    private ProbeStep OnSilence()
    {
        var hadConflict = Verdict.ConflictingMac is not null;
        if ((isNew || hadConflict) && ProbesSent < ProbesPerRound)
        {
            Enter(ProbePhase.Queued, null);
            return ProbeStep.RepeatProbe;
        }

        needsDefense |= hadConflict && Verdict.IsAllowed;
        Verdict = AddressVerdict.Free;
        suspicion = null;
        Enter(ProbePhase.Listening, needsDefense ? nextDefenseAt : roundStartedAt + probeInterval);
        return ProbeStep.NoHostReplied;
    }

    private void ScheduleConfirmation(SuspectedConflict conflict, HostKind kind, MacAddress mac, Instant now)
    {
        conflict.IsContested &= kind == HostKind.External;
        if (kind == HostKind.Node && Verdict.IsPending)
        {
            Enter(ProbePhase.Sleeping, now + RetryBackoff.GetDelay(conflict.Retries++));
            return;
        }

        conflict.Host = mac;
        Enter(ProbePhase.Sleeping, conflict.ConfirmAt);
    }

    private void Confirm(SuspectedConflict conflict, HostKind kind, MacAddress mac, Instant now)
    {
        var isNode = kind == HostKind.Node;
        Verdict = new AddressVerdict(IsAllowed: isNode || !isNew, mac, isNode);

        // Ownership claims decide between nodes, so the address is not defended against them.
        needsDefense |= conflict.IsContested && !isNode;
        conflict.IsContested = false;
        conflict.Replies.Clear();
        conflict.Host = mac;
        Enter(ProbePhase.Sleeping, now + (Verdict.IsAllowed ? AnnouncedRecheckInterval : BlockedRecheckInterval));
    }

    private void Enter(ProbePhase next, Instant? deadline)
    {
        phase = next;
        Deadline = deadline;
    }

    /// <summary>The state that exists from the first frame of another host until a round gets no reply.</summary>
    private sealed class SuspectedConflict(Instant startedAt)
    {
        private readonly Instant startedAt = startedAt;

        public HashSet<MacAddress> Replies { get; } = [];

        /// <summary>
        /// The earliest start of a round that confirms the conflict. That round follows the classifier's probes, so a
        /// node's reply to it arrives after the reply that identifies the node, however slow either side is.
        /// </summary>
        public Instant ConfirmAt { get; set; } = startedAt + ConfirmationTime;

        /// <summary>The host to recheck, or <c>null</c> if it has not been chosen yet.</summary>
        public MacAddress? Host { get; set; }

        /// <summary>Whether a host used the address unprompted. That counts even if the host ignores probes.</summary>
        public bool IsContested { get; set; }

        public int Retries { get; set; }

        /// <summary>Returns the most serious conflict, or <c>null</c> if no host or only proxies replied.</summary>
        public (HostKind Kind, MacAddress Mac)? FindWorstHost(NeighborClassifier classifier, IpAddress ip, Instant now)
        {
            (HostKind Kind, MacAddress Mac)? worst = null;
            foreach (var mac in Replies)
            {
                var kind = classifier.Classify(mac, ip, startedAt, now);
                if (kind < (worst?.Kind ?? HostKind.Proxy))
                    worst = (kind, mac);
            }

            return worst;
        }
    }
}

/// <summary>The result of <see cref="AddressProbeState.OnDeadline"/>.</summary>
internal enum ProbeStep
{
    /// <summary>A host has not been classified yet.</summary>
    Wait,

    /// <summary>The caller must queue the first probe of a round.</summary>
    StartRound,

    /// <summary>The caller must queue another probe.</summary>
    RepeatProbe,

    /// <summary>The round has ended with a reply.</summary>
    HostReplied,

    /// <summary>The round has ended, and the address is free.</summary>
    NoHostReplied,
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

    /// <summary>Whether this node announces the address although an external host uses it.</summary>
    public bool IsDefended => IsAllowed && ConflictingMac is not null && !IsConflictWithNode;
}
