namespace Clarion.Membership;

/// <summary>
/// Decides when to probe the default gateway. When all peers fall silent, their failure looks the same as a failure of
/// this node's link, and a reply from the gateway distinguishes the two cases.
/// </summary>
/// <remarks>
/// Probes are ARP requests or Neighbor Solicitations, and switches with ARP inspection commonly disable a port above
/// 15 ARP packets per second. No probe is sent while a peer responds.
/// </remarks>
internal sealed class GatewayProbeSchedule(MembershipTiming timing)
{
    /// <summary>The number of probes that are sent in quick succession if the gateway does not reply.</summary>
    public const int MaxAttempts = 3;

    private const int MaxProbesPerWindow = 4;
    private const int RoundsPerAttempt = 2;

    /// <summary>Slightly more than a second, so that jitter cannot move another probe into the same second.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(1_050);

    /// <summary>The interval between probes while no decision is pending.</summary>
    private static readonly TimeSpan SteadyInterval = TimeSpan.FromMilliseconds(500);

    private readonly Queue<Instant> probesInWindow = new(MaxProbesPerWindow);
    private Instant nextSteadyProbeAt;
    private long silentRounds;
    private long lastProbeRound;
    private long unansweredProbes;
    private bool hasReplied;

    /// <summary>Whether the gateway has replied since the peers fell silent, and missed at most one probe.</summary>
    public bool IsReachable => hasReplied && unansweredProbes <= 1;

    public void OnReply()
    {
        hasReplied = true;
        unansweredProbes = 0;
    }

    /// <summary>Ends the probing because a peer has responded.</summary>
    public void Reset()
    {
        silentRounds = 0;
        lastProbeRound = 0;
        unansweredProbes = 0;
        hasReplied = false;
    }

    /// <summary>Records a round in which no peer responded.</summary>
    /// <returns>True if the caller must send a probe.</returns>
    public bool OnSilentRound(Instant now)
    {
        silentRounds++;
        while (probesInWindow.TryPeek(out var sentAt) && now - sentAt >= Window)
            probesInWindow.Dequeue();

        var isDecisionPending = silentRounds < timing.MaxMissedProbes || unansweredProbes is > 0 and < MaxAttempts;
        var isAttemptDue = isDecisionPending && silentRounds - lastProbeRound >= RoundsPerAttempt;
        if (probesInWindow.Count == MaxProbesPerWindow || (!isAttemptDue && now < nextSteadyProbeAt))
            return false;

        probesInWindow.Enqueue(now);
        nextSteadyProbeAt = now + SteadyInterval;
        lastProbeRound = silentRounds;
        unansweredProbes++;
        return true;
    }
}
