using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Families;

/// <summary>Checks IPv4, IPv6 and dual-stack Services from the LAN and through a router.</summary>
public sealed class FamilyTests(ClusterFixture fixture) : InstalledClusterTest(fixture)
{
    private const string SecondAddress = "10.89.0.201";
    private const string SecondAddressV6 = "fd89::201";

    [Fact]
    public async Task IPv6_only_Service_is_reachable_from_the_LAN_and_through_a_router()
    {
        await CreateService("six", "ipFamilyPolicy: SingleStack, ipFamilies: [IPv6]");
        await WaitForAddresses("six", SecondAddressV6);
        await WaitForResponse(Client, $"[{SecondAddressV6}]");
        await WaitForResponse(RemoteClient, $"[{SecondAddressV6}]");

        var node = await GetAnnouncer(SecondAddressV6);
        Assert.Equal(
            await node.GetMacAddressAsync(Cancellation),
            await Client.GetNeighborMacAsync(SecondAddressV6, Cancellation));
    }

    [Theory]
    [InlineData("PreferDualStack")]
    [InlineData("RequireDualStack")]
    public async Task Dual_stack_Service_is_reachable_on_both_IPs_from_the_LAN_and_through_a_router(string policy)
    {
        await CreateService("both", $"ipFamilyPolicy: {policy}");
        await WaitForAddresses("both", $"{SecondAddress} {SecondAddressV6}");
        foreach (var address in new[] { SecondAddress, $"[{SecondAddressV6}]" })
        {
            await WaitForResponse(Client, address);
            await WaitForResponse(RemoteClient, address);
        }

        Assert.Equal(await GetAnnouncer(SecondAddress), await GetAnnouncer(SecondAddressV6));
    }

    [Fact]
    public async Task Local_traffic_policy_announces_from_a_node_with_a_pod_and_preserves_the_client_IP()
    {
        await CreateService("local", "externalTrafficPolicy: Local");
        await WaitForAddresses("local", SecondAddress);
        var response = await WaitForResponse(Client, SecondAddress);

        Assert.Contains("RemoteAddr: ::ffff:10.89.0.100\n", response, StringComparison.Ordinal);
        var node = await GetAnnouncer(SecondAddress);
        Assert.Equal(
            await RunShell("kubectl get pod -n web -l app=page -o jsonpath={.items[*].spec.nodeName}"), node.Name);
    }

    [Fact]
    public async Task Deleted_Service_is_no_longer_announced()
    {
        await CreateService("brief");
        await WaitForAddresses("brief", SecondAddress);
        await WaitForResponse(Client, SecondAddress);
        await RunShell("kubectl delete svc -n web brief");
        ExpectHeldAddresses();
        await WaitUntilUnannounced(SecondAddress);
    }
}
