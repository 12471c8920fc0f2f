using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Routes;

/// <summary>
/// Lists the unicast routes of all routing tables that come from the node's network configuration. The routes of
/// routing daemons are omitted, because there can be a million of them.
/// </summary>
public static class KernelRoutes
{
    /// <summary>The limit for each IP family and origin. It allows for one route to each node of a cluster.</summary>
    private const int MaxRoutes = 5_000;

    /// <summary>The length of <c>struct rtmsg</c>.</summary>
    private const int HeaderLength = 12;

    /// <summary>The length of <c>struct rtnexthop</c>, which starts each entry of RTA_MULTIPATH.</summary>
    private const int NextHopHeaderLength = 8;

    private const int ProtocolOffset = 5;
    private const int TypeOffset = 7;
    private const byte RTN_UNICAST = 1;
    private const ushort RTA_OIF = 4;
    private const ushort RTA_GATEWAY = 5;
    private const ushort RTA_MULTIPATH = 9;
    private const ushort RTA_VIA = 18;

    /// <summary>RTPROT_KERNEL, RTPROT_BOOT, RTPROT_STATIC, RTPROT_RA and RTPROT_DHCP.</summary>
    private static readonly byte[] Protocols = [2, 3, 4, 9, 16];

    private static readonly byte[] Families = [(byte)LibC.AF_INET, (byte)LibC.AF_INET6];

    /// <summary>Reads the routes. A multipath route yields one entry per next hop.</summary>
    /// <returns>The error, or <see cref="Errno.None"/>. EINTR means that a change interrupted the dump.</returns>
    public static Errno Read(out ImmutableArray<KernelRoute> routes)
    {
        var found = new List<KernelRoute>();
        var result = NetlinkClient.Run(NetlinkSocket.NETLINK_ROUTE, client =>
        {
            foreach (var family in Families)
            {
                foreach (var protocol in Protocols)
                {
                    if (Dump(client, family, protocol, found) is var errno and not Errno.None)
                        return errno;
                }
            }

            return Errno.None;
        });
        routes = [.. found];
        return result;
    }

    private static Errno Dump(NetlinkClient client, byte family, byte protocol, List<KernelRoute> routes)
    {
        var header = new byte[HeaderLength];
        header[0] = family;
        header[ProtocolOffset] = protocol;
        header[TypeOffset] = RTN_UNICAST;
        var limit = routes.Count + MaxRoutes;
        var request = new NetlinkRequest(NetlinkMessage.RTM_GETROUTE, NetlinkMessage.NLM_F_DUMP, header);
        return client.SendRequest(request, message =>
        {
            // Kernels before 4.20 ignore the filter, and a kernel without IPv6 responds with the other families.
            var payload = message.Payload;
            var isRequested = message.Type == NetlinkMessage.RTM_NEWROUTE && payload.Length >= HeaderLength
                && payload[0] == family && payload[ProtocolOffset] == protocol && payload[TypeOffset] == RTN_UNICAST;
            if (isRequested && routes.Count < limit)
                Parse(payload, routes);
        });
    }

    private static void Parse(ReadOnlySpan<byte> payload, List<KernelRoute> routes)
    {
        var attributes = payload[HeaderLength..];
        var family = payload[0] == LibC.AF_INET ? IpFamily.IPv4 : IpFamily.IPv6;
        var network = ReadAddress(attributes, NetlinkMessage.RTA_DST) ?? new IpAddress(family, 0);
        var destination = Prefix.Create(network, payload[1]);
        if (attributes.FindAttribute(RTA_OIF) is { Length: sizeof(int) } outgoing)
            AddRoute(destination, MemoryMarshal.Read<int>(outgoing), attributes, routes);

        var nextHops = attributes.FindAttribute(RTA_MULTIPATH);
        while (nextHops.Length >= NextHopHeaderLength)
        {
            var length = MemoryMarshal.Read<ushort>(nextHops);
            if (length < NextHopHeaderLength || length > nextHops.Length)
                return;
            var index = MemoryMarshal.Read<int>(nextHops[4..]);
            AddRoute(destination, index, nextHops[NextHopHeaderLength..length], routes);
            nextHops = nextHops[length..];
        }
    }

    private static void AddRoute(Prefix destination, int index, ReadOnlySpan<byte> attributes, List<KernelRoute> routes)
    {
        // RTA_VIA holds a gateway of the other IP family, after two bytes that name the family.
        var gateway = ReadAddress(attributes, RTA_GATEWAY);
        if (attributes.FindAttribute(RTA_VIA) is { Length: 6 or 18 } via)
            gateway = IpAddress.FromBytes(via[2..]);
        routes.Add(new KernelRoute(destination, new InterfaceIndex(index), gateway));
    }

    private static IpAddress? ReadAddress(ReadOnlySpan<byte> attributes, ushort type) =>
        attributes.FindAttribute(type) is { Length: 4 or 16 } bytes ? IpAddress.FromBytes(bytes) : null;
}

/// <summary>A route with one next hop.</summary>
/// <param name="Destination">The destination. Its length is 0 for a default route.</param>
/// <param name="Interface">The outgoing interface.</param>
/// <param name="Gateway">The gateway, or <c>null</c> if the destination is on-link.</param>
public readonly record struct KernelRoute(Prefix Destination, InterfaceIndex Interface, IpAddress? Gateway);
