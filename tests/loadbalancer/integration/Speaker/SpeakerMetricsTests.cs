using System.Collections.Immutable;
using Clarion.Announcing.Layer2;
using Clarion.Neighbors.Frames;
using Clarion.Primitives;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker;

/// <summary>Tests the Prometheus metrics of a speaker.</summary>
public abstract class SpeakerMetricsTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : SpeakerMetricsTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : SpeakerMetricsTests(api)
    {
        [Fact]
        public async Task Promtool_accepts_the_metrics()
        {
            await using var cluster = await StartAsync();
            var speaker = await StartAnnouncingSpeakerAsync(cluster);
            await using var scraper = new Scraper(
                await Api.GetServerAsync(), cluster.Namespace, speaker.Component.Meter);
            await Promtool.AssertValidAsync(await scraper.GetTextAsync());
        }
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private ServerFixture Api => api;

    [Fact]
    public async Task Metrics_report_an_IP_with_its_counters_while_it_is_announced()
    {
        await using var cluster = await StartAsync();
        var speaker = await StartAnnouncingSpeakerAsync(cluster);
        await using var scraper = new Scraper(await api.GetServerAsync(), cluster.Namespace, speaker.Component.Meter);
        var samples = await scraper.ScrapeAsync();
        var announcedSeries = $"metallb_speaker_announced{{service=\"{cluster.Namespace}/web\",protocol=\"layer2\","
            + $"node=\"{cluster.GetNodeName("a")}\",ip=\"10.7.0.1\"}}";
        Assert.Equal("1", samples[announcedSeries]);
        Assert.Equal("2", samples["metallb_layer2_requests_received{ip=\"10.7.0.1\"}"]);
        Assert.Equal("1", samples["metallb_layer2_responses_sent{ip=\"10.7.0.1\"}"]);
        Assert.Equal("0", samples["metallb_layer2_gratuitous_sent{ip=\"10.7.0.1\"}"]);
        Assert.Equal("3", samples["clarion_layer2_dropped_frames_total"]);
        Assert.Equal("1", samples["clarion_layer2_unanswered_frames_total{reason=\"HopLimitNot255\"}"]);
        Assert.Equal("1", samples["metallb_k8s_client_config_loaded_bool"]);

        await cluster.DeleteAsync("l2advertisements", "all");
        await speaker.WaitForAnnouncedAsync("", Cancellation);
        Assert.DoesNotContain(announcedSeries, (await scraper.ScrapeAsync()).Keys);
    }

    private async Task<Cluster> StartAsync()
    {
        var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        return cluster;
    }

    /// <summary>Starts a speaker that announces one IP and reports two requests and one reply for it.</summary>
    private static async Task<RunningSpeaker> StartAnnouncingSpeakerAsync(Cluster cluster)
    {
        var speaker = cluster.StartSpeaker("a", "eth0");
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        var counters = new AddressCounters();
        counters.CountRequest();
        counters.CountRequest();
        counters.CountResponse();
        var announcer = await speaker.GetAnnouncerAsync();
        announcer.Counters = ImmutableDictionary<IpAddress, AddressCounters>.Empty
            .Add(IpAddress.ParseOrThrow("10.7.0.1"), counters);
        announcer.Unanswered.AddDropped(3);
        announcer.Unanswered.Increment(DropReason.HopLimitNot255);
        return speaker;
    }
}
