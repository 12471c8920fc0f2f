using System.Net.Security;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// An HTTP/1.1 connection to an endpoint, used by one request at a time. <see cref="ConnectionReaper"/> closes it when
/// the deadline passes or the client disconnects, which fails any pending operation.
/// </summary>
/// <param name="tls">The TLS stream on top of the socket, or null for cleartext.</param>
/// <param name="upstream">The TLS settings that the connection was opened with.</param>
internal sealed class Http1Connection(UpstreamSocket socket, SslStream? tls, Upstream upstream, ConnectionReaper reaper)
    : IDisposable
{
    /// <summary>
    /// The size of the connection's dedicated buffer, in bytes. It is not rented, because the shared pool holds too few
    /// buffers for all active connections.
    /// </summary>
    public const int InitialBufferLength = 4 * 1024;

    /// <summary>
    /// The size limit for the status line and headers of a response, in bytes. Kestrel enforces the limit for requests.
    /// </summary>
    private const int MaxBufferLength = 256 * 1024;

    /// <summary>The memory for one byte of a response header: the byte, and its character in a string.</summary>
    private const int BytesPerHeaderByte = 1 + sizeof(char);

    private readonly Lock gate = new();
    private byte[] initialBuffer = new byte[InitialBufferLength];
    private byte[] buffer = [];
    private volatile bool isDisposed;
    private int unreadStart;
    private int unreadEnd;
    private long deadline = long.MaxValue;
    private CancellationToken clientDisconnected;
    private CancellationTokenRegistration disconnectRegistration;

    /// <summary>The memory that the client's connection is charged for large response headers, in bytes.</summary>
    private long chargedBytes;

    /// <summary>The zero-byte TLS read that <see cref="TryResume"/> started, or null if none is pending.</summary>
    private Task<int>? readAhead;

    public Upstream Upstream => upstream;

    public EventLoop Loop => socket.Loop;

    public BackendEndpoint Endpoint => socket.Endpoint;

    /// <summary>The timer that measures the reads of the current request, or null.</summary>
    public TransferTimer? Timer { get; set; }

    /// <inheritdoc cref="LoopSocket.IsCorked"/>
    public bool IsCorked { get => socket.IsCorked; set => socket.IsCorked = value; }

    /// <summary>The headers of the current response.</summary>
    public List<ResponseHeader> ResponseHeaders { get; } = [];

    /// <summary>The timestamp until which the connection can be reused while it is idle.</summary>
    public long IdleUntil { get; set; } = long.MaxValue;

    /// <summary>Whether the endpoint has sent any data since <see cref="BeginRequest"/>.</summary>
    public bool HasReceivedData { get; private set; }

    /// <summary>The number of 1xx responses since <see cref="BeginRequest"/>.</summary>
    public int InformationalResponseCount { get; set; }

    /// <summary>The data that has been received but not consumed.</summary>
    public ReadOnlySpan<byte> Unread => buffer.AsSpan(unreadStart, unreadEnd - unreadStart);

    /// <summary>
    /// The buffer for building the request line and headers. After they are sent, the same buffer receives the
    /// response.
    /// </summary>
    public byte[] Buffer => buffer;

    /// <summary>Checks an idle connection before it is reused.</summary>
    /// <returns>
    /// True if the idle timeout has not passed, and the endpoint has neither closed the connection nor sent unsolicited
    /// data.
    /// </returns>
    public bool TryResume()
    {
        if (IdleUntil <= Endpoint.Time.GetTimestamp())
            return false;
        try
        {
            if (!socket.IsQuiet())
                return false;
            // The TLS stream can have buffered more than the previous response.
            readAhead = tls?.ReadAsync(Memory<byte>.Empty).AsTask();
            return readAhead is not { IsCompleted: true };
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Prepares the connection for a request.</summary>
    /// <param name="requestDeadline">The timestamp at which the reaper closes the connection.</param>
    /// <param name="disconnectToken">A token that is canceled when the client disconnects.</param>
    /// <param name="flow">The <see cref="LoopSocket.Flow"/> of the client.</param>
    public void BeginRequest(long requestDeadline, int flow, CancellationToken disconnectToken)
    {
        socket.BeginRequest(flow);
        buffer = initialBuffer;
        unreadStart = 0;
        unreadEnd = 0;
        HasReceivedData = false;
        InformationalResponseCount = 0;
        // Only EndRequest needs the lock, so that the reaper never applies these values to a later request.
        clientDisconnected = disconnectToken;
        Volatile.Write(ref deadline, requestDeadline);
        reaper.Wake();
    }

    /// <summary>
    /// Turns the connection into a stream after an upgrade. The timeouts of a rule no longer apply, and the silence
    /// thresholds are those of <see cref="UpstreamSocket.IsStream"/>. Only <see cref="Unread"/> keeps a buffer.
    /// </summary>
    public void BecomeStream()
    {
        lock (gate)
            deadline = long.MaxValue;
        socket.IsStream = true;
        buffer = Unread.ToArray();
        initialBuffer = [];
        unreadStart = 0;
        unreadEnd = buffer.Length;
    }

    /// <inheritdoc cref="UpstreamSocket.ResetOnClose"/>
    public void ResetOnClose() => socket.ResetOnClose();

    /// <summary>Makes the reaper close the idle connection in its next scan.</summary>
    public void Expire()
    {
        lock (gate)
            deadline = 0;
        reaper.Wake();
    }

    /// <summary>Returns the cause of an exception that occurred during the current request.</summary>
    public Failure Classify(Exception exception)
    {
        if (Endpoint.Time.GetTimestamp() >= Volatile.Read(ref deadline))
            return Failure.RouteTimeout;
        if (Timer?.Failure is { } timeout)
            return timeout;
        if (socket.IsSilent)
            return Failure.Silent;
        // The reaper can close an idle connection just as a request takes it from the pool.
        return Failure.FromException(isDisposed ? UpstreamException.CreateClosed() : exception);
    }

    /// <summary>Ends the request, starts the idle timeout and drops any enlarged buffer.</summary>
    public void EndRequest()
    {
        lock (gate)
        {
            deadline = IdleUntil;
            clientDisconnected = default;
            disconnectRegistration.Unregister();
            disconnectRegistration = default;
        }

        Timer = null;
        buffer = [];
        ResponseHeaders.Clear();
        if (chargedBytes > 0)
            SetCharge(0);
    }

    /// <summary>
    /// Closes the connection if its deadline has passed or its client has disconnected. Only the reaper calls this
    /// method.
    /// </summary>
    /// <returns>The deadline, or null if the connection is closed.</returns>
    public long? CloseIfExpired(long now)
    {
        lock (gate)
        {
            if (now >= deadline || clientDisconnected.IsCancellationRequested)
            {
                Dispose();
                return null;
            }

            Timer?.Watch();
            if (disconnectRegistration == default)
                disconnectRegistration = clientDisconnected.UnsafeRegister(OnDisconnected, this);
            return deadline;
        }

        static void OnDisconnected(object? state) => ((Http1Connection)state!).CloseIfAbandoned();
    }

    /// <exception cref="IOException">The connection has failed.</exception>
    public ValueTask SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken = default) =>
        (tls ?? (Stream)socket).WriteAsync(bytes, cancellationToken);

    /// <summary>Receives directly into the caller's memory.</summary>
    public ValueTask<int> ReceiveAsync(Memory<byte> memory, CancellationToken cancellationToken = default) =>
        Timer is null
            ? StartReceiveAsync(memory, cancellationToken)
            : Timer.MeasureReadAsync(StartReceiveAsync(memory, cancellationToken));

    /// <summary>
    /// Appends received data to <see cref="Unread"/>. The caller must pass the result to <see cref="CommitReceived"/>.
    /// </summary>
    /// <exception cref="IOException">The unread data exceeds the buffer limit.</exception>
    public ValueTask<int> ReceiveAsync()
    {
        if (unreadStart > 0)
        {
            Unread.CopyTo(buffer);
            unreadEnd -= unreadStart;
            unreadStart = 0;
        }

        if (unreadEnd >= MaxBufferLength)
            throw new IOException($"The endpoint's response headers exceed {MaxBufferLength} bytes.");
        if (unreadEnd == buffer.Length)
        {
            Grow();
            SetCharge(BytesPerHeaderByte * buffer.Length);
        }

        return ReceiveAsync(buffer.AsMemory(unreadEnd));
    }

    /// <exception cref="IOException">The length is 0, which means that the endpoint closed the connection.</exception>
    public void CommitReceived(int length)
    {
        if (length <= 0)
            throw UpstreamException.CreateClosed();
        unreadEnd += length;
        HasReceivedData = true;
    }

    /// <summary>Consumes the given number of bytes from <see cref="Unread"/>.</summary>
    public void Advance(int length) => unreadStart += length;

    /// <summary>Doubles the buffer and preserves its content.</summary>
    /// <remarks>The shared pool would keep 32 buffers of each size per core, outside the memory budget.</remarks>
    public void Grow() => Array.Resize(ref buffer, buffer.Length * 2);

    public void Dispose()
    {
        isDisposed = true;
        socket.Dispose();
        tls?.Dispose();
    }

    private void CloseIfAbandoned()
    {
        lock (gate)
        {
            // The connection may already belong to another request.
            if (clientDisconnected.IsCancellationRequested)
                reaper.Close(this);
        }
    }

    private ValueTask<int> StartReceiveAsync(Memory<byte> memory, CancellationToken cancellationToken)
    {
        if (tls is null)
            return socket.ReadAsync(memory, cancellationToken);
        return readAhead is null
            ? tls.ReadAsync(memory, cancellationToken)
            : ReceiveAfterReadAheadAsync(memory, cancellationToken);
    }

    private async ValueTask<int> ReceiveAfterReadAheadAsync(Memory<byte> memory, CancellationToken cancellationToken)
    {
        await readAhead!;
        readAhead = null;
        return await tls!.ReadAsync(memory, cancellationToken);
    }

    private void SetCharge(long bytes)
    {
        ClientConnection.Current?.Charge(bytes - chargedBytes);
        chargedBytes = bytes;
    }
}
