using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Clarion.Proxy.Transport;

/// <summary>A socket whose I/O an <see cref="EventLoop"/> performs. It allows one pending read and one write.</summary>
/// <remarks>
/// The class has no lock. Only the loop's thread receives, sends, tracks readiness and closes the file descriptor, so
/// the methods whose names start with <c>Try</c> are for a <see cref="SocketAttempt{T}"/> only. Any thread can start an
/// operation or request the close. A read always completes in a later step, even if data has arrived. A failed read or
/// write throws an <see cref="IOException"/> around a <see cref="SocketException"/>.
/// </remarks>
internal class LoopSocket : AsyncStream
{
    /// <summary>The result of a receive or a send that has to wait for the socket's next event.</summary>
    public const int WouldBlock = -1;

    /// <summary>The length from which a write does not wait for the end of the turn.</summary>
    private const int LargeWriteLength = 8 * 1024;

    private readonly long id;
    private readonly Action runRead;
    private readonly Action runWrite;

    private volatile Func<bool>? pendingRead;
    private volatile Func<bool>? pendingWrite;
    private volatile SocketEvents seenEvents;
    private volatile CloseMode closeMode;

    // Only the loop's thread uses these fields.
    private bool isReadable;
    private bool isWritable;
    private bool isReadQueued;
    private bool isWriteQueued;
    private bool isReleased;

    // The pending operation of the stream owns these fields.
    private SocketOperation<int>? streamRead;
    private SocketOperation<int>? streamWrite;
    private Memory<byte> destination;
    private ReadOnlyMemory<byte> unsent;

    /// <param name="socket">A socket that is bound, connected or connecting. This object becomes its owner.</param>
    /// <exception cref="SocketException">The loop cannot watch the socket, which has been closed.</exception>
    public LoopSocket(Socket socket, EventLoop loop)
    {
        Socket = socket;
        Loop = loop;
        runRead = RunRead;
        runWrite = RunWrite;
        try
        {
            id = loop.Add(this);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private enum CloseMode
    {
        None,
        Graceful,
        Reset,
    }

    /// <summary>The socket, for its options and addresses.</summary>
    public Socket Socket { get; }

    public EventLoop Loop { get; }

    /// <summary>The flow that is charged for the reads and for the code that follows them.</summary>
    /// <seealso cref="FairQueue{TStep}"/>
    public int Flow { get; set; }

    /// <summary>Whether the socket serves all clients of a port, so that a failed step must not close it.</summary>
    public bool IsListener { get; init; }

    /// <summary>
    /// Whether the kernel holds a partial packet back for the data of the next write, for up to 200 ms. Change it only
    /// while no write is pending.
    /// </summary>
    public bool IsCorked { get; set; }

    /// <summary>Whether the proxy has requested the close. The loop releases the file descriptor in its turn.</summary>
    public bool IsClosed => closeMode != CloseMode.None;

    /// <summary>All events that the kernel has reported so far.</summary>
    public SocketEvents SeenEvents => seenEvents;

    /// <summary>Whether a receive may return something. Only the loop's thread can read it.</summary>
    public virtual bool HasInput => isReadable || IsClosed;

    public static IOException CreateException(SocketException cause) => new IOException(cause.Message, cause);

    /// <summary>Creates a TCP socket that has sent its SYN. See <see cref="WaitForConnectAsync"/>.</summary>
    /// <exception cref="SocketException">The socket cannot be created, or the address has no route.</exception>
    public static Socket CreateConnecting(IPEndPoint remote)
    {
        var socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        socket.Blocking = false;
        socket.NoDelay = true;
        var address = remote.Serialize();
        if (SystemCalls.Connect(socket.SafeHandle, address.Buffer.Span, address.Size) == 0
            || Marshal.GetLastPInvokeError() == SystemCalls.EINPROGRESS)
            return socket;
        var error = new SocketException();
        socket.Dispose();
        throw error;
    }

    /// <summary>Waits for the end of the TCP handshake, as a write.</summary>
    /// <exception cref="SocketException">The handshake has failed.</exception>
    public ValueTask WaitForConnectAsync(CancellationToken cancellationToken) =>
        RunAsWriteAsync(IsConnected, cancellationToken);

    /// <summary>
    /// Returns whether an idle connection has received neither data nor its end. The loop knows that without a system
    /// call, but only as of the start of its turn.
    /// </summary>
    public bool IsQuiet() => !IsClosed && ((Loop.IsCurrent && !isReadable) || !Socket.Poll(0, SelectMode.SelectRead));

    /// <summary>Waits for data. With an empty buffer, it waits until a read may succeed, and returns 0.</summary>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        streamRead ??= new SocketOperation<int>(this, TryRead);
        streamRead.ThrowIfPending();
        destination = buffer;
        return streamRead.ReadAsync(cancellationToken);
    }

    /// <summary>Waits until the kernel has accepted all the data.</summary>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        streamWrite ??= new SocketOperation<int>(this, TryWrite);
        streamWrite.ThrowIfPending();
        unsent = buffer;
        return streamWrite.WriteAsync(isDeferred: buffer.Length < LargeWriteLength, cancellationToken);
    }

