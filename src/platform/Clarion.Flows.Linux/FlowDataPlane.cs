using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using Clarion.Linux.Calls;
using Clarion.Linux.Links;
using Clarion.Linux.Netlink;

namespace Clarion.Flows.Linux;

/// <summary>All that stable flows put into the kernel: rules, and tunnels to other subnets.</summary>
public static class FlowDataPlane
{
    /// <param name="minute">Of any clock: another one renews the rules' lease.</param>
    public static Errno Apply(NodeNetwork node, IReadOnlyList<FlowPlan> plans, long minute) =>
        NetlinkClient.Use(NetlinkSocket.NETLINK_ROUTE, client =>
        {
            var tunnels = new VxlanTunnels(client, node.Address.Family);
            var ends = node.TunnelEnds(plans);
            var indexes = new Dictionary<IpAddress, InterfaceIndex>();
            tunnels.RemoveAllBut(ends.Select(end => tunnels.NameOf(node.Address, end)));
            foreach (var end in ends)
            {
                var refused = tunnels.Create(node.Address, end);
                if (InterfaceIndexes.Find(tunnels.NameOf(node.Address, end)) is not { } index)
                    return refused == Errno.None ? Errno.ENODEV : refused;
                indexes[end] = index;
            }

            // The tunnels' port is open only while rules guard it.
            var errno = NfTables.Apply(FlowRules.Of(node with { Tunnels = indexes }, plans, minute));
            return errno != Errno.None ? errno
                : indexes.Values.Select(tunnels.Open).FirstOrDefault(refused => refused != Errno.None);
        });

    public static Errno Remove(IpFamily family) => NetlinkClient.Use(NetlinkSocket.NETLINK_ROUTE, client =>
    {
        new VxlanTunnels(client, family).RemoveAllBut([]);
        return NfTables.Apply(new(family, []));
    });
}
