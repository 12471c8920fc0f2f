namespace Clarion.Tests;

/// <summary>Measures the memory that repeatable work allocates on the current thread.</summary>
internal static class Allocations
{
    private const int Runs = 5;

    /// <summary>
    /// Returns the fewest bytes that one of five runs allocates. The first run fills the pools, and the runtime can
    /// allocate during any run, for example when a lock is first contended.
    /// </summary>
    public static long Measure(Action work) => Enumerable.Range(0, Runs).Min(_ =>
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    });

    /// <summary>Runs the work five times, and fails if every run allocates.</summary>
    public static void AssertNone(Action work) => Assert.Equal(0, Measure(work));
}
