using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Allocation;

public abstract class LegacyConfigMapTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : LegacyConfigMapTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : LegacyConfigMapTests(api);

    private const string SinglePoolConfig =
        """
        address-pools:
        - name: metallb-ip-space
          protocol: layer2
          addresses:
          - 10.89.0.200-10.89.0.250
        """;

    [Fact]
    public async Task Controller_reads_the_legacy_ConfigMap_and_follows_its_changes()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.SetLegacyConfigAsync(SinglePoolConfig);
        harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.WaitForIpsAsync("web", "10.89.0.200");
        await harness.WaitForEventAsync("config", "ConfigurationWarning", "Run 'clarion migrate' to convert it");

        await harness.SetLegacyConfigAsync(
            SinglePoolConfig + "\n- name: more\n  protocol: layer2\n  addresses: [10.90.0.0/24]\n");
        await harness.CreateServiceAsync("by-annotation", null, ("metallb.io/address-pool", "more"));
        await harness.WaitForIpsAsync("by-annotation", "10.90.0.0");
    }

    [Theory]
    [InlineData("a\tb: [", "data.config")]
    [InlineData("adress-pools: []", "adress-pools")]
    [InlineData("- a", "data.config")]
    public async Task Invalid_ConfigMap_keeps_the_last_valid_configuration_and_a_restart_keeps_the_allocations(
        string invalidYaml, string field)
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.SetLegacyConfigAsync(SinglePoolConfig);
        await using (harness.StartController(orphanGracePeriod: TimeSpan.FromMilliseconds(100)))
        {
            await harness.CreateServiceAsync("web");
            await harness.WaitForIpsAsync("web", "10.89.0.200");
            await harness.SetLegacyConfigAsync(invalidYaml);
            await harness.WaitForEventAsync("config", "ConfigurationRefused", $"{field}: ");
            await harness.CreateServiceAsync("more");
            await harness.WaitForIpsAsync("more", "10.89.0.201");
        }

        harness.StartController(orphanGracePeriod: TimeSpan.FromMilliseconds(100));
        await harness.CreateServiceAsync("new");
        await harness.WaitForReasonAsync("new", "PoolInvalid");
        await harness.WaitForIpsAsync("web", "10.89.0.200");

        await harness.SetLegacyConfigAsync(SinglePoolConfig);
        await harness.WaitForIpsAsync("new", "10.89.0.202");
        await harness.WaitForIpsAsync("web", "10.89.0.200");
    }

    [Fact]
    public async Task Custom_resources_override_the_ConfigMap_with_a_warning_and_IPs_are_kept()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.SetLegacyConfigAsync(SinglePoolConfig);
        harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.WaitForIpsAsync("web", "10.89.0.200");

        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        var message = await harness.WaitForEventAsync("config", "ConfigurationWarning", "(SettingIgnored)");
        Assert.Contains("ConfigMap \"config\"", message, StringComparison.Ordinal);
        Assert.Contains("IPAddressPool \"first\"", message, StringComparison.Ordinal);
        var service = await harness.Services.WaitForAsync(
            "web", item => item.Metadata.Annotations!["metallb.io/ip-allocated-from-pool"] == "first");
        Assert.Equal(["10.89.0.200"], ControllerHarness.GetAddresses(service));
    }
}
