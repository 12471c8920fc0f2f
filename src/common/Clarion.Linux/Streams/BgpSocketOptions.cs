using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;

namespace Clarion.Linux.Streams;

/// <summary>
/// Creates and configures TCP sockets for BGP: TCP MD5 signatures, TTL security (GTSM), DSCP marking and the user
/// timeout.
/// </summary>
public static class BgpSocketOptions
{
    // <linux/in.h>, <linux/in6.h>, <linux/tcp.h>
    private const int IP_MINTTL = 21;
    private const int IPV6_MINHOPCOUNT = 73;
    internal const int IPPROTO_TCP = 6;
    private const int TCP_MD5SIG = 14;
    private const int TCP_USER_TIMEOUT = 18;

    /// <summary>
    /// The TTL of outgoing packets. Routers that use GTSM (RFC 5082) require 255, and other routers accept it.
    /// </summary>
    internal const short HopLimit = 255;

    // The layout of struct tcp_md5sig: the peer's sockaddr_storage, flags, prefix length, key length, interface index,
    // key.
    private const int Md5SigLength = 216;
    private const int Md5KeyLengthOffset = 130;
    private const int Md5KeyOffset = 136;
    private const int MaxMd5KeyLength = 80;

    /// <summary>
    /// Sets or removes the TCP MD5 signature key (RFC 2385) for a peer. This also works on an established connection.
    /// On a listening socket, the key applies to connections from that peer.
    /// </summary>
    /// <param name="key">The key, 1 to 80 bytes in UTF-8, or <c>null</c> to remove it.</param>
    /// <exception cref="SocketException">
    /// The kernel rejected the key, for example because it does not support TCP MD5.
    /// </exception>
    public static void SetMd5Key(Socket socket, IpAddress peer, string? key)
    {
        ArgumentNullException.ThrowIfNull(socket);
        var bytes = new byte[Md5SigLength];
        Datagrams.SocketAddress address = Datagrams.SocketAddress.Create(peer, 0);
        ((ReadOnlySpan<byte>)address).CopyTo(bytes);
        var length = Encoding.UTF8.GetBytes(key ?? "", bytes.AsSpan(Md5KeyOffset, MaxMd5KeyLength));
        MemoryMarshal.Write(bytes.AsSpan(Md5KeyLengthOffset), (ushort)length);
        try
        {
            socket.SetRawSocketOption(IPPROTO_TCP, TCP_MD5SIG, bytes);
        }
        catch (SocketException) when (key is null)
        {
            // There was no key to remove.
        }
    }

    /// <summary>Sets how long sent data may remain unacknowledged before the kernel closes the connection.</summary>
    public static void SetUserTimeout(Socket socket, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(socket);
        SetOption(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, (int)timeout.TotalMilliseconds);
    }

    /// <summary>
    /// Applies the peer-specific options of a <see cref="TcpTarget"/>: the user timeout, the minimum TTL and the TCP
    /// MD5 key.
    /// </summary>
    public static void Apply(Socket socket, TcpTarget target)
    {
        ArgumentNullException.ThrowIfNull(socket);
        ArgumentNullException.ThrowIfNull(target);
        if (target.UserTimeout > TimeSpan.Zero)
            SetUserTimeout(socket, target.UserTimeout);
        if (target.UsesTtlSecurity && socket.AddressFamily == AddressFamily.InterNetwork)
            SetOption(socket, LibC.IPPROTO_IP, IP_MINTTL, HopLimit);
        else if (target.UsesTtlSecurity)
            SetOption(socket, LibC.IPPROTO_IPV6, IPV6_MINHOPCOUNT, HopLimit);
        if (target.Md5Key is { } key)
            SetMd5Key(socket, target.Address, key);
    }

    /// <summary>Creates a TCP socket that sends with TTL 255 and DSCP CS6, with Nagle's algorithm disabled.</summary>
    /// <param name="device">The interface or VRF to bind to, or <c>null</c> to follow the routing table.</param>
    internal static Socket CreateSocket(IpFamily family, string? device)
    {
        var isV4 = family == IpFamily.IPv4;
        var socket = new Socket(
            isV4 ? AddressFamily.InterNetwork : AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            socket.Ttl = HopLimit;
            if (isV4)
                SetOption(socket, LibC.IPPROTO_IP, LibC.IP_TOS, KernelSocket.Cs6TrafficClass);
            else
                SetOption(socket, LibC.IPPROTO_IPV6, LibC.IPV6_TCLASS, KernelSocket.Cs6TrafficClass);
            if (device is not null)
                BindToDevice(socket, device);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    internal static void BindToDevice(Socket socket, string device)
    {
        try
        {
            socket.SetRawSocketOption(LibC.SOL_SOCKET, LibC.SO_BINDTODEVICE, Encoding.UTF8.GetBytes($"{device}\0"));
        }
        catch (SocketException exception)
        {
            // .NET has no error code for ENODEV and reports it as "Unknown socket error", so look the device up.
            var message = InterfaceIndexes.Find(device) is null
                ? $"VRF or interface \"{device}\" does not exist on this node; create it, or correct the BGPPeer"
                : $"cannot bind to VRF or interface \"{device}\": {exception.Message} ({exception.SocketErrorCode})";
            throw new SocketException((int)SocketError.SocketError, message);
        }
    }

    internal static void SetOption(Socket socket, int level, int name, int value) =>
        socket.SetRawSocketOption(level, name, MemoryMarshal.AsBytes(new ReadOnlySpan<int>(in value)));
}
