using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Clarion.Bgp.Session;
using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Performs the socket I/O of one TCP connection to a peer. At most one receive and one send are in progress at a time,
/// and the owner is notified when either completes.
/// </summary>
/// <param name="id">The identifier of the connection in <see cref="PeerStateMachine"/>.</param>
/// <param name="target">
/// The peer's address and connection options. They are stored because the socket no longer reports its remote address
/// after a connection reset.
/// </param>
/// <param name="notify">Wakes the owner. It is called on any thread and must not block.</param>
internal sealed class PeerConnection(int id, Socket socket, TcpTarget target, Action notify) : IDisposable
{
    public const string ClosedByPeer = "the peer closed the connection";

    /// <summary>The receive buffer has room for the longest message and the start of the next one.</summary>
    public const int ReceiveBufferLength = 2 * ushort.MaxValue;

    /// <summary>
    /// Limits the receives per iteration, so that a peer that sends continuously cannot starve the loop.
    /// </summary>
    private const int MaxReceivesPerIteration = 16;

    /// <summary>
    /// Limits how long a graceful close can take, so that a peer that does not read the final messages cannot delay
    /// shutdown.
    /// </summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the peer has to acknowledge data with a changed TCP MD5 key. Most routers close the connection when
    /// their key changes, and sign those segments with the old key, so only the hold timer would notice.
    /// </summary>
    private static readonly TimeSpan KeyChangeTimeout = TimeSpan.FromSeconds(10);

    private readonly byte[] receiveBuffer = new byte[ReceiveBufferLength];
    private readonly CancellationTokenSource receiveCancellation = new();
    private int receivedLength;
    private ArrayBufferWriter<byte> pendingBytes = new();
    private ArrayBufferWriter<byte> inFlightBytes = new();
    private Task<int>? receiveTask;
    private Task? sendTask;
    private Instant? closeDeadline;
    private string? md5Key = target.Md5Key;
    private bool isKeyUnconfirmed;

    public int Id => id;

    /// <summary>The local address of the connection.</summary>
    public IpAddress Local { get; } = IpAddress.From(((IPEndPoint)socket.LocalEndPoint!).Address);

    public TcpTarget Target => target;

    /// <summary>Whether the last send has not succeeded yet, typically because the peer is not reading.</summary>
    public bool IsBlocked => sendTask is { IsCompletedSuccessfully: false };

    /// <summary>Whether the kernel has accepted all queued messages.</summary>
    public bool IsFlushed => !IsBlocked && pendingBytes.WrittenCount == 0;

    /// <summary>
    /// Whether the socket has data that has not been processed yet, for example after the process was suspended.
    /// </summary>
    public bool HasUnreadData => !IsClosed && receiveTask is { IsCompleted: false } && socket.Available > 0;

    /// <summary>The time when <see cref="ProcessIo"/> must run even if no I/O has completed.</summary>
    public Instant? NextDeadline => closeDeadline;

    /// <summary>Whether the socket has been closed.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>
    /// Updates the TCP MD5 key of the connection. No data is lost, because TCP retransmits the segments that are
    /// dropped while the two sides have different keys, for up to <see cref="KeyChangeTimeout"/>.
    /// </summary>
    public void SetMd5Key(string? password)
    {
        if (password == md5Key || IsClosed)
            return;
        md5Key = password;
        BgpSocketOptions.SetMd5Key(socket, target.Address, md5Key);
        BgpSocketOptions.SetUserTimeout(socket, KeyChangeTimeout);
        isKeyUnconfirmed = true;
    }

    /// <summary>Queues a message. Messages are sent in order, as fast as the peer reads them.</summary>
    public void Send(ReadOnlySpan<byte> message) => pendingBytes.Write(message);

    /// <summary>Starts closing the connection. Queued messages are sent first.</summary>
    public void Close(Instant now)
    {
        closeDeadline ??= now + CloseTimeout;
        notify();
    }

