using System.Runtime.InteropServices;

namespace Clarion.Linux.Interop;

/// <summary>The C type <c>struct rlimit</c> (getrlimit(2)).</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct ResourceLimit(nuint Soft, nuint Hard);
