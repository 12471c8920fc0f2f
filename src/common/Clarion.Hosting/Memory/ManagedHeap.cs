namespace Clarion.Hosting.Memory;

/// <summary>Forces garbage collections.</summary>
public static class ManagedHeap
{
    /// <summary>Collects all garbage and returns the free memory to the kernel. This pauses the process.</summary>
    public static void Compact() =>
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
}
