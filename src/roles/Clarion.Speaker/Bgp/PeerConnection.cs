using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Clarion.Bgp.Session;
using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// One TCP connection to a peer: one receive and one send are under way at any time, and whoever owns it is woken when
/// one is done.
/// </summary>
/// <param name="id">What <see cref="PeerMachine"/> knows it by.</param>
/// <param name="target">The peer; the socket does not know it any more once the peer has reset it.</param>
/// <param name="notify">Called from any thread; must not block.</param>
internal sealed class PeerConnection(int id, Socket socket, TcpTarget target, Action notify) : IDisposable
{
    public const string ClosedByPeer = "the peer closed the connection";

    /// <summary>A peer that never stops sending must not keep the loop from everything else.</summary>
    private const int ReceivesMax = 16;

    /// <summary>A peer that does not take the last words must not keep a speaker from ending.</summary>
    private static readonly TimeSpan ClosePatience = TimeSpan.FromSeconds(1);

    /// <summary>The longest message, and the beginning of the next one.</summary>
    private readonly byte[] received = new byte[2 * ushort.MaxValue];

    private int receivedLength;
    private ArrayBufferWriter<byte> pending = new();
    private ArrayBufferWriter<byte> sent = new();
    private Task<int>? receiving;
    private Task? sending;
    private Instant? closeUntil;
    private string? key = target.Md5Key;

    public int Id => id;

    /// <summary>This node's end.</summary>
    public IpAddress Local { get; } = IpAddress.From(((IPEndPoint)socket.LocalEndPoint!).Address);

    public IpAddress Peer => target.Address;

    /// <summary>Whether the peer takes no more for now.</summary>
    public bool IsBlocked => sending is { IsCompletedSuccessfully: false };

    /// <summary>Whether something has come that nobody has looked at yet, as after this process was stopped.</summary>
    public bool HasUnread => !IsClosed && receiving is { IsCompleted: false } && socket.Available > 0;

    /// <summary>When it is to be looked at even if nothing happens.</summary>
    public Instant? NextDeadline => closeUntil;

    /// <summary>Whether there is nothing to do with it any more.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>
    /// Follows the peer's password: what was signed with the last one while the other side has another comes again, so
    /// nothing is lost.
    /// </summary>
    public void Sign(string? password)
    {
        if (password == key || IsClosed)
            return;
        key = password;
        RoutingSocket.SetMd5Key(socket, target.Address, key);
    }

    /// <summary>Goes out in order, as soon as the peer takes it.</summary>
    public void Send(ReadOnlySpan<byte> message) => pending.Write(message);

    /// <summary>Ends it once everything has gone out.</summary>
    public void Close(Instant now)
    {
        closeUntil ??= now + ClosePatience;
        notify();
    }

    /// <summary>Goes on with what was under way.</summary>
    /// <param name="machine">Takes what came.</param>
    /// <returns>Why the connection is gone; null: it is not, or was to be closed.</returns>
    public string? Continue(PeerMachine machine, Instant now, Outbox<PeerOutput> outbox)
    {
        try
        {
            if (sending is { IsFaulted: true })
                sending.GetAwaiter().GetResult();
            for (var count = 0; closeUntil is null && Receive() is { } length; count++)
            {
                if (length == 0)
                    return End(ClosedByPeer);
                receivedLength += length;
                var done = machine.Receive(id, received.AsSpan(0, receivedLength), now, outbox);
                received.AsSpan(done, receivedLength - done).CopyTo(received);
                receivedLength -= done;
                if (count < ReceivesMax)
                    continue;
                notify();
                break;
            }

            Flush();
            if (closeUntil is not null)
                FinishClosing(now);
            return null;
        }
        catch (SocketException problem)
        {
            var reason = End(ConnectionProblem.Of(problem));
            return closeUntil is null ? reason : null;
        }
    }

    /// <summary>Begins to send what is pending. That it failed is what <see cref="Continue"/> tells.</summary>
    public void Flush()
    {
        if (IsBlocked || pending.WrittenCount == 0)
            return;
        (sent, pending) = (pending, sent);
        pending.ResetWrittenCount();
        sending = SendAllAsync(sent.WrittenMemory);
        if (!sending.IsCompletedSuccessfully)
            sending.GetAwaiter().UnsafeOnCompleted(notify);
    }

    public void Dispose()
    {
        IsClosed = true;
        socket.Dispose();
    }

    /// <summary>Gives how many bytes have come, 0 at the end; null: nothing yet.</summary>
    private int? Receive()
    {
        if (receiving is null)
        {
            receiving = socket.ReceiveAsync(received.AsMemory(receivedLength)).AsTask();
            if (!receiving.IsCompleted)
                receiving.GetAwaiter().UnsafeOnCompleted(notify);
        }

        if (!receiving.IsCompleted)
            return null;
        var length = receiving.GetAwaiter().GetResult();
        receiving = null;
        return length;
    }

    private async Task SendAllAsync(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
            bytes = bytes[await socket.SendAsync(bytes)..];
    }

    /// <summary>What is unread when a socket is closed makes the kernel take back what was sent last.</summary>
    private void FinishClosing(Instant now)
    {
        if (!IsBlocked && pending.WrittenCount == 0)
        {
            socket.Shutdown(SocketShutdown.Send);
            receivedLength = 0;
            for (var count = 0; count < ReceivesMax && Receive() is { } length; count++)
            {
                if (length == 0)
                {
                    Dispose();
                    return;
                }
            }
        }

        if (closeUntil <= now)
            Dispose();
    }

    private string End(string reason)
    {
        Dispose();
        return reason;
    }
}
