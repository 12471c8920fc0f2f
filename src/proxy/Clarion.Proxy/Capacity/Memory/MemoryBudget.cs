using System.Globalization;
using Clarion.Hosting.Memory;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Capacity.Memory;

/// <summary>
/// Adds up the memory that traffic occupies, and calls for eviction when it exceeds the limit. It is thread-safe.
/// </summary>
internal sealed class MemoryBudget : IDisposable
{
    /// <summary>An eviction frees the excess and this fraction of the limit, so that evictions are rare.</summary>
    private const int HeadroomDivisor = 16;

    /// <summary>
    /// Socket buffers can fill several times faster than the charges grow. They are therefore also sampled whenever the
    /// charges have grown by this fraction of the limit.
    /// </summary>
    private const int ResampleDivisor = 32;

    /// <summary>
    /// Socket buffers are also sampled after this many new connections, because the charges stay level while new
    /// connections replace evicted ones.
    /// </summary>
    private const int ConnectionsPerSample = 16;

    private static readonly TimeSpan SocketSampleInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The pause after an eviction, in which the closed connections release their memory.</summary>
    private static readonly TimeSpan EvictionPause = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly SemaphoreSlim checkDue = new(0);
    private readonly ManualResetEventSlim stopped = new();
    private readonly Action<long> evict;
    private readonly string? statisticsFile;
    private readonly Thread thread;
    private readonly PerCoreCounter chargedBytes;
    private readonly GarbageLimit garbageLimit;
    private readonly long maxLimit;
    private long trimmedAt;
    private long socketBytes;
    private long reductionBytes;

    /// <summary>The charge above which the thread samples the socket buffers and checks the limit.</summary>
    private long nextCheckBytes;
    private int isSignaled;
    private int acceptedCount;

    /// <param name="limit">The budget, in bytes.</param>
    /// <param name="evict">Closes connections until the open ones are charged at most the given bytes.</param>
    /// <param name="statisticsFile">See <see cref="ProxyLimits.CgroupStatisticsFile"/>.</param>
    public MemoryBudget(long limit, Action<long> evict, string? statisticsFile)
    {
        maxLimit = limit;
        chargedBytes = new PerCoreCounter(limit);
        garbageLimit = new GarbageLimit(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, limit);
        this.evict = evict;
        this.statisticsFile = statisticsFile;
        // Eviction has a dedicated thread, because the traffic that exceeds the budget also saturates the thread pool.
        thread = new Thread(Run) { IsBackground = true, Name = "Memory budget" };
        thread.Start();
    }

    /// <summary>The current budget, in bytes.</summary>
    public long Limit => maxLimit - ReductionBytes;

    /// <summary>The latest value of <see cref="GarbageLimit.BudgetReductionBytes"/>.</summary>
    public long ReductionBytes => Volatile.Read(ref reductionBytes);

    /// <summary>The charged memory and the kernel's socket buffers, in bytes.</summary>
    public long UsedBytes => chargedBytes.Sum + Volatile.Read(ref socketBytes);

    /// <summary>
    /// Whether eviction has fallen behind by an eighth of the limit. The proxy then stops taking on more memory.
    /// </summary>
    public bool IsExhausted => chargedBytes.Estimate + Volatile.Read(ref socketBytes) > Limit + (Limit / 8);

    /// <summary>Waits until <see cref="IsExhausted"/> is false.</summary>
    public async Task WaitForRoomAsync(CancellationToken cancellationToken)
    {
        while (IsExhausted)
            await Task.Delay(PollInterval, RealTime.Clock, cancellationToken);
    }

    /// <summary>Adds bytes, or releases them if the number is negative. It never blocks.</summary>
    public void Charge(long bytes)
    {
        chargedBytes.Add(bytes);
        if (bytes > 0 && chargedBytes.Estimate > Volatile.Read(ref nextCheckBytes))
            RequestCheck();
    }

    /// <summary>Records a new connection, whose socket buffer can already be full. It never blocks.</summary>
    public void OnAccepted()
    {
        if (statisticsFile is not null && Interlocked.Increment(ref acceptedCount) % ConnectionsPerSample == 0)
            RequestCheck();
    }

    public void Dispose()
    {
        if (stopped.IsSet)
            return;
        stopped.Set();
        checkDue.Release();
        thread.Join();
        checkDue.Dispose();
        stopped.Dispose();
    }

    private void RequestCheck()
    {
        if (!stopped.IsSet && Interlocked.Exchange(ref isSignaled, 1) == 0)
            checkDue.Release();
    }

    private void Run()
    {
        while (!stopped.IsSet)
        {
            if (!checkDue.Wait(SocketSampleInterval))
                WaitForFirstCharge();
            SampleAndCollect();
            var usedBytes = UsedBytes;
            if (usedBytes > Limit)
            {
                // Socket buffers are not charged to connections. Assume that they are proportional to the charges.
                var chargedFraction = (double)(usedBytes - socketBytes) / usedBytes;
                evict((long)(chargedFraction * (Limit - (Limit / HeadroomDivisor))));
                stopped.Wait(EvictionPause);
                TrimNativeMemory();
            }

            var nextSampleBytes = chargedBytes.Estimate + (Limit / ResampleDivisor);
            Volatile.Write(ref nextCheckBytes, Math.Min(nextSampleBytes, Limit - socketBytes));
            Volatile.Write(ref isSignaled, 0);
        }
    }

    /// <summary>Returns the memory of ended TLS sessions, because the managed heap cannot reuse it.</summary>
    private void TrimNativeMemory()
    {
        if (RealTime.Clock.GetElapsedTime(trimmedAt) < SocketSampleInterval)
            return;
        _ = SystemCalls.TrimHeap(0);
        trimmedAt = RealTime.Clock.GetTimestamp();
    }

    /// <summary>Sleeps while there is no connection whose socket buffers could grow.</summary>
    private void WaitForFirstCharge()
    {
        if (chargedBytes.Sum != 0)
            return;

        // From now on, every charge signals. The second test sees a charge that came earlier.
        SampleAndCollect();
        Interlocked.Exchange(ref nextCheckBytes, long.MinValue);
        if (chargedBytes.Sum == 0)
            checkDue.Wait();
    }

    /// <summary>Samples the cgroup, and again after a collection if one is due.</summary>
    private void SampleAndCollect()
    {
        while (ReadStatistics() is { } statistics)
        {
            var isDue = garbageLimit.IsCollectionDue(statistics.GetValueOrDefault("anon") - chargedBytes.Sum);
            // Traffic continues until the collection begins, so it must see this sample.
            Volatile.Write(ref socketBytes, statistics.GetValueOrDefault("sock"));
            Volatile.Write(ref reductionBytes, garbageLimit.BudgetReductionBytes);
            if (!isDue)
                return;
            ManagedHeap.Compact();
            _ = SystemCalls.TrimHeap(0);
        }
    }

    private Dictionary<string, long>? ReadStatistics()
    {
        if (!File.Exists(statisticsFile))
            return null;
        try
        {
            return File.ReadLines(statisticsFile).Select(line => line.Split(' '))
                .Where(fields => fields is ["anon" or "sock", _])
                .ToDictionary(fields => fields[0], fields => long.Parse(fields[1], CultureInfo.InvariantCulture));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Clients can use up the file descriptors, and an exception on this thread would end the process.
            return null;
        }
    }
}
