using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.InvalidInput;

/// <summary>Checks the handling of errors in the legacy ConfigMap of MetalLB v0.12 and earlier.</summary>
[RunsAnywhere]
[SecondCluster]
public sealed class InvalidConfigMapTests(ClusterFixture fixture) : InvalidInputTest(fixture)
{
    private const string ValidConfig =
        """
        address-pools:
        - name: lan
          protocol: layer2
          addresses: [10.89.0.200-10.89.0.250, "fd89::200-fd89::2ff"]
        """;

    protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await ApplyConfig(ValidConfig);
        await RunShell("kubectl delete -n metallb-system l2advertisement/lan ipaddresspool/lan");
    }

    protected override async Task CleanUpAsync()
    {
        await base.CleanUpAsync();
        await Apply(PoolManifest);
        await RunShell("kubectl delete -n metallb-system configmap config");
    }

    [Theory]
    [InlineData("address-pools: [", "did not find expected node content")]
    [InlineData("address-pools:\n- name: lan\n  protocol: layer2\n  addreses: [10.89.0.200-10.89.0.250]", "addreses")]
    [InlineData(
        "address-pools:\n- name: lan\n  protocol: layer2\n  addresses: [10.89.0.250-10.89.0.200]",
        "10.89.0.250-10.89.0.200")]
    public async Task Invalid_ConfigMap_keeps_existing_IPs_even_after_a_controller_restart(string config, string reason)
    {
        await AssertOtherServicesUnaffected();
        await WaitForResponse(RemoteClient, "10.89.0.201");
        await ApplyConfig(config);
        await WaitForMessage("", "Invalid configuration", "ConfigMap/config", reason);

        await AssertAddressesUnchanged();
        await RestartController();
        await RunShell("kubectl delete events -n web --field-selector involvedObject.name=waiting");
        await CreateService("waiting");
        await WaitForMessage("", "waiting: ");
        await AssertAddressesUnchanged();
        Assert.Equal("", await GetAddresses("waiting"));

        await ApplyConfig(ValidConfig);
        await WaitForAddresses("waiting", "10.89.0.202");
        await AssertAddressesUnchanged();
    }

    private async Task AssertAddressesUnchanged()
    {
        Assert.Equal(WebServerAddresses, await GetAddresses("page"));
        Assert.Equal("10.89.0.201", await GetAddresses("another"));
        await AssertReachable(Client, FirstAddress);
        await AssertReachable(RemoteClient, "10.89.0.201");
    }

    private Task<string> ApplyConfig(string config) => Apply(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: config, namespace: metallb-system}\n"
        + $"data:\n  config: |\n    {config.Replace("\n", "\n    ", StringComparison.Ordinal)}");
}
