namespace Clarion.Membership;

/// <summary>
/// Measures whether this speaker is too slow to judge its peers, like the local health multiplier of Lifeguard (Dadgar
/// et al., 2018). An overload often affects many nodes, and each false failover would add to it.
/// </summary>
/// <remarks>
/// The time by which probe rounds are late fills a leaky bucket. A single stall cannot exceed the tolerance, so only a
/// node that keeps losing more than a third of its time delays a failover.
/// </remarks>
internal sealed class LocalHealth
{
    /// <summary>The factor by which a speaker's timeout is extended if it or its watcher lacks CPU time.</summary>
    public const int TimeoutMultiplier = 8;

    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StarvationThreshold = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxLostTime = TimeSpan.FromSeconds(9);

    /// <summary>How long the speaker counts as overloaded after one of its other loops has stalled.</summary>
    private static readonly TimeSpan LoopRecoveryTime = TimeSpan.FromSeconds(5);

    private TimeSpan lostTime;
    private Instant? loopStalledAt;

    /// <summary>See <see cref="MembershipInput.LoopStallChanged"/>.</summary>
    public bool IsLoopStalled { get; set; }

    /// <summary>Whether recent probe rounds were late, which shows that the whole process waits for CPU time.</summary>
    public bool IsStarved => lostTime > StarvationThreshold;

    /// <summary>Whether another loop has stalled although the process gets CPU time.</summary>
    public bool IsLoopHung => IsLoopStalled && !IsStarved;

    /// <inheritdoc cref="MembershipState.IsOverloaded"/>
    public bool IsOverloaded { get; private set; }

    /// <summary>The additional time that peers get to respond, from zero to 8s.</summary>
    public TimeSpan GracePeriod => lostTime > Tolerance ? lostTime - Tolerance : TimeSpan.Zero;

    /// <summary>Records the end of a probe round.</summary>
    /// <param name="interval">The planned length of the round.</param>
    /// <param name="delay">The time by which the round exceeded that length.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The time that the round adds to the silence of another speaker.</returns>
    public TimeSpan OnRoundEnded(TimeSpan interval, TimeSpan delay, Instant now)
    {
        // The next round makes up for a delay of less than one interval.
        var lostTicks = delay < interval ? 0 : Math.Min(delay.Ticks, Tolerance.Ticks);
        var totalTicks = lostTime.Ticks + lostTicks - (interval.Ticks / 2);
        lostTime = TimeSpan.FromTicks(Math.Clamp(totalTicks, 0, MaxLostTime.Ticks));

        if (IsLoopStalled)
            loopStalledAt = now;
        IsOverloaded = lostTime > Tolerance || now - loopStalledAt < LoopRecoveryTime;
        return IsOverloaded ? interval / TimeoutMultiplier : interval;
    }
}
