using System.Text.Json.Nodes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Pools;

/// <summary>Tests the pool and the advertisement that the controller maintains for <c>--addresses</c>.</summary>
[NeedsApiServer]
public sealed class DefaultPoolTests(ControllerApiServerFixture api)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Objects_follow_the_option_when_it_is_set_and_changed()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("own", "fd89::/120");
        await harness.CreateServiceAsync("web");
        harness.Addresses = ["10.89.0.5-10.89.0.6"];
        var controller = harness.StartController();
        await harness.WaitForIpsAsync("web", "10.89.0.5");
        await WaitForNamesAsync(harness, "l2advertisements", "clarion");

        await controller.DisposeAsync();
        harness.Addresses = ["10.89.0.1-10.89.0.6", "10.90.0.0/24"];
        harness.StartController();
        await harness.Pools.WaitForAsync("clarion", pool => pool.Status is { AvailableIPv4: 261 });
        await harness.WaitForIpsAsync("web", "10.89.0.5");
    }

    [Fact]
    public async Task Removed_option_leaves_the_objects_with_a_warning_until_it_returns_or_they_are_taken_over()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreateServiceAsync("web");
        harness.Addresses = ["10.89.0.5/32"];
        var controller = harness.StartController();
        await harness.WaitForIpsAsync("web", "10.89.0.5");
        await WaitForNamesAsync(harness, "l2advertisements", "clarion");

        await RestartAsync();
        await harness.Pools.WaitForAsync("clarion", HasWarning);
        await RestartAsync("10.89.0.4/30");
        await harness.Pools.WaitForAsync("clarion", pool => pool.Status is { AvailableIPv4: 3 } && !HasWarning(pool));
        await RestartAsync();
        await harness.Pools.WaitForAsync("clarion", HasWarning);
        await harness.PatchPoolAsync("clarion", """{"metadata": {"labels": {"app.kubernetes.io/managed-by": null}}}""");

        await harness.Pools.WaitForAsync("clarion", pool => !HasWarning(pool));
        await WaitForNamesAsync(harness, "l2advertisements", "clarion");
        await harness.WaitForIpsAsync("web", "10.89.0.5");
        Assert.Null(controller.Component.NotReadyReason);

        async Task RestartAsync(params string[] addresses)
        {
            await controller.DisposeAsync();
            harness.Addresses = [.. addresses];
            controller = harness.StartController();
        }

        static bool HasWarning(Api.MetalLb.IPAddressPool pool) => (pool.Status?.Conditions ?? [])
            .Any(condition => condition.Message?.Contains("has been removed", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task Service_that_waits_for_the_installation_does_not_get_the_IP_of_the_Ingress()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreateServiceAsync("traefik");
        harness.Addresses = ["10.89.0.5-10.89.0.6"];
        harness.IngressAddresses = ["10.89.0.5"];

        harness.StartController();

        await harness.WaitForIpsAsync("traefik", "10.89.0.6");
        await harness.CreateServiceAsync("ingress", null, ("metallb.io/loadBalancerIPs", "10.89.0.5"));
        await harness.WaitForIpsAsync("ingress", "10.89.0.5");
    }

    [Fact]
    public async Task Edited_ranges_and_a_deleted_pool_are_restored_and_other_fields_are_kept()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        harness.Addresses = ["10.89.0.0/24"];
        harness.StartController();
        var first = await harness.Pools.WaitForAsync("clarion", _ => true);

        await harness.PatchPoolAsync("clarion", """{"spec": {"addresses": ["10.90.0.0/24"], "avoidBuggyIPs": true}}""");
        await harness.Pools.WaitForAsync(
            "clarion", pool => pool.Spec is { Addresses: ["10.89.0.0/24"], AvoidBuggyIPs: true });

        await harness.DeletePoolAsync("clarion");
        await harness.Pools.WaitForAsync("clarion", pool => pool.Metadata.Uid != first.Metadata.Uid);
    }

    [Fact]
    public async Task Pool_of_the_same_name_is_neither_changed_nor_announced_and_the_controller_is_not_ready()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("clarion", "10.90.0.0/24");
        harness.Addresses = ["10.89.0.0/24"];
        var controller = harness.StartController();

        await WaitForReadinessAsync(
            controller, reason => reason?.Contains("is not managed by Clarion", StringComparison.Ordinal) == true);
        await WaitForNamesAsync(harness, "l2advertisements", "");

        await controller.DisposeAsync();
        harness.Addresses = [];
        controller = harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.Pools.WaitForAsync("clarion", pool => pool.Status is { AssignedIPv4: 1 });
        await harness.WaitForIpsAsync("web", "10.90.0.0");
        await WaitForNamesAsync(harness, "ipaddresspools", "clarion");
        Assert.Null(controller.Component.NotReadyReason);
    }

    [Theory]
    [InlineData("10.89.0.9-10.89.0.1", "is reversed")]
    [InlineData("10.88.0.0/14", "overlaps")]
    public async Task Controller_with_invalid_ranges_is_not_ready_and_keeps_the_pool(string range, string error)
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        harness.Addresses = ["10.89.0.0/24"];
        var previous = harness.StartController();
        await harness.Pools.WaitForAsync("clarion", _ => true);
        await harness.CreatePoolAsync("routed", "10.90.0.0/24");

        harness.Addresses = [range];
        var next = harness.StartController("b");
        await WaitForReadinessAsync(next, reason => reason?.Contains(error, StringComparison.Ordinal) == true);
        Assert.Null(previous.Component.NotReadyReason);

        await previous.DisposeAsync();
        await harness.CreateServiceAsync("web", null, ("metallb.io/address-pool", "clarion"));
        await harness.Pools.WaitForAsync(
            "clarion", pool => pool is { Status.AssignedIPv4: 1, Spec.Addresses: ["10.89.0.0/24"] });
    }

    private static Task<string?> WaitForReadinessAsync(RunningController controller, Func<string?, bool> isExpected) =>
        Eventually.WaitUntilAsync(
            "the expected readiness", Timeout, _ => Task.FromResult(controller.Component.NotReadyReason), isExpected,
            Cancellation);

    /// <param name="expected">The names of all objects of the resource, separated by spaces.</param>
    private static Task<string> WaitForNamesAsync(ControllerHarness harness, string resource, string expected)
    {
        return Eventually.WaitUntilAsync(
            $"the {resource} are \"{expected}\"", Timeout, _ => ListAsync(), names => names == expected, Cancellation);

        async Task<string> ListAsync()
        {
            var path = $"/apis/metallb.io/v1beta1/namespaces/{harness.Namespace}/{resource}";
            var list = JsonNode.Parse(await harness.SendAsync(HttpMethod.Get, path, null))!;
            return string.Join(' ', list["items"]!.AsArray().Select(item => item!["metadata"]!["name"]));
        }
    }
}
