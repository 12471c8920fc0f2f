using System.Net;
using System.Net.Sockets;
using Clarion.Linux.Streams;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Tcp;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// A TCP socket to an endpoint that detects when the endpoint goes silent, for example because its node has crashed.
/// </summary>
/// <remarks>
/// The kernel of a live endpoint acknowledges packets even if the application is slow or does not read its socket. The
/// detection therefore relies only on packets without a reply: retransmissions, zero window probes and, if no data is
/// in flight, TCP keepalive probes. <c>TCP_USER_TIMEOUT</c> is no substitute, because it also closes a connection whose
/// receive window stays closed.
/// The kernel does the counting, and <see cref="SilenceRule"/> has the thresholds.
/// </remarks>
internal sealed class UpstreamSocket(BackendEndpoint endpoint, Socket socket, EventLoop loop) : LoopSocket(socket, loop)
{
    /// <summary>The idle time before the first keepalive probe. Further probes follow once per second.</summary>
    private const int KeepAliveIdleSeconds = 3;

    /// <summary>The idle time before the first keepalive probe to a removed endpoint, which is the minimum.</summary>
    private const int RemovedKeepAliveIdleSeconds = 1;

    /// <summary>
    /// The kernel's limit on unanswered probes. It is the maximum, so that <see cref="CloseIfSilent"/> acts first.
    /// </summary>
    private const int KeepAliveProbeCount = 127;

    /// <summary>The <c>TCP_LINGER2</c> socket option (linux/tcp.h).</summary>
    private const int TcpLinger2 = 8;

    /// <summary>The <c>TCP_RTO_MAX_MS</c> socket option (linux/tcp.h), which exists since Linux 6.15.</summary>
    private const int TcpRtoMaxMillis = 44;

    /// <summary>The longest interval between retransmissions and between zero window probes.</summary>
    private const int MaxRetransmissionIntervalMillis = 2_000;

    private static volatile bool supportsRtoMax = true;

    /// <summary>The lock, or null if the kernel sizes the receive buffer.</summary>
    private ReceiveBufferLock? bufferLock;

    private bool wasRemoved;

    /// <summary>Whether the last check found silence. Only a second check closes the socket.</summary>
    private bool isSuspect;

    public BackendEndpoint Endpoint => endpoint;

    /// <summary>Whether the connection relays a TCP, TLS or upgraded stream instead of requests.</summary>
    public bool IsStream { get; set; }

    /// <summary>Whether <see cref="CloseIfSilent"/> has closed the socket.</summary>
    public bool IsSilent { get; private set; }

    /// <summary>Whether the kernel is still waiting for a reply to the SYN.</summary>
    public bool IsWaitingForSynAck => TcpInfo.Read(Socket).IsWaitingForSynAck;

    /// <summary>Sends the SYN. The socket uses the loop of the current client connection, if there is one.</summary>
    /// <exception cref="SocketException">The socket cannot be created, or the endpoint has no route.</exception>
    public static UpstreamSocket BeginConnect(BackendEndpoint endpoint)
    {
        var socket = CreateConnecting(IPEndPoint.Parse(endpoint.Address));
        return new UpstreamSocket(endpoint, socket, ClientConnection.Current?.Socket.Loop ?? EventLoop.Next())
        {
            Flow = endpoint.Address.GetHashCode(StringComparison.Ordinal),
        };
    }

