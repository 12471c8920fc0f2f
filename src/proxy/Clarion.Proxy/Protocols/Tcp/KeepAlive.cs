using System.Net.Sockets;

namespace Clarion.Proxy.Protocols.Tcp;

/// <summary>Configures TCP keepalive, which detects a peer that disappeared without closing the connection.</summary>
internal static class KeepAlive
{
    /// <summary>The idle time before the first probe.</summary>
    private const int IdleSeconds = 60;

    /// <summary>The interval between probes.</summary>
    private const int ProbeIntervalSeconds = 10;

    private const int ProbeCount = 6;

    /// <summary>Enables keepalive. Connections accepted from a listening socket inherit the settings.</summary>
    public static void EnableKeepAlive(this Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProbeIntervalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, ProbeCount);
    }
}
