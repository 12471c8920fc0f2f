using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller;

public abstract class ControllerMetricsTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : ControllerMetricsTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : ControllerMetricsTests(api)
    {
        [Fact]
        public async Task Promtool_accepts_the_controller_metrics()
        {
            await using var harness = await ControllerHarness.CreateAsync(Api);
            await using var scraper = await StartControllerAndScraperAsync(harness);
            await Promtool.AssertValidAsync(await scraper.GetTextAsync());
        }
    }

    private ServerFixture Api => api;

    [Fact]
    public async Task Metrics_track_allocated_IPs_and_waiting_Services()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await using var scraper = await StartControllerAndScraperAsync(harness);
        var before = await scraper.ScrapeAsync();
        Assert.Equal(
            ("2", "1"), (GetPoolMetric(before, "addresses_total"), GetPoolMetric(before, "addresses_in_use_total")));
        Assert.Equal("0", before["clarion_services_waiting"]);
        Assert.Equal("1", before["clarion_controller_leader"]);

        await harness.CreateServiceAsync("next");
        await harness.WaitForIpsAsync("next", "10.89.0.201");
        await harness.CreateServiceAsync("late");
        await harness.WaitForReasonAsync("late", "PoolExhausted");
        var after = await scraper.ScrapeAsync();
        Assert.Equal(("2", "2"),
            (GetPoolMetric(after, "ipv4_addresses_total"), GetPoolMetric(after, "ipv4_addresses_in_use_total")));
        Assert.Equal(("0", "0"),
            (GetPoolMetric(after, "ipv6_addresses_total"), GetPoolMetric(after, "ipv6_addresses_in_use_total")));
        Assert.Equal("1", after["clarion_services_waiting"]);
        const string UpdatesMetric = "metallb_k8s_client_updates_total";
        Assert.InRange(
            long.Parse(after[UpdatesMetric], null), long.Parse(before[UpdatesMetric], null) + 2, long.MaxValue);

        await harness.DeleteServiceAsync("late");
        await harness.DeleteServiceAsync("next");
        await harness.CreateServiceAsync("again");
        await harness.WaitForIpsAsync("again", "10.89.0.201");
        Assert.Equal("0", (await scraper.ScrapeAsync())["clarion_services_waiting"]);
    }

    [Fact]
    public async Task Acknowledgment_on_an_existing_pool_is_exported_and_its_unknown_code_causes_an_Event()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await using var scraper = await StartControllerAndScraperAsync(harness);

        await harness.PatchPoolAsync(
            "first", """{"metadata": {"annotations": {"clarion-lb.dev/acknowledge": "PoolExhausted,Typo"}}}""");

        await harness.WaitForEventAsync("first", "ConfigurationWarning");
        var samples = await scraper.ScrapeAsync();
        Assert.Equal("1", samples["""clarion_pool_acknowledged{pool="first",reason="PoolExhausted"}"""]);
    }

    [Fact]
    public async Task Rejected_object_marks_the_configuration_as_stale()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await using var scraper = await StartControllerAndScraperAsync(harness);
        var samples = await scraper.ScrapeAsync();
        Assert.Equal("1", samples["metallb_k8s_client_config_loaded_bool"]);
        Assert.Equal("0", samples["metallb_k8s_client_config_stale_bool"]);

        await harness.CreatePoolAsync("overlapping", "10.89.0.201-10.89.0.210");
        await harness.WaitForEventAsync("overlapping", "ConfigurationRefused");
        Assert.Equal("1", (await scraper.ScrapeAsync())["metallb_k8s_client_config_stale_bool"]);
    }

    [Fact]
    public async Task Duplicate_IP_written_by_a_former_leader_is_revoked_counted_and_reported()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await using var scraper = await StartControllerAndScraperAsync(harness);
        await harness.CreateServiceAsync("next");
        await harness.WaitForIpsAsync("next", "10.89.0.201");

        await harness.PatchServiceStatusAsync(
            "next", """{"status": {"loadBalancer": {"ingress": [{"ip": "10.89.0.200"}]}}}""");

        await harness.WaitForEventAsync("next", "ClearAssignment", "The address is in use by another Service");
        await harness.WaitForIpsAsync("next", "10.89.0.201");
        await harness.WaitForIpsAsync("web", "10.89.0.200");
        Assert.Equal("1", (await scraper.ScrapeAsync())["clarion_duplicate_addresses_total"]);
    }

    private static string GetPoolMetric(IReadOnlyDictionary<string, string> samples, string name) =>
        samples[$"metallb_allocator_{name}{{pool=\"first\"}}"];

    /// <summary>
    /// Starts a controller, waits until it has allocated one of two IPs, and returns a scraper for its metrics.
    /// </summary>
    private async Task<Scraper> StartControllerAndScraperAsync(ControllerHarness harness)
    {
        await harness.CreatePoolAsync("first", "10.89.0.200-10.89.0.201");
        var controller = harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.WaitForIpsAsync("web", "10.89.0.200");
        return new Scraper(await api.GetServerAsync(), harness.Namespace, controller.Component.Meter);
    }
}
