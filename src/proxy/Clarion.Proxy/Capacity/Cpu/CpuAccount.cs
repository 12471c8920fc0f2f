using System.Net;

namespace Clarion.Proxy.Capacity.Cpu;

/// <summary>
/// Tracks the CPU time that one client uses on one Gateway, across its connections. It is a leaky bucket that drains at
/// a quarter of a core. Concurrent updates can be lost, which only delays the detection of a busy client.
/// </summary>
/// <param name="gateway">The NAMESPACE/NAME of the Gateway.</param>
/// <param name="client">The client's key. See <see cref="ClientAddress.Key"/>.</param>
internal readonly struct CpuAccount(string gateway, IPAddress client, LagMonitor lag)
{
    /// <summary>The number of buckets. Accounts are hashed into them, so that the table cannot grow.</summary>
    private const int BucketCount = 1 << 14;

    /// <summary>The time that the bucket needs to drain one unit of CPU time.</summary>
    private const int DrainFactor = 4;

    /// <summary>A client is busy while its bucket needs more than 40 ms to drain, which is 10 ms of CPU time.</summary>
    private static readonly long BurstTicks = RealTime.Clock.TimestampFrequency / 25;

    /// <summary>The size of the bucket. A client stops being busy at most one second after it slows down.</summary>
    private static readonly long MaxTicks = RealTime.Clock.TimestampFrequency;

    /// <summary>The timestamp at which each bucket is empty.</summary>
    private static readonly long[] EmptyAt = new long[BucketCount];

    private readonly int index = HashCode.Combine(gateway, client) & (BucketCount - 1);

    /// <summary>Returns whether the client's work must wait for the <see cref="FairScheduler"/>.</summary>
    /// <param name="now">The current time, in <see cref="RealTime.Clock"/> timestamp ticks.</param>
    public bool MustTakeTurns(long now) => IsBusy(now) && !lag.HasSpareCapacity(now);

    /// <param name="now">The current time, in <see cref="RealTime.Clock"/> timestamp ticks.</param>
    public bool IsBusy(long now) => Volatile.Read(ref EmptyAt[index]) - now > BurstTicks;

    /// <param name="ticks">The CPU time, in <see cref="RealTime.Clock"/> timestamp ticks.</param>
    /// <param name="now">The current time, in the same unit.</param>
    public void Add(long ticks, long now)
    {
        var emptyAt = Math.Max(Volatile.Read(ref EmptyAt[index]), now) + (ticks * DrainFactor);
        Volatile.Write(ref EmptyAt[index], Math.Min(emptyAt, now + MaxTicks));
    }
}
