using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Streams;

/// <summary>An established TCP connection of any process in this network namespace.</summary>
/// <param name="Inode">The inode that identifies the socket, or 0 if no process has accepted the connection.</param>
public sealed record TcpSocketEntry(IpAddress Local, int LocalPort, int RemotePort, uint Inode)
{
    /// <summary>The address of the other side.</summary>
    public IpAddress Remote { get; init; }

    /// <summary>The index of the interface or VRF that the socket is bound to, or 0 if there is none.</summary>
    public int Device { get; init; }

    /// <summary>Whether a socket listens on the local port, which means that the remote side connected.</summary>
    public bool IsIncoming { get; init; }

    /// <summary>Whether the socket sends with DSCP CS6, as routing daemons do.</summary>
    public bool IsNetworkControl { get; init; }
}

/// <summary>
/// Lists TCP connections through sock_diag(7), which requires no capability. Unlike /proc/net/tcp, sock_diag reports
/// the device that a socket is bound to, and therefore its VRF.
/// </summary>
public static class TcpSocketTable
{
    // <linux/sock_diag.h>, <linux/inet_diag.h>, <net/tcp_states.h>
    private const ushort SOCK_DIAG_BY_FAMILY = 20;
    private const ushort SOCK_DESTROY = 21;
    private const ushort INET_DIAG_TOS = 5;
    private const ushort INET_DIAG_TCLASS = 6;
    private const int TCP_ESTABLISHED = 1;
    private const int TCP_LISTEN = 10;
    private const int TCPF_ESTABLISHED = 1 << TCP_ESTABLISHED;
    private const int TCPF_LISTEN = 1 << TCP_LISTEN;

    // The layouts of struct inet_diag_req_v2 and struct inet_diag_msg.
    private const int RequestLength = 56;
    private const int MessageLength = 72;
    private const int SocketIdLength = 48;
    private const int StateOffset = 1;
    private const int LocalPortOffset = 4;
    private const int RemotePortOffset = 6;
    private const int LocalAddressOffset = 8;
    private const int RemoteAddressOffset = 24;
    private const int DeviceOffset = 40;
    private const int InodeOffset = 68;

    private const int DscpMask = 0xfc;

    /// <summary>Lists the established connections with one remote address.</summary>
    /// <returns>The kernel's error, or <see cref="Errno.None"/> on success.</returns>
    internal static Errno Read(IpAddress remote, out List<TcpSocketEntry> connections) =>
        Read(RemoteAddressOffset, remote, out connections);

    /// <summary>Lists the established connections of one local address.</summary>
    /// <returns>The kernel's error, or <see cref="Errno.None"/> on success.</returns>
    public static Errno ReadLocal(IpAddress local, out List<TcpSocketEntry> connections) =>
        Read(LocalAddressOffset, local, out connections);

    /// <summary>Lists the ports on which a socket listens on a wildcard address or a given address.</summary>
    /// <returns>The kernel's error, or <see cref="Errno.None"/> on success.</returns>
    public static Errno ReadListeningPorts(ImmutableArray<IpAddress> addresses, out HashSet<int> ports)
    {
        var found = new HashSet<int>();
        void OnMessage(NetlinkMessage message)
        {
            if (message.Payload.Length < MessageLength)
                return;
            var local = ReadAddress(message.Payload, LocalAddressOffset);
            if (local.Value == UInt128.Zero || addresses.Contains(local))
                found.Add(BinaryPrimitives.ReadUInt16BigEndian(message.Payload[LocalPortOffset..]));
        }

        ports = found;
        return NetlinkClient.Run(
            NetlinkSocket.NETLINK_SOCK_DIAG, client => Dump(client, IpFamily.IPv4, TCPF_LISTEN, OnMessage));
    }

    /// <summary>Resets the established connections of one local address. Requires CAP_NET_ADMIN.</summary>
    /// <returns>The kernel's error, or <see cref="Errno.None"/> on success.</returns>
    public static Errno ResetConnections(IpAddress local) =>
        NetlinkClient.Run(NetlinkSocket.NETLINK_SOCK_DIAG, client => ResetConnections(client, local));

