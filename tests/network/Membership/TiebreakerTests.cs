using Clarion.Speaker.Observers;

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
        await cluster.WaitForReportAsync(survivor, section => section.Tiebreaker == "Gateway");
        await cluster.GetNode(owner).RunIpAsync("link set eth0 down");
        Assert.Equal(survivor, await cluster.WaitForSingleOwnerAsync());
    }

    [Fact]
    public async Task Survivor_takes_over_when_the_API_server_marks_the_owner_NotReady()
    {
        await using var cluster = new TwoNodeCluster();
        await cluster.StartAsync(nodeAddressPrefix: "10.9.0.", gateway: null);
        var owner = await cluster.WaitForSingleOwnerAsync();
        var survivor = owner == 1 ? 2 : 1;
        await cluster.GetNode(owner).RunIpAsync("link set eth0 down");
        await cluster.WaitForReportAsync(
            survivor, section => section is { Phase: "Isolated", Tiebreaker: "ApiServer" });

        // Wait until the speaker would have concluded that the API server is unreachable too.
        await Task.Delay(
            ApiConnectivityMonitor.OutageTimeout * 1.5, TimeProvider.System, TestContext.Current.CancellationToken);
        await cluster.SetNodeReadyAsync(owner, isReady: false);
        Assert.Equal(survivor, await cluster.WaitForSingleOwnerAsync());
        Assert.Equal(0, cluster.GetSpeaker(survivor).CountLines("The API server is unreachable"));
    }
}
