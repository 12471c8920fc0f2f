using Clarion.Tests.Network.Membership;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests subnet-aware placement with two real speakers.</summary>
public sealed class SubnetPlacementTests
{
    [Fact]
    public async Task IP_moves_when_its_owner_leaves_the_subnet_and_loses_the_API_server()
    {
        await using var cluster = new TwoNodeCluster();
        await cluster.StartAsync(nodeAddressPrefix: "2001:db8:8::", gateway: TwoNodeCluster.HubAddress);
        var owner = await cluster.WaitForSingleOwnerAsync();

        await cluster.GetNode(owner).RunIpAsync("-4 address flush dev eth0");

        await Wait.UntilAsync(
            async () => await cluster.WaitForSingleOwnerAsync() != owner,
            () => Task.FromResult($"n{owner} still announces the IP"));
    }
}
