using System.Net.Sockets;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Routes;

/// <summary>
/// Installs unreachable routes for load balancer IPs. They reject packets from other hosts that kube-proxy has not
/// translated to a pod address. Without these routes, a packet for an unserved port is routed back to the router that
/// sent it. The routes are in a dedicated table that does not apply to locally generated packets.
/// </summary>
public static class UnreachableRoutes
{
    /// <summary>
    /// The ID of Clarion's routing table. Other programs use IDs up to a few thousand, or 51820 and above (wg-quick).
    /// </summary>
    public const int TableId = 17_900;

    /// <summary>
    /// The priority of the routing rule. It comes after the rule for the local table (0, or 100 with Cilium) and before
    /// rules that route packets elsewhere (AWS VPC CNI: 512 and above, Tailscale: 5210, main table: 32766).
    /// </summary>
    public const int RulePriority = 179;

    // struct rtmsg (linux/rtnetlink.h): family, destination and source prefix lengths, TOS, table, protocol, scope,
    // type, flags.
    private const int RouteHeaderLength = 12;
    private const byte RTPROT_STATIC = 4;
    private const byte RTN_UNREACHABLE = 7;

    // struct fib_rule_hdr (linux/fib_rules.h): family, prefix lengths, TOS, table, two reserved bytes, action, flags.
    private const byte FR_ACT_TO_TBL = 1;
    private const byte FIB_RULE_INVERT = 2;
    private const ushort FRA_IIFNAME = 3;
    private const ushort FRA_PRIORITY = 6;
    private const ushort FRA_TABLE = 15;

    /// <summary>
    /// Replaces all routes in the table with routes for the given prefixes. Routes that another process added are
    /// removed too. Requires CAP_NET_ADMIN.
    /// </summary>
    public static bool TrySet(IReadOnlySet<Prefix> desired, out LinuxFailure failure)
    {
        ArgumentNullException.ThrowIfNull(desired);
        if (!NetlinkClient.TryOpen(out var openedClient, out failure))
            return false;
        using var client = openedClient!;
        try
        {
            var errno = Errno.None;
            foreach (var family in new[] { IpFamily.IPv4, IpFamily.IPv6 })
            {
                var result = SetRoutes(client, family, [.. desired.Where(prefix => prefix.Network.Family == family)]);
                if (errno == Errno.None)
                    errno = result;
            }

            failure = new LinuxFailure(LinuxOperation.ChangeRoutes, errno);
            return errno == Errno.None;
        }
        catch (SocketException exception)
        {
            failure = new LinuxFailure(LinuxOperation.ChangeRoutes, (Errno)exception.NativeErrorCode);
            return false;
        }
    }

    private static Errno SetRoutes(NetlinkClient client, IpFamily family, HashSet<Prefix> desired)
    {
        // EEXIST and ENOENT mean that the rule is already in the desired state.
        var errno = client.SendRequest(CreateRuleRequest(family, shouldExist: desired.Count > 0));
        if (errno is not (Errno.None or Errno.EEXIST or Errno.ENOENT))
            return desired.Count > 0 ? errno : Errno.None;
        var existing = ReadRoutes(client, family);
        foreach (var prefix in existing.Except(desired))
            client.SendRequest(CreateRouteRequest(NetlinkMessage.RTM_DELROUTE, 0, prefix));
        return desired.Except(existing)
            .Select(prefix => client.SendRequest(CreateRouteRequest(
                NetlinkMessage.RTM_NEWROUTE, NetlinkMessage.NLM_F_CREATE | NetlinkMessage.NLM_F_EXCL, prefix)))
            .FirstOrDefault(result => result is not (Errno.None or Errno.EEXIST));
    }

    private static HashSet<Prefix> ReadRoutes(NetlinkClient client, IpFamily family)
    {
        var prefixes = new HashSet<Prefix>();
        var request = new NetlinkRequest(
            NetlinkMessage.RTM_GETROUTE, NetlinkMessage.NLM_F_DUMP,
            [GetAddressFamily(family), .. new byte[RouteHeaderLength - 1]]);
        // Ignore errors. A table without routes does not exist, so dumping it fails.
        client.SendRequest(request.Add(NetlinkMessage.RTA_TABLE, TableId), message =>
        {
            if (message.Type == NetlinkMessage.RTM_NEWROUTE && Parse(message.Payload, family) is { } prefix)
                prefixes.Add(prefix);
        });
        return prefixes;
    }

    private static Prefix? Parse(ReadOnlySpan<byte> route, IpFamily family)
    {
        if (route.Length < RouteHeaderLength || route[0] != GetAddressFamily(family))
            return null;
        var prefixLength = route[1];
        var table = 0;
        IpAddress? network = null;
        var attributes = route[RouteHeaderLength..];
        while (NetlinkAttribute.TryRead(ref attributes, out var attribute))
        {
            if (attribute.Type == NetlinkMessage.RTA_DST)
                network = IpAddress.FromBytes(attribute.Value);
            else if (attribute.Type == NetlinkMessage.RTA_TABLE)
                table = MemoryMarshal.Read<int>(attribute.Value);
        }

        return table == TableId && network is { } destination ? Prefix.Create(destination, prefixLength) : null;
    }

    private static NetlinkRequest CreateRouteRequest(ushort type, int flags, Prefix prefix) =>
        new NetlinkRequest(type, (ushort)flags,
        [
            GetAddressFamily(prefix.Network.Family), (byte)prefix.Length, 0, 0, 0, RTPROT_STATIC, 0, RTN_UNREACHABLE,
            0, 0, 0, 0,
        ]).Add(NetlinkMessage.RTA_DST, prefix.Network).Add(NetlinkMessage.RTA_TABLE, TableId);

    /// <summary>
    /// Creates a request that adds or deletes the rule <c>ip rule add not iif lo lookup TABLE priority PRIORITY</c>.
    /// </summary>
    private static NetlinkRequest CreateRuleRequest(IpFamily family, bool shouldExist) =>
        new NetlinkRequest(
            shouldExist ? NetlinkMessage.RTM_NEWRULE : NetlinkMessage.RTM_DELRULE,
            shouldExist ? (ushort)(NetlinkMessage.NLM_F_CREATE | NetlinkMessage.NLM_F_EXCL) : (ushort)0,
            [GetAddressFamily(family), 0, 0, 0, 0, 0, 0, FR_ACT_TO_TBL, FIB_RULE_INVERT, 0, 0, 0])
            .Add(FRA_IIFNAME, "lo").Add(FRA_PRIORITY, RulePriority).Add(FRA_TABLE, TableId);

    private static byte GetAddressFamily(IpFamily family) =>
        family == IpFamily.IPv4 ? (byte)LibC.AF_INET : (byte)LibC.AF_INET6;
}
