namespace Clarion.Tests.Network.Membership;

/// <summary>Tests a two-node cluster without an IPv4 gateway.</summary>
public sealed class TiebreakerTests
{
    [Fact]
    public async Task Survivor_takes_over_from_a_Ready_node_while_an_IPv6_gateway_replies()
    {
        await using var cluster = new TwoNodeCluster();
        await cluster.StartAsync(nodeAddressPrefix: "10.9.0.", gateway: TwoNodeCluster.HubLinkLocalAddress);
        var owner = await cluster.WaitForSingleOwnerAsync();
        var survivor = owner == 1 ? 2 : 1;
        await cluster.GetNode(owner).RunIpAsync("link set eth0 down");
        Assert.Equal(survivor, await cluster.WaitForSingleOwnerAsync());

        // Only a node that reaches its gateway declares a kernel dead.
        await cluster.WaitForReportAsync(survivor, section => section.Peers is [{ IsKernelDead: true }]);
    }

    [Theory]
    [InlineData("10.9.0.200", null)]
    [InlineData("203.0.113.1", TwoNodeCluster.HubAddress)]
    public async Task Node_without_a_cable_stops_announcing_although_an_overlay_and_an_unserved_interface_are_up(
        string address, string? gateway)
    {
        await using var cluster = new TwoNodeCluster { ServiceAddress = address };
        await cluster.StartAsync(nodeAddressPrefix: "10.9.0.", gateway);
        var owner = await cluster.WaitForSingleOwnerAsync();
        await cluster.GetNode(owner).RunIpAsync("link add overlay up type vxlan dstport 8472 external");
        await cluster.Hub.RunIpAsync("address add 10.8.0.254/24 dev cluster");
        Assert.True(await RepliesOnOtherNetworkAsync());

        await cluster.Hub.RunIpAsync($"link set lan{owner} down");
        Assert.NotEqual(owner, await cluster.WaitForSingleOwnerAsync());

        // A node that is merely isolated would take the IP back at about the same time.
        for (var attempt = 0; attempt < 3; attempt++)
            Assert.False(await RepliesOnOtherNetworkAsync());

        await cluster.Hub.RunIpAsync($"link set lan{owner} up");
        await cluster.WaitForReportAsync(owner == 1 ? 2 : 1, section => section.Peers is [{ Status: "Present" }]);

        async Task<bool> RepliesOnOtherNetworkAsync()
        {
            var (_, output) = await cluster.Hub.RunAsync(
                $"arping -b -c 2 -w 2 -I cluster {cluster.ServiceAddress}");
            return output.Contains(TwoNodeCluster.GetMac(1, owner), StringComparison.OrdinalIgnoreCase);
        }
    }

    [Fact]
    public async Task Survivor_takes_over_from_a_Ready_node_without_a_gateway()
    {
        await using var cluster = new TwoNodeCluster();
        await cluster.StartAsync(nodeAddressPrefix: "10.9.0.", gateway: null);
        var owner = await cluster.WaitForSingleOwnerAsync();
        var survivor = owner == 1 ? 2 : 1;
        await cluster.GetNode(owner).RunIpAsync("link set eth0 down");
        await cluster.WaitForReportAsync(
            survivor, section => section is { Phase: "Isolated", Peers: [{ Status: "Gone" }] });
        Assert.Equal(survivor, await cluster.WaitForSingleOwnerAsync());
    }
}
