namespace Clarion.Tests.Network.Membership;

/// <summary>Tests two speakers whose node IPs are on a cluster network that is separate from the served one.</summary>
[Trait("product", "loadbalancer")]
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
}
