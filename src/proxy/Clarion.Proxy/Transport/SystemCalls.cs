using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Proxy.Transport;

/// <summary>Declares the C library functions that the proxy calls.</summary>
/// <remarks>
/// Every file is passed as a <see cref="SafeHandle"/>, so no call can reach a closed or reused file descriptor. Every
/// length must be that of the span before it.
/// </remarks>
internal static partial class SystemCalls
{
    public const int EAGAIN = 11;
    public const int EINPROGRESS = 115;
    public const int F_SETPIPE_SZ = 1031;
    public const int MSG_PEEK = 0x2;
    public const int MSG_DONTWAIT = 0x40;
    public const int MSG_NOSIGNAL = 0x4000;
    public const int MSG_MORE = 0x8000;
    public const int SHUT_WR = 1;
    public const int SPLICE_F_NONBLOCK = 2;

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    public static partial SafeFileHandle CreateEpoll(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    public static partial int ControlEpoll(SafeHandle epoll, int operation, SafeHandle file, ReadOnlySpan<byte> entry);

    [LibraryImport("libc", EntryPoint = "epoll_wait")]
    public static partial int WaitForEpoll(SafeHandle epoll, Span<byte> entries, int maxCount, int timeoutMillis);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    public static partial SafeFileHandle CreateEventFd(uint initialValue, int flags);

    [LibraryImport("libc", EntryPoint = "eventfd_write")]
    public static partial int IncrementEventFd(SafeHandle eventFd, ulong amount);

    [LibraryImport("libc", EntryPoint = "connect", SetLastError = true)]
    public static partial int Connect(SafeHandle socket, ReadOnlySpan<byte> address, int length);

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    public static partial nint Receive(SafeHandle socket, Span<byte> buffer, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "recvfrom", SetLastError = true)]
    public static partial nint ReceiveFrom(
        SafeHandle socket, Span<byte> buffer, nint length, int flags, Span<byte> address, ref int addressLength);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    public static partial nint Send(SafeHandle socket, ReadOnlySpan<byte> data, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "splice", SetLastError = true)]
    public static partial nint Splice(
        SafeHandle source, nint sourceOffset, SafeHandle destination, nint destinationOffset, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    public static partial int ControlFile(SafeHandle file, int command, int argument);

    [LibraryImport("libc", EntryPoint = "shutdown")]
    public static partial int Shutdown(SafeHandle socket, int direction);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    public static partial int TrimHeap(nuint padding);
}
