using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.InvalidInput;

/// <summary>Checks the handling of Services that request an IP or a pool that is not available.</summary>
[RunsAnywhere]
[SecondCluster]
public sealed class InvalidServiceTests(ClusterFixture fixture) : InvalidInputTest(fixture)
{
    [Theory]
    [InlineData("metallb.io/loadBalancerIPs: 192.0.2.1", "192.0.2.1")]
    [InlineData("metallb.io/loadBalancerIPs: not-an-address", "not-an-address")]
    [InlineData("metallb.io/address-pool: nowhere", "nowhere")]
    public async Task Unsatisfiable_request_produces_an_Event_with_the_reason(
        string annotation, string reason)
    {
        await CreateService("wrong", annotations: annotation);

        await WaitForMessage("", "wrong: ", reason);
        Assert.Equal("", await GetAddresses("wrong"));
        await AssertOtherServicesUnaffected();
    }

    [Fact]
    public async Task Service_keeps_its_IP_when_it_changes_to_an_unsatisfiable_request()
    {
        await CreateService("greedy");
        await WaitForAddresses("greedy", "10.89.0.201");
        await WaitForResponse(Client, "10.89.0.201");

        await RunShell("kubectl annotate svc -n web greedy metallb.io/loadBalancerIPs=192.0.2.1");
        await WaitForMessage("", "greedy: ", "192.0.2.1");

        Assert.Equal("10.89.0.201", await GetAddresses("greedy"));
        await AssertReachable(Client, "10.89.0.201");
        await RestartController();
        await CreateService("another");
        await WaitForAddresses("another", "10.89.0.202");
        Assert.Equal("10.89.0.201", await GetAddresses("greedy"));
    }
}
