using System.Net.NetworkInformation;
using Clarion.Lab.Networks;
using Clarion.Linux.Packets;
using Clarion.Neighbors.Arp;

namespace Clarion.Lab.Clients;

/// <summary>Sends ARP requests on a machine's eth0 to find out which hosts reply for an address.</summary>
/// <param name="machine">The machine that sends the requests.</param>
/// <param name="sourceAddress">The IP address of that machine.</param>
internal sealed class ArpScanner(Machine machine, IpAddress sourceAddress, TimeProvider time)
{
    /// <summary>The time to wait for replies. An owner replies within a millisecond unless the host is busy.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMilliseconds(200);

    /// <summary>The time to keep listening after the first reply. A second owner would reply just as quickly.</summary>
    private static readonly TimeSpan DuplicateReplyWindow = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>Resolves addresses to MAC addresses. Addresses without a reply are omitted.</summary>
    public async Task<IReadOnlyDictionary<IpAddress, MacAddress>> ResolveAsync(
        IReadOnlyCollection<IpAddress> addresses, CancellationToken cancellationToken)
    {
        var owners = new Dictionary<IpAddress, MacAddress>();
        await SendRequestsAsync(
            addresses,
            reply =>
            {
                owners[reply.SenderIp] = reply.SenderMac;
                return owners.Count < addresses.Count ? null : TimeSpan.Zero;
            },
            cancellationToken);
        return owners;
    }

    /// <summary>Sends one request for an address and collects all replies.</summary>
    /// <returns>The MAC addresses in the order of their replies. More than one indicates an address conflict.</returns>
    public async Task<IReadOnlyList<MacAddress>> FindAllOwnersAsync(
        IpAddress address, CancellationToken cancellationToken)
    {
        var owners = new List<MacAddress>();
        await SendRequestsAsync(
            [address],
            reply =>
            {
                if (reply.SenderIp != address || owners.Contains(reply.SenderMac))
                    return null;
                owners.Add(reply.SenderMac);
                return owners.Count == 1 ? DuplicateReplyWindow : null;
            },
            cancellationToken);
        return owners;
    }

    /// <summary>Sends one request for each address and passes the replies to a callback.</summary>
    /// <param name="addresses">The addresses to resolve.</param>
    /// <param name="onReply">Returns the new remaining time to listen, or <c>null</c> to keep the deadline.</param>
    private async Task SendRequestsAsync(
        IEnumerable<IpAddress> addresses, Func<ArpFrame, TimeSpan?> onReply, CancellationToken cancellationToken)
    {
        var (socket, mac) = await machine.RunAsync(OpenSocket);
        using (socket)
        {
            var frame = new byte[PacketSocket.MaxFrameLength];
            foreach (var address in addresses)
            {
                ArpFrame.CreateRequest(mac, sourceAddress, address).Write(frame);
                // A failed send can be ignored, because callers retry.
                _ = socket.TrySend(frame.AsSpan(0, ArpFrame.Length), out _);
            }

            var deadline = Instant.Now(time) + ReplyTimeout;
            while (Instant.Now(time) < deadline)
            {
                if (!socket.TryReceive(frame, out var length, out _))
                {
                    await Task.Delay(PollInterval, time, cancellationToken);
                    continue;
                }

                if (!ArpFrame.TryRead(frame.AsSpan(0, length), out var reply, out _))
                    continue;
                var isReplyToThisMachine = reply.Operation == ArpOperation.Reply && reply.Destination == mac;
                if (isReplyToThisMachine && onReply(reply) is { } listenTime)
                    deadline = Instant.Now(time) + listenTime;
            }
        }
    }

    private static (PacketSocket Socket, MacAddress Mac) OpenSocket()
    {
        var nic = NetworkInterface.GetAllNetworkInterfaces().Single(nic => nic.Name == "eth0");
        var index = new InterfaceIndex(nic.GetIPProperties().GetIPv4Properties().Index);
        return PacketSocket.TryOpen(index, PacketFilter.Arp, out var socket, out var failure)
            ? (socket!, MacAddress.FromBytes(nic.GetPhysicalAddress().GetAddressBytes()))
            : throw new LabException(failure.ToString());
    }
}