    /// <summary>Returns an awaitable that continues in a new step of the socket's flow.</summary>
    public EventLoop.StepAwaitable NextStep() => new EventLoop.StepAwaitable(this);

    /// <summary>Half-closes the connection, as a write. The peer can continue to send.</summary>
    public ValueTask ShutdownSendAsync() => RunAsWriteAsync(TryShutdownSend, CancellationToken.None);

    /// <summary>Closes the socket with a TCP RST, which the peer cannot mistake for the end of the data.</summary>
    public void Reset() => Close(CloseMode.Reset);

    /// <summary>Closes the socket, and waits until its port is free. No write may be pending.</summary>
    public async Task CloseAndWaitAsync()
    {
        Close(CloseMode.Graceful);
        await RunAsWriteAsync(() => isReleased, CancellationToken.None);
        // The caller may do more work than the loop can wait for.
        await Task.Yield();
    }

    /// <summary>Receives data from a stream socket.</summary>
    /// <returns>The number of bytes, 0 at the end of the data, or <see cref="WouldBlock"/>.</returns>
    public virtual int TryReceive(Span<byte> buffer)
    {
        var length = TryReceive(buffer, flags: 0);
        // A short read has emptied the socket, so more data causes another event. That saves the read that would block.
        // The end of the data has already had its event, and urgent data interrupts a read.
        const SocketEvents Exceptions = SocketEvents.HungUp | SocketEvents.Failed | SocketEvents.Urgent;
        if (length > 0 && length < buffer.Length && (seenEvents & Exceptions) == 0)
            isReadable = false;
        return length;
    }

    /// <summary>Copies data like <see cref="TryReceive(Span{byte})"/>, but leaves it in the socket.</summary>
    public int TryPeek(Span<byte> buffer) => TryReceive(buffer, SystemCalls.MSG_PEEK);

    /// <summary>Receives a datagram, and returns its length or <see cref="WouldBlock"/>.</summary>
    /// <param name="sender">An address of the socket's family that receives the source, or null.</param>
    public int TryReceiveFrom(Span<byte> buffer, SocketAddress? sender)
    {
        ThrowIf(IsClosed);
        var address = sender is null ? [] : sender.Buffer.Span[..sender.Size];
        var addressLength = address.Length;
        var result = SystemCalls.ReceiveFrom(
            Socket.SafeHandle, buffer, buffer.Length, SystemCalls.MSG_DONTWAIT, address, ref addressLength);
        return Check(result, ref isReadable);
    }

    /// <summary>Returns the next connection of a listening socket, or null if there is none.</summary>
    /// <exception cref="SocketException">A connection could not be accepted. The listener remains usable.</exception>
    public Socket? TryAccept()
    {
        ThrowIf(IsClosed);
        isReadable = isReadable && Socket.Poll(0, SelectMode.SelectRead);
        return isReadable ? Socket.Accept() : null;
    }

    /// <summary>Sends the start of the data. After <see cref="WouldBlock"/>, the next call must repeat it.</summary>
    /// <returns>The number of bytes, or <see cref="WouldBlock"/>.</returns>
    public virtual int TrySend(ReadOnlySpan<byte> data)
    {
        ThrowIf(isReleased);
        if (!isWritable)
            return WouldBlock;
        var flags = SystemCalls.MSG_DONTWAIT | SystemCalls.MSG_NOSIGNAL | (IsCorked ? SystemCalls.MSG_MORE : 0);
        return Check(SystemCalls.Send(Socket.SafeHandle, data, data.Length, flags), ref isWritable);
    }

    /// <summary>Makes the loop call a function in a step whenever input arrives, until it returns true.</summary>
    public void StartRead(Func<bool> tryRead)
    {
        pendingRead = tryRead;
        if (!Loop.IsCurrent || HasInput)
            WakeReader();
    }

    /// <summary>Makes the loop call a function whenever the socket can send, until it returns true.</summary>
    public void StartWrite(Func<bool> tryWrite)
    {
        pendingWrite = tryWrite;
        WakeWriter();
    }

    /// <summary>Makes the loop attempt the pending operations again.</summary>
    public void Wake()
    {
        WakeReader();
        WakeWriter();
    }

    /// <summary>Makes the loop attempt the pending read again.</summary>
    public void WakeReader()
    {
        if (Loop.IsCurrent)
        {
            if (isReadQueued)
                return;
            isReadQueued = true;
        }

        Loop.Post(this, runRead);
    }

    /// <summary>Records an event. Only the loop calls this method.</summary>
    public void OnEvents(SocketEvents events)
    {
        seenEvents |= events;
        if ((events & ~SocketEvents.Writable) != 0)
        {
            isReadable = true;
            WakeReader();
        }

        if ((events & (SocketEvents.Writable | SocketEvents.Failed)) != 0)
        {
            isWritable = true;
            if (pendingWrite is not null)
                WakeWriter();
        }
    }

