using System.Net.Sockets;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Links;

/// <summary>Detects changes of the interface addresses and IPv6 prefixes without listing them.</summary>
public sealed class AddressEvents : IDisposable
{
    private const uint RTMGRP_IPV4_IFADDR = 0x10;
    private const uint RTMGRP_IPV6_IFADDR = 0x100;
    private const uint RTMGRP_IPV6_PREFIX = 0x20000;

    private Socket? socket;

    /// <summary>
    /// Returns whether anything may have changed since the previous call. It does not block. The result is also
    /// <c>true</c> for the first call and while no netlink socket can be opened.
    /// </summary>
    public bool ConsumeChanges()
    {
        if (socket is not null && !socket.Poll(0, SelectMode.SelectRead) && !socket.Poll(0, SelectMode.SelectError))
            return false;

        // Replacing the socket discards any number of queued events at once.
        socket?.Dispose();
        const uint Groups = RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR | RTMGRP_IPV6_PREFIX;
        _ = NetlinkSocket.TryOpen(NetlinkSocket.NETLINK_ROUTE, Groups, out socket, out _);
        return true;
    }

    public void Dispose() => socket?.Dispose();
}
