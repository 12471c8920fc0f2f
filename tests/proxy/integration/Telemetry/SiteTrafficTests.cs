using Clarion.Api.Views;
using Clarion.Hosting.Metrics;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests the traffic history that a proxy keeps for the dashboard.</summary>
public sealed class SiteTrafficTests : ProxyTest
{
    private SiteTraffic Traffic => Statistics.Sites;

    [Theory]
    [InlineData("", "", "any.example", "*")]
    [InlineData("", "a.example,b.example", "B.Example:80", "b.example")]
    [InlineData("", "*.example,*.b.example,c.b.example", "a.b.example", "*.b.example")]
    [InlineData("", "*.b.example,c.b.example", "c.b.example", "c.b.example")]
    [InlineData("*.b.example", "*.example", "a.b.example", "*.b.example")]
    [InlineData("a.example", "", "a.example", "a.example")]
    [InlineData("a.example", "*.example", "a.example", "a.example")]
    [InlineData("*.example", "a.example", "a.example", "a.example")]
    [InlineData("", "a.example", "unknown.example", null)]
    public async Task Request_counts_for_the_narrowest_configured_hostname(
        string listener, string hostnames, string host, string? site)
    {
        var rule = CreateRule() with { Hostnames = hostnames.Split(',') };
        var port = CreatePort() with { Listeners = [new GatewayListener("http", listener, [rule])] };
        await ServeAsync(port);
        Traffic.Sample([port]);

        await SendRawAsync($"GET / HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
        Traffic.Sample([port]);

        var counted = Traffic.GetHistories().SingleOrDefault(history => history.Intervals is [{ Statuses: [.., 1] }]);
        Assert.Equal(site, counted?.Site);
        Assert.DoesNotContain(Traffic.GetHistories(), history => history.Site == "unknown.example");
    }

    [Fact]
    public void History_has_the_status_classes_and_the_latencies_of_the_last_intervals()
    {
        var ports = CreatePorts("a.example");
        Traffic.Sample(ports);
        var site = Traffic.Find("a.example")!;
        site.Count(200, TimeSpan.FromMilliseconds(0.5));
        site.Count(999, TimeSpan.FromMilliseconds(5));
        site.Count(101, duration: null);
        Traffic.Sample(ports);
        site.Count(0, TimeSpan.FromHours(1));
        Traffic.Sample(CreatePorts("a.example"));

        var intervals = Assert.Single(Traffic.GetHistories()).Intervals;
        Assert.Equal([[1], [0, 1, 1, 0, 0, 1]], intervals.Select(interval => interval.Statuses));
        Assert.Equal([1, 0, 0, 1], intervals[1].Latencies);
        Assert.Equal(TrafficInterval.LatencyBuckets, intervals[0].Latencies.Count);

        for (var i = 0; i < SiteTrafficView.MaxIntervals; i++)
            Traffic.Sample(ports);
        Assert.Equal(
            Enumerable.Repeat(TrafficInterval.Empty, SiteTrafficView.MaxIntervals),
            Traffic.GetHistories()[0].Intervals);
    }

    [Theory]
    [InlineData("/reset/secret?token=secret", "/reset")]
    [InlineData("/app;jsessionid=secret", "/app")]
    [InlineData("/?token=secret", "/")]
    [InlineData("/bot1:secret/send", "/bot1")]
    [InlineData("/a&token=secret", "/a")]
    [InlineData("/0123456789012345678901234567890123secret", "/01234567890123456789012345678901")]
    public async Task Site_keeps_its_last_failed_requests_with_only_the_first_path_segment(string target, string path)
    {
        var port = CreatePort(CreateRule() with { Backends = [new WeightedBackend("dead", 1, [])] });
        await ServeAsync(port);
        Traffic.Sample([port]);

        for (var i = 0; i <= SiteTrafficView.MaxFailedRequests; i++)
            await SendRawAsync($"GET {target} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");

        var requests = Assert.Single(Traffic.GetHistories()).FailedRequests;
        Assert.Equal(SiteTrafficView.MaxFailedRequests, requests.Count);
        Assert.Equal((502, "ConnectionRefused", path), (requests[0].Status, requests[0].Cause, requests[0].Path));
        Assert.NotNull(requests[0].Endpoint);
    }

    [Fact]
    public void Consecutive_failures_end_with_a_success_and_are_reported_for_a_minute()
    {
        var ports = CreatePorts("a.example");
        Traffic.Sample(ports);
        Assert.Empty(Traffic.GetConsecutiveFailures());
        foreach (var isFailure in new[] { true, false, true, true })
            Traffic.Find("a.example")!.RecordResult(isFailure);
        Assert.Equal(2, Traffic.GetConsecutiveFailures()["a.example"]);

        for (var i = 0; i <= SiteTrafficView.RecentIntervals; i++)
            Traffic.Sample(ports);
        Assert.Empty(Traffic.GetConsecutiveFailures());
    }

    [Fact]
    public async Task Request_of_clarion_check_is_recorded_with_its_client_address()
    {
        await ServeAsync(new ProxyPolicy { SourceRanges = new SourceRangeRule([]) });

        foreach (var id in new[] { "short", "0123456789ABCDEF" })
            await SendRawAsync($"GET / HTTP/1.1\r\nHost: a\r\nClarion-Check: {id}\r\nConnection: close\r\n\r\n");

        var record = Assert.Single(Statistics.CheckRequests.ToList());
        Assert.Equal(
            ("0123456789ABCDEF", "127.0.0.1", "SourceNotAllowed", "HTTPRoute/a/www"),
            (record.Id, record.Client, record.Request.Reason, record.Request.Route.ToString()));
    }

    [Fact]
    public async Task Backend_does_not_receive_the_ID_of_a_check()
    {
        await ServeAsync(CreateRule());

        var echo = await SendRawAsync(
            "GET / HTTP/1.1\r\nHost: a\r\nClarion-Check: 0123456789ABCDEF\r\nOther: kept\r\nConnection: close\r\n\r\n");

        Assert.Single(Statistics.CheckRequests.ToList());
        Assert.Contains("kept", echo, StringComparison.Ordinal);
        Assert.DoesNotContain("0123456789ABCDEF", echo, StringComparison.Ordinal);
    }

    [Fact]
    public void Sites_are_limited_and_a_deleted_site_frees_its_entry()
    {
        string[] hosts = [.. Enumerable.Range(0, SiteTraffic.MaxSites).Select(index => $"{index}.example")];
        Traffic.Sample(CreatePorts(hosts));

        Traffic.Sample(CreatePorts(["new.example", .. hosts]));
        Assert.Equal(hosts.Order(), Traffic.GetHistories().Select(history => history.Site).Order());

        Traffic.Sample(CreatePorts("new.example"));
        Assert.Equal("new.example", Assert.Single(Traffic.GetHistories()).Site);
    }

    [Fact]
    public void Recording_a_request_does_not_allocate()
    {
        using var metricsText = new MetricsText(Statistics.Meter);
        var ports = CreatePorts("b.example", "*.example");
        var listener = ports[0].Listeners[0];
        var backend = listener.Rules[0].Backends[0].Name!;
        Traffic.Sample(ports);

        Allocations.AssertNone(() =>
        {
            Statistics.Requests.Record("a/www", "a/web:80", 500, TimeSpan.FromSeconds(1));
            var site = Traffic.Find(SiteNames.Find(listener, listener.Rules[0], "a.example"))!;
            site.Count(200, TimeSpan.FromSeconds(1));
            site.RecordResult(isFailure: false);
            site.FindOrAddBackend(backend)!.CountSuccess(default(RequestTimes));
        });

        Traffic.Sample(ports);
        Assert.Equal([0, 0, 5], Traffic.Find("*.example")!.Intervals[0].Statuses);
    }

    private GatewayPort[] CreatePorts(params string[] hosts) => [CreatePort(CreateRule() with { Hostnames = hosts })];
}
