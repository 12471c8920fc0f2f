using Clarion.Flows.Planning;

namespace Clarion.Flows.Probing;

/// <summary>The state machine that probes the forwarding path to one carrier.</summary>
/// <remarks>
/// A round consists of the probes in <see cref="ProbeKind"/>. It ends when the acks have arrived or the next round
/// begins. A round without an ack for the control probe gives no result, because the carrier's rules keep working
/// while its speaker restarts.
/// </remarks>
public sealed class ProbedPath(ProbeTarget target, Instant createdAt)
{
    /// <summary>
    /// The number of consecutive rounds with the same result that it takes to declare a path failed or recovered.
    /// Occasional packet loss therefore changes nothing.
    /// </summary>
    public const int ConfirmationRounds = 4;

    /// <summary>How long a ready speaker may send no acks before a path that is in use counts as failed.</summary>
    public static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The limit of rounds per second that a node sends, or receives, while no path changes.</summary>
    private const double MaxRoundsPerSecond = 25;

    /// <summary>How many rounds of a new path follow each other quickly. The carrier may not have rules yet.</summary>
    private const int InitialRounds = 8;

    private static readonly TimeSpan InitialInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a ready speaker may send no acks before a new path counts as failed.</summary>
    private static readonly TimeSpan InitialSilenceTimeout = TimeSpan.FromSeconds(10);

    private Round? round;
    private long? endedRoundNonce;
    private int roundCount;
    private int contradictingRounds;
    private PathState lastObservedState;
    private Instant? silentSince;

    /// <summary>The consecutive rounds without an ack for the <see cref="ProbeKind.Fragmentable"/> probe.</summary>
    private int fragmentableMisses =
        target.InitialStatus.State == PathState.Verified ? 0 : ConfirmationRounds;

    /// <summary>The carrier and the probe sizes. A change applies to the next round.</summary>
    public ProbeTarget Target { get; set; } = target;

    public PathStatus Status { get; private set; } = target.InitialStatus;

    /// <summary>The time when <see cref="BeginRound"/> must be called.</summary>
    public Instant NextRound { get; private set; } = createdAt;

    /// <summary>
    /// Returns the time between rounds. It grows with the cluster, because a carrier is probed by every node, and a
    /// node may probe every other node.
    /// </summary>
    public static TimeSpan GetInterval(int nodeCount) =>
        TimeSpan.FromSeconds(Math.Max(MinInterval.TotalSeconds, nodeCount / MaxRoundsPerSecond));

    /// <summary>Ends the current round and adds the probes of the next round to the outbox.</summary>
    /// <param name="nonce">A random number.</param>
    public void BeginRound(ProbePlan plan, long nonce, Instant now, Outbox<OutgoingProbe> outbox)
    {
        EndRound(now);
        var interval = GetInterval(plan.Peers.Count);
        var isStarting = Status.State == PathState.Pending && roundCount < InitialRounds;
        roundCount = Math.Min(roundCount + 1, InitialRounds);
        NextRound = now + (isStarting ? InitialInterval : interval);
        round = new Round(Target, nonce, now, now + (interval / 2), NextRound);

        var message = new ProbeMessage(ProbeKind.Small, nonce, plan.Address, Target.Address);
        outbox.Add(new OutgoingProbe(message));
        // The round does not wait for this probe, because some kernels never deliver it. It must therefore precede the
        // segment probe, which belongs to the same flow. The control probe does not, and can overtake both.
        if (Target.Address.Family == IpFamily.IPv4)
            outbox.Add(new OutgoingProbe(message with { Kind = ProbeKind.Fragmentable }));
        else
            round.Acked.Add(ProbeKind.Fragmentable);
        outbox.Add(new OutgoingProbe(message with { Kind = ProbeKind.Segment }, Target.SegmentBytes));
        if (Target.DatagramBytes > Target.SegmentBytes)
            outbox.Add(new OutgoingProbe(message with { Kind = ProbeKind.Datagram }, Target.DatagramBytes));
        else
            round.Acked.Add(ProbeKind.Datagram);
        outbox.Add(new OutgoingProbe(message with { Kind = ProbeKind.Control }));
    }

