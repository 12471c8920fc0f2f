using System.Net.Sockets;
using Clarion.Linux.Streams;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>Keeps the receive buffer of an endpoint's socket at its initial size until the client keeps up.</summary>
/// <remarks>
/// The kernel sizes the buffer by how fast the proxy reads. The start of a download only fills the queues toward the
/// client, so it looks fast, and the endpoint could then park megabytes in the proxy for the slowest client. A fixed
/// size would limit fast transfers from a distant endpoint instead. The lock is released for good, because the kernel
/// does not grow a buffer again that has been shrunk.
/// </remarks>
internal sealed class ReceiveBufferLock
{
    private const int SOL_SOCKET = 1;

    /// <summary>The option that turns the automatic sizing on and off. It exists since Linux 5.14.</summary>
    private const int SO_BUF_LOCK = 72;

    private const int SOCK_RCVBUF_LOCK = 2;
    private const int TCP_WINDOW_CLAMP = 10;

    /// <summary>The length of a burst that exceeds what a client's kernel accepts without the application.</summary>
    private const int FastBurstBytes = 256 * 1024;

    /// <summary>The length that suffices for a distant endpoint, where each locked window costs a round trip.</summary>
    private const int DistantFastBurstBytes = 64 * 1024;

    /// <summary>The length from which a burst is measured, so that a small response costs nothing.</summary>
    private const int MeasuredBurstBytes = 16 * 1024;

    /// <summary>The delay between receiving data and asking for more that ends a burst.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan DistantRoundTrip = TimeSpan.FromMilliseconds(5);

    private static volatile bool isSupported = true;

    private readonly Socket socket;
    private long burstBytes;
    private long receivedAt;
    private bool isReading;

    /// <summary>The socket that the data goes to, or null for an HTTP/2 connection, which has flow control.</summary>
    private Socket? client;

    private ReceiveBufferLock(Socket socket) => this.socket = socket;

    /// <summary>Locks the buffer of a connected socket. Returns null if the kernel does not support that.</summary>
    public static ReceiveBufferLock? Acquire(Socket socket)
    {
        try
        {
            if (!isSupported)
                return null;
            socket.SetRawSocketOption(SOL_SOCKET, SO_BUF_LOCK, BitConverter.GetBytes(SOCK_RCVBUF_LOCK));
            return new ReceiveBufferLock(socket);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ProtocolOption)
        {
            isSupported = false;
            return null;
        }
    }

    /// <summary>Ends the burst, because the next response can be for another client.</summary>
    public void EndBurst()
    {
        burstBytes = 0;
        client = null;
    }

    /// <summary>Records that the proxy has passed on the previous data, and asks for more.</summary>
    public void OnReadStarted()
    {
        // SslStream waits for data with an empty read, so the read after that one must not count the wait as a delay.
        if (burstBytes < MeasuredBurstBytes || isReading)
            return;
        isReading = true;
        if (RealTime.Clock.GetElapsedTime(receivedAt) > MaxDelay)
            burstBytes = 0;
        client ??= ClientConnection.Current?.Socket.Socket;
    }

    /// <summary>Records received data, and releases the lock if the client has already taken a long burst.</summary>
    /// <returns>Whether the lock has been released.</returns>
    public bool OnReceived(int length)
    {
        if (IsBurstLong() && (client is null || !TcpInfo.Read(client).HasUnsentData))
        {
            Release();
            return true;
        }

        isReading = false;
        burstBytes += length;
        if (burstBytes >= MeasuredBurstBytes)
            receivedAt = RealTime.Clock.GetTimestamp();
        return false;
    }

    private bool IsBurstLong() => burstBytes >= FastBurstBytes
        || (burstBytes >= DistantFastBurstBytes && TcpInfo.Read(socket).MinRoundTripTime >= DistantRoundTrip);

    /// <summary>
    /// The kernel grows the buffer only after a round trip with more data than any before, which the locked window does
    /// not allow. The first step therefore happens here. The kernel doubles the size that is set.
    /// </summary>
    private void Release()
    {
        socket.ReceiveBufferSize *= 2;
        var size = BitConverter.GetBytes(socket.ReceiveBufferSize);
        socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TCP_WINDOW_CLAMP, size);
        socket.SetRawSocketOption(SOL_SOCKET, SO_BUF_LOCK, BitConverter.GetBytes(0));
    }
}
