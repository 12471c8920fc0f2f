using Clarion.Flows.Planning;
using Clarion.Flows.Rules;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Netlink;

namespace Clarion.Flows.Linux;

/// <summary>
/// Manages the kernel state for stable flows: the nftables rules and the VXLAN tunnels to other subnets.
/// </summary>
public static class FlowDataPlane
{
    /// <summary>Updates the rules and tunnels of one IP family to match the plans.</summary>
    /// <param name="leaseMinute">
    /// The current minute of any clock. A different value renews the lease of the rules.
    /// </param>
    /// <returns>The first error, or <see cref="Errno.None"/>.</returns>
    public static Errno Apply(NodeFlowNetwork node, IReadOnlyList<FlowPlan> plans, long leaseMinute) =>
        NetlinkClient.Run(NetlinkSocket.NETLINK_ROUTE, client =>
        {
            var tunnels = new VxlanTunnels(client, node.Address.Family);
            var endpoints = node.GetTunnelEndpoints(plans);
            var indexes = new Dictionary<IpAddress, InterfaceIndex>();
            tunnels.RemoveAllExcept(endpoints.Select(endpoint => tunnels.GetInterfaceName(node.Address, endpoint)));
            foreach (var endpoint in endpoints)
            {
                var createError = tunnels.Create(node.Address, endpoint);
                if (InterfaceIndexes.Find(tunnels.GetInterfaceName(node.Address, endpoint)) is not { } index)
                    return createError == Errno.None ? Errno.ENODEV : createError;
                indexes[endpoint] = index;
            }

            // Bring the tunnels up last, so that their UDP port is open only while rules protect it.
            var errno = NfTables.Apply(FlowRules.CreateTable(node with { Tunnels = indexes }, plans, leaseMinute));
            if (errno != Errno.None)
                return errno;

            return indexes.Values.Select(index => tunnels.BringUp(index, node.TunnelMtu))
                .FirstOrDefault(result => result != Errno.None);
        });

    /// <summary>Reads the path states that the rules in the kernel are based on, in both IP families.</summary>
    public static Dictionary<IpAddress, PathStatus> ReadPaths() => ProbeRules.ReadPaths(NfTables.ReadChainNames());

    /// <summary>Removes all rules and tunnels of one IP family.</summary>
    public static Errno Remove(IpFamily family) => NetlinkClient.Run(NetlinkSocket.NETLINK_ROUTE, client =>
    {
        new VxlanTunnels(client, family).RemoveAllExcept([]);
        return NfTables.Apply(new RuleTable(family, []));
    });
}
