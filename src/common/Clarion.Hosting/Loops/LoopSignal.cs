using System.Threading.Channels;

namespace Clarion.Hosting.Loops;

/// <summary>
/// Suspends a loop until it is signaled, its deadline arrives or the next tick occurs. Each wake-up updates the
/// heartbeat that liveness checks use. One loop owns the instance, and any thread may signal it.
/// </summary>
public sealed class LoopSignal : IDisposable
{
    public static readonly TimeSpan IterationInterval = TimeSpan.FromSeconds(1);

    /// <summary>Timers follow a coarse clock, so they can fire this much too early.</summary>
    private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(10);

    private readonly TimeProvider time;
    private readonly ITimer timer;
    private long lastIteration;

    /// <summary>A capacity of one coalesces multiple signals into a single wake-up.</summary>
    private readonly Channel<bool> signals = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    public LoopSignal(TimeProvider time)
    {
        this.time = time;
        lastIteration = Instant.Now(time).Nanoseconds;
        timer = time.CreateTimer(
            static self => ((LoopSignal)self!).Set(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public Instant LastIteration => new(Volatile.Read(ref lastIteration));

    /// <summary>
    /// Returns the time until the clock's next multiple of <see cref="IterationInterval"/>. Waking the thread pool
    /// costs more than an idle iteration, so all periodic loops share these ticks.
    /// </summary>
    public static TimeSpan GetTimeUntilTick(TimeProvider time)
    {
        var sinceTick = new TimeSpan((Instant.Now(time) - Instant.Zero).Ticks % IterationInterval.Ticks);
        var remaining = IterationInterval - sinceTick;
        return remaining > TimerResolution ? remaining : IterationInterval;
    }

    public void Set() => signals.Writer.TryWrite(true);

    /// <summary>Waits for a signal, the deadline or the next tick, whichever comes first.</summary>
    public async Task WaitAsync(Instant? deadline, CancellationToken cancellationToken)
    {
        var now = Instant.Now(time);
        var delay = Instant.Earliest(deadline, now + GetTimeUntilTick(time))!.Value - now;
        // Timers have millisecond resolution. Rounding down would fire early and make the loop spin.
        timer.Change(
            delay <= TimeSpan.Zero ? TimeSpan.Zero : TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds)),
            Timeout.InfiniteTimeSpan);
        await signals.Reader.ReadAsync(cancellationToken);
        RecordHeartbeat();
    }

    /// <summary>Waits for a slow task, such as an API request, and keeps updating the heartbeat.</summary>
    public async Task<T> WaitWithHeartbeatAsync<T>(Task<T> task, CancellationToken cancellationToken)
    {
        while (!task.IsCompleted && !cancellationToken.IsCancellationRequested)
        {
            await Task.WhenAny(task, Task.Delay(IterationInterval, time, cancellationToken));
            RecordHeartbeat();
        }

        return await task;
    }

    public void Dispose() => timer.Dispose();

    /// <summary>Updates the heartbeat. A long iteration calls this method to show that it makes progress.</summary>
    public void RecordHeartbeat() => Volatile.Write(ref lastIteration, Instant.Now(time).Nanoseconds);
}
