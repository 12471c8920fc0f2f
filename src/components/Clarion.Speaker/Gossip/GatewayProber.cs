using Clarion.Linux.Links;
using Clarion.Linux.Packets;
using Clarion.Neighbors.Arp;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// Probes this node's IPv4 default gateways with ARP requests, because a gateway replies to ARP even if it blocks ICMP.
/// The gossip thread owns the prober.
/// </summary>
/// <param name="readAddresses">Returns the current addresses of this node's interfaces.</param>
internal sealed class GatewayProber(Func<ImmutableArray<InterfaceSubnet>> readAddresses) : IDisposable
{
    /// <summary>After this long without a reply, the gateways are looked up again in case a route changed.</summary>
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(2);

    private readonly byte[] buffer = new byte[PacketSocket.MaxFrameLength];
    private readonly List<Link> links = [];
    private Instant? refreshAt;

    /// <summary>Sends an ARP request to every gateway.</summary>
    public void SendRequests(Instant now)
    {
        if (refreshAt is null || refreshAt <= now)
            ReopenSockets(now);
        foreach (var link in links)
        {
            ArpFrame.CreateRequest(link.LocalMac, link.LocalAddress, link.Gateway).Write(buffer);
            _ = link.Socket.TrySend(buffer.AsSpan(0, ArpFrame.Length), out _);
        }
    }

    /// <summary>Reads the pending ARP frames, up to and including those of the first interface with a reply.</summary>
    /// <returns>
    /// The name of an interface on which a frame came from the gateway, or null if no such frame is left. Both ARP
    /// requests and ARP replies count.
    /// </returns>
    public string? ReceiveFrames(Instant now)
    {
        foreach (var link in links)
        {
            var isGatewayAlive = false;
            while (link.Socket.TryReceive(buffer, out var length, out _))
            {
                if (!ArpFrame.TryRead(buffer.AsSpan(0, length), out var frame, out _))
                    continue;
                if (frame.SenderIp == link.Gateway && frame.SenderMac != link.LocalMac)
                    isGatewayAlive = true;
            }

            if (isGatewayAlive)
            {
                refreshAt = now + RefreshTimeout;
                return link.Interface;
            }
        }

        return null;
    }

    public void Dispose() => CloseSockets();

    private void CloseSockets()
    {
        foreach (var link in links)
            link.Socket.Dispose();
        links.Clear();
    }

    /// <summary>Opens one packet socket for each interface that has an IPv4 address and a default gateway.</summary>
    private void ReopenSockets(Instant now)
    {
        CloseSockets();
        refreshAt = now + RefreshTimeout;
        var subnets = readAddresses()
            .Where(subnet => subnet.Address.Family == IpFamily.IPv4)
            .DistinctBy(subnet => subnet.Interface);
        foreach (var subnet in subnets)
        {
            if (subnet.Mac is not { } mac)
                continue;
            if (DefaultGateway.Find(subnet.Interface) is not { Family: IpFamily.IPv4 } gateway)
                continue;
            if (InterfaceIndexes.Find(subnet.Interface) is not { } index)
                continue;
            if (PacketSocket.TryOpen(index, PacketFilter.Arp, out var socket, out _))
                links.Add(new Link(subnet.Interface, socket!, mac, subnet.Address, gateway));
        }
    }

    private readonly record struct Link(
        string Interface, PacketSocket Socket, MacAddress LocalMac, IpAddress LocalAddress, IpAddress Gateway);
}
