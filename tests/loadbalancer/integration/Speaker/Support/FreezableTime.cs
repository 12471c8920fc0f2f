namespace Clarion.Tests.Integration.Speaker.Support;

/// <summary>
/// A system clock with timers that a test can disable. Tests use it to prove that the code does not wait for a timer.
/// </summary>
internal sealed class FreezableTime : TimeProvider
{
    private volatile bool isFrozen;

    /// <summary>Prevents all current and future timers from firing.</summary>
    public void Freeze() => isFrozen = true;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        return base.CreateTimer(FireUnlessFrozen, state, dueTime, period);

        void FireUnlessFrozen(object? argument)
        {
            if (!isFrozen)
                callback(argument);
        }
    }
}
