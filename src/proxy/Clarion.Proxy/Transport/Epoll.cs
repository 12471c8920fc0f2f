using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Proxy.Transport;

/// <summary>An edge-triggered epoll(7) instance with an eventfd that ends its wait.</summary>
/// <remarks>One thread waits and reads the events. Any thread can add a socket or interrupt the wait.</remarks>
internal sealed class Epoll
{
    private const int MaxEvents = 256;
    private const int CloseOnExec = 0x80000;
    private const int AddOperation = 1;
    private const uint EdgeTriggered = 1u << 31;

    /// <summary>
    /// The size of <c>struct epoll_event</c>: 4 bytes of flags and 8 bytes of data. Only x86-64 has no padding between.
    /// </summary>
    private static readonly int EventSize = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : 16;

    private readonly SafeFileHandle epoll = SystemCalls.CreateEpoll(CloseOnExec);
    private readonly SafeFileHandle eventFd = SystemCalls.CreateEventFd(0, CloseOnExec);
    private readonly byte[] events = new byte[MaxEvents * EventSize];

    /// <exception cref="Win32Exception">The process has no file descriptors left.</exception>
    public Epoll()
    {
        // Each write to the eventfd is an edge, so it never has to be read. Its events have the ID 0.
        if (epoll.IsInvalid || eventFd.IsInvalid || !TryAdd(eventFd, 0, SocketEvents.Readable))
            throw new Win32Exception();
    }

    /// <summary>Reports the events of a socket until it is closed.</summary>
    /// <param name="id">A positive number that no other socket has ever had. A file descriptor would be reused.</param>
    /// <exception cref="SocketException">The kernel has no memory for the registration.</exception>
    public void Add(Socket socket, long id)
    {
        if (!TryAdd(socket.SafeHandle, id, SocketEvents.All))
            throw new SocketException();
    }

    /// <summary>Fetches events for <see cref="GetEvent"/>, and returns their number.</summary>
    /// <param name="canBlock">Whether to wait for the first event.</param>
    public int Wait(bool canBlock) =>
        Math.Max(0, SystemCalls.WaitForEpoll(epoll, events, MaxEvents, canBlock ? -1 : 0));

    public (long Id, SocketEvents Events) GetEvent(int index)
    {
        var entry = events.AsSpan(index * EventSize, EventSize);
        return (BitConverter.ToInt64(entry[^sizeof(long)..]), (SocketEvents)BitConverter.ToUInt32(entry));
    }

    /// <summary>Ends the current or the next <see cref="Wait"/>.</summary>
    public void Interrupt() => _ = SystemCalls.IncrementEventFd(eventFd, 1);

    private bool TryAdd(SafeHandle file, long id, SocketEvents interest)
    {
        Span<byte> entry = stackalloc byte[EventSize];
        BitConverter.TryWriteBytes(entry, (uint)interest | EdgeTriggered);
        BitConverter.TryWriteBytes(entry[^sizeof(long)..], id);
        return SystemCalls.ControlEpoll(epoll, AddOperation, file, entry) == 0;
    }
}

/// <summary>The flags of an epoll event.</summary>
[Flags]
internal enum SocketEvents
{
    None = 0,

    /// <summary><c>EPOLLIN</c></summary>
    Readable = 0x1,

    /// <summary><c>EPOLLPRI</c>: TCP urgent data has arrived.</summary>
    Urgent = 0x2,

    /// <summary><c>EPOLLOUT</c></summary>
    Writable = 0x4,

    /// <summary><c>EPOLLERR</c>: the connection was reset or has timed out.</summary>
    Failed = 0x8,

    /// <summary><c>EPOLLRDHUP</c>: no more data will arrive. The kernel can still hold unread data.</summary>
    HungUp = 0x2000,

    All = Readable | Urgent | Writable | Failed | HungUp,
}
