using System.Net.Sockets;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Netlink;

/// <summary>Opens netlink sockets. Opening one does not require any capability.</summary>
internal static unsafe class NetlinkSocket
{
    /// <summary>
    /// The buffer size for one datagram. This is twice the 32 KiB that the kernel sends in one dump datagram.
    /// </summary>
    public const int MaxDatagramLength = 64 * 1024;

    /// <summary>
    /// The receive buffer size. It is large enough for the events of a thousand interfaces that come up at once. After
    /// an overflow, the reader must request a new dump.
    /// </summary>
    private const int ReceiveBufferBytes = 1 << 20;

    public const int NETLINK_ROUTE = 0;
    public const int NETLINK_SOCK_DIAG = 4;
    public const int NETLINK_NETFILTER = 12;

    private const int SOL_NETLINK = 270;
    private const int NETLINK_GET_STRICT_CHK = 12;
    private const int SockaddrNlLength = 12;

    /// <summary>
    /// Opens a socket that is subscribed to link events (rtnetlink(7)). If an event is lost afterward, the socket
    /// reports an error.
    /// </summary>
    public static bool TryOpen(out Socket? socket, out LinuxFailure failure) =>
        TryOpen(NETLINK_ROUTE, NetlinkMessage.RTMGRP_LINK, out socket, out failure);

    public static bool TryOpen(int protocol, uint groups, out Socket? socket, out LinuxFailure failure)
    {
        socket = null;
        failure = default;
        // .NET cannot create an AF_NETLINK socket, but it can wrap an existing one.
        var handle = LibC.Socket(LibC.AF_NETLINK, LibC.SOCK_RAW | LibC.SOCK_CLOEXEC, protocol);
        if (handle.IsInvalid || !TryBind(handle, groups))
        {
            failure = new LinuxFailure(LinuxOperation.OpenNetlinkSocket, LibC.LastErrno);
            handle.Dispose();
            return false;
        }

        // With strict checking, a dump request can select a single routing table. Older kernels reject the option and
        // dump all tables.
        var isStrict = 1;
        _ = LibC.SetSockOpt(handle, SOL_NETLINK, NETLINK_GET_STRICT_CHK, &isStrict, sizeof(int));
        socket = new Socket(new SafeSocketHandle(handle.DangerousGetHandle(), ownsHandle: true));
        handle.SetHandleAsInvalid();
        socket.ReceiveBufferSize = ReceiveBufferBytes;
        return true;
    }

    private static bool TryBind(SafeFileHandle handle, uint groups)
    {
        var address = stackalloc byte[SockaddrNlLength];
        var fields = new Span<byte>(address, SockaddrNlLength);
        fields.Clear();
        MemoryMarshal.Write(fields, (ushort)LibC.AF_NETLINK);
        MemoryMarshal.Write(fields[8..], groups);
        return LibC.Bind(handle, address, SockaddrNlLength) == 0;
    }
}
