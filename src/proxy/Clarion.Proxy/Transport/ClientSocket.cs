using System.Buffers;
using System.Net.Sockets;
using Clarion.Tls;

namespace Clarion.Proxy.Transport;

/// <summary>The socket of a client connection. After <see cref="StartTls"/>, it reads and writes plaintext.</summary>
internal sealed class ClientSocket(Socket socket, EventLoop loop) : LoopSocket(socket, loop)
{
    private const int MaxDiscardedLength = 128 * 1024;

    private readonly CancellationTokenSource disconnectedSource = new();

    // Only the loop's thread uses these fields.
    private TlsSession? tls;
    private Func<Span<byte>, int>? receiveRecords;

    /// <summary>The bytes of the current send that have been encrypted, but whose records are not sent yet.</summary>
    private int encryptedLength;

    /// <summary>
    /// A token that is canceled when the proxy closes the socket, or after one of the <see cref="DisconnectEvents"/>.
    /// Its callbacks run on the thread pool.
    /// </summary>
    public CancellationToken Disconnected => disconnectedSource.Token;

    /// <summary>
    /// The events that end the connection while no read is pending, for example during the wait for a backend. A
    /// pending read receives the remaining data first.
    /// </summary>
    public SocketEvents DisconnectEvents { get; set; }

    /// <summary>Whether <see cref="StartTls"/> has been called.</summary>
    public bool HasTls => receiveRecords is not null;

    public override bool HasInput => base.HasInput || tls is { HasInput: true };

    /// <summary>Takes over a session whose handshake is complete. Only the loop's thread can call it.</summary>
    /// <exception cref="IOException">The socket is closed. The caller still owns the session.</exception>
    public void StartTls(TlsSession session)
    {
        ThrowIf(IsClosed);
        tls = session;
        receiveRecords = base.TryReceive;
    }

    /// <summary>
    /// Sends the end of the data, and discards input that has arrived. Closing a socket with unread input would reset
    /// the connection, and the client could lose the last response.
    /// </summary>
    public ValueTask FinishAsync() => RunAsWriteAsync(TryFinish, CancellationToken.None);

    /// <summary>Discards the input without decrypting it, as a read, until it ends or the socket is closed.</summary>
    public async Task DiscardInputAsync()
    {
        var discard = new SocketOperation<int>(this, (out length) => (length = TryDiscard()) != WouldBlock);
        try
        {
            while (await discard.ReadAsync(CancellationToken.None) > 0)
                continue;
        }
        catch (IOException)
        {
            // The connection has been closed or reset, so no more input can arrive.
        }
    }

    public override int TryReceive(Span<byte> buffer)
    {
        if (tls is null)
            return base.TryReceive(buffer);
        ThrowIf(IsClosed);
        if (!tls.HasInput)
        {
            var received = base.HasInput ? tls.Input.Receive(receiveRecords!) : WouldBlock;
            if (received == 0 && tls.Input.Length > 0)
                throw new IOException("The client closed the connection within a TLS record.");
            if (received <= 0)
                return received;
        }

        try
        {
            var length = tls.Read(buffer);
            if (length != TlsSession.NeedsInput)
                return length;
            if (HasInput)
                WakeReader();
            return WouldBlock;
        }
        finally
        {
            // A read can cause an alert.
            TrySendRecords();
        }
    }

    public override int TrySend(ReadOnlySpan<byte> data)
    {
        if (tls is null)
            return base.TrySend(data);
        if (encryptedLength == 0)
            encryptedLength = tls.Write(data);
        if (!TrySendRecords())
            return WouldBlock;
        var length = encryptedLength;
        encryptedLength = 0;
        return length;
    }

    protected override bool TryShutdownSend()
    {
        ThrowIf(IsClosed);
        tls?.WriteCloseNotify();
        return TrySendRecords() && base.TryShutdownSend();
    }

    protected override void OnNotReading()
    {
        if ((SeenEvents & DisconnectEvents) != 0)
            _ = disconnectedSource.CancelAsync();
    }

    protected override void OnReleased()
    {
        tls?.Dispose();
        // The base class now fails every operation.
        tls = null;
        _ = disconnectedSource.CancelAsync();
    }

    private bool TryFinish()
    {
        if (!TryShutdownSend())
            return false;
        TryDiscard();
        return true;
    }

    private int TryDiscard()
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(MaxDiscardedLength);
        return base.TryReceive(buffer.Memory.Span);
    }

    /// <returns>True if no record is left.</returns>
    private bool TrySendRecords()
    {
        while (tls is { Output.Length: > 0 })
        {
            var length = base.TrySend(tls.Output.Data.Span);
            if (length == WouldBlock)
                return false;
            tls.Output.Consume(length);
            tls.Output.Trim();
        }

        return true;
    }
}
