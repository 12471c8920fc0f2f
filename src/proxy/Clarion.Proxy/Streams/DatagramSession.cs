using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Streams;

/// <summary>Relays the datagrams between one client address and one endpoint.</summary>
internal sealed partial class DatagramSession : IDisposable
{
    public const int MaxDatagramLength = 64 * 1024;

    /// <summary>A resolver queries for A and then for AAAA records, and never uses the session again.</summary>
    private const int LookupRoundTrips = 2;

    /// <summary>A session that is active for this long is not a lookup. Resolvers retry after five seconds.</summary>
    private static readonly TimeSpan LookupDuration = TimeSpan.FromSeconds(10);

    private readonly long createdAt;
    private readonly Socket clientSocket;
    private readonly LoopSocket endpointSocket;
    private readonly ILogger logger;
    private readonly Action<Failure> onFailed;
    private bool hasNewReply;

    /// <summary>How often the client has responded to a new reply, up to <see cref="LookupRoundTrips"/>.</summary>
    private int followUps;

    private long lastActivity;
    private int isDisposed;

    /// <param name="flow">The <see cref="LoopSocket.Flow"/> for the replies.</param>
    /// <param name="onFailed">Called when the socket to the endpoint fails, typically after an ICMP error.</param>
    /// <exception cref="SocketException">The socket to the endpoint cannot be created or connected.</exception>
    public DatagramSession(
        Socket clientSocket,
        SocketAddress client,
        BackendId backend,
        BackendEndpoint endpoint,
        int flow,
        ILogger logger,
        Action<Failure> onFailed)
    {
        this.logger = logger;
        this.onFailed = onFailed;
        this.clientSocket = clientSocket;
        Client = client;
        Backend = backend;
        Endpoint = endpoint;
        createdAt = endpoint.Time.GetTimestamp();
        lastActivity = createdAt;
        var address = IPEndPoint.Parse(endpoint.Address);
        var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        try
        {
            socket.Connect(address);
        }
        catch
        {
            // Without a route to the endpoint, every datagram would otherwise leak a file descriptor.
            socket.Dispose();
            throw;
        }

        endpointSocket = new LoopSocket(socket, EventLoop.Next()) { Flow = flow };
        endpoint.BeginRequest();
        endpointSocket.StartRead(RelayReply);
    }

    public SocketAddress Client { get; }

    /// <summary>The IP address in <see cref="Client"/>.</summary>
    public required IPAddress Source { get; init; }

    /// <summary>The NAMESPACE/NAME of the Gateway that owned the port when the session was created.</summary>
    public required string Gateway { get; init; }

    /// <summary>The NAMESPACE/NAME of the route that created the session.</summary>
    public required RouteId Route { get; init; }

    public required Action OnClosed { get; init; }

    public BackendId Backend { get; }

    public BackendEndpoint Endpoint { get; }

    /// <summary>Whether a socket error occurred, typically because the endpoint closed its port.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether the client has continued after a reply, and the session is more than a lookup.</summary>
    public bool IsEstablished => followUps == LookupRoundTrips
        || (followUps > 0 && ActiveTime >= LookupDuration);

    public TimeSpan IdleTime => Endpoint.Time.GetElapsedTime(Volatile.Read(ref lastActivity));

    private TimeSpan ActiveTime => Endpoint.Time.GetElapsedTime(createdAt, Volatile.Read(ref lastActivity));

    /// <summary>Sends a datagram to the endpoint. Like a router, it drops the datagram if the queue is full.</summary>
    public void Send(ReadOnlySpan<byte> datagram)
    {
        Volatile.Write(ref lastActivity, Endpoint.Time.GetTimestamp());
        if (followUps < LookupRoundTrips && Interlocked.Exchange(ref hasNewReply, false))
            followUps++;
        try
        {
            endpointSocket.Socket.Send(datagram, SocketFlags.None, out var error);
            if (error is not (SocketError.Success or SocketError.WouldBlock))
                Fail(new SocketException((int)error));
        }
        catch (ObjectDisposedException exception)
        {
            Fail(exception);
        }
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref isDisposed, 1) != 0)
            return;
        endpointSocket.Dispose();
        Endpoint.EndRequest();
        OnClosed();
    }

    [LoggerMessage(1542, LogLevel.Debug, "Cannot send a reply of UDPRoute {Route} to client {Client}")]
    private static partial void LogReplyFailed(ILogger logger, Exception exception, string route, IPAddress client);

    private void Fail(Exception? exception)
    {
        HasFailed = true;
        // Closing a session aborts its pending operations, which is not a failure of the endpoint.
        if (exception is SocketException error && Volatile.Read(ref isDisposed) == 0)
            onFailed(Failure.FromConnectError(error) with { Detail = $"The UDP session failed: {error.Message}." });
    }

    private void Reply(ReadOnlySpan<byte> datagram)
    {
        Volatile.Write(ref lastActivity, Endpoint.Time.GetTimestamp());
        Volatile.Write(ref hasNewReply, true);
        try
        {
            clientSocket.SendTo(datagram, SocketFlags.None, Client);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The endpoint is not at fault, and the error affects only this datagram.
            LogReplyFailed(logger, exception, Route.Text, Source);
        }
    }

    /// <summary>Relays one datagram in a step of the loop, and returns true if the session has ended.</summary>
    private bool RelayReply()
    {
        try
        {
            using var buffer = MemoryPool<byte>.Shared.Rent(MaxDatagramLength);
            var length = endpointSocket.TryReceiveFrom(buffer.Memory.Span, sender: null);
            if (length == LoopSocket.WouldBlock)
                return false;
            Reply(buffer.Memory.Span[..length]);
            endpointSocket.WakeReader();
            return false;
        }
        catch (Exception exception) when (exception is IOException or OutOfMemoryException)
        {
            Fail(exception.InnerException);
            return true;
        }
    }
}
