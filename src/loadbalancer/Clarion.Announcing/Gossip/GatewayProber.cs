using Clarion.Linux.Links;
using Clarion.Linux.Packets;
using Clarion.Neighbors.Conflicts;

namespace Clarion.Announcing.Gossip;

/// <summary>
/// Probes this node's default gateways with ARP requests or Neighbor Solicitations, because a gateway replies to them
/// even if it blocks pings. An interface with gateways of both families probes only its IPv4 gateway. The gossip thread
/// owns the prober.
/// </summary>
/// <param name="readAddresses">Returns the current addresses of this node's interfaces.</param>
internal sealed class GatewayProber(Func<ImmutableArray<InterfaceSubnet>> readAddresses) : IDisposable
{
    /// <summary>
    /// The limit on probed gateways. VLANs can share a switch port, and the protocol sends up to four probes per
    /// second, so the node stays below ten ARP packets per second including the kernel's request for a dead peer.
    /// </summary>
    private const int MaxGateways = 2;

    /// <summary>The minimum time between two lookups of the gateways. An unanswered probe causes a lookup.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(2);

    private readonly byte[] buffer = new byte[PacketSocket.MaxFrameLength];
    private readonly List<GatewayLink> links = [];
    private Instant? refreshAt;
    private bool isAwaitingReply;

    /// <summary>Sends a probe to every gateway.</summary>
    public void SendRequests(Instant now)
    {
        if (refreshAt is null || (isAwaitingReply && refreshAt <= now))
            ReopenSockets(now);
        isAwaitingReply = true;
        foreach (var link in links)
        {
            var length = link.Probe.Write(link.LocalMac, link.LocalAddress, buffer);
            _ = link.Socket.TrySend(buffer.AsSpan(0, length), out _);
        }
    }

    /// <summary>Reads the pending frames, up to and including those of the first interface with a reply.</summary>
    /// <returns>
    /// The name of an interface on which a frame came from the gateway, or null if no such frame is left. Both
    /// requests and replies count.
    /// </returns>
    public string? ReceiveFrames()
    {
        foreach (var link in links)
        {
            var isGatewayAlive = false;
            while (link.Socket.TryReceive(buffer, out var length, out _))
            {
                if (!NeighborBinding.TryRead(link.Probe.Interface, buffer.AsSpan(0, length), out var binding))
                    continue;
                if (binding.Address == link.Probe.Address && binding.Mac != link.LocalMac)
                    isGatewayAlive = true;
            }

            if (isGatewayAlive)
            {
                isAwaitingReply = false;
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

    /// <summary>Opens a packet socket for each interface with a default gateway and an address of its family.</summary>
    private void ReopenSockets(Instant now)
    {
        CloseSockets();
        refreshAt = now + RefreshInterval;
        var addresses = readAddresses();
        foreach (var (name, gateway) in DefaultGateway.ReadAll())
        {
            if (links.Count == MaxGateways || links.Exists(link => link.Interface == name))
                continue;
            if (FindSource(addresses, name, gateway.Family) is not { Mac: { } mac } source)
                continue;
            if (InterfaceIndexes.Find(name) is not { } index)
                continue;
            var filter = gateway.Family == IpFamily.IPv4 ? PacketFilter.Arp : PacketFilter.CreateNeighborDiscovery([]);
            if (PacketSocket.TryOpen(index, filter, out var socket, out _))
                links.Add(new GatewayLink(name, socket!, mac, source.Address, new AddressProbe(index, gateway)));
        }
    }

    /// <summary>
    /// Selects the source address of the probes. A link-local address is preferred, because every router accepts it and
    /// it never moves to another node. A tentative address must not be used (RFC 4862, section 5.4).
    /// </summary>
    private static InterfaceSubnet? FindSource(
        ImmutableArray<InterfaceSubnet> addresses, string interfaceName, IpFamily family) =>
        addresses
            .Where(entry => entry.Interface == interfaceName && entry.Address.Family == family)
            .Where(entry => !entry.Flags.HasFlag(AddressFlags.Tentative))
            .OrderByDescending(entry => entry.Address.IsLinkLocal)
            .Cast<InterfaceSubnet?>()
            .FirstOrDefault();

    private readonly record struct GatewayLink(
        string Interface, PacketSocket Socket, MacAddress LocalMac, IpAddress LocalAddress, AddressProbe Probe);
}
