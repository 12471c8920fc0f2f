namespace Clarion.Placement.Layer2;

/// <summary>
/// Schedules rebalancing. It starts after a quiet period in which no node joins or leaves, and then makes one move per
/// second until no move is left. Every speaker computes the same next move, and the destination node carries it out.
/// </summary>
internal sealed class RebalancingTimer
{
    /// <summary>
    /// How long no node may join or leave before rebalancing starts. This prevents a flapping node from attracting
    /// groups each time it returns.
    /// </summary>
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(30);

    /// <summary>The time between moves. A move breaks the group's connections, so moves are spread out.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private IpAddress? lastMoveAddress;

    /// <summary>When to check for the next move, or null if no check is scheduled.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <summary>Restarts the quiet period after a node joined or left.</summary>
    public void Restart(Instant now) => NextDeadline = now + QuietPeriod;

    /// <summary>
    /// Starts the quiet period after another change that affects loads, unless a check is already scheduled.
    /// </summary>
    public void Start(Instant now) => NextDeadline ??= now + QuietPeriod;

    /// <summary>
    /// Schedules the next check. If the same move comes up again, the destination node did not carry it out and must
    /// have a different view of the cluster. The timer then waits for a full quiet period.
    /// </summary>
    public void ScheduleNext(GroupMove? next, Instant now)
    {
        var address = next?.Group.Addresses[0];
        if (address is null)
            NextDeadline = null;
        else
            NextDeadline = now + (address == lastMoveAddress ? QuietPeriod : Interval);
        lastMoveAddress = address;
    }
}
