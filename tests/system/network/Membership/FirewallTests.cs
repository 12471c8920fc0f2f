namespace Clarion.Tests.Network.Membership;

/// <summary>Tests two speakers on one network when a host firewall blocks the traffic between them.</summary>
public sealed class FirewallTests
{
    [Fact]
    public async Task One_node_keeps_replying_and_the_log_names_the_port_and_the_nodes()
    {
        await using var cluster = new TwoNodeCluster();
        await cluster.StartAsync(nodeAddressPrefix: "10.9.0.", gateway: TwoNodeCluster.HubAddress);
        await cluster.GetNode(2).RunShellAsync(
            "nft 'table inet fw { chain in { type filter hook input priority 0; "
            + "icmp type echo-request drop; udp dport 7946 reject; }; }'");

        await cluster.WaitForReportAsync(1, section => section.Peers is [{ Icmp: "Blocked", Gossip: "Reachable" }]);
        await cluster.WaitForReportAsync(2, section => section.Peers is [{ Icmp: "Reachable", Gossip: "Blocked" }]);
        await cluster.WaitForSingleOwnerAsync();
        await cluster.GetSpeaker(2).WaitForLineAsync(line => line.Contains(
            "Gossip from node n1 to node n2 does not arrive on UDP port 7946", StringComparison.Ordinal));
    }
}
