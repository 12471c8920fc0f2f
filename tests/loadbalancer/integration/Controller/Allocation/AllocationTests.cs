using System.Text.Json.Nodes;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Allocation;

public abstract class AllocationTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : AllocationTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : AllocationTests(api);

    [Fact]
    public async Task Allocation_writes_the_IP_and_the_pool_annotation_and_the_condition_at_once_and_records_an_Event()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.200-10.89.0.250");
        harness.StartController();
        await harness.CreateServiceAsync("web");

        var service = await harness.WaitForIpsAsync("web", "10.89.0.200");
        Assert.Equal("first", service.Metadata.Annotations!["metallb.io/ip-allocated-from-pool"]);
        var condition = ControllerHarness.FindCondition(service)!;
        Assert.Equal(("True", "Allocated"), (condition.Status, condition.Reason));
        Assert.Equal("Assigned 10.89.0.200 from pool \"first\".", condition.Message);
        Assert.Equal(
            "Assigned IP [\"10.89.0.200\"] from pool \"first\"", await harness.WaitForEventAsync("web", "IPAllocated"));

        await harness.CreateServiceAsync("next");
        await harness.WaitForIpsAsync("next", "10.89.0.201");
        var serviceAfterNextAllocation = await harness.WaitForIpsAsync("web", "10.89.0.200");
        Assert.Equal(service.Metadata.ResourceVersion, serviceAfterNextAllocation.Metadata.ResourceVersion);
    }

    [Fact]
    public async Task Controller_honors_the_family_policy_and_the_requested_IP_or_pool()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("dual", "10.89.0.0/24", "fd89::/64");
        await harness.CreatePoolAsync("other", "10.90.0.0/24");
        harness.StartController();
        await harness.CreateServiceAsync("dual", new JsonObject() { ["ipFamilyPolicy"] = "RequireDualStack" });
        await harness.CreateServiceAsync("by-annotation", null, ("metallb.io/loadBalancerIPs", "10.90.0.7"));
        await harness.CreateServiceAsync("field", new JsonObject() { ["loadBalancerIP"] = "10.90.0.8" });
        await harness.CreateServiceAsync("pool", null, ("metallb.universe.tf/address-pool", "other"));

        await harness.WaitForIpsAsync("dual", "10.89.0.0", "fd89::");
        await harness.WaitForIpsAsync("by-annotation", "10.90.0.7");
        await harness.WaitForIpsAsync("field", "10.90.0.8");
        await harness.WaitForIpsAsync("pool", "10.90.0.0");
        Assert.Contains(
            "metallb.universe.tf/address-pool", await harness.WaitForEventAsync("pool", "deprecatedAnnotation"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Controller_honors_Cilium_and_kube_vip_requests_and_reports_one_that_it_does_not_apply()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("lan", "10.89.0.0/24");
        harness.StartController();
        await harness.CreateServiceAsync("dns", null, ("lbipam.cilium.io/ips", "10.89.0.50"));
        await harness.CreateServiceAsync("mqtt", null, ("kube-vip.io/loadbalancerIPs", "10.89.0.51"));
        await harness.CreateServiceAsync(
            "both", new JsonObject() { ["loadBalancerIP"] = "10.89.0.8" }, ("lbipam.cilium.io/ips", "10.89.0.52"));

        await harness.WaitForIpsAsync("dns", "10.89.0.50");
        await harness.WaitForIpsAsync("mqtt", "10.89.0.51");
        await harness.WaitForIpsAsync("both", "10.89.0.8");
        Assert.Contains(
            "requests 10.89.0.52", await harness.WaitForEventAsync("both", "ForeignRequestNotApplied"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Released_IP_goes_to_the_waiting_Service()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("one", "10.89.0.1/32");
        harness.StartController();
        await harness.CreateServiceAsync("holder");
        await harness.WaitForIpsAsync("holder", "10.89.0.1");
        await harness.CreateServiceAsync("pending");
        var message = await harness.WaitForReasonAsync("pending", "PoolExhausted");
        Assert.Contains("Pool \"one\" is full.", message, StringComparison.Ordinal);
        await harness.WaitForEventAsync("pending", "AllocationFailed", "Add addresses to a pool");
        await harness.Pools.WaitForAsync("one", pool => pool.Status is { AssignedIPv4: 1, AvailableIPv4: 0 }
            && pool.Status.Conditions!.Any(condition => condition is { Type: "Exhausted", Status: "True" }));

        await harness.PatchServiceAsync("holder", """{"spec": {"type": "ClusterIP", "loadBalancerClass": null}}""");
        await harness.WaitForIpsAsync("pending", "10.89.0.1");
        await harness.Pools.WaitForAsync("one", pool => pool.Status!.Conditions!.Any(
            condition => condition is { Type: "Exhausted", Status: "False" }));
        await harness.DeleteServiceAsync("pending");
        await harness.Pools.WaitForAsync("one", pool => pool.Status is { AssignedIPv4: 0, AvailableIPv4: 1 });
    }

    [Fact]
    public async Task Controller_ignores_a_Service_of_another_class()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController();
        await harness.CreateServiceAsync("foreign", new JsonObject() { ["loadBalancerClass"] = "example.com/other" });
        await harness.CreateServiceAsync("managed");

        await harness.WaitForIpsAsync("managed", "10.89.0.0");
        var foreign = await harness.Services.WaitForAsync("foreign", _ => true);
        Assert.Null(foreign.Status.LoadBalancer.Ingress);
        Assert.Null(foreign.Status.Conditions);
    }

    [Fact]
    public async Task IP_of_a_Service_of_another_class_is_reserved_until_that_Service_is_deleted()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        await harness.CreateServiceAsync("foreign", new JsonObject() { ["loadBalancerClass"] = "example.com/other" });
        await harness.PatchServiceStatusAsync(
            "foreign", """{"status": {"loadBalancer": {"ingress": [{"ip": "10.89.0.0"}]}}}""");
        harness.StartController();
        await harness.CreateServiceAsync("managed");
        Assert.Equal(
            "Assigned 10.89.0.1 from pool \"first\".", await harness.WaitForReasonAsync("managed", "Allocated"));

        await harness.DeleteServiceAsync("foreign");
        await harness.CreateServiceAsync("next");
        await harness.WaitForIpsAsync("next", "10.89.0.0");
    }

    [Fact]
    public async Task Controller_keeps_conditions_of_other_writers_and_restores_a_removed_IP()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.WaitForIpsAsync("web", "10.89.0.0");
        await harness.PatchServiceStatusAsync("web",
            """
            {"status": {"loadBalancer": {"ingress": null}, "conditions": [
              {"type": "example.com/Checked", "status": "True", "reason": "Fine", "message": "m",
               "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
            """);

        var service = await harness.Services.WaitForAsync(
            "web", item => item.Status.Conditions is { Count: 3 } && ControllerHarness.GetAddresses(item).Any());
        Assert.Equal(["10.89.0.0"], ControllerHarness.GetAddresses(service));
        Assert.Equal(
            ["clarion-lb.dev/AddressAllocated", "clarion-lb.dev/AddressInService", "example.com/Checked"],
            service.Status.Conditions!.Select(condition => condition.Type).Order());
    }

    [Fact]
    public async Task Services_modified_during_allocation_all_get_an_IP_and_keep_their_changes()
    {
        const int Count = 20;
        await using var harness = await ControllerHarness.CreateAsync(api);
        harness.StartController();
        await Task.WhenAll(Enumerable.Range(0, Count).Select(i => harness.CreateServiceAsync($"s{i}")));
        var changes = Enumerable.Range(0, Count).Select(async i =>
        {
            for (var change = 0; change < 10; change++)
            {
                var patch = new JsonObject
                {
                    ["metadata"] = new JsonObject { ["labels"] = new JsonObject { ["change"] = $"{change}" } },
                };
                await harness.PatchServiceAsync($"s{i}", patch.ToJsonString());
            }
        });
        await Task.WhenAll([harness.CreatePoolAsync("first", "10.89.0.0/27"), .. changes]);

        var addresses = new HashSet<string?>();
        for (var i = 0; i < Count; i++)
        {
            var service = await harness.Services.WaitForAsync(
                $"s{i}",
                item => ControllerHarness.FindCondition(item) is { Status: "True" }
                    && item.Metadata.Labels?.GetValueOrDefault("change") == "9");
            addresses.Add(Assert.Single(ControllerHarness.GetAddresses(service)));
        }

        Assert.Equal(Count, addresses.Count);
    }
}