    private static Errno Read(int addressOffset, IpAddress address, out List<TcpSocketEntry> connections)
    {
        var entries = new List<TcpSocketEntry>();
        var listeningPorts = new HashSet<int>();
        void OnMessage(NetlinkMessage message)
        {
            var payload = message.Payload;
            if (payload.Length < MessageLength)
                return;
            if (payload[StateOffset] == TCP_LISTEN)
                listeningPorts.Add(BinaryPrimitives.ReadUInt16BigEndian(payload[LocalPortOffset..]));
            else if (ReadAddress(payload, addressOffset) == address)
                entries.Add(Parse(payload));
        }

        var errno = NetlinkClient.Run(
            NetlinkSocket.NETLINK_SOCK_DIAG,
            client => Dump(client, address.Family, TCPF_ESTABLISHED | TCPF_LISTEN, OnMessage));
        connections = entries.ConvertAll(entry => entry with { IsIncoming = listeningPorts.Contains(entry.LocalPort) });
        return errno;
    }

    private static Errno ResetConnections(NetlinkClient client, IpAddress local)
    {
        var requests = new List<NetlinkRequest>();
        var errno = Dump(client, local.Family, TCPF_ESTABLISHED, message =>
        {
            var payload = message.Payload;
            if (payload.Length < MessageLength || ReadAddress(payload, LocalAddressOffset) != local)
                return;
            var header = new byte[RequestLength];
            header[0] = payload[0];
            header[1] = BgpSocketOptions.IPPROTO_TCP;
            payload.Slice(LocalPortOffset, SocketIdLength).CopyTo(header.AsSpan(^SocketIdLength));
            requests.Add(new NetlinkRequest(SOCK_DESTROY, 0, header));
        });
        foreach (var request in requests)
        {
            // ENOENT means that the connection has ended since the dump.
            if (client.SendRequest(request) is not (Errno.None or Errno.ENOENT) and var failure)
                errno = failure;
        }

        return errno;
    }

    private static Errno Dump(NetlinkClient client, IpFamily family, int states, NetlinkClient.MessageHandler onMessage)
    {
        // An IPv6 socket can have an IPv4 connection, as in GoBGP, so IPv6 sockets are always listed.
        var ipv6Errno = client.SendRequest(CreateRequest(LibC.AF_INET6, states), onMessage);
        return family == IpFamily.IPv4 ? client.SendRequest(CreateRequest(LibC.AF_INET, states), onMessage) : ipv6Errno;
    }

    private static NetlinkRequest CreateRequest(int family, int states)
    {
        var header = new byte[RequestLength];
        header[0] = (byte)family;
        header[1] = BgpSocketOptions.IPPROTO_TCP;
        header[2] = (1 << (INET_DIAG_TOS - 1)) | (1 << (INET_DIAG_TCLASS - 1));
        MemoryMarshal.Write(header.AsSpan(4), states);
        return new NetlinkRequest(SOCK_DIAG_BY_FAMILY, NetlinkMessage.NLM_F_DUMP, header);
    }

    private static TcpSocketEntry Parse(ReadOnlySpan<byte> payload)
    {
        var local = ReadAddress(payload, LocalAddressOffset);
        var trafficClass = payload[MessageLength..]
            .FindAttribute(local.Family == IpFamily.IPv4 ? INET_DIAG_TOS : INET_DIAG_TCLASS);
        return new TcpSocketEntry(
            local, BinaryPrimitives.ReadUInt16BigEndian(payload[LocalPortOffset..]),
            BinaryPrimitives.ReadUInt16BigEndian(payload[RemotePortOffset..]),
            MemoryMarshal.Read<uint>(payload[InodeOffset..]))
        {
            Remote = ReadAddress(payload, RemoteAddressOffset),
            Device = MemoryMarshal.Read<int>(payload[DeviceOffset..]),
            IsNetworkControl = !trafficClass.IsEmpty && (trafficClass[0] & DscpMask) == KernelSocket.Cs6TrafficClass,
        };
    }

    /// <summary>Reads an address, and converts an IPv4-mapped IPv6 address to IPv4.</summary>
    private static IpAddress ReadAddress(ReadOnlySpan<byte> payload, int offset)
    {
        if (payload[0] == LibC.AF_INET)
            return IpAddress.FromBytes(payload.Slice(offset, 4));
        var address = IpAddress.FromBytes(payload.Slice(offset, 16));
        return address.Value >> 32 == 0xffff ? new IpAddress(IpFamily.IPv4, (uint)address.Value) : address;
    }
}
