using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Allocation;

/// <summary>
/// Tests pools that were stored under an older schema and are invalid under the current one. The tests need
/// kube-apiserver, because the embedded API server always enforces the current schema.
/// </summary>
[NeedsApiServer]
public sealed class InvalidPoolTests(ControllerApiServerFixture api)
{
    [Theory]
    [InlineData("spec.addresses[0]", "InvalidAddresses", "10.90.0.9-10.90.0.1")]
    [InlineData("spec.addresses[0]", "InvalidAddresses", "10.90.0.0/33")]
    [InlineData("spec.addresses[1]", "InvalidAddresses", "10.90.0.0/24", "nonsense")]
    [InlineData("spec.addresses[0]", "InvalidAddresses", "10.90.0.1-fd90::1")]
    [InlineData("spec.addresses[0]", "OverlappingAddresses", "10.89.0.128/25")]
    [InlineData("spec.addresses", "Required")]
    public async Task Invalid_pool_is_rejected_with_field_and_reason_without_affecting_other_pools(
        string field, string expectedReason, params string[] addresses)
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("good", "10.89.0.0/24");
        await harness.CreatePoolAsync("wrong", addresses);
        harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.CreateServiceAsync("by-annotation", null, ("metallb.io/address-pool", "wrong"));

        await harness.WaitForIpsAsync("web", "10.89.0.0");
        await harness.WaitForReasonAsync("by-annotation", "PoolInvalid");
        var message = await harness.WaitForEventAsync("wrong", "ConfigurationRefused");
        Assert.StartsWith($"{field}: ", message, StringComparison.Ordinal);
        Assert.Contains($"({expectedReason})", message, StringComparison.Ordinal);
        await harness.Pools.WaitForAsync("wrong", pool => pool.Status?.Conditions?.Any(
            condition => condition is { Type: "Valid", Status: "False" } && condition.Reason == expectedReason)
                == true);
    }

    [Fact]
    public async Task Invalid_update_keeps_the_last_valid_pool_and_a_restart_keeps_its_allocations()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        await harness.CreatePoolAsync("second", "10.90.0.0/24");
        await using (harness.StartController(orphanGracePeriod: TimeSpan.FromMilliseconds(100)))
        {
            await harness.CreateServiceAsync("web");
            await harness.WaitForIpsAsync("web", "10.89.0.0");
            await harness.SetPoolAddressesAsync("first", "10.89.0.0/24x");
            await harness.WaitForEventAsync("first", "ConfigurationRefused");
            await harness.CreateServiceAsync("more");
            await harness.WaitForIpsAsync("more", "10.89.0.1");
        }

        harness.StartController(orphanGracePeriod: TimeSpan.FromMilliseconds(100));
        await harness.CreateServiceAsync("new");
        await harness.WaitForIpsAsync("new", "10.90.0.0");
        await harness.WaitForIpsAsync("web", "10.89.0.0");
        await harness.WaitForIpsAsync("more", "10.89.0.1");

        await harness.SetPoolAddressesAsync("first", "10.89.0.0/30");

        // Pools and Services have separate watches. A Service that arrives first would get an IP from the second pool.
        await harness.Pools.WaitForAsync("first", pool => pool.Status is { AssignedIPv4: 2, AvailableIPv4: 2 });
        await harness.CreateServiceAsync("last");
        await harness.WaitForIpsAsync("last", "10.89.0.2");
    }
}
