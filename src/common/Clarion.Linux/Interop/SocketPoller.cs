using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Interop;

/// <summary>
/// Waits with poll(2) until one of several sockets is readable or another thread calls <see cref="Signal"/>.
/// </summary>
/// <remarks>
/// Only the owning thread may call members other than <see cref="Signal"/>. This class never closes the sockets, and a
/// socket must stay open while it is watched.
/// </remarks>
public sealed unsafe class SocketPoller : IDisposable
{
    private readonly SafeFileHandle eventFd;
    private PollFd[] pollFds;

    private SocketPoller(SafeFileHandle eventFd)
    {
        this.eventFd = eventFd;
        pollFds = [ToPollFd(eventFd)];
    }

    public static bool TryOpen(out SocketPoller? poller, out LinuxFailure failure)
    {
        var eventFd = LibC.EventFd(0, LibC.EFD_NONBLOCK | LibC.EFD_CLOEXEC);
        failure = eventFd.IsInvalid ? new LinuxFailure(LinuxOperation.OpenEvent, LibC.LastErrno) : default;
        poller = eventFd.IsInvalid ? null : new SocketPoller(eventFd);
        return !eventFd.IsInvalid;
    }

    /// <summary>Replaces the set of watched sockets.</summary>
    public void Watch(ReadOnlySpan<KernelSocket> sockets)
    {
        var newPollFds = new PollFd[sockets.Length + 1];
        newPollFds[0] = ToPollFd(eventFd);
        for (var i = 0; i < sockets.Length; i++)
            newPollFds[i + 1] = ToPollFd(sockets[i].Handle);
        pollFds = newPollFds;
    }

    /// <summary>
    /// Blocks until a socket is readable, <see cref="Signal"/> is called or the timeout expires. Does not allocate.
    /// </summary>
    /// <param name="timeoutMillis">The timeout in milliseconds. Must not be negative.</param>
    public void Wait(int timeoutMillis)
    {
        fixed (PollFd* pointer = pollFds)
        {
            if (LibC.Poll(pointer, (nuint)pollFds.Length, timeoutMillis) < 0)
            {
                foreach (ref var pollFd in pollFds.AsSpan())
                    pollFd.ReturnedEvents = 0;
            }
        }

        if (pollFds[0].ReturnedEvents == 0)
            return;
        // Reading the eventfd resets it.
        ulong count;
        _ = LibC.Read(eventFd, &count, sizeof(ulong));
    }

    /// <summary>
    /// Returns whether the socket at this index in the list passed to <see cref="Watch"/> has data or an error.
    /// </summary>
    public bool IsReady(int index) => pollFds[index + 1].ReturnedEvents != 0;

    /// <summary>Wakes up the current or the next <see cref="Wait"/> call. This method is thread-safe.</summary>
    public void Signal()
    {
        ulong increment = 1;
        _ = LibC.Write(eventFd, &increment, sizeof(ulong));
    }

    public void Dispose() => eventFd.Dispose();

    private static PollFd ToPollFd(SafeFileHandle pollFd) =>
        new PollFd() { Descriptor = (int)pollFd.DangerousGetHandle(), Events = LibC.POLLIN };
}

/// <summary>The native <c>struct pollfd</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct PollFd
{
    public int Descriptor;
    public short Events;
    public short ReturnedEvents;
}
