using System.Buffers;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;

namespace Clarion.Linux.Netlink;

/// <summary>Sends netlink requests synchronously, one at a time, and returns the result of each.</summary>
internal sealed class NetlinkClient : IDisposable
{
    private readonly byte[] buffer = new byte[NetlinkSocket.MaxDatagramLength];
    private readonly Socket socket;

    private NetlinkClient(Socket socket) => this.socket = socket;

    /// <summary>Opens an rtnetlink client that is also subscribed to link events.</summary>
    public static bool TryOpen(out NetlinkClient? client, out LinuxFailure failure)
    {
        client = null;
        if (!NetlinkSocket.TryOpen(out var socket, out failure))
            return false;
        client = new NetlinkClient(socket!);
        return true;
    }

    /// <summary>
    /// Runs an action with a temporary client that is not subscribed to events. Socket errors are returned as the
    /// result.
    /// </summary>
    public static Errno Run(int protocol, Func<NetlinkClient, Errno> action)
    {
        if (!NetlinkSocket.TryOpen(protocol, 0, out var socket, out var failure))
            return failure.Errno;
        using var client = new NetlinkClient(socket!);
        try
        {
            return action(client);
        }
        catch (SocketException exception)
        {
            return (Errno)exception.NativeErrorCode;
        }
    }

    /// <summary>
    /// Sends several requests in one datagram. The kernel has processed them when this method returns.
    /// </summary>
    /// <returns>
    /// The first error, or <see cref="Errno.None"/>. After an error, the client must not be used again.
    /// </returns>
    public Errno SendBatch(IEnumerable<NetlinkRequest> requests)
    {
        var datagram = new ArrayBufferWriter<byte>();
        foreach (var request in requests)
            datagram.Write(request.WithoutAck().Bytes);
        // SO_SNDBUF reports twice the usable size, because the kernel reserves half for bookkeeping.
        if (datagram.WrittenCount > socket.SendBufferSize / 2)
            socket.SetRawSocketOption(
                LibC.SOL_SOCKET, LibC.SO_SNDBUFFORCE, BitConverter.GetBytes(datagram.WrittenCount));
        socket.Send(datagram.WrittenSpan);
        return socket.Poll(0, SelectMode.SelectRead) ? Receive(null) : Errno.None;
    }

    /// <summary>Sends a request and waits for the complete response.</summary>
    /// <param name="onMessage">Called for each response message before the final NLMSG_DONE or NLMSG_ERROR.</param>
    /// <returns>
    /// The kernel's error, EINTR if a change interrupted a dump, or <see cref="Errno.None"/> on success.
    /// </returns>
    /// <exception cref="SocketException">Response messages were lost.</exception>
    public Errno SendRequest(NetlinkRequest request, MessageHandler? onMessage = null)
    {
        socket.Send(request.Bytes);
        return Receive(onMessage);
    }

    private Errno Receive(MessageHandler? onMessage)
    {
        var isInterrupted = false;
        while (true)
        {
            ReadOnlySpan<byte> datagram = buffer.AsSpan(0, socket.Receive(buffer));
            while (NetlinkMessage.TryRead(ref datagram, out var message))
            {
                isInterrupted |= (message.Flags & NetlinkMessage.NLM_F_DUMP_INTR) != 0;
                // The payload of both message types starts with the negated errno.
                if (message.Type is NetlinkMessage.NLMSG_ERROR or NetlinkMessage.NLMSG_DONE)
                    return isInterrupted ? Errno.EINTR : (Errno)(-MemoryMarshal.Read<int>(message.Payload));
                onMessage?.Invoke(message);
            }
        }
    }

    public void Dispose() => socket.Dispose();

    /// <summary>Handles one message of a response. The message is valid only during the call.</summary>
    public delegate void MessageHandler(NetlinkMessage message);
}
