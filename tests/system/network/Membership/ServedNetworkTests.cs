using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Membership;

/// <summary>Tests two speakers whose node IPs are on a cluster network that is separate from the served one.</summary>
public sealed class ServedNetworkTests
{
    [Fact]
    public async Task One_node_keeps_replying_while_the_cluster_network_is_cut_and_a_cut_served_network_is_reported()
    {
        await using var cluster = new TwoNodeCluster();
        await cluster.StartAsync(nodeAddressPrefix: "2001:db8:8::", gateway: TwoNodeCluster.HubAddress);
        await cluster.WaitForSingleOwnerAsync();

        await cluster.Hub.RunIpAsync("link set cluster2 nomaster");
        await cluster.WaitForReportAsync(
            1, section => section.Peers is [{ Icmp: "Blocked", Gossip: "Blocked", IsKernelDead: false }]);
        await cluster.WaitForSingleOwnerAsync();

        await cluster.Hub.RunShellAsync("ip link set cluster2 master cluster && ip link set lan2 nomaster");
        await cluster.WaitForReportAsync(1, section => section.SilentLinks is [{ Interface: "eth0", Node: "n2" }]);
    }

    [Fact]
    public async Task Host_firewall_that_starts_to_drop_unknown_EtherTypes_is_not_reported_as_a_cut_network()
    {
        await using var cluster = new TwoNodeCluster();
        await cluster.StartAsync(nodeAddressPrefix: "2001:db8:8::", gateway: TwoNodeCluster.HubAddress);
        var owner = await cluster.WaitForSingleOwnerAsync();

        // Each speaker expects beacons only after it has received one, which its report does not show.
        await Task.Delay(TimeSpan.FromSeconds(6), TimeProvider.System, TestContext.Current.CancellationToken);

        // A filter in the switch shows that both nodes expect beacons. Later, only the host firewall drops them.
        await DropUnknownFramesAsync(cluster.Hub, $"lan{owner}");
        for (var number = 1; number <= 2; number++)
            await cluster.WaitForReportAsync(number, section => section.SilentLinks.Count == 1);

        await DropUnknownFramesAsync(cluster.GetNode(owner), "eth0");
        await cluster.Hub.RunShellAsync("nft flush ruleset");

        for (var number = 1; number <= 2; number++)
            await cluster.WaitForReportAsync(number, section => section.SilentLinks.Count == 0);
        Assert.Equal(owner, await cluster.WaitForSingleOwnerAsync());
    }

    private static async Task DropUnknownFramesAsync(LabNode machine, string device)
    {
        foreach (var hook in new[] { "ingress", "egress" })
        {
            await machine.RunShellAsync(
                $"nft 'table netdev fw {{ chain {hook}_frames {{ type filter hook {hook} device {device} priority 0; "
                + "ether type != { ip, ip6, arp } drop; }; }'");
        }
    }
}
