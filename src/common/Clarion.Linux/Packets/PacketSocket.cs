using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Packets;

/// <summary>
/// Sends and receives Ethernet frames of one protocol on one interface (packet(7)). Requires CAP_NET_RAW.
/// </summary>
/// <remarks>
/// The socket stays bound while the interface is down and works again when it comes up, but it is unusable once the
/// interface is removed. Sending and receiving may happen on different threads and never block or allocate.
/// </remarks>
public sealed unsafe class PacketSocket : KernelSocket
{
    /// <summary>
    /// The receive buffer size. 1 MiB holds more than a thousand small frames, about one second of broadcasts on a busy
    /// LAN. Without CAP_NET_ADMIN, the kernel limits the size to <c>net.core.rmem_max</c>.
    /// </summary>
    public const int ReceiveBufferBytes = 1 << 20;

    /// <summary>The maximum length of a received frame in bytes. The filters truncate longer frames.</summary>
    public const int MaxFrameLength = 1_514;

    private readonly InterfaceIndex index;

    private PacketSocket(SafeFileHandle handle, InterfaceIndex index)
        : base(handle)
    {
        this.index = index;
    }

    /// <summary>Opens a socket. The filter is attached before the socket receives any frame.</summary>
    public static bool TryOpen(
        InterfaceIndex index, PacketFilter filter, out PacketSocket? socket, out LinuxFailure failure) =>
        TryOpen(LibC.SOCK_RAW, index, filter, out socket, out failure);

    /// <summary>
    /// Opens a socket that only receives, on all interfaces. The kernel removes the link-layer header, so the filter
    /// and the received packets start at the network header, whatever the type of the interface.
    /// </summary>
    public static bool TryOpenOnAllInterfaces(PacketFilter filter, out PacketSocket? socket, out LinuxFailure failure)
        => TryOpen(LibC.SOCK_DGRAM, new InterfaceIndex(0), filter, out socket, out failure);

    private static bool TryOpen(
        int type, InterfaceIndex index, PacketFilter filter, out PacketSocket? socket, out LinuxFailure failure)
    {
        // With protocol 0, the socket receives nothing until bind sets the protocol, so no frame arrives before the
        // filter is attached.
        var handle = LibC.Socket(LibC.AF_PACKET, type | LibC.SOCK_NONBLOCK | LibC.SOCK_CLOEXEC, 0);
        socket = null;
        failure = default;
        if (handle.IsInvalid)
            failure = new LinuxFailure(LinuxOperation.OpenPacketSocket, LibC.LastErrno);
        else if (!TryAttachFilter(handle, filter.GetInstructions(index).AsSpan()))
            failure = new LinuxFailure(LinuxOperation.AttachFilter, LibC.LastErrno);
        else if (!TryBind(handle, filter.EtherType, index))
            failure = new LinuxFailure(LinuxOperation.BindToInterface, LibC.LastErrno);
        else
            socket = new PacketSocket(handle, index);
        if (socket is null)
            handle.Dispose();
        else
            SetReceiveBuffer(handle);
        return socket is not null;
    }

    /// <summary>
    /// Replaces the filter. If the kernel cannot allocate memory for the new filter, the old one is removed and the
    /// socket receives all frames. Readers must therefore not rely on filtering.
    /// </summary>
    public void SetFilter(PacketFilter filter)
    {
        var unused = 0;
        if (!TryAttachFilter(Handle, filter.GetInstructions(index).AsSpan()))
            _ = LibC.SetSockOpt(Handle, LibC.SOL_SOCKET, LibC.SO_DETACH_FILTER, &unused, sizeof(int));
    }

    /// <summary>Receives the next frame, if there is one.</summary>
    /// <param name="buffer">The destination. <see cref="MaxFrameLength"/> bytes are enough for any frame.</param>
    /// <param name="errno">EAGAIN if no frame is available, or ENETDOWN once after the interface goes down.</param>
    public bool TryReceive(Span<byte> buffer, out int length, out Errno errno)
    {
        fixed (byte* pointer = buffer)
            length = (int)LibC.Recv(Handle, pointer, (nuint)buffer.Length, LibC.MSG_DONTWAIT);
        errno = length < 0 ? LibC.LastErrno : Errno.None;
        return length >= 0;
    }

    /// <summary>Sends a frame that starts with its Ethernet header.</summary>
    /// <param name="errno">The error if the frame was not sent, for example ENETDOWN, ENXIO, ENOBUFS or EAGAIN.</param>
    public bool TrySend(ReadOnlySpan<byte> frame, out Errno errno)
    {
        fixed (byte* pointer = frame)
        {
            var sent = LibC.Send(Handle, pointer, (nuint)frame.Length, LibC.MSG_DONTWAIT);
            errno = sent < 0 ? LibC.LastErrno : Errno.None;
            return sent >= 0;
        }
    }

    /// <summary>Reads and resets the kernel's counters for this socket.</summary>
    public PacketStatistics ReadStatistics()
    {
        PacketStatistics statistics;
        var length = (uint)sizeof(PacketStatistics);
        var succeeded = LibC.GetSockOpt(Handle, LibC.SOL_PACKET, LibC.PACKET_STATISTICS, &statistics, &length) == 0;
        return succeeded ? statistics : default;
    }

    private static bool TryBind(SafeFileHandle handle, ushort etherType, InterfaceIndex index)
    {
        var address = new LinkLayerAddress
        {
            Family = LibC.AF_PACKET,
            ProtocolBigEndian = BinaryPrimitives.ReverseEndianness(etherType),
            InterfaceIndex = index.Value,
        };
        return LibC.Bind(handle, &address, (uint)Marshal.SizeOf<LinkLayerAddress>()) == 0;
    }

    private static void SetReceiveBuffer(SafeFileHandle handle)
    {
        var bytes = ReceiveBufferBytes;
        if (LibC.SetSockOpt(handle, LibC.SOL_SOCKET, LibC.SO_RCVBUFFORCE, &bytes, sizeof(int)) != 0)
            _ = LibC.SetSockOpt(handle, LibC.SOL_SOCKET, LibC.SO_RCVBUF, &bytes, sizeof(int));
    }
}

/// <summary>
/// The kernel's counters for a packet socket since they were last read (<c>struct tpacket_stats</c>).
/// </summary>
/// <param name="Received">The number of frames that passed the filter, including dropped frames.</param>
/// <param name="Dropped">The number of frames dropped because the receive buffer was full.</param>
[StructLayout(LayoutKind.Sequential)]
public readonly record struct PacketStatistics(uint Received, uint Dropped);

/// <summary>The native <c>struct sockaddr_ll</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct LinkLayerAddress
{
    public ushort Family;
    public ushort ProtocolBigEndian;
    public int InterfaceIndex;
    public ushort HardwareType;
    public byte PacketType;
    public byte AddressLength;
    public ulong Address;
}
