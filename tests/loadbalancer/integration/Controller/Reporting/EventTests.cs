using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Reporting;

/// <summary>Tests the content of a Service's Events and when they are recorded again.</summary>
public abstract class EventTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : EventTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : EventTests(api);

    [Fact]
    public async Task Service_that_gains_an_IP_family_gets_no_ClearAssignment_Event()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController();
        await harness.CreateServiceAsync("web", new() { ["ipFamilyPolicy"] = "PreferDualStack" });
        await harness.WaitForIpsAsync("web", "10.89.0.0");
        await harness.SetPoolAddressesAsync("first", "10.89.0.0/24", "fd89::/64");
        await harness.WaitForIpsAsync("web", "10.89.0.0", "fd89::");

        Assert.Equal(
            "Assigned IP [\"fd89::\"] from pool \"first\"",
            await harness.WaitForEventAsync("web", "IPAllocated", "fd89::"));
        Assert.DoesNotContain(harness.Events.Objects, item => item.Reason == "ClearAssignment");
    }

    [Fact]
    public async Task ClearAssignment_Event_names_only_the_released_IP_and_the_reason()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24", "fd89::/64");
        harness.StartController(orphanGracePeriod: TimeSpan.Zero);
        await harness.CreateServiceAsync("web", new() { ["ipFamilyPolicy"] = "PreferDualStack" });
        await harness.WaitForIpsAsync("web", "10.89.0.0", "fd89::");
        await harness.SetPoolAddressesAsync("first", "10.89.0.0/24");
        await harness.WaitForIpsAsync("web", "10.89.0.0");

        Assert.Equal(
            "Released IP [\"fd89::\"]. The address is no longer in any pool.",
            await harness.WaitForEventAsync("web", "ClearAssignment"));
    }

    [Fact]
    public async Task AllocationFailed_Event_names_the_full_pool_first_and_is_not_repeated_for_unrelated_pools()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("ipv6", "fd89::/64");
        await harness.CreatePoolAsync("small", "10.89.0.0/32");
        harness.StartController();
        await harness.CreateServiceAsync("existing");
        await harness.WaitForIpsAsync("existing", "10.89.0.0");
        await harness.CreateServiceAsync("pending");
        Assert.StartsWith(
            "Pool \"small\" is full; pool \"ipv6\" has no IPv4 addresses.",
            await harness.WaitForEventAsync("pending", "AllocationFailed"), StringComparison.Ordinal);

        await harness.CreatePoolAsync("another", "fd90::/64");
        await harness.Services.WaitForAsync("pending", service =>
            ControllerHarness.FindCondition(service)!.Message!.Contains("\"another\"", StringComparison.Ordinal));
        await harness.CreateServiceAsync("later");
        await harness.WaitForEventAsync("later", "AllocationFailed");
        Assert.Single(harness.Events.Objects, item => item.InvolvedObject.Name == "pending");
    }

    [Fact]
    public async Task AllocationFailed_Event_is_recorded_again_when_the_reason_changes()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("ipv6", "fd89::/64");
        await harness.CreatePoolAsync("small", "10.89.0.0/32");
        harness.StartController(orphanGracePeriod: TimeSpan.Zero);
        await harness.CreateServiceAsync("existing");
        await harness.WaitForIpsAsync("existing", "10.89.0.0");
        await harness.CreateServiceAsync("pending");
        await harness.WaitForEventAsync(
            "pending", "AllocationFailed", await harness.WaitForReasonAsync("pending", "PoolExhausted"));

        await harness.DeletePoolAsync("small");
        await harness.WaitForEventAsync(
            "pending", "AllocationFailed", await harness.WaitForReasonAsync("pending", "NoMatchingPool"));
        Assert.Equal(
            ["Warning", "Warning"],
            harness.Events.Objects.Where(item => item is { InvolvedObject.Name: "pending", Reason: "AllocationFailed" })
                .Select(item => item.Type));
    }

    [Fact]
    public async Task Repeatedly_recreated_Service_does_not_trigger_a_warning_about_another_controller()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController();
        for (var i = 0; i < 20; i++)
        {
            await harness.CreateServiceAsync("web");
            await harness.WaitForIpsAsync("web", "10.89.0.0");
            await harness.DeleteServiceAsync("web");
        }

        Assert.Empty(harness.Logs.Warnings);
    }
}
