namespace Clarion.Proxy.Capacity.Cpu;

/// <summary>
/// Determines whether the proxy has spare CPU time, from how long new input waits for a thread (event loop lag). Its
/// callers start the probes, so it costs nothing while no client is busy. It is thread-safe.
/// </summary>
/// <param name="startProbe">See <see cref="ThreadProbe.RunAsync"/>.</param>
internal sealed class LagMonitor(Func<Task> startProbe)
{
    /// <summary>The shortest time between two probes: 10 ms.</summary>
    private static readonly long IntervalTicks = RealTime.Clock.TimestampFrequency / 100;

    /// <summary>The time after which a probe is late: 20 ms.</summary>
    private static readonly long MaxLagTicks = RealTime.Clock.TimestampFrequency / 50;

    /// <summary>How long a late probe counts: 250 ms. Probes are on time again as soon as a flood is queued.</summary>
    private static readonly long HoldTicks = RealTime.Clock.TimestampFrequency / 4;

    private readonly Lock gate = new();
    private Task probe = startProbe();
    private long probeStartedAt = RealTime.Clock.GetTimestamp();
    private long laggingUntil;

    /// <summary>Returns whether more work on the current thread would leave the other clients unaffected.</summary>
    /// <param name="now">The current time, in <see cref="RealTime.Clock"/> timestamp ticks.</param>
    public bool HasSpareCapacity(long now)
    {
        if (now - Volatile.Read(ref probeStartedAt) > IntervalTicks && gate.TryEnter())
        {
            try
            {
                Update(now);
            }
            finally
            {
                gate.Exit();
            }
        }

        return now >= Volatile.Read(ref laggingUntil) && ThreadProbe.CoversCurrentThread;
    }

    private void Update(long now)
    {
        if (probe.IsCompletedSuccessfully)
        {
            Volatile.Write(ref probeStartedAt, now);
            probe = startProbe();
        }
        else if (now - probeStartedAt > MaxLagTicks)
        {
            Volatile.Write(ref laggingUntil, now + HoldTicks);
        }
    }
}
