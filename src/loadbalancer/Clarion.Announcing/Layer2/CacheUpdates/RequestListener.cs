using Clarion.Linux.Packets;
using Clarion.Neighbors.Arp;
using Clarion.Neighbors.CacheUpdates;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Layer2.CacheUpdates;

/// <summary>Passes the ARP requests for the addresses of all nodes to a <see cref="RequesterTable"/>.</summary>
/// <remarks>
/// The requests need no reply, so they wait in dedicated sockets until the announcer loop iterates, which it does at
/// least once per second. A flood for another node's address therefore wakes no thread, and cannot displace the
/// requests in the responder's sockets.
/// </remarks>
/// <param name="getRanges">See <see cref="CacheUpdateContext.GetRanges"/>.</param>
internal sealed class RequestListener(
    Func<ValueArray<IpRange>> getRanges, ActiveInterfaceSet interfaces, RequesterTable requesters, ILogger logger)
    : IDisposable
{
    /// <summary>The limit for one socket. The kernel drops the frames that exceed the socket's buffer.</summary>
    private const int MaxFramesPerRead = 1_024;

    private static readonly TimeSpan MinReadInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The socket of each interface, or <c>null</c> while it cannot be opened.</summary>
    private readonly Dictionary<ActiveInterface, PacketSocket?> sockets = [];

    private readonly byte[] buffer = new byte[ArpFrame.Length];
    private ValueArray<IpRange> ranges = [];
    private PacketFilter filter = PacketFilter.CreateArpRequests([]);
    private Instant nextReadAt;

    /// <summary>Updates the sockets, and records the senders of the requests that have arrived.</summary>
    public void Receive(Instant now)
    {
        UpdateSockets();
        if (now < nextReadAt)
            return;
        nextReadAt = now + MinReadInterval;
        UpdateFilter();
        foreach (var (active, socket) in sockets)
        {
            // The responder's sockets report the same errors, and then the interface is reopened.
            for (var i = 0; i < MaxFramesPerRead && socket?.TryReceive(buffer, out var length, out _) == true; i++)
                requesters.OnFrameReceived(active.Plan.Index, buffer.AsSpan(0, length), now);
        }
    }

    public void Dispose()
    {
        foreach (var socket in sockets.Values)
            socket?.Dispose();
    }

    private void UpdateFilter()
    {
        var current = getRanges();
        if (current == ranges)
            return;
        ranges = current;
        filter = PacketFilter.CreateArpRequests(ranges);
        foreach (var socket in sockets.Values)
            socket?.SetFilter(filter);
    }

    private void UpdateSockets()
    {
        foreach (var (active, socket) in sockets)
        {
            if (interfaces.Find(active.Plan.Index) == active)
                continue;
            socket?.Dispose();
            sockets.Remove(active);
        }

        foreach (var active in interfaces.All)
        {
            if (sockets.GetValueOrDefault(active) is not null)
                continue;
            var isOpen = PacketSocket.TryOpen(active.Plan.Index, filter, out var socket, out var failure);
            if (!isOpen && !sockets.ContainsKey(active))
                Log.ListenerOpenFailed(logger, active.Plan.Name, failure);
            sockets[active] = socket;
        }
    }
}
