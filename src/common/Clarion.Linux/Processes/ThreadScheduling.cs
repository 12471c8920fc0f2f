using System.Runtime.InteropServices;
using Clarion.Linux.Interop;

namespace Clarion.Linux.Processes;

/// <summary>Adjusts thread scheduling in ways that do not require any capability (sched_setattr(2)).</summary>
public static unsafe class ThreadScheduling
{
    private const uint SCHED_OTHER = 0;

    /// <summary>The shortest time slice that the kernel allows.</summary>
    private const ulong SliceNanoseconds = 100_000;

    /// <summary>
    /// The number of the sched_setattr system call. It is called directly because glibc has a wrapper only since
    /// version 2.41.
    /// </summary>
    private static readonly nint SYS_sched_setattr =
        RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 314 : 274;

    private static readonly nint SYS_sched_getattr = SYS_sched_setattr + 1;

    /// <summary>
    /// Requests a short time slice for the calling thread, which lowers its wake-up latency without giving it more CPU
    /// time. Kernels before 6.12 ignore the request.
    /// </summary>
    public static void RequestShortSlice()
    {
        SchedAttr attributes = default;
        if (LibC.SysCall(SYS_sched_getattr, 0, &attributes, sizeof(SchedAttr), 0) != 0
            || attributes.Policy != SCHED_OTHER)
            return;
        attributes.Runtime = SliceNanoseconds;
        _ = LibC.SysCall(SYS_sched_setattr, 0, &attributes, 0, 0);
    }

    /// <summary>The fields of the native <c>struct sched_attr</c> that this class uses.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 48)]
    private struct SchedAttr
    {
        [FieldOffset(4)]
        public uint Policy;

        [FieldOffset(24)]
        public ulong Runtime;
    }
}
