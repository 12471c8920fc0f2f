using System.Security.Cryptography;
using Clarion.Linux.Datagrams;
using Clarion.Linux.Interop;
using Clarion.Membership;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Gossip;

/// <summary>
/// Holds the ICMP and UDP sockets for one IP family. While the previous speaker on this node still holds the gossip
/// port, this speaker sends from an ephemeral port and receives the responses there.
/// </summary>
/// <remarks>
/// A packet to a dead node stays in the socket's send buffer for 3 s while ARP resolution times out. Pings to eight
/// dead nodes fill the buffer, and a larger buffer requires CAP_NET_ADMIN. Packets that do not fit are therefore sent
/// through overflow sockets, so that live nodes remain reachable.
/// </remarks>
internal sealed class GossipSockets : IDisposable
{
    /// <summary>
    /// The maximum number of overflow sockets, each of which buffers 256 datagrams. Above this limit, the oldest socket
    /// is closed and any responses to it are lost.
    /// </summary>
    private const int MaxOverflowSockets = 32;

    private static readonly TimeSpan BindRetryInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How long overflow sockets stay open after their last use. Responses arrive well within this time.
    /// </summary>
    private static readonly TimeSpan OverflowIdleTimeout = TimeSpan.FromSeconds(5);

    private readonly IpFamily family;
    private readonly ushort port;
    private readonly ILogger logger;
    private readonly ushort icmpIdentifier = (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue);
    private readonly List<DatagramSocket> overflowSockets = [];
    private PingSocket? overflowPingSocket;
    private Instant? overflowExpiresAt;
    private Instant nextBindAttemptAt;
    private LinuxFailure lastFailure;

    public GossipSockets(IpFamily family, ushort port, ILogger logger)
    {
        this.family = family;
        this.port = port;
        this.logger = logger;
        if (!PingSocket.TryOpen(family, icmpIdentifier, out var pingSocket, out var failure))
            LogFailure(failure);
        Icmp = pingSocket;
    }

    /// <summary>
    /// The ICMP socket, or null if it could not be opened. Echo replies do not wake the loop, because they are needed
    /// only for its next decision. Waking up for each reply would double the CPU cost of gossip.
    /// </summary>
    public PingSocket? Icmp { get; }

    /// <summary>The main UDP socket, or null if it is not open.</summary>
    public DatagramSocket? Udp { get; private set; }

    /// <summary>Whether <see cref="Udp"/> has the gossip port rather than an ephemeral one.</summary>
    public bool IsBoundToGossipPort { get; private set; }

    /// <summary>Why the last attempt to bind the gossip port failed, or <see cref="Errno.None"/>.</summary>
    public Errno BindError => IsBoundToGossipPort ? Errno.None : lastFailure.Errno;

    /// <summary>Closes idle overflow sockets and tries to bind the gossip port if that is still necessary.</summary>
    /// <returns>True if <see cref="Udp"/> is a new socket.</returns>
    public bool RefreshSockets(Instant now)
    {
        if (overflowExpiresAt <= now)
            CloseOverflowSockets();
        if (IsBoundToGossipPort || now < nextBindAttemptAt)
            return false;

        nextBindAttemptAt = now + BindRetryInterval;
        IsBoundToGossipPort = DatagramSocket.TryOpen(family, port, out var socket, out var failure);
        if (!IsBoundToGossipPort)
        {
            LogFailure(failure);

            // Kernel support for an IP family does not change while the process runs.
            if (failure.Errno == Errno.EAFNOSUPPORT)
                nextBindAttemptAt = new Instant(long.MaxValue);

            // Fall back to an ephemeral port, unless one is already in use.
            if (Udp is not null || !DatagramSocket.TryOpen(family, 0, out socket, out _))
                return false;
        }

        Udp?.Dispose();
        Udp = socket;
        return true;
    }

    /// <summary>Sends an ICMP echo request. The reply arrives at <see cref="Icmp"/>, even after an overflow.</summary>
    public void SendPing(IpAddress destination, ushort sequence, Instant now)
    {
        if (Icmp is null || SendUnlessFull(Icmp, destination, sequence))
            return;

        overflowExpiresAt = now + OverflowIdleTimeout;
        if (overflowPingSocket is not null && SendUnlessFull(overflowPingSocket, destination, sequence))
            return;

        overflowPingSocket?.Dispose();
        if (PingSocket.TryOpen(family, icmpIdentifier, out overflowPingSocket, out _))
            overflowPingSocket!.TrySend(destination, sequence);
    }

    /// <summary>Sends a datagram. Errors other than a full send buffer are treated as packet loss.</summary>
    public void Send(ReadOnlySpan<byte> datagram, GossipEndpoint destination, Instant now)
    {
        if (Udp is null || SendUnlessFull(Udp, datagram, destination))
            return;

        overflowExpiresAt = now + OverflowIdleTimeout;
        if (overflowSockets.Count > 0 && SendUnlessFull(overflowSockets[^1], datagram, destination))
            return;
        if (!DatagramSocket.TryOpen(family, 0, out var socket, out _))
            return;

        socket!.TrySend(datagram, destination.Address, destination.Port);
        overflowSockets.Add(socket);
        if (overflowSockets.Count > MaxOverflowSockets)
        {
            overflowSockets[0].Dispose();
            overflowSockets.RemoveAt(0);
        }
    }

    /// <summary>
    /// Reads the next pending datagram from any UDP socket. Overflow sockets do not wake the loop, because they receive
    /// only responses, which are read before the next decision.
    /// </summary>
    public bool TryReceive(Span<byte> buffer, out int length, out GossipEndpoint sender)
    {
        foreach (var socket in overflowSockets)
        {
            if (TryReceiveFrom(socket, buffer, out length, out sender))
                return true;
        }

        return TryReceiveFrom(Udp, buffer, out length, out sender);
    }

    public void Dispose()
    {
        CloseOverflowSockets();
        Icmp?.Dispose();
        Udp?.Dispose();
    }

    /// <returns>False only if the send buffer is full.</returns>
    private static bool SendUnlessFull(PingSocket socket, IpAddress destination, ushort sequence) =>
        socket.TrySend(destination, sequence) || !socket.IsSendBufferFull;

    /// <returns>False only if the send buffer is full.</returns>
    private static bool SendUnlessFull(
        DatagramSocket socket, ReadOnlySpan<byte> datagram, GossipEndpoint destination) =>
        socket.TrySend(datagram, destination.Address, destination.Port) || !socket.IsSendBufferFull;

    private static bool TryReceiveFrom(
        DatagramSocket? socket, Span<byte> buffer, out int length, out GossipEndpoint sender)
    {
        if (socket is not null && socket.TryReceive(buffer, out length, out var address, out var sourcePort))
        {
            sender = new GossipEndpoint(address, sourcePort);
            return true;
        }

        length = 0;
        sender = default;
        return false;
    }

    private void CloseOverflowSockets()
    {
        overflowPingSocket?.Dispose();
        overflowPingSocket = null;
        foreach (var socket in overflowSockets)
            socket.Dispose();
        overflowSockets.Clear();
        overflowExpiresAt = null;
    }

    /// <summary>Logs a failure unless it repeats the previous one. A node without IPv6 is not an error.</summary>
    private void LogFailure(LinuxFailure failure)
    {
        if (failure != lastFailure && failure.Errno != Errno.EAFNOSUPPORT)
            Log.SocketOpenFailed(logger, family, failure);
        lastFailure = failure;
    }
}
