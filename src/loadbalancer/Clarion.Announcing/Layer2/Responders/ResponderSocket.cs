using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Linux.Interop;
using Clarion.Linux.Packets;
using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Conflicts;
using Clarion.Neighbors.Frames;
using Clarion.Neighbors.Ndp;

namespace Clarion.Announcing.Layer2.Responders;

/// <summary>
/// A packet socket that replies to ARP or NDP requests on one interface. The announcer loop opens the socket, publishes
/// its address table and sends announcements. The responder thread receives requests, sends replies and closes the
/// socket.
/// </summary>
internal sealed class ResponderSocket : IDisposable
{
    /// <summary>The maximum number of frames to process before the other sockets get a turn.</summary>
    private const int MaxFramesPerBatch = 64;

    private readonly Responder responder;
    private readonly Func<IEnumerable<IpAddress>, PacketFilter> createFilter;
    private readonly byte[] reply;
    private readonly NeighborBindingQueue bindings;
    private ResponderTable table;
    private PacketFilter? publishedFilter;
    private bool isBroken;

    private ResponderSocket(
        PacketSocket socket,
        Func<IEnumerable<IpAddress>, PacketFilter> createFilter,
        Responder responder,
        int replyLength,
        ResponderTable table,
        NeighborBindingQueue bindings)
    {
        Socket = socket;
        this.createFilter = createFilter;
        this.responder = responder;
        this.table = table;
        this.bindings = bindings;
        reply = new byte[replyLength];
    }

    public PacketSocket Socket { get; }

    /// <summary>
    /// Whether the interface went down or was removed while the socket was open. If the outage was too short for the
    /// link monitor to notice, this flag is the only sign of it.
    /// </summary>
    public bool IsBroken => Volatile.Read(ref isBroken);

    /// <summary>Opens a socket that replies to ARP requests.</summary>
    public static bool TryOpenArp(
        ResponderTable table, NeighborBindingQueue bindings, out ResponderSocket? responderSocket,
        out LinuxFailure failure)
    {
        var filter = PacketFilter.CreateArp(table.Counters.Keys);
        responderSocket = PacketSocket.TryOpen(table.Interface, filter, out var socket, out failure)
            ? new ResponderSocket(
                socket!, PacketFilter.CreateArp, ArpResponder.TryReply, ArpFrame.Length, table, bindings)
            : null;
        return responderSocket is not null;
    }

    /// <summary>Opens a socket that replies to Neighbor Solicitations.</summary>
    public static bool TryOpenNdp(
        ResponderTable table, NeighborBindingQueue bindings, out ResponderSocket? responderSocket,
        out LinuxFailure failure)
    {
        var filter = PacketFilter.CreateNeighborDiscovery(table.Counters.Keys);
        responderSocket = PacketSocket.TryOpen(table.Interface, filter, out var socket, out failure)
            ? new ResponderSocket(socket!, PacketFilter.CreateNeighborDiscovery, NdpResponder.TryReply,
                NdpFrame.MaxLength, table, bindings)
            : null;
        return responderSocket is not null;
    }

    /// <summary>
    /// Replaces the address table and updates the socket filter. The table applies from the next frame.
    /// </summary>
    public void Publish(ResponderTable newTable)
    {
        var addresses = newTable.Counters;
        var changed = addresses.GetChangedKeys(table.Counters);
        var canKeepFilter = addresses.Count > PacketFilter.MaxExactAddresses
            && publishedFilter is not null && changed.All(publishedFilter.Covers);
        if (changed.Count > 0 && !canKeepFilter)
        {
            publishedFilter = createFilter(addresses.Keys);
            Socket.SetFilter(publishedFilter);
        }

        Volatile.Write(ref table, newTable);
    }

    /// <summary>Processes received frames without allocating.</summary>
    /// <param name="buffer">A buffer that holds one frame.</param>
    /// <param name="unanswered">
    /// Counts the frames that get no reply and those dropped because the receive buffer was full.
    /// </param>
    /// <returns><c>false</c> if the socket has failed.</returns>
    public bool ProcessFrames(Span<byte> buffer, UnansweredFrames unanswered)
    {
        for (var i = 0; i < MaxFramesPerBatch; i++)
        {
            if (Socket.TryReceive(buffer, out var length, out var errno))
            {
                ProcessFrame(buffer[..length], unanswered);
                continue;
            }

            if (errno is Errno.EAGAIN or Errno.EINTR or Errno.ENOBUFS)
                return true;
            Volatile.Write(ref isBroken, true);
            return false;
        }

        // The kernel drops frames only when the thread falls behind, so read its statistics only after a full batch.
        unanswered.AddDropped(Socket.ReadStatistics().Dropped);
        return true;
    }

    public void Dispose() => Socket.Dispose();

    private void ProcessFrame(ReadOnlySpan<byte> frame, UnansweredFrames unanswered)
    {
        var currentTable = Volatile.Read(ref table);
        if (!responder(currentTable.Owned, frame, reply, out var target, out var reason))
        {
            unanswered.Increment(ObserveBinding(currentTable, frame, reason));
            return;
        }

        var counters = currentTable.Counters[target];
        counters.CountRequest();
        if (Socket.TrySend(reply, out _))
            counters.CountResponse();
    }

    /// <summary>
    /// Checks whether a frame that got no reply shows that another host uses an address, and if so passes the binding
    /// to conflict detection.
    /// </summary>
    /// <returns>The drop reason, refined by the content of the frame.</returns>
    private DropReason ObserveBinding(ResponderTable currentTable, ReadOnlySpan<byte> frame, DropReason reason)
    {
        if (reason is not (DropReason.NotArpRequest or DropReason.WrongIcmpType or DropReason.SenderHasOurAddress)
            || !NeighborBinding.TryRead(currentTable.Interface, frame, out var binding))
            return reason;
        if (binding.Mac == currentTable.Owned.Mac)
            return DropReason.FromOurselves;
        var isOwned = currentTable.Owned.Contains(binding.Address);
        if (isOwned || bindings.IsExpectingReplies)
            bindings.Enqueue(binding);
        return isOwned ? DropReason.SenderHasOurAddress : reason;
    }
}

/// <summary>
/// The immutable state that a responder socket needs: its interface, the addresses to reply for, and their counters.
/// </summary>
internal sealed record ResponderTable(
    InterfaceIndex Interface, OwnedAddresses Owned, SnapshotDictionary<IpAddress, AddressCounters> Counters);

/// <summary>
/// Writes the reply to a frame. It is implemented by <see cref="ArpResponder.TryReply"/> and
/// <see cref="NdpResponder.TryReply"/>.
/// </summary>
internal delegate bool Responder(
    OwnedAddresses owned, ReadOnlySpan<byte> frame, Span<byte> reply, out IpAddress target, out DropReason reason);
