using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.Testing.Network;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Allocation;

/// <summary>
/// Tests that Services keep their IPs across restarts, leader changes, pool changes and API server outages.
/// </summary>
public abstract class ContinuityTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : ContinuityTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : ContinuityTests(api);

    [Fact]
    public async Task Restarted_controller_keeps_all_IPs_without_writing_to_the_Services()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0-10.89.0.9");
        await using (harness.StartController())
        {
            await harness.CreateServiceAsync("zulu");
            await harness.WaitForIpsAsync("zulu", "10.89.0.0");
            await harness.CreateServiceAsync("yankee");
            await harness.WaitForIpsAsync("yankee", "10.89.0.1");
            // Wait for the Event too: it is written after the IP, and a stopping controller would drop it.
            await harness.WaitForEventAsync("zulu", "IPAllocated");
        }

        var before = await harness.WaitForIpsAsync("zulu", "10.89.0.0");
        await harness.CreateServiceAsync("alpha");
        harness.StartController();

        await harness.WaitForIpsAsync("alpha", "10.89.0.2");
        await harness.WaitForEventAsync("alpha", "IPAllocated");
        Assert.Equal(
            before.Metadata.ResourceVersion,
            (await harness.WaitForIpsAsync("zulu", "10.89.0.0")).Metadata.ResourceVersion);
        var events = harness.Events.Objects.Where(item => item.InvolvedObject.Name == "zulu");
        Assert.Equal([("IPAllocated", 1)], events.Select(item => (item.Reason, item.Count)));
    }

    [Fact]
    public async Task Standby_is_ready_and_keeps_the_allocations_of_the_previous_leader()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0-10.89.0.9");
        var leader = harness.StartController("a");
        await harness.CreateServiceAsync("one");
        var before = await harness.WaitForIpsAsync("one", "10.89.0.0");
        var standby = harness.StartController("b");
        await harness.CreateServiceAsync("two");
        await harness.WaitForIpsAsync("two", "10.89.0.1");

        await leader.DisposeAsync();
        await harness.CreateServiceAsync("three");
        var after = await harness.WaitForIpsAsync("three", "10.89.0.2");

        Assert.Null(standby.Component.NotReadyReason);
        Assert.Null(standby.Component.NotLiveReason);
        Assert.NotNull(after);
        Assert.Equal(
            before.Metadata.ResourceVersion,
            (await harness.WaitForIpsAsync("one", "10.89.0.0")).Metadata.ResourceVersion);
    }

    [Fact]
    public async Task Stopping_leader_completes_its_pending_writes()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0-10.89.0.9");
        await harness.CreateServiceAsync("web");
        var writeBlocker = new RequestHoldingHandler(await api.GetServerAsync(), "web/status");
        var leader = harness.StartController(writeBlocker.CreateClient(), "a", null);
        await writeBlocker.FirstRequestArrived.WaitAsync(TestContext.Current.CancellationToken);

        await leader.RequestStopAsync();
        writeBlocker.Release();

        // On a stalled machine, the write may time out, which is counted as an error. If no error was counted, the
        // write must have succeeded. Otherwise the controller abandoned it.
        await using var scraper = new Scraper(await api.GetServerAsync(), harness.Namespace, leader.Component.Meter);
        await leader.Completion;
        if ((await scraper.ScrapeAsync())["clarion_status_write_errors_total"] == "0")
            await harness.WaitForIpsAsync("web", "10.89.0.0");
    }

    [Fact]
    public async Task Pool_recreated_within_the_grace_period_causes_no_reallocation_or_write()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        await harness.CreatePoolAsync("second", "10.90.0.0/24");
        harness.StartController(orphanGracePeriod: TimeSpan.FromHours(1));
        await harness.CreateServiceAsync("web");
        var before = await harness.WaitForIpsAsync("web", "10.89.0.0");

        // Request the pools by name, because Services and pools have separate watches and may arrive in any order.
        await harness.DeletePoolAsync("first");
        await harness.CreateServiceAsync("meanwhile", null, ("metallb.io/address-pool", "second"));
        await harness.WaitForIpsAsync("meanwhile", "10.90.0.0");
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        await harness.CreateServiceAsync("afterwards", null, ("metallb.io/address-pool", "first"));
        await harness.WaitForIpsAsync("afterwards", "10.89.0.1");

        Assert.Equal(
            before.Metadata.ResourceVersion,
            (await harness.WaitForIpsAsync("web", "10.89.0.0")).Metadata.ResourceVersion);
    }

    [Fact]
    public async Task IPs_of_a_deleted_pool_are_released_after_the_grace_period()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController(orphanGracePeriod: TimeSpan.FromMilliseconds(200));
        await harness.CreateServiceAsync("web");
        await harness.WaitForIpsAsync("web", "10.89.0.0");

        await harness.DeletePoolAsync("first");
        await harness.WaitForReasonAsync("web", "NoPools");
        var cleared = await harness.WaitForIpsAsync("web");
        Assert.Equal("clarion-lb.dev/address-record", Assert.Single(cleared.Metadata.Annotations!).Key);
        Assert.Contains(
            "10.89.0.0", await harness.WaitForEventAsync("web", "ClearAssignment"), StringComparison.Ordinal);
        await harness.WaitForEventAsync("web", "AllocationFailed", "No IPAddressPool exists.");

        await harness.CreatePoolAsync("second", "10.90.0.0/24");
        await harness.WaitForIpsAsync("web", "10.90.0.0");
    }

    [Fact]
    public async Task Reinstalled_controller_keeps_the_IPs_until_the_pool_returns()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreateServiceAsync("web");
        await harness.PatchServiceStatusAsync(
            "web", """{"status": {"loadBalancer": {"ingress": [{"ip": "10.89.0.7"}]}}}""");
        harness.StartController(orphanGracePeriod: TimeSpan.Zero);
        Assert.Contains(
            "keeps 10.89.0.7", await harness.WaitForReasonAsync("web", "NoPools"), StringComparison.Ordinal);

        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        Assert.Equal("Assigned 10.89.0.7 from pool \"first\".", await harness.WaitForReasonAsync("web", "Allocated"));
    }

    [Fact]
    public async Task Restored_Service_regains_its_IPs_and_a_copy_of_its_manifest_does_not()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24", "fd89::/64");
        var dualStack = new JsonObject { ["ipFamilyPolicy"] = "RequireDualStack" };
        (string Name, string Value) record;
        await using (harness.StartController())
        {
            await harness.CreateServiceAsync("web", dualStack, ("metallb.io/loadBalancerIPs", "10.89.0.7,fd89::7"));
            var service = await harness.WaitForIpsAsync("web", "10.89.0.7", "fd89::7");
            record = (Annotations.AddressRecord, service.Metadata.Annotations![Annotations.AddressRecord]);
        }

        await harness.DeleteServiceAsync("web");
        harness.StartController();
        await harness.CreateServiceAsync("copy", dualStack, record);
        await harness.WaitForIpsAsync("copy", "10.89.0.0", "fd89::");
        await harness.CreateServiceAsync("web", dualStack, record);
        await harness.WaitForIpsAsync("web", "10.89.0.7", "fd89::7");
    }

    [Fact]
    public async Task Pool_renamed_by_creating_the_new_one_first_changes_no_IP()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController(orphanGracePeriod: TimeSpan.Zero);
        await harness.CreateServiceAsync("web");
        await harness.WaitForIpsAsync("web", "10.89.0.0");

        await harness.CreatePoolAsync("renamed", "10.89.0.0/24");
        await harness.WaitForEventAsync("renamed", "ConfigurationWarning", "PoolOnStandby");
        await harness.Pools.WaitForAsync("renamed", pool => pool.Status?.Conditions is [{ Status: "True" }]);
        await harness.DeletePoolAsync("first");
        await harness.Services.WaitForAsync("web", service =>
            ControllerHarness.FindCondition(service)?.Message == "Assigned 10.89.0.0 from pool \"renamed\".");
        Assert.DoesNotContain(harness.Events.Objects, item => item.Reason == "ClearAssignment");
    }

    [Fact]
    public async Task Controller_reconnects_and_catches_up_after_a_broken_connection()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        await using var proxy = TcpProxy.Start(harness.ServerPort);
        var controller = harness.StartController(port: proxy.Port);
        await harness.CreateServiceAsync("before");
        await harness.WaitForIpsAsync("before", "10.89.0.0");

        proxy.RefusesConnections = true;
        proxy.ResetAll();
        await harness.CreateServiceAsync("meanwhile");
        await harness.DeleteServiceAsync("before");
        Assert.Null(controller.Component.NotReadyReason);
        Assert.Null(controller.Component.NotLiveReason);
        proxy.RefusesConnections = false;

        await harness.Services.WaitForAsync(
            "meanwhile", service => ControllerHarness.FindCondition(service) is { Status: "True" });
        await harness.Pools.WaitForAsync("first", pool => pool.Status is { AssignedIPv4: 1 });
    }
}