    /// <summary>Records an ack of the current round, or a late ack of the previous fragmentable probe.</summary>
    /// <param name="localPodMtu">
    /// This node's pod MTU in bytes. It counts too, because a datagram can return here after visiting the carrier.
    /// </param>
    public void OnAck(ProbeMessage ack, int localPodMtu, Instant now)
    {
        // Jitter can reorder the probes or their acks, and a round does not wait for this one.
        if (ack.Kind == ProbeKind.Fragmentable && ack.Nonce == endedRoundNonce)
            fragmentableMisses = 0;
        if (round is not { } current || ack.Nonce != current.Nonce)
            return;
        current.Acked.Add(ack.Kind);
        current.ExpectsReply |= ack.HasReply;
        current.PodMtu = Math.Min(ack.PodMtu, localPodMtu);
        if (!current.Acked.Contains(ProbeKind.Control))
            return;

        var loss = FindLoss(current);
        if (loss is null)
            EndRound(now);
        var needsConfirmation = loss is { } observed ? observed.State != Status.State : contradictingRounds > 0;
        NextRound = needsConfirmation && current.EarlyEnd < current.RegularEnd ? current.EarlyEnd : current.RegularEnd;
    }

    private static PathStatus? FindLoss(Round completed)
    {
        if (!completed.Acked.Contains(ProbeKind.Segment))
        {
            return completed.Acked.Contains(ProbeKind.Small)
                ? new PathStatus(PathState.LargePacketsBlocked, completed.Target.SegmentBytes)
                : new PathStatus(PathState.Blocked);
        }

        if (completed.ExpectsReply && !completed.Acked.Contains(ProbeKind.Reply))
            return new PathStatus(PathState.RepliesBlocked);

        return completed.Acked.Contains(ProbeKind.Datagram)
            ? null
            : new PathStatus(PathState.FragmentsBlocked, completed.Target.DatagramBytes);
    }

    private static bool IsLoss(PathState state) => state
        is PathState.Blocked or PathState.LargePacketsBlocked or PathState.FragmentsBlocked or PathState.RepliesBlocked;

    private void EndRound(Instant now)
    {
        if (round is not { } completed)
            return;
        round = null;
        endedRoundNonce = completed.Nonce;
        if (!completed.Acked.Contains(ProbeKind.Control))
        {
            OnSilence(completed.StartedAt, now);
            return;
        }

        silentSince = null;
        var observed = FindLoss(completed) ?? CheckFragmentation(completed);
        // Random loss hits different probes in each round, whereas a faulty path always loses the same ones.
        if (observed.State != lastObservedState)
            contradictingRounds = 0;
        lastObservedState = observed.State;

        var involvesLoss = IsLoss(observed.State) || IsLoss(Status.State);
        if (observed.State != Status.State && involvesLoss && ++contradictingRounds < ConfirmationRounds)
            return;
        Status = observed;
        contradictingRounds = 0;
    }

    /// <summary>Returns the status of a path that delivers packets of all sizes.</summary>
    private PathStatus CheckFragmentation(Round completed)
    {
        fragmentableMisses = completed.Acked.Contains(ProbeKind.Fragmentable)
            ? 0
            : Math.Min(fragmentableMisses + 1, ConfirmationRounds);
        var mtu = Math.Min(completed.PodMtu, completed.Target.DatagramBytes);
        return fragmentableMisses == ConfirmationRounds && mtu < completed.Target.ClientMtu
            ? new PathStatus(PathState.DontFragmentSet, mtu)
            : new PathStatus(PathState.Verified);
    }

    private void OnSilence(Instant roundStart, Instant now)
    {
        if (!Target.HasReadySpeaker)
        {
            silentSince = null;
            return;
        }

        // The first silent round only starts the timer, because one round can be longer than the timeout.
        var timeout = Status.State == PathState.Pending ? InitialSilenceTimeout : SilenceTimeout;
        if (roundStart - silentSince >= timeout && Status.State != PathState.Blocked)
            Status = new PathStatus(PathState.NoResponse);
        silentSince ??= now;
    }

    /// <param name="EarlyEnd">The start of the next round if this round contradicts the path's status.</param>
    /// <param name="RegularEnd">The start of the next round in all other cases.</param>
    private sealed record Round(ProbeTarget Target, long Nonce, Instant StartedAt, Instant EarlyEnd, Instant RegularEnd)
    {
        public HashSet<ProbeKind> Acked { get; } = [];

        public int PodMtu { get; set; }

        public bool ExpectsReply { get; set; }
    }
}
