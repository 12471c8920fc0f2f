using System.Runtime.InteropServices;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>The resources that one thread has used. Time that the thread waits for a CPU does not count.</summary>
internal readonly partial record struct Cost(double CpuSeconds, double AllocatedBytes)
{
    /// <summary><c>CLOCK_THREAD_CPUTIME_ID</c> in clock_gettime(2).</summary>
    private const int ThreadCpuClock = 3;

    /// <summary>Runs an action on the current thread and returns its cost.</summary>
    public static Cost Measure(Action action)
    {
        var seconds = ReadCpuSeconds();
        var bytes = GC.GetAllocatedBytesForCurrentThread();
        action();
        return new Cost(ReadCpuSeconds() - seconds, GC.GetAllocatedBytesForCurrentThread() - bytes);
    }

    /// <summary>Returns the CPU time of the current thread.</summary>
    public static double ReadCpuSeconds()
    {
        Span<long> time = stackalloc long[2];
        Assert.Equal(0, GetClockTime(ThreadCpuClock, time));
        return time[0] + (time[1] / 1e9);
    }

    /// <summary>Returns the greater of the ratios of CPU time and of allocated bytes.</summary>
    public double DivideBy(Cost other) =>
        Math.Max(CpuSeconds / other.CpuSeconds, AllocatedBytes / other.AllocatedBytes);

    public override string ToString() => $"{CpuSeconds * 1e3:F0} ms and {AllocatedBytes / 1e6:F0} MB";

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetClockTime(int clock, Span<long> time);
}
