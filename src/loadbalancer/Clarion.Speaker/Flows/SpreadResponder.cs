using Clarion.Announcing.Layer2;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Packets;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Spreading;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>
/// Passes ARP and NDP frames between one interface and <see cref="ClientSpreader"/>, on the thread that calls
/// <see cref="Run"/>.
/// </summary>
/// <param name="getPlan">
/// Returns the current plan, or <c>null</c> to stop the responder. It is called in every iteration.
/// </param>
internal sealed class SpreadResponder(
    string interfaceName, MacAddress mac, NodeName localNode, Func<SpreadPlan?> getPlan, TimeProvider time,
    ILogger logger)
{
    /// <summary>
    /// The longest delay before the responder notices a new plan or a deadline. Replies to clients are not delayed,
    /// because an incoming frame ends the wait.
    /// </summary>
    private const int PollTimeoutMillis = 100;

    private const int MaxFramesPerIteration = 64;

    private readonly ClientSpreader spreader = new(localNode, mac);
    private readonly Outbox<TrackedClient> outbox = new();
    private readonly byte[] receiveBuffer = new byte[PacketSocket.MaxFrameLength];
    private readonly byte[] sendBuffer = new byte[Announcement.MaxLength];

    /// <exception cref="IOException">
    /// The interface went down or was removed, or a socket could not be opened.
    /// </exception>
    public void Run(SocketPoller poller, CancellationToken cancellationToken)
    {
        var index = InterfaceIndexes.Find(interfaceName)
            ?? throw new IOException($"Interface {interfaceName} was removed.");
        using var arp = Open(index, PacketFilter.CreateArp([]));
        using var ndp = Open(index, PacketFilter.CreateNeighborDiscovery([]));
        using var groups = new SolicitedNodeGroups(logger);
        poller.Watch([arp, ndp]);
        SpreadPlan? previousPlan = null;
        while (!cancellationToken.IsCancellationRequested && getPlan() is { } plan)
        {
            if (!ReferenceEquals(plan, previousPlan))
            {
                arp.SetFilter(PacketFilter.CreateArp(plan.Nodes.Keys));
                ndp.SetFilter(PacketFilter.CreateNeighborDiscovery(plan.Nodes.Keys));
                groups.TryUpdate(new InterfacePlan(index, interfaceName, mac, Ipv6Epoch: 0, PathVersion: 0)
                {
                    Addresses = plan.Nodes.Keys.ToSnapshotDictionary(address => address, _ => new AddressCounters()),
                });
                spreader.SetPlan(plan, Instant.Now(time));
            }

            ProcessFrames(arp);
            ProcessFrames(ndp);
            spreader.OnDeadline(Instant.Now(time), outbox);
            foreach (var client in outbox.Items)
                Send(client.Address.Family == IpFamily.IPv4 ? arp : ndp, client.WriteAnnouncement(mac, sendBuffer));
            outbox.Clear();
            poller.Wait(PollTimeoutMillis);
            previousPlan = plan;
        }
    }

    private static PacketSocket Open(InterfaceIndex index, PacketFilter filter) =>
        PacketSocket.TryOpen(index, filter, out var socket, out var failure)
            ? socket! : throw new IOException(failure.ToString());

    private void ProcessFrames(PacketSocket socket)
    {
        var errno = Errno.None;
        for (var i = 0; i < MaxFramesPerIteration && socket.TryReceive(receiveBuffer, out var length, out errno); i++)
            Send(socket, spreader.OnFrameReceived(receiveBuffer.AsSpan(0, length), sendBuffer, Instant.Now(time)));
        if (errno is not (Errno.None or Errno.EAGAIN or Errno.EINTR or Errno.ENOBUFS))
            throw new IOException(new LinuxFailure($"cannot receive on {interfaceName}", errno).ToString());
    }

    private void Send(PacketSocket socket, int length)
    {
        if (length > 0)
            _ = socket.TrySend(sendBuffer.AsSpan(0, length), out _);
    }
}
