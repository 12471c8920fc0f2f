using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Calls;

/// <summary>
/// Waits until one of several sockets has something to read, or another thread calls <see cref="Signal"/>. One thread
/// owns it and all but <see cref="Signal"/> is that thread's. It never closes a socket; a watched one must stay open
/// until it is no longer watched.
/// </summary>
public sealed unsafe class ReadinessWait : IDisposable
{
    private readonly SafeFileHandle eventFd;
    private PollFd[] files;

    private ReadinessWait(SafeFileHandle eventFd)
    {
        this.eventFd = eventFd;
        files = [ToPollFd(eventFd)];
    }

    public static bool TryOpen(out ReadinessWait? wait, out LinuxFailure failure)
    {
        var eventFd = LibC.EventFd(0, LibC.EFD_NONBLOCK | LibC.EFD_CLOEXEC);
        failure = eventFd.IsInvalid ? new(LinuxOperation.OpenEvent, LibC.LastErrno) : default;
        wait = eventFd.IsInvalid ? null : new(eventFd);
        return !eventFd.IsInvalid;
    }

    /// <summary>Watches these sockets and no others.</summary>
    public void Watch(ReadOnlySpan<KernelSocket> sockets)
    {
        var watched = new PollFd[sockets.Length + 1];
        watched[0] = ToPollFd(eventFd);
        for (var i = 0; i < sockets.Length; i++)
            watched[i + 1] = ToPollFd(sockets[i].Handle);
        files = watched;
    }

    /// <summary>Waits for frames, a <see cref="Signal"/>, or the end of the time. Allocates nothing.</summary>
    /// <param name="timeoutMillis">At most so long; 0 or more.</param>
    public void Wait(int timeoutMillis)
    {
        fixed (PollFd* first = files)
        {
            if (LibC.Poll(first, (nuint)files.Length, timeoutMillis) < 0)
            {
                foreach (ref var file in files.AsSpan())
                    file.Returned = 0;
            }
        }

        if (files[0].Returned == 0)
            return;
        ulong count;
        _ = LibC.Read(eventFd, &count, sizeof(ulong));
    }

    /// <summary>Whether the socket at this position of <see cref="Watch"/> has frames or an error.</summary>
    public bool IsReady(int position) => files[position + 1].Returned != 0;

    /// <summary>Ends the current or the next <see cref="Wait"/>. Any thread may call it.</summary>
    public void Signal()
    {
        ulong one = 1;
        _ = LibC.Write(eventFd, &one, sizeof(ulong));
    }

    public void Dispose() => eventFd.Dispose();

    private static PollFd ToPollFd(SafeFileHandle file) =>
        new() { File = (int)file.DangerousGetHandle(), Events = LibC.POLLIN };
}

/// <summary>struct pollfd.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct PollFd
{
    public int File;
    public short Events;
    public short Returned;
}
