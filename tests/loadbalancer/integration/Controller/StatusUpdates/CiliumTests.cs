using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.StatusUpdates;

/// <summary>Tests the controller next to Cilium's LB IPAM. Only kube-apiserver tracks field managers.</summary>
[NeedsApiServer]
public sealed class CiliumTests(ControllerApiServerFixture api)
{
    private const string Cilium = "cilium-operator-lb-ipam";

    public static TheoryData<string, string, string> Families => new()
    {
        { "IPv4", "192.0.2.1", "10.89.0.0" },
        { "IPv6", "2001:db8::1", "fd89::" },
        { "IPv4 IPv6", "192.0.2.1 2001:db8::1", "10.89.0.0 fd89::" },
    };

    [Theory]
    [MemberData(nameof(Families))]
    public async Task IPs_from_Cilium_stay_until_Cilium_removes_them(string families, string ciliumIps, string ownIps)
    {
        await using var harness = await CreateHarnessAsync();
        await harness.CreateServiceAsync("web", CreateSpec(families));
        await WriteAsync(harness, "web", ciliumIps);
        var before = await harness.ReadServiceAsync("web");

        foreach (var pod in new[] { "a", "b" })
        {
            var controller = harness.StartController(pod, orphanGracePeriod: TimeSpan.Zero);
            await WaitForControllerAsync(harness, $"marker-{pod}");
            await controller.RequestStopAsync();
            await controller.Completion;
            await harness.DeleteServiceAsync($"marker-{pod}");
            Assert.Equal(before, await harness.ReadServiceAsync("web"));
        }

        harness.StartController("c");
        await WriteAsync(harness, "web", "");
        await harness.WaitForIpsAsync("web", ownIps.Split(' '));
    }

    [Theory]
    [MemberData(nameof(Families))]
    public async Task Service_that_Cilium_takes_over_loses_only_the_status_of_Clarion(
        string families, string ciliumIps, string ownIps)
    {
        await using var harness = await CreateHarnessAsync();
        harness.StartController();
        await harness.CreateServiceAsync("web", CreateSpec(families));
        await harness.WaitForIpsAsync("web", ownIps.Split(' '));

        await WriteAsync(harness, "web", ciliumIps);
        var service = await harness.Services.WaitForAsync("web", item => item.Status.Conditions is null or []);
        Assert.Equal(ciliumIps.Split(' '), ControllerHarness.GetAddresses(service));
        Assert.Equal(Cilium, service.Metadata.IngressManager);
        Assert.DoesNotContain(Annotations.IpAllocatedFromPool, service.Metadata.Annotations!.Keys);

        await WriteAsync(harness, "web", "");
        Assert.Null(FindConflict(await harness.WaitForIpsAsync("web", ownIps.Split(' '))));
        Assert.DoesNotContain(harness.Events.Objects, item => item.Reason != "IPAllocated");
    }

    [Theory]
    [InlineData("metallb.io/address-pool", "first", "10.89.0.0")]
    [InlineData("metallb.io/loadBalancerIPs", "10.89.0.7", "10.89.0.7")]
    [InlineData("lbipam.cilium.io/ips", "10.89.0.7", "10.89.0.7")]
    public async Task Request_for_a_pool_of_Clarion_replaces_the_IP_at_once(string name, string value, string expected)
    {
        await using var harness = await CreateHarnessAsync();
        await harness.CreateServiceAsync("web");
        await WriteAsync(harness, "web", "192.0.2.1");
        harness.StartController(orphanGracePeriod: TimeSpan.FromHours(1));
        await WaitForControllerAsync(harness, "marker");

        await harness.PatchServiceAsync("web", $$"""{"metadata": {"annotations": {"{{name}}": "{{value}}"} } }""");

        await harness.WaitForIpsAsync("web", expected);
    }

    [Theory]
    [InlineData("metallb.io/address-pool", "cilium")]
    [InlineData("metallb.io/loadBalancerIPs", "192.0.2.2")]
    [InlineData("lbipam.cilium.io/ips", "192.0.2.1")]
    [InlineData("lbipam.cilium.io/ips", "192.0.2.1,192.0.2.2")]
    public async Task Other_request_leaves_the_Service_to_Cilium(string name, string value)
    {
        await using var harness = await CreateHarnessAsync();
        harness.StartController(orphanGracePeriod: TimeSpan.Zero);
        await harness.CreateServiceAsync("web", null, (name, value));
        await harness.Services.WaitForAsync("web", item => ControllerHarness.FindCondition(item) is not null);

        await WriteAsync(harness, "web", "192.0.2.1");

        var service = await harness.Services.WaitForAsync("web", item => item.Status.Conditions is null or []);
        Assert.Equal(["192.0.2.1"], ControllerHarness.GetAddresses(service));
    }

