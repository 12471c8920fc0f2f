using System.Net.Sockets;

namespace Clarion.Proxy.Protocols.Tcp;

/// <summary>Limits the kernel memory that a peer can occupy by not reading. It counts toward the container.</summary>
internal static class SendQueue
{
    /// <summary>The <c>TCP_NOTSENT_LOWAT</c> socket option (linux/tcp.h).</summary>
    private const int TcpNotSentLowWatermark = 25;

    /// <summary>The limit on unsent data. Data in flight does not count, so throughput is not limited.</summary>
    private const int MaxUnsentBytes = 128 * 1024;

    /// <summary>Sets the limit. Connections accepted from a listening socket inherit it.</summary>
    public static void LimitUnsentData(this Socket socket) => socket.SetRawSocketOption(
        (int)SocketOptionLevel.Tcp, TcpNotSentLowWatermark, BitConverter.GetBytes(MaxUnsentBytes));
}
