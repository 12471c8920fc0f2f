using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Datagrams;

/// <summary>Sends and receives UDP datagrams of one IP family. Sending and receiving never block or allocate.</summary>
public sealed unsafe class DatagramSocket : KernelSocket
{
    private DatagramSocket(SafeFileHandle handle)
        : base(handle)
    {
    }

    /// <summary>The descriptor, for passing the socket to another process.</summary>
    public SafeHandle SafeHandle => Handle;

    /// <summary>Takes ownership of a socket that another process has passed. The handle becomes invalid.</summary>
    public static DatagramSocket Adopt(SafeHandle handle)
    {
        var socket = new DatagramSocket(new SafeFileHandle(handle.DangerousGetHandle(), ownsHandle: true));
        handle.SetHandleAsInvalid();
        return socket;
    }

    /// <summary>Opens a socket on all interfaces.</summary>
    /// <param name="family">The IP family.</param>
    /// <param name="port">The local port, or 0 for an ephemeral port.</param>
    /// <param name="socket">The socket, or <c>null</c> on failure.</param>
    /// <param name="failure">The failure. The error is EADDRINUSE if another process is using the port.</param>
    public static bool TryOpen(IpFamily family, ushort port, out DatagramSocket? socket, out LinuxFailure failure) =>
        TryOpen(new IpAddress(family, 0), port, null, null, out socket, out failure);

    /// <summary>Opens a socket, optionally with a local address, an interface and TTL security.</summary>
    /// <param name="local">A local address, or the unspecified address to listen on all addresses.</param>
    /// <param name="port">The local port, or 0 for an ephemeral port.</param>
    /// <param name="maxHops">
    /// The maximum number of routers that a received datagram may have passed through (RFC 5082). 0 accepts only
    /// datagrams from the same link, so remote hosts cannot spoof them. Any non-null value also marks sent datagrams
    /// with TTL 255 and DSCP CS6. <c>null</c> disables TTL security.
    /// </param>
    /// <param name="device">
    /// The interface to bind to, or <c>null</c> for all interfaces. Required for a link-local address.
    /// </param>
    /// <param name="socket">The socket, or <c>null</c> on failure.</param>
    /// <param name="failure">The operation that failed and its error.</param>
    public static bool TryOpen(
        IpAddress local, ushort port, byte? maxHops, string? device, out DatagramSocket? socket,
        out LinuxFailure failure)
    {
        var family = local.Family;
        var handle = Open(family, LibC.SOCK_DGRAM, 0);
        socket = null;
        failure = new LinuxFailure(LinuxOperation.OpenDatagramSocket, handle.IsInvalid ? LibC.LastErrno : Errno.None);
        if (!handle.IsInvalid)
        {
            if (family == IpFamily.IPv6)
                SetOption(handle, LibC.IPPROTO_IPV6, LibC.IPV6_V6ONLY, 1);
            SetOption(handle, LibC.SOL_SOCKET, LibC.SO_RCVBUF, DatagramBufferBytes);
            if (maxHops is { } hops)
                SetTtlSecurity(handle, family, hops);
            var localAddress = SocketAddress.Create(local, port);
            if (device is not null && !TryBindToDevice(handle, device))
                failure = new LinuxFailure(LinuxOperation.BindToInterface, LibC.LastErrno);
            else if (LibC.Bind(handle, &localAddress, SocketAddress.MaxLength) == 0)
                socket = new DatagramSocket(handle);
            else
                failure = new LinuxFailure(LinuxOperation.BindToPort, LibC.LastErrno);
        }

        if (socket is null)
            handle.Dispose();
        return socket is not null;
    }

    /// <summary>
    /// Opens a socket that sends from an address that this host does not have (IP_TRANSPARENT). Requires CAP_NET_RAW or
    /// CAP_NET_ADMIN.
    /// </summary>
    public static bool TryOpenTransparent(IpAddress source, out DatagramSocket? socket, out LinuxFailure failure)
    {
        var handle = Open(source.Family, LibC.SOCK_DGRAM, 0);
        socket = null;
        failure = new LinuxFailure(LinuxOperation.OpenDatagramSocket, handle.IsInvalid ? LibC.LastErrno : Errno.None);
        if (!handle.IsInvalid)
        {
            if (source.Family == IpFamily.IPv4)
                SetOption(handle, LibC.IPPROTO_IP, LibC.IP_TRANSPARENT, 1);
            else
                SetOption(handle, LibC.IPPROTO_IPV6, LibC.IPV6_TRANSPARENT, 1);
            var localAddress = SocketAddress.Create(source, 0);
            if (LibC.Bind(handle, &localAddress, SocketAddress.MaxLength) == 0)
                socket = new DatagramSocket(handle);
            else
                failure = new LinuxFailure(LinuxOperation.BindToPort, LibC.LastErrno);
        }

        if (socket is null)
            handle.Dispose();
        return socket is not null;
    }

    /// <summary>Changes the maximum number of routers that a received datagram may have passed.</summary>
    public void SetTtlSecurity(IpFamily family, byte maxHops) => SetTtlSecurity(Handle, family, maxHops);

    /// <summary>Permits sending to IPv4 broadcast addresses.</summary>
    public void EnableBroadcast() => SetOption(Handle, LibC.SOL_SOCKET, LibC.SO_BROADCAST, 1);

    /// <summary>
    /// Receives the next datagram, if there is one. A datagram that is longer than the buffer is truncated.
    /// </summary>
    public bool TryReceive(Span<byte> buffer, out int length, out IpAddress source, out ushort port) =>
        TryReceiveFrom(buffer, out length, out source, out port);

    /// <summary>Sends a datagram. Returns <c>false</c> if the kernel does not accept it immediately.</summary>
    public bool TrySend(ReadOnlySpan<byte> datagram, IpAddress destination, ushort port) =>
        TrySendTo(datagram, destination, port);
}
