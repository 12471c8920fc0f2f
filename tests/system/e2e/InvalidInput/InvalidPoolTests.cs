using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.InvalidInput;

/// <summary>Checks the handling of invalid IPAddressPools, with and without the admission webhook.</summary>
[RunsAnywhere]
[SecondCluster]
public sealed class InvalidPoolTests(ClusterFixture fixture) : InvalidInputTest(fixture)
{
    private const string LanPoolHeader =
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: lan, namespace: metallb-system}
        """;

    protected override async Task CleanUpAsync()
    {
        await base.CleanUpAsync();
        await RunShell("kubectl delete ipaddresspool -n metallb-system wrong wide --ignore-not-found");
    }

    [Theory]
    [InlineData("[10.89.0.250-10.89.0.252]", "spec.addresses[0]", "overlap")]
    [InlineData("[]", "spec.addresses", "")]
    [InlineData("[10.99.0.9-10.99.0.1]", "spec.addresses[0]", "must not be after its last")]
    [InlineData("[10.99.0.0/24, 10.98.0.0/33]", "spec.addresses[1]", "must be a prefix such as 192.0.2.0/24")]
    [InlineData("[\"10.99.0.1-fd99::9\"]", "spec.addresses[0]", "must be IPv4, or both IPv6")]
    [InlineData("[the-lan]", "spec.addresses[0]", "both ends of a range must be addresses")]
    public async Task Invalid_pool_is_rejected_with_the_field_and_reason_without_affecting_other_pools(
        string addresses, string field, string reason)
    {
        var kubectlError = await ApplyInvalid(
            $$"""
              apiVersion: metallb.io/v1beta1
              kind: IPAddressPool
              metadata: {name: wrong, namespace: metallb-system}
              spec: {addresses: {{addresses}}}
              """);

        await WaitForMessage(kubectlError, "wrong", field, reason);
        await AssertOtherServicesUnaffected();
    }

    [Fact]
    public async Task Webhook_warns_about_a_change_that_removes_the_IP_of_a_Service() => await WaitForOutput(
        "the change removes the load balancer IP of web/page (10.89.0.200). Update the clients and DNS records that "
        + "use those IPs, or keep the IPs in a pool. (StillInUse)",
        "kubectl patch ipaddresspool/lan -n metallb-system --dry-run=server --type=json -p "
        + """'[{"op": "remove", "path": "/spec/addresses/0"}]' 2>&1 | sed -n '/StillInUse/s/^Warning.*: //p'""",
        seconds: 60);

    [Fact]
    public async Task Pool_that_becomes_invalid_keeps_its_allocations_even_after_a_controller_restart()
    {
        // Only without the webhook can a pool become invalid. The next test reinstalls the webhook.
        await RunShell("kubectl delete validatingwebhookconfiguration metallb-webhook-configuration");
        await Apply($"{LanPoolHeader}\nspec: {{addresses: [10.89.0.200-10.89.0.230, \"fd89::200-fd89::2ff\"]}}");
        await Apply(
            """
            apiVersion: metallb.io/v1beta1
            kind: IPAddressPool
            metadata: {name: wide, namespace: metallb-system}
            spec: {addresses: [10.89.0.240-10.89.0.245]}
            """);
        await CreateService("held", annotations: "metallb.io/address-pool: wide");
        await WaitForAddresses("held", "10.89.0.240");

        await Apply($"{LanPoolHeader}\nspec: {{addresses: [10.89.0.200-10.89.0.250, \"fd89::200-fd89::2ff\"]}}");
        await WaitForMessage("", "wide", "spec.addresses[0]", "overlap");
        await CreateService("late", annotations: "metallb.io/address-pool: wide");
        await AssertOtherServicesUnaffected();
        Assert.Equal("10.89.0.240", await GetAddresses("held"));

        await RestartController();
        await CreateService("later");
        await WaitForAddresses("later", "10.89.0.202");
        Assert.Equal("10.89.0.240", await GetAddresses("held"));
        await AssertReachable(Client, "10.89.0.240");
    }
}
