namespace Clarion.Membership;

/// <summary>
/// Tracks the longest duration recorded in the last one to two minutes. One thread adds values, and any thread may
/// read.
/// </summary>
public sealed class RecentPeak
{
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private TimeSpan previousPeak;
    private TimeSpan currentPeak;
    private Instant windowStart = new(long.MinValue / 2);

    /// <summary>The maximum of the current and the previous window. Only <see cref="Add"/> moves the window.</summary>
    public TimeSpan Value => previousPeak > currentPeak ? previousPeak : currentPeak;

    public void Add(TimeSpan value, Instant now)
    {
        var elapsed = now - windowStart;
        if (elapsed >= Window)
        {
            previousPeak = elapsed < Window * 2 ? currentPeak : TimeSpan.Zero;
            currentPeak = TimeSpan.Zero;
            windowStart = now;
        }

        if (value > currentPeak)
            currentPeak = value;
    }
}