    /// <summary>
    /// Releases the local port as soon as the endpoint has acknowledged all data and the FIN. TIME_WAIT would hold the
    /// port for a minute, so a few hundred short connections per second would use up all ports for the endpoint.
    /// </summary>
    public void SkipTimeWait() =>
        Socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpLinger2, BitConverter.GetBytes(-1));

    /// <summary>
    /// Ends the connection with a reset. After <c>Connection: close</c>, both sides close at the same time, which leads
    /// to TIME_WAIT despite <see cref="SkipTimeWait"/>.
    /// </summary>
    public void ResetOnClose() => Socket.LingerState = new LingerOption(enable: true, seconds: 0);

    /// <summary>Starts the detection, and limits the kernel's buffers. The socket must be connected.</summary>
    public void StartMonitoring()
    {
        Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveIdleSeconds);
        Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
        Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbeCount);
        Socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        Socket.LimitUnsentData();
        bufferLock = ReceiveBufferLock.Acquire(Socket);
        if (supportsRtoMax)
            LimitRetransmissionInterval();
        SilenceMonitor.Add(this);
    }

    /// <summary>Prepares a pooled connection for the request of a client with the given flow.</summary>
    public void BeginRequest(int flow)
    {
        Flow = flow;
        bufferLock?.EndBurst();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        OnReadStarted();
        return base.ReadAsync(buffer, cancellationToken);
    }

    public override int TryReceive(Span<byte> buffer) => CountReceived(base.TryReceive(buffer));

    /// <summary>Records the start of a read. Call it where <see cref="ClientConnection.Current"/> is set.</summary>
    public void OnReadStarted() => bufferLock?.OnReadStarted();

    /// <inheritdoc cref="SplicePipe.Fill"/>
    public int Fill(SplicePipe pipe, int maxLength) => CountReceived(pipe.Fill(this, maxLength));

    /// <summary>Receives on any thread while no read is pending. The loop tolerates finding the socket empty.</summary>
    /// <inheritdoc cref="LoopSocket.TryReceive(Span{byte})"/>
    public int ReceiveNow(Span<byte> buffer)
    {
        OnReadStarted();
        // The loop records that it has emptied the socket, which saves the system calls that would find no data.
        if (Loop.IsCurrent)
            return TryReceive(buffer);
        var length = Socket.Receive(buffer, SocketFlags.None, out var error);
        return error switch
        {
            SocketError.Success => CountReceived(length),
            SocketError.WouldBlock => WouldBlock,
            _ => throw CreateException(new SocketException((int)error)),
        };
    }

    /// <summary>
    /// Resets the connection if the endpoint is silent, which fails all pending operations. A removed endpoint is
    /// probed in every check and gets less time to reply. If it replies, it can finish its requests.
    /// </summary>
    /// <param name="onlyIfRemoved">Whether to skip the check if the endpoint is ready and not suspect.</param>
    /// <returns>Whether the endpoint is removed or suspect, so that the socket needs another check soon.</returns>
    public bool CloseIfSilent(bool onlyIfRemoved)
    {
        var isRemoved = endpoint.IsRemoved;
        if (onlyIfRemoved && !isRemoved && !isSuspect)
            return false;
        try
        {
            var wasSuspect = isSuspect;
            var packets = UnansweredPackets.From(TcpInfo.Read(Socket));
            isSuspect = SilenceRule.IsSilent(packets, isRemoved, IsStream || endpoint.HasOnlyHttp2WebSockets);
            if (isRemoved || wasRemoved)
            {
                // Setting the option sends a probe immediately if the connection has been idle for that long.
                var idleSeconds = isRemoved ? RemovedKeepAliveIdleSeconds : KeepAliveIdleSeconds;
                Socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, idleSeconds);
                wasRemoved = isRemoved;
            }

            // The kernel counts a packet when it sends it, so the reply to the last one can still be on its way.
            if (!wasSuspect || !isSuspect)
                return isSuspect || isRemoved;
            // An endpoint can exit after it has sent a response that a slow client has not received yet.
            if (Socket.Available > 0)
                return true;
            IsSilent = true;
            endpoint.MarkSilent();
            Reset();
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection was closed concurrently.
        }

        return false;
    }

    protected override void OnReleased() => SilenceMonitor.Remove(this);

    private int CountReceived(int length)
    {
        if (length > 0 && bufferLock?.OnReceived(length) == true)
            bufferLock = null;
        return length;
    }

    private void LimitRetransmissionInterval()
    {
        try
        {
            Socket.SetRawSocketOption(
                (int)SocketOptionLevel.Tcp, TcpRtoMaxMillis, BitConverter.GetBytes(MaxRetransmissionIntervalMillis));
        }
        catch (SocketException)
        {
            // On older kernels, the interval between zero window probes grows to two minutes.
            supportsRtoMax = false;
        }
    }
}
