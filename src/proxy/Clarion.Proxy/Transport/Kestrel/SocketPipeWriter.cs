using System.Buffers;
using System.IO.Pipelines;

namespace Clarion.Proxy.Transport.Kestrel;

/// <summary>
/// Passes Kestrel's output to a client. A small flush completes at once, and the loop sends the data at the end of its
/// turn. A large flush completes when the kernel has accepted the data.
/// </summary>
internal sealed class SocketPipeWriter : PipeWriter
{
    /// <summary>The backlog from which a flush sends immediately, and waits if the socket is full.</summary>
    private const int MaxBacklog = 32 * 1024;

    private const int MaxInitialLength = 64 * 1024;

    /// <summary>Guards all fields, because Kestrel can write on any thread while the loop sends.</summary>
    private readonly Lock gate = new();

    private readonly ClientSocket socket;
    private readonly ByteQueue queue;
    private readonly Func<bool> tryFinishSending;

    /// <summary>The number of bytes at the start of the queue that can be sent.</summary>
    private int flushedLength;

    /// <summary>The size of the last flush, which predicts the size of the next one.</summary>
    private int lastFlushLength;

    /// <summary>Whether Kestrel holds memory of the queue, which then must not be returned.</summary>
    private bool isWriting;

    /// <summary>Whether the socket has a pending write.</summary>
    private bool isSending;

    private TaskCompletionSource<FlushResult>? waitingFlush;

    public SocketPipeWriter(ClientSocket socket, MemoryPool<byte> pool)
    {
        this.socket = socket;
        queue = new ByteQueue(pool);
        tryFinishSending = TryFinishSending;
    }

    public bool IsHttp2 { get; init; }

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes
    {
        get
        {
            lock (gate)
                return queue.Length - flushedLength;
        }
    }

    private FlushResult Result => new(isCanceled: false, isCompleted: socket.IsClosed);

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        lock (gate)
        {
            isWriting = true;
            var expectedLength = queue.HoldsMemory ? 1 : Math.Clamp(lastFlushLength, 1, MaxInitialLength);
            return queue.GetMemory(sizeHint > expectedLength ? sizeHint : expectedLength);
        }
    }

    public override void Advance(int bytes)
    {
        lock (gate)
            queue.Advance(bytes);
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        FlushAsync(MaxBacklog, cancellationToken);

    /// <summary>Waits until the kernel has accepted all data, or until the socket is closed.</summary>
    public ValueTask<FlushResult> DrainAsync() => FlushAsync(maxBacklog: 1, CancellationToken.None);

    public override void CancelPendingFlush()
    {
        TaskCompletionSource<FlushResult>? canceled;
        lock (gate)
        {
            canceled = waitingFlush;
            waitingFlush = null;
        }

        canceled?.SetResult(new FlushResult(isCanceled: true, isCompleted: false));
    }

    public override void Complete(Exception? exception = null)
    {
    }

    private ValueTask<FlushResult> FlushAsync(int maxBacklog, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            if (socket.IsClosed)
                return ValueTask.FromResult(Result);
            if (IsHttp2 && !socket.Loop.IsCurrent)
                KestrelThreads.MoveFrameWriterToLoop(socket, queue.Data.Span[flushedLength..]);
            isWriting = false;
            lastFlushLength = queue.Length - flushedLength;
            flushedLength = queue.Length;
            var canSendNow = flushedLength == 0 || (flushedLength >= maxBacklog && socket.Loop.IsCurrent);
            if (canSendNow && TrySend())
                return ValueTask.FromResult(Result);
            if (!isSending)
                socket.StartWrite(tryFinishSending);
            isSending = true;
            if (flushedLength < maxBacklog)
                return ValueTask.FromResult(Result);
            waitingFlush ??= new TaskCompletionSource<FlushResult>();
            return new ValueTask<FlushResult>(waitingFlush.Task.WaitAsync(cancellationToken));
        }
    }

    private bool TryFinishSending()
    {
        TaskCompletionSource<FlushResult>? finished;
        lock (gate)
        {
            if (!TrySend())
                return false;
            isSending = false;
            finished = waitingFlush;
            waitingFlush = null;
        }

        finished?.SetResult(Result);
        return true;
    }

    /// <returns>True if no flushed data is left, or if the connection has failed.</returns>
    private bool TrySend()
    {
        try
        {
            while (flushedLength > 0)
            {
                var length = socket.TrySend(queue.Data.Span[..flushedLength]);
                if (length == LoopSocket.WouldBlock)
                    return false;
                queue.Consume(length);
                flushedLength -= length;
            }
        }
        catch (Exception exception) when (exception is IOException or OutOfMemoryException)
        {
            // Kestrel learns of the end from the result of the flush and from the socket's token.
            socket.Reset();
        }

        if (!isWriting)
            queue.Trim();
        return true;
    }
}
