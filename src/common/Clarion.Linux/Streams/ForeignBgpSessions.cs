using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Streams;

/// <summary>Finds the BGP sessions that other processes in this network namespace have with a peer.</summary>
public static class ForeignBgpSessions
{
    private const int BgpPort = 179;

    // <linux/if_link.h>
    private const int LinkHeaderLength = 16;
    private const ushort IFLA_MASTER = 10;
    private const ushort IFLA_LINKINFO = 18;
    private const ushort IFLA_INFO_KIND = 1;

    /// <summary>
    /// Returns whether another process has a session that the peer cannot distinguish from a session between the given
    /// addresses. Closing connections, such as those of a previous speaker, do not count.
    /// </summary>
    /// <param name="failure">The reason why the sockets could not be listed, or null. The result is then false.</param>
    public static bool Exists(TcpTarget target, IpAddress source, out LinuxFailure? failure)
    {
        ArgumentNullException.ThrowIfNull(target);
        var inodes = FindInodes(target, source, out failure);
        if (inodes.Count == 0)
            return false;
        var ownSockets = ReadOwnDescriptors();
        inodes.RemoveAll(inode => ownSockets.Contains($"socket:[{inode}]"));
        // List the sockets again, because this process may have closed one before its descriptors were read.
        return inodes.Count > 0 && FindInodes(target, source, out failure).Exists(inodes.Contains);
    }

    private static List<uint> FindInodes(TcpTarget target, IpAddress source, out LinuxFailure? failure)
    {
        var errno = TcpSocketTable.Read(target.Address, out var connections);
        failure = errno == Errno.None ? null : new LinuxFailure(LinuxOperation.ListSockets, errno);
        return
        [
            .. from connection in connections
               where connection.Inode != 0 && connection.Local == source && IsBgp(connection, target)
               where IsInSameScope(connection, target)
               select connection.Inode,
        ];
    }

    private static bool IsBgp(TcpSocketEntry connection, TcpTarget target)
    {
        // An outgoing connection to another port reaches another BGP process on the router.
        if (!connection.IsIncoming)
            return connection.RemotePort == target.Port;
        // If the peer runs on this node, its end of the speaker's own connection looks like an incoming session.
        if (connection.Local == target.Address)
            return false;
        return connection.LocalPort == BgpPort || connection.LocalPort == target.Port || connection.IsNetworkControl;
    }

    /// <summary>Compares the links of link-local addresses and the VRFs of other addresses.</summary>
    private static bool IsInSameScope(TcpSocketEntry connection, TcpTarget target)
    {
        var device = target.Device is { } name ? InterfaceIndexes.Find(name)?.Value ?? 0 : 0;
        if (device == connection.Device)
            return true;
        return !target.Address.IsLinkLocal && GetVrf(device) == GetVrf(connection.Device);
    }

    /// <summary>Returns the index of the VRF that a device is or belongs to, or 0 for the default VRF.</summary>
    private static int GetVrf(int device)
    {
        if (device == 0)
            return 0;
        var header = new byte[LinkHeaderLength];
        MemoryMarshal.Write(header.AsSpan(4), device);
        var isVrf = false;
        var master = 0;
        // The request fails only if the device has been deleted, and a deleted device belongs to no VRF.
        _ = NetlinkClient.Run(NetlinkSocket.NETLINK_ROUTE, client => client.SendRequest(
            new NetlinkRequest(NetlinkMessage.RTM_GETLINK, 0, header),
            message =>
            {
                var attributes = message.Payload[LinkHeaderLength..];
                isVrf = attributes.FindAttribute(IFLA_LINKINFO).FindAttribute(IFLA_INFO_KIND).SequenceEqual("vrf\0"u8);
                if (attributes.FindAttribute(IFLA_MASTER) is { Length: sizeof(int) } value)
                    master = MemoryMarshal.Read<int>(value);
            }));
        return isVrf ? device : GetVrf(master);
    }

    /// <summary>Returns the targets of this process's file descriptors, such as <c>socket:[1234]</c>.</summary>
    private static HashSet<string?> ReadOwnDescriptors() =>
        [.. Directory.GetFileSystemEntries("/proc/self/fd").Select(path => new FileInfo(path).LinkTarget)];
}
