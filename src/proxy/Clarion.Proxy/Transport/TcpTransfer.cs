using System.Net.Sockets;

namespace Clarion.Proxy.Transport;

/// <summary>The progress of a TCP connection, as the kernel records it.</summary>
/// <param name="SinceLastSend">The time since the kernel last sent data to the peer.</param>
/// <param name="SinceLastReceive">The time since the kernel last received data from the peer.</param>
/// <param name="HasUnsentData">Whether the kernel holds data for which the peer has had no room yet.</param>
internal readonly record struct TcpTransfer(TimeSpan SinceLastSend, TimeSpan SinceLastReceive, bool HasUnsentData)
{
    /// <summary>The <c>TCP_INFO</c> socket option (linux/tcp.h).</summary>
    private const int TcpInfo = 11;

    /// <summary>The offset of <c>tcpi_last_data_sent</c>, in milliseconds, in <c>struct tcp_info</c>.</summary>
    private const int LastDataSentOffset = 44;

    /// <summary>The offset of <c>tcpi_last_data_recv</c>, in milliseconds, in <c>struct tcp_info</c>.</summary>
    private const int LastDataReceivedOffset = 52;

    /// <summary>The offset of <c>tcpi_notsent_bytes</c> in <c>struct tcp_info</c>.</summary>
    private const int NotSentBytesOffset = 144;

    /// <summary>The time since data was last sent or received.</summary>
    public TimeSpan IdleTime => SinceLastSend < SinceLastReceive ? SinceLastSend : SinceLastReceive;

    public static TcpTransfer Read(Socket socket)
    {
        Span<byte> tcpInfo = stackalloc byte[NotSentBytesOffset + sizeof(uint)];
        try
        {
            socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, tcpInfo);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection was closed concurrently. The zeroed buffer reports it as not idle.
        }

        return new TcpTransfer(
            TimeSpan.FromMilliseconds(BitConverter.ToUInt32(tcpInfo[LastDataSentOffset..])),
            TimeSpan.FromMilliseconds(BitConverter.ToUInt32(tcpInfo[LastDataReceivedOffset..])),
            HasUnsentData: BitConverter.ToUInt32(tcpInfo[NotSentBytesOffset..]) > 0);
    }
}
