namespace Clarion.Testing.Clocks;

/// <summary>
/// A time provider that advances only when a test calls <see cref="Advance"/>. Timers fire in order on the calling
/// thread.
/// </summary>
public sealed class ManualTime : TimeProvider
{
    private readonly Lock gate = new();
    private readonly List<ManualTimer> timers = [];
    private readonly List<(Func<TimeSpan, bool> Matches, TaskCompletionSource TimerStarted)> waiters = [];
    private long ticks;

    /// <summary>The initial wall clock time.</summary>
    public static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Volatile.Read(ref ticks);

    public override DateTimeOffset GetUtcNow() => Start.AddTicks(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new ManualTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>The real time to wait for the code under test to start an expected timer.</summary>
    private static readonly TimeSpan TimerWaitTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The real time in which the code under test can react to a step of the clock.</summary>
    private static readonly TimeSpan StepPause = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Waits until a timer with a matching due time is pending, which shows that the code under test is sleeping.
    /// </summary>
    public async Task WaitForTimerAsync(Func<TimeSpan, bool> matches, CancellationToken cancellationToken)
    {
        var timerStarted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (gate)
        {
            if (timers.Exists(timer => matches(TimeSpan.FromTicks(timer.DueAt - ticks))))
                return;
            waiters.Add((matches, timerStarted));
        }

        await timerStarted.Task.WaitAsync(TimerWaitTimeout, System, cancellationToken);
    }

    /// <summary>Advances the clock whenever a timer is due within <c>maxDelay</c>, until a task completes.</summary>
    public async Task AdvanceUntilAsync(Task task, TimeSpan maxDelay, CancellationToken cancellationToken)
    {
        while (await Task.WhenAny(task, WaitForTimerAsync(span => span <= maxDelay, cancellationToken)) != task)
            Advance(maxDelay);
        await task;
    }

    /// <summary>
    /// Advances the clock in steps until a task completes, and leaves its result to the caller. On a busy machine the
    /// clock can run far ahead, so no other timeout may change the outcome.
    /// </summary>
    /// <exception cref="TimeoutException">The task did not complete within a minute of real time.</exception>
    public async Task AdvanceInStepsAsync(Task task, TimeSpan step, CancellationToken cancellationToken)
    {
        var start = System.GetTimestamp();
        while (!await CompletesSoonAsync(task, cancellationToken))
        {
            if (System.GetElapsedTime(start) > TimerWaitTimeout)
                throw new TimeoutException($"The task is still running after the clock reached {GetElapsedTime(0)}.");
            Advance(step);
        }
    }

    /// <summary>
    /// Verifies that a task is still running just before a timeout, and then advances the clock until the task
    /// completes. The timeout must have started since the clock last advanced, or start later.
    /// </summary>
    /// <exception cref="InvalidOperationException">The task completed before the timeout.</exception>
    public async Task ExpireAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Advance(timeout - TimeSpan.FromMilliseconds(1));
        if (await CompletesSoonAsync(task, cancellationToken))
            throw new InvalidOperationException($"The task completed before its timeout of {timeout}.", task.Exception);
        await AdvanceInStepsAsync(task, timeout / 10, cancellationToken);
    }

    /// <summary>Advances the clock and fires each timer at its due time.</summary>
    public void Advance(TimeSpan span)
    {
        var end = GetTimestamp() + span.Ticks;
        while (TakeNextDueTimer(end) is { } timer)
            timer.Fire();
        Volatile.Write(ref ticks, end);
    }

    internal void Schedule(ManualTimer timer, TimeSpan dueTime)
    {
        List<TaskCompletionSource> matched = [];
        lock (gate)
        {
            timers.Remove(timer);
            if (dueTime == Timeout.InfiniteTimeSpan)
                return;
            timer.DueAt = ticks + dueTime.Ticks;
            timers.Add(timer);
            foreach (var waiter in waiters.Where(waiter => waiter.Matches(dueTime)).ToList())
            {
                waiters.Remove(waiter);
                matched.Add(waiter.TimerStarted);
            }
        }

        foreach (var timerStarted in matched)
            timerStarted.SetResult();
    }

    private static async Task<bool> CompletesSoonAsync(Task task, CancellationToken cancellationToken)
    {
        await Task.WhenAny(task, Task.Delay(StepPause, System, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }

    private ManualTimer? TakeNextDueTimer(long end)
    {
        lock (gate)
        {
            var next = timers.Where(timer => timer.DueAt <= end).MinBy(timer => timer.DueAt);
            if (next is null)
                return null;
            Volatile.Write(ref ticks, Math.Max(ticks, next.DueAt));
            timers.Remove(next);
            return next;
        }
    }
}