    /// <summary>Processes completed I/O and starts the next receive and send.</summary>
    /// <param name="machine">The state machine that consumes the received bytes.</param>
    /// <returns>
    /// The reason why the connection was lost, or null if it is still open or was closed deliberately.
    /// </returns>
    public string? ProcessIo(PeerStateMachine machine, Instant now, Outbox<PeerOutput> outbox)
    {
        try
        {
            if (sendTask is { IsFaulted: true })
                sendTask.GetAwaiter().GetResult();
            for (var count = 0; closeDeadline is null && Receive() is { } length; count++)
            {
                if (length == 0)
                    return Abort(ClosedByPeer);
                if (isKeyUnconfirmed)
                    BgpSocketOptions.SetUserTimeout(socket, target.UserTimeout);
                isKeyUnconfirmed = false;
                receivedLength += length;
                var consumed = machine.Receive(id, receiveBuffer.AsSpan(0, receivedLength), now, outbox);
                receiveBuffer.AsSpan(consumed, receivedLength - consumed).CopyTo(receiveBuffer);
                receivedLength -= consumed;
                if (count < MaxReceivesPerIteration)
                    continue;
                notify();
                break;
            }

            Flush();
            if (closeDeadline is not null)
                FinishClosing(now);
            return null;
        }
        catch (SocketException exception)
        {
            var reason = Abort(ConnectionErrors.Describe(exception));
            return closeDeadline is null ? reason : null;
        }
    }

    /// <summary>
    /// Starts sending the queued messages. A failure is reported by the next call to <see cref="ProcessIo"/>.
    /// </summary>
    public void Flush()
    {
        if (IsBlocked || pendingBytes.WrittenCount == 0)
            return;
        (inFlightBytes, pendingBytes) = (pendingBytes, inFlightBytes);
        pendingBytes.ResetWrittenCount();
        sendTask = SendAllAsync(inFlightBytes.WrittenMemory);
        if (!sendTask.IsCompletedSuccessfully)
            sendTask.GetAwaiter().UnsafeOnCompleted(notify);
    }

    /// <summary>Sets the bytes that the previous speaker has read from the socket without processing them.</summary>
    public void Resume(ReadOnlySpan<byte> unreadBytes)
    {
        unreadBytes.CopyTo(receiveBuffer);
        receiveTask = unreadBytes.IsEmpty ? null : Task.FromResult(unreadBytes.Length);
    }

    /// <summary>
    /// Stops reading and gives up the socket, instead of <see cref="Dispose"/>. The connection must be flushed.
    /// </summary>
    public async Task<(Socket Socket, ValueArray<byte> UnreadBytes)> DetachAsync()
    {
        await receiveCancellation.CancelAsync();
        // If the receive has failed, the next speaker finds the connection closed.
        await (receiveTask ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (receiveTask is { IsCompletedSuccessfully: true })
            receivedLength += receiveTask.Result;
        receiveCancellation.Dispose();
        return (socket, [.. receiveBuffer.AsSpan(0, receivedLength)]);
    }

    public void Dispose()
    {
        IsClosed = true;
        socket.Dispose();
        receiveCancellation.Dispose();
    }

    /// <summary>
    /// Returns the number of bytes received, 0 at the end of the stream, or null if no data has arrived yet.
    /// </summary>
    private int? Receive()
    {
        if (receiveTask is null)
        {
            receiveTask = socket.ReceiveAsync(receiveBuffer.AsMemory(receivedLength), receiveCancellation.Token)
                .AsTask();
            if (!receiveTask.IsCompleted)
                receiveTask.GetAwaiter().UnsafeOnCompleted(notify);
        }

        if (!receiveTask.IsCompleted)
            return null;
        var length = receiveTask.GetAwaiter().GetResult();
        receiveTask = null;
        return length;
    }

    private async Task SendAllAsync(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
            bytes = bytes[await socket.SendAsync(bytes)..];
    }

    /// <summary>
    /// Shuts down the sending side and drains the socket. Closing a socket with unread data makes the kernel reset the
    /// connection and discard the last messages sent.
    /// </summary>
    private void FinishClosing(Instant now)
    {
        if (IsFlushed)
        {
            socket.Shutdown(SocketShutdown.Send);
            receivedLength = 0;
            for (var count = 0; count < MaxReceivesPerIteration && Receive() is { } length; count++)
            {
                if (length == 0)
                {
                    Dispose();
                    return;
                }
            }
        }

        if (closeDeadline <= now)
            Dispose();
    }

    private string Abort(string reason)
    {
        Dispose();
        return reason;
    }
}
