using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>Gives a socket the behavior that SslStream and the HTTP client expect, and owns it.</summary>
/// <remarks>
/// <list type="bullet">
/// <item>Writes can overlap, because SslStream writes during a read if the endpoint renegotiates.</item>
/// <item>
/// A read completes at once if data has arrived. That is how the HTTP client detects an unsolicited response or the end
/// of an idle connection. After several such reads, it continues in a turn of the <see cref="FairScheduler"/>.
/// </item>
/// </list>
/// </remarks>
[SuppressMessage("Usage", "CA2213", Justification = "A semaphore whose wait handle is unused needs no disposal.")]
internal sealed class LibraryStream(UpstreamSocket socket) : AsyncStream
{
    private const int MaxImmediateReads = 8;

    private readonly SemaphoreSlim writeSlot = new(1);
    private int immediateReads;

    /// <summary>Whether every read continues in a turn, because its data is a step of a TLS handshake.</summary>
    public bool IsInTlsHandshake { get; set; }

    /// <summary>
    /// Whether only a read reports the end of the connection. After a failed write, such as a SETTINGS ack, the HTTP/2
    /// client would drop the responses and the GOAWAY that have already arrived.
    /// </summary>
    public bool IgnoresWriteErrors { get; set; }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (IsInTlsHandshake || immediateReads == MaxImmediateReads)
            return ContinueInTurnAsync(WaitAsync(buffer, cancellationToken));
        if (socket.IsClosed)
            return WaitAsync(buffer, cancellationToken);
        if (buffer.IsEmpty)
            return socket.IsQuiet() ? WaitAsync(buffer, cancellationToken) : ValueTask.FromResult(0);
        immediateReads++;
        try
        {
            var length = socket.ReceiveNow(buffer.Span);
            return length == LoopSocket.WouldBlock
                ? WaitAsync(buffer, cancellationToken)
                : ValueTask.FromResult(length);
        }
        catch (IOException exception)
        {
            return ValueTask.FromException<int>(exception);
        }
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await writeSlot.WaitAsync(cancellationToken);
        try
        {
            await socket.WriteAsync(buffer, cancellationToken);
        }
        catch (IOException exception) when (IgnoresWriteErrors && exception.InnerException
            is SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown })
        {
            // The reader reaches the end of the connection after the remaining data.
        }
        finally
        {
            writeSlot.Release();
        }
    }

    protected override void Dispose(bool disposing)
    {
        socket.Dispose();
        base.Dispose(disposing);
    }

    private static async ValueTask<int> ContinueInTurnAsync(ValueTask<int> read)
    {
        var length = await read;
        await FairScheduler.Shared.WaitForTurn(ClientConnection.Current);
        return length;
    }

    private ValueTask<int> WaitAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        immediateReads = 0;
        return socket.ReadAsync(buffer, cancellationToken);
    }
}
