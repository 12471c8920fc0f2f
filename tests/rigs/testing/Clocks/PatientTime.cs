namespace Clarion.Testing.Clocks;

/// <summary>
/// The system clock, except that long timeouts last at least two minutes. It suits tests that need real time and are
/// not about those timeouts, which a busy machine could otherwise exceed.
/// </summary>
/// <param name="shortestExtended">The shortest timeout that is extended. Periodic timers stay as they are.</param>
public sealed class PatientTime(TimeSpan shortestExtended) : TimeProvider
{
    private static readonly TimeSpan ExtendedTimeout = TimeSpan.FromMinutes(2);

    /// <summary>A clock that extends the proxy's timeouts for a client's first bytes and its TLS handshake.</summary>
    public static PatientTime ForProxy { get; } = new(TimeSpan.FromSeconds(10));

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var isExtended = period == Timeout.InfiniteTimeSpan && dueTime >= shortestExtended && dueTime < ExtendedTimeout;
        return base.CreateTimer(callback, state, isExtended ? ExtendedTimeout : dueTime, period);
    }
}
