using System.Net.Sockets;
using Clarion.Gateway.Proxy.Connections;

namespace Clarion.Gateway.Proxy.Endpoints;

/// <summary>
/// A TCP socket to an endpoint that detects when the endpoint goes silent, for example because its node has crashed.
/// </summary>
/// <remarks>
/// The kernel of a live endpoint acknowledges packets even if the application is slow or does not read its socket. The
/// detection therefore relies only on packets without a reply: retransmissions, zero window probes and, if no data is
/// in flight, TCP keepalive probes. <c>TCP_USER_TIMEOUT</c> is no substitute, because it also closes a connection whose
/// receive window stays closed.
/// The kernel does the counting, so a stall of the proxy is not mistaken for silence.
/// </remarks>
internal sealed class UpstreamSocket(BackendEndpoint endpoint) : Socket(SocketType.Stream, ProtocolType.Tcp)
{
    /// <summary>The idle time before the first keepalive probe. Further probes follow once per second.</summary>
    private const int KeepAliveIdleSeconds = 3;

    /// <summary>The kernel's limit on unanswered probes. It is a fallback for <see cref="CloseIfSilent"/>.</summary>
    private const int KeepAliveProbeCount = 10;

    /// <summary>The <c>TCP_INFO</c> socket option (linux/tcp.h).</summary>
    private const int TcpInfo = 11;

    /// <summary>The <c>TCP_RTO_MAX_MS</c> socket option (linux/tcp.h), which exists since Linux 6.15.</summary>
    private const int TcpRtoMaxMillis = 44;

    /// <summary>The longest interval between retransmissions and between zero window probes.</summary>
    private const int MaxRetransmissionIntervalMillis = 2_000;

    /// <summary>The value of <c>tcpi_state</c> while the SYN has no reply.</summary>
    private const byte SynSent = 2;

    // The offsets in struct tcp_info. The times are in milliseconds.
    private const int StateOffset = 0;
    private const int RetransmitsOffset = 2;
    private const int ProbesOffset = 3;
    private const int LastDataSentOffset = 44;
    private const int LastDataReceivedOffset = 52;
    private const int LastAckReceivedOffset = 56;
    private const int TcpInfoLength = 60;

    /// <summary>The thresholds for an endpoint that is ready. They tolerate a network outage of 3 seconds.</summary>
    private static readonly SilenceThreshold ReadyThreshold = new(Packets: 4, Millis: 5_000);

    /// <summary>The thresholds for an endpoint that was removed. They tolerate one lost packet.</summary>
    private static readonly SilenceThreshold RemovedThreshold = new(Packets: 2, Millis: 1_000);

    private static volatile bool supportsRtoMax = true;

    private bool isProbingEverySecond;

    public BackendEndpoint Endpoint => endpoint;

    /// <summary>Whether <see cref="CloseIfSilent"/> has closed the socket.</summary>
    public bool IsSilent { get; private set; }

    /// <summary>Whether the kernel is still waiting for a reply to the SYN.</summary>
    public bool IsWaitingForSynAck
    {
        get
        {
            Span<byte> info = stackalloc byte[TcpInfoLength];
            GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, info);
            return info[StateOffset] == SynSent;
        }
    }

    /// <summary>Starts the detection. The socket must be connected.</summary>
    public void StartMonitoring()
    {
        SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveIdleSeconds);
        SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
        SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbeCount);
        SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        this.LimitUnsentData();
        if (supportsRtoMax)
            LimitRetransmissionInterval();
        SilenceMonitor.Add(this);
    }

    /// <summary>
    /// Resets the connection if the endpoint is silent, which fails all pending operations. A removed endpoint is
    /// probed immediately and gets less time to reply. If it replies, it can finish its requests.
    /// </summary>
    /// <param name="onlyIfRemoved">Whether to skip the check if the endpoint is ready.</param>
    public void CloseIfSilent(bool onlyIfRemoved)
    {
        var isRemoved = endpoint.IsRemoved;
        if (onlyIfRemoved && !isRemoved)
            return;
        try
        {
            if (isRemoved != isProbingEverySecond)
            {
                var idleSeconds = isRemoved ? 1 : KeepAliveIdleSeconds;
                SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, idleSeconds);
                isProbingEverySecond = isRemoved;
            }

            // An endpoint can exit after it has sent a response that a slow client has not received yet.
            if (!HasReached(isRemoved ? RemovedThreshold : ReadyThreshold) || Available > 0)
                return;
            IsSilent = true;
            endpoint.MarkSilent();
            Close(timeout: 0);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection was closed concurrently.
        }
    }

    protected override void Dispose(bool disposing)
    {
        SilenceMonitor.Remove(this);
        base.Dispose(disposing);
    }

    private bool HasReached(SilenceThreshold threshold)
    {
        Span<byte> info = stackalloc byte[TcpInfoLength];
        GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, info);
        var silenceMillis = Math.Min(
            BitConverter.ToUInt32(info[LastAckReceivedOffset..]),
            BitConverter.ToUInt32(info[LastDataReceivedOffset..]));
        // A live endpoint that is out of memory drops data, but it replies to each retransmission.
        var isLastSendUnanswered = BitConverter.ToUInt32(info[LastDataSentOffset..]) < silenceMillis;
        var retransmissions = isLastSendUnanswered ? info[RetransmitsOffset] : 0;
        return silenceMillis >= threshold.Millis && Math.Max(retransmissions, info[ProbesOffset]) >= threshold.Packets;
    }

    private void LimitRetransmissionInterval()
    {
        try
        {
            SetRawSocketOption(
                (int)SocketOptionLevel.Tcp, TcpRtoMaxMillis, BitConverter.GetBytes(MaxRetransmissionIntervalMillis));
        }
        catch (SocketException)
        {
            // On older kernels, the interval between zero window probes grows to two minutes.
            supportsRtoMax = false;
        }
    }

    /// <param name="Packets">The number of consecutive retransmissions or probes without a reply.</param>
    /// <param name="Millis">The time since the last packet from the endpoint.</param>
    private readonly record struct SilenceThreshold(int Packets, int Millis);
}