    /// <summary>Resets the socket, even if a graceful close is pending. Only the loop calls this method.</summary>
    public void OnStepFailed()
    {
        if (!IsListener && Interlocked.Exchange(ref closeMode, CloseMode.Reset) == CloseMode.None)
            Loop.PostWrite(this, Release);
    }

    /// <summary>Throws the exception for a socket that the proxy has closed.</summary>
    protected static void ThrowIf(bool isClosed)
    {
        if (isClosed)
            throw CreateException(new SocketException((int)SocketError.OperationAborted));
    }

    /// <summary>Waits until a function that runs like a write returns true.</summary>
    protected ValueTask RunAsWriteAsync(Func<bool> tryRun, CancellationToken token) =>
        new SocketOperation<bool>(this, (out isDone) => isDone = tryRun()).WriteAsync(isDeferred: false, token);

    protected virtual bool TryShutdownSend()
    {
        ThrowIf(IsClosed);
        // The call fails only if the connection has ended, which the next read reports.
        _ = SystemCalls.Shutdown(Socket.SafeHandle, SystemCalls.SHUT_WR);
        return true;
    }

    /// <summary>Runs on the loop after an event or a read, if no further read is pending.</summary>
    protected virtual void OnNotReading()
    {
    }

    /// <summary>Runs once on the loop, after the file descriptor has been closed.</summary>
    protected virtual void OnReleased()
    {
    }

    protected override void Dispose(bool disposing)
    {
        Close(CloseMode.Graceful);
        base.Dispose(disposing);
    }

    /// <summary>Interprets the result of a system call, and clears the readiness if the call would block.</summary>
    private static int Check(nint result, ref bool isReady)
    {
        if (result >= 0)
            return (int)result;
        if (Marshal.GetLastPInvokeError() != SystemCalls.EAGAIN)
            throw CreateException(new SocketException());
        isReady = false;
        return WouldBlock;
    }

    private bool IsConnected()
    {
        ThrowIf(IsClosed);
        if (!seenEvents.HasFlag(SocketEvents.Failed))
            return isWritable;
        throw new SocketException((int)Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!);
    }

    private int TryReceive(Span<byte> buffer, int flags)
    {
        ThrowIf(IsClosed);
        if (!isReadable)
            return WouldBlock;
        var result = SystemCalls.Receive(Socket.SafeHandle, buffer, buffer.Length, flags | SystemCalls.MSG_DONTWAIT);
        return Check(result, ref isReadable);
    }

    private bool TryRead(out int length)
    {
        length = 0;
        if (destination.IsEmpty)
            return HasInput;
        length = TryReceive(destination.Span);
        if (length == WouldBlock)
            return false;
        destination = default;
        return true;
    }

    private bool TryWrite(out int length)
    {
        for (length = 0; !unsent.IsEmpty; unsent = unsent[length..])
        {
            length = TrySend(unsent.Span);
            if (length == WouldBlock)
                return false;
        }

        unsent = default;
        return true;
    }

    private void WakeWriter()
    {
        if (Loop.IsCurrent)
        {
            if (isWriteQueued)
                return;
            isWriteQueued = true;
        }

        Loop.PostWrite(this, runWrite);
    }

    private void RunRead()
    {
        isReadQueued = false;
        if (pendingRead is not { } tryRead)
        {
            OnNotReading();
            return;
        }

        // The field is cleared first, because another thread can start the next read as soon as this one has ended.
        pendingRead = null;
        try
        {
            if (!tryRead())
                pendingRead = tryRead;
            else if ((seenEvents & SocketEvents.HungUp) != 0)
                WakeReader();
        }
        catch when (!isReleased)
        {
            // One more attempt after the release lets the operation report the close to the code that waits for it.
            Interlocked.CompareExchange(ref pendingRead, tryRead, null);
            throw;
        }
    }

    private void RunWrite()
    {
        isWriteQueued = false;
        if (pendingWrite is not { } tryWrite)
            return;
        pendingWrite = null;
        try
        {
            if (!tryWrite())
                pendingWrite = tryWrite;
        }
        catch when (!isReleased)
        {
            // Like a read, the write gets one more attempt after the release.
            Interlocked.CompareExchange(ref pendingWrite, tryWrite, null);
            throw;
        }
    }

    private void Close(CloseMode mode)
    {
        if (Interlocked.CompareExchange(ref closeMode, mode, CloseMode.None) == CloseMode.None)
            Loop.PostWrite(this, Release);
    }

    private void Release()
    {
        // Data that was written before the close gets one attempt, as if it had not waited for the end of the turn.
        Loop.Invoke(this, runWrite);
        isReleased = true;
        Loop.Remove(id);
        // The pending operations end after this method, even if the rest of it throws.
        Wake();
        if (closeMode == CloseMode.Reset)
            Socket.Close(timeout: 0);
        else
            Socket.Dispose();
        OnReleased();
    }
}