    [Fact]
    public async Task New_pool_adopts_the_IP_before_a_waiting_Service_can_take_it()
    {
        await using var harness = await CreateHarnessAsync();
        await harness.CreateServiceAsync("older", null, ("metallb.io/address-pool", "converted"));
        await harness.CreateServiceAsync("web");
        await WriteAsync(harness, "web", "192.0.2.1");
        harness.StartController();
        await harness.WaitForReasonAsync("older", "UnknownPool");

        await harness.CreatePoolAsync("converted", "192.0.2.1-192.0.2.2");

        await harness.WaitForIpsAsync("older", "192.0.2.2");
        await harness.WaitForIpsAsync("web", "192.0.2.1");

        // A rollback returns the IP to Cilium.
        await harness.DeletePoolAsync("converted");
        var service = await harness.Services.WaitForAsync("web", item => item.Status.Conditions is null or []);
        Assert.Equal(["192.0.2.1"], ControllerHarness.GetAddresses(service));
    }

    [Fact]
    public async Task Dual_stack_Service_with_one_IP_outside_the_pools_keeps_both_IPs()
    {
        await using var harness = await CreateHarnessAsync();
        await harness.CreateServiceAsync("web", CreateSpec("IPv4 IPv6"));
        await WriteAsync(harness, "web", "10.89.0.0 2001:db8::1");
        var before = await harness.ReadServiceAsync("web");
        harness.StartController(orphanGracePeriod: TimeSpan.Zero);

        await harness.CreateServiceAsync("other");

        await harness.WaitForIpsAsync("other", "10.89.0.1");
        Assert.Equal(before, await harness.ReadServiceAsync("web"));
    }

    [Fact]
    public async Task IP_from_another_load_balancer_is_replaced()
    {
        await using var harness = await CreateHarnessAsync();
        await harness.CreateServiceAsync("web");
        await WriteAsync(harness, "web", "192.0.2.1", "other-lb");

        harness.StartController(orphanGracePeriod: TimeSpan.Zero);

        await harness.WaitForIpsAsync("web", "10.89.0.0");
    }

    [Fact]
    public async Task Cilium_is_named_if_it_keeps_removing_a_requested_IP()
    {
        await using var harness = await CreateHarnessAsync();
        harness.StartController();
        await harness.CreateServiceAsync("web", new JsonObject { ["loadBalancerIP"] = "10.89.0.7" });
        await harness.WaitForIpsAsync("web", "10.89.0.7");
        const string Removal = """
            {"status": {"loadBalancer": {"ingress": null}, "conditions": [{"type": "cilium.io/IPAMRequestSatisfied",
              "status": "False", "reason": "no_pool", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
            """;

        await harness.PatchServiceStatusAsync("web", Removal, Cilium);
        await harness.Services.WaitForAsync("web", item => ControllerHarness.GetAddresses(item).Any()
            && item.Status.Conditions!.Any(condition => condition.Reason == "no_pool"));
        await harness.PatchServiceStatusAsync("web", Removal, Cilium);

        var message = await harness.WaitForEventAsync("web", "StatusConflict");
        Assert.Matches("CiliumLoadBalancerIPPool.*/guides/migrate-from-cilium/", message);
        Assert.DoesNotContain("k3s", message, StringComparison.OrdinalIgnoreCase);
    }

    private static string? FindConflict(Service service) =>
        service.Status.Conditions?.FirstOrDefault(item => item.Type == ConditionTypes.StatusConflict)?.Message;

    private static JsonObject CreateSpec(string families) => new()
    {
        ["ipFamilies"] = new JsonArray([.. families.Split(' ').Select(family => (JsonNode?)family)]),
        ["ipFamilyPolicy"] = families.Split(' ').Length > 1 ? "RequireDualStack" : "SingleStack",
    };

    private static Task WriteAsync(ControllerHarness harness, string name, string ips, string manager = Cilium)
    {
        var entries = ips.Split(' ').Select(ip => $$"""{"ip": "{{ip}}"}""");
        var ingress = ips.Length == 0 ? "null" : $"[{string.Join(',', entries)}]";
        return harness.PatchServiceStatusAsync(
            name, $$"""{"status": {"loadBalancer": {"ingress": {{ingress}} } } }""", manager);
    }

    /// <summary>Waits until the controller has written a new Service, and therefore the older ones.</summary>
    private static async Task WaitForControllerAsync(ControllerHarness harness, string marker)
    {
        await harness.CreateServiceAsync(marker, null, ("metallb.io/loadBalancerIPs", "10.89.0.99"));
        await harness.WaitForIpsAsync(marker, "10.89.0.99");
    }

    private async Task<ControllerHarness> CreateHarnessAsync()
    {
        var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24", "fd89::/120");
        return harness;
    }
}
