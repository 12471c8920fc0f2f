using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;

namespace Clarion.Proxy.Transport.Kestrel;

/// <summary>
/// Passes a client's input to Kestrel. It receives only while Kestrel waits for data, so the loop and Kestrel never use
/// the buffer at the same time.
/// </summary>
internal sealed class SocketPipeReader : PipeReader
{
    private readonly ClientSocket socket;
    private readonly ByteQueue queue;
    private readonly SocketOperation<ReadResult> operation;
    private readonly Func<Span<byte>, int> receive;

    /// <summary>The number of queued bytes that Kestrel has seen. It needs more before it can continue.</summary>
    private int examinedLength;

    private bool isAtEnd;
    private volatile bool isCanceled;
    private volatile bool isAborted;

    public SocketPipeReader(ClientSocket socket, MemoryPool<byte> pool)
    {
        this.socket = socket;
        queue = new ByteQueue(pool);
        operation = new SocketOperation<ReadResult>(socket, TryReceive);
        receive = socket.TryReceive;
    }

    /// <summary>The mask of an HTTP/1.x connection, or null.</summary>
    public RequestLineMask? Mask { get; init; }

    private bool HasResult => examinedLength < queue.Length || isAtEnd || isCanceled || IsAborted;

    private bool IsAborted => isAborted || socket.IsClosed;

    /// <summary>Fails the pending read and all later reads, and leaves the socket open.</summary>
    public void Abort()
    {
        isAborted = true;
        socket.WakeReader();
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        // Buffered input, such as pipelined requests, continues in a new step once this one has taken long enough.
        var hasResult = HasResult;
        if (hasResult && socket.Loop.HasTimeLeft && TryRead(out var result))
            return ValueTask.FromResult(result);
        var read = operation.ReadAsync(cancellationToken);
        if (hasResult)
            socket.WakeReader();
        return read;
    }

    public override bool TryRead(out ReadResult result)
    {
        // After an abort, Kestrel no longer skips unread bodies, and would parse a buffered body as the next request.
        if (IsAborted)
            throw new ConnectionAbortedException();
        result = default;
        if (!HasResult)
            return false;
        Mask?.Apply(MemoryMarshal.AsMemory(queue.Data).Span);
        var wasCanceled = isCanceled && Interlocked.Exchange(ref isCanceled, false);
        result = new ReadResult(new ReadOnlySequence<byte>(queue.Data), wasCanceled, isAtEnd);
        return true;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (queue.Length == 0 || consumed.GetObject() is null)
            return;
        var data = new ReadOnlySequence<byte>(queue.Data);
        examinedLength = (int)data.Slice(consumed, examined).Length;
        queue.Consume((int)data.Slice(data.Start, consumed).Length);
        queue.Trim();
    }

    public override void CancelPendingRead()
    {
        isCanceled = true;
        socket.WakeReader();
    }

    public override void Complete(Exception? exception = null)
    {
    }

    private bool TryReceive(out ReadResult result)
    {
        try
        {
            if (!HasResult && socket.HasInput)
                isAtEnd = queue.Receive(receive) == 0;
        }
        catch (IOException exception) when (exception.InnerException is SocketException)
        {
            // Kestrel does not count this exception as an error on an idle connection.
            throw new ConnectionResetException(exception.Message, exception);
        }

        return TryRead(out result);
    }
}
