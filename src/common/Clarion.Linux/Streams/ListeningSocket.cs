using System.Net;
using System.Net.Sockets;
using Clarion.Linux.Interop;

namespace Clarion.Linux.Streams;

/// <summary>Listens for incoming BGP connections from routers on a TCP port.</summary>
public sealed class ListeningSocket : IDisposable
{
    private const int SO_REUSEADDR = 2;
    private const int TCP_SAVE_SYN = 27;
    private const int TCP_SAVED_SYN = 28;

    /// <summary>The maximum number of connections that are waiting to be accepted.</summary>
    private const int Backlog = 64;

    private readonly Socket socket;

    /// <param name="family">
    /// The IP family. Each family has its own socket, because a dual-stack socket would need each TCP MD5 key to be set
    /// for two addresses.
    /// </param>
    /// <param name="device">The VRF to listen in, or <c>null</c> for the default VRF.</param>
    /// <exception cref="SocketException">The port is in use, or the process is not permitted to bind to it.</exception>
    public ListeningSocket(IpFamily family, int port, string? device)
    {
        socket = BgpSocketOptions.CreateSocket(family, device);
        try
        {
            // Connections from a previous process may still be using the port.
            BgpSocketOptions.SetOption(socket, LibC.SOL_SOCKET, SO_REUSEADDR, 1);
            BgpSocketOptions.SetOption(socket, BgpSocketOptions.IPPROTO_TCP, TCP_SAVE_SYN, 1);
            if (family == IpFamily.IPv6)
                BgpSocketOptions.SetOption(socket, LibC.IPPROTO_IPV6, LibC.IPV6_V6ONLY, 1);
            socket.Bind(new IPEndPoint(family == IpFamily.IPv4 ? IPAddress.Any : IPAddress.IPv6Any, port));
            socket.Listen(Backlog);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="BgpSocketOptions.SetMd5Key"/>
    public void SetMd5Key(IpAddress peer, string? key) => BgpSocketOptions.SetMd5Key(socket, peer, key);

    public ValueTask<Socket> AcceptAsync(CancellationToken cancellationToken) => socket.AcceptAsync(cancellationToken);

    /// <summary>
    /// Returns whether the SYN of a connection arrived with TTL 255, which proves that no router forwarded it (RFC
    /// 5082). This check is needed because the kernel accepts segments before <see cref="BgpSocketOptions.Apply"/> sets
    /// the minimum TTL.
    /// </summary>
    /// <param name="acceptedSocket">
    /// A socket from <see cref="AcceptAsync"/>. The saved SYN can be read only once.
    /// </param>
    public static bool IsDirectlyConnected(Socket acceptedSocket)
    {
        ArgumentNullException.ThrowIfNull(acceptedSocket);
        Span<byte> packet = stackalloc byte[128];
        var length = acceptedSocket.GetRawSocketOption(BgpSocketOptions.IPPROTO_TCP, TCP_SAVED_SYN, packet);
        // The saved SYN starts with the IP header, which has the TTL at offset 8 or the hop limit at offset 7.
        var ttlOffset = acceptedSocket.AddressFamily == AddressFamily.InterNetwork ? 8 : 7;
        return length > 8 && packet[ttlOffset] == BgpSocketOptions.HopLimit;
    }

    public void Dispose() => socket.Dispose();
}
