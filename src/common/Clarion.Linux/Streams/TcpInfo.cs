using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Clarion.Linux.Streams;

/// <summary>The kernel's record of a TCP connection: the start of <c>struct tcp_info</c> (linux/tcp.h).</summary>
[StructLayout(LayoutKind.Explicit)]
public readonly struct TcpInfo
{
    private const int TCP_INFO = 11;
    private const byte TCP_SYN_SENT = 2;
    private const byte TCP_FIN_WAIT1 = 4;
    private const byte TCPI_OPT_TIMESTAMPS = 1;
    private const int TimestampOptionBytes = 12;

    [FieldOffset(0)] private readonly byte tcpi_state;
    [FieldOffset(2)] private readonly byte tcpi_retransmits;
    [FieldOffset(3)] private readonly byte tcpi_probes;
    [FieldOffset(4)] private readonly byte tcpi_backoff;
    [FieldOffset(5)] private readonly byte tcpi_options;
    [FieldOffset(16)] private readonly int tcpi_snd_mss;
    [FieldOffset(20)] private readonly int tcpi_rcv_mss;
    [FieldOffset(24)] private readonly int tcpi_unacked;
    [FieldOffset(44)] private readonly uint tcpi_last_data_sent;
    [FieldOffset(52)] private readonly uint tcpi_last_data_recv;
    [FieldOffset(56)] private readonly uint tcpi_last_ack_recv;
    [FieldOffset(144)] private readonly uint tcpi_notsent_bytes;
    [FieldOffset(148)] private readonly uint tcpi_min_rtt;

    /// <summary>Whether the socket has sent a SYN that has no reply yet.</summary>
    public bool IsWaitingForSynAck => tcpi_state == TCP_SYN_SENT;

    /// <summary>Whether the socket has sent a FIN that is not acknowledged yet.</summary>
    public bool IsFinUnacknowledged => tcpi_state == TCP_FIN_WAIT1;

    /// <summary>The number of consecutive retransmissions of unacknowledged data.</summary>
    public int Retransmissions => tcpi_retransmits;

    /// <summary>The number of consecutive keepalive probes or zero window probes without a reply.</summary>
    public int UnansweredProbes => tcpi_probes;

    /// <summary>Whether the kernel repeats data or zero window probes at growing intervals.</summary>
    public bool IsBackingOff => tcpi_backoff > 0;

    /// <summary>The length of the TCP options in each segment.</summary>
    public int OptionBytes => (tcpi_options & TCPI_OPT_TIMESTAMPS) == 0 ? 0 : TimestampOptionBytes;

    /// <summary>The number of data bytes in a full-size segment that the socket sends.</summary>
    public int SendMss => tcpi_snd_mss;

    /// <summary>The kernel's estimate of the peer's segment size, from the segments received.</summary>
    public int ReceiveMss => tcpi_rcv_mss;

    public int UnacknowledgedSegments => tcpi_unacked;

    public TimeSpan MinRoundTripTime => TimeSpan.FromMicroseconds(tcpi_min_rtt);

    /// <summary>Whether the kernel holds data for which the peer has had no room yet.</summary>
    public bool HasUnsentData => tcpi_notsent_bytes > 0;

    /// <summary>The time since the kernel last sent data.</summary>
    public TimeSpan SinceLastSend => TimeSpan.FromMilliseconds(tcpi_last_data_sent);

    /// <summary>The time since data was last sent or received.</summary>
    public TimeSpan IdleTime => TimeSpan.FromMilliseconds(Math.Min(tcpi_last_data_sent, tcpi_last_data_recv));

    /// <summary>The time since the last data or acknowledgment from the peer.</summary>
    public TimeSpan Silence => TimeSpan.FromMilliseconds(Math.Min(tcpi_last_ack_recv, tcpi_last_data_recv));

    /// <summary>
    /// Reads the record of a socket that another thread can close. A closed socket has only zeros, so it is neither
    /// idle nor silent.
    /// </summary>
    public static TcpInfo Read(Socket socket)
    {
        try
        {
            return ReadIfSupported(socket) ?? default;
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            return default;
        }
    }

    /// <summary>Reads the record of an open socket, or returns null on other operating systems than Linux.</summary>
    public static TcpInfo? ReadIfSupported(Socket socket) => OperatingSystem.IsLinux() ? ReadFromKernel(socket) : null;

    [SupportedOSPlatform("linux")]
    private static TcpInfo ReadFromKernel(Socket socket)
    {
        TcpInfo info = default;
        socket.GetRawSocketOption((int)ProtocolType.Tcp, TCP_INFO, MemoryMarshal.AsBytes(new Span<TcpInfo>(ref info)));
        return info;
    }
}
