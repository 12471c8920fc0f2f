using System.Net.Sockets;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;

namespace Clarion.Linux.Streams;

/// <summary>Passes open sockets to another process over a Unix stream socket (<c>SCM_RIGHTS</c>).</summary>
public static unsafe class DescriptorPassing
{
    /// <summary>The number of descriptors that one message can carry (<c>SCM_MAX_FD</c>).</summary>
    public const int MaxDescriptors = 253;

    // <linux/socket.h>
    private const int SCM_RIGHTS = 1;
    private const int MSG_NOSIGNAL = 0x4000;
    private const int MSG_CMSG_CLOEXEC = 0x40000000;
    private const int ControlHeaderLength = 16;

    /// <summary>Sends one byte with the descriptors, without blocking. The handles stay open in this process.</summary>
    /// <param name="handles">1 to <see cref="MaxDescriptors"/> handles, which no other thread may close.</param>
    /// <exception cref="IOException">The kernel did not accept the message.</exception>
    public static void Send(Socket channel, IReadOnlyList<SafeHandle> handles)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(handles.Count, MaxDescriptors);
        var rights = new RightsMessage
        {
            Length = (nuint)(ControlHeaderLength + (handles.Count * sizeof(int))),
            Level = LibC.SOL_SOCKET,
            Type = SCM_RIGHTS,
        };
        for (var i = 0; i < handles.Count; i++)
            rights.Descriptors[i] = (int)handles[i].DangerousGetHandle();
        byte payload = 0;
        var vector = new IoVector { Base = &payload, Length = 1 };
        var header = new NativeMessage
        {
            Vectors = &vector,
            VectorCount = 1,
            Control = &rights,
            ControlLength = rights.Length,
        };
        if (LibC.SendMsg(channel.SafeHandle, &header, LibC.MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
            throw new IOException($"cannot pass sockets: {LibC.LastErrno}");
    }

    /// <summary>
    /// Receives the message of <see cref="Send"/>, without blocking. The caller must dispose the handles. The result is
    /// empty at the end of the stream, and incomplete if a security module or the open file limit withholds a socket.
    /// </summary>
    /// <exception cref="IOException">The channel has no data, or has failed.</exception>
    public static List<SafeSocketHandle> Receive(Socket channel)
    {
        RightsMessage rights = default;
        byte payload;
        var vector = new IoVector { Base = &payload, Length = 1 };
        var header = new NativeMessage
        {
            Vectors = &vector,
            VectorCount = 1,
            Control = &rights,
            ControlLength = ControlHeaderLength + (MaxDescriptors * sizeof(int)),
        };
        if (LibC.RecvMsg(channel.SafeHandle, &header, LibC.MSG_DONTWAIT | MSG_CMSG_CLOEXEC) < 0)
            throw new IOException($"cannot receive sockets: {LibC.LastErrno}");

        List<SafeSocketHandle> handles = [];
        if (rights is not { Level: LibC.SOL_SOCKET, Type: SCM_RIGHTS })
            return handles;
        var count = ((int)rights.Length - ControlHeaderLength) / sizeof(int);
        for (var i = 0; i < count; i++)
            handles.Add(new SafeSocketHandle(rights.Descriptors[i], ownsHandle: true));
        return handles;
    }

    /// <summary>The native <c>struct iovec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct IoVector
    {
        public void* Base;
        public nuint Length;
    }

    /// <summary>The native <c>struct msghdr</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct NativeMessage
    {
        public void* Name;
        public uint NameLength;
        public IoVector* Vectors;
        public nuint VectorCount;
        public RightsMessage* Control;
        public nuint ControlLength;
        public int Flags;
    }

    /// <summary>The native <c>struct cmsghdr</c>, followed by its data.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct RightsMessage
    {
        public nuint Length;
        public int Level;
        public int Type;
        public fixed int Descriptors[MaxDescriptors];
    }
}
