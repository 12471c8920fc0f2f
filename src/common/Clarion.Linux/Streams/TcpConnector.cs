using System.Net;
using System.Net.Sockets;

namespace Clarion.Linux.Streams;

/// <summary>Opens outgoing TCP connections with the socket options for BGP.</summary>
public static class TcpConnector
{
    /// <summary>Connects to the target and returns the socket, which the caller must dispose.</summary>
    /// <exception cref="SocketException">
    /// A socket option was rejected, the source address is unavailable, or the connection failed.
    /// </exception>
    public static async Task<Socket> ConnectAsync(TcpTarget target, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(target);
        var socket = BgpSocketOptions.CreateSocket(target.Address.Family, target.Device);
        try
        {
            BgpSocketOptions.Apply(socket, target);
            if (target.Source is { } source)
                socket.Bind(new IPEndPoint(source.ToIPAddress(), 0));
            await socket.ConnectAsync(new IPEndPoint(target.Address.ToIPAddress(), target.Port), cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns the source address that the kernel would choose for the target, without sending a packet. Returns null
    /// if the kernel cannot choose one. <see cref="ConnectAsync"/> then fails and reports the cause.
    /// </summary>
    public static IpAddress? FindDefaultSource(TcpTarget target)
    {
        ArgumentNullException.ThrowIfNull(target);
        var remote = new IPEndPoint(target.Address.ToIPAddress(), target.Port);
        try
        {
            using var socket = new Socket(remote.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            if (target.Device is { } device)
                BgpSocketOptions.BindToDevice(socket, device);
            socket.Connect(remote);
            return IpAddress.From(((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
