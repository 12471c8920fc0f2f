using System.Text.RegularExpressions;
using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests which requests count as a success or a failure in <see cref="FailingRoutes"/>.</summary>
public sealed partial class RouteResultTests : ProxyTest
{
    private const string Get = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";

    /// <summary>The report that <see cref="RecordFailures()"/> causes.</summary>
    private const string Unchanged = "3/3";

    private static readonly Dictionary<string, ProxyPolicy> LocalReplies = new()
    {
        ["308"] = new ProxyPolicy { RedirectsToHttps = true },
        ["403"] = new ProxyPolicy { SourceRanges = new SourceRangeRule([]) },
        ["200"] = new ProxyPolicy { DirectResponse = new DirectResponseRule(200) },
    };

    [Theory]
    [InlineData("308")]
    [InlineData("403")]
    [InlineData("200")]
    public async Task Local_reply_is_no_success(string status)
    {
        await ServeAsync(LocalReplies[status]);
        RecordFailures();

        Assert.StartsWith($"HTTP/1.1 {status} ", await SendRawAsync(Get), StringComparison.Ordinal);

        Assert.Equal(Unchanged, await GetReportAsync(requests: 1));
    }

    [Theory]
    [InlineData("pod", false, "3/4")]
    [InlineData("http2", true, "3/4")]
    [InlineData("dead", false, "4/4")]
    [InlineData("none", false, "4/4")]
    [InlineData(null, false, "4/4")]
    public async Task State_of_the_backend_decides_the_result(string? backend, bool usesHttp2, string expected)
    {
        await ServeAsync(CreateRule() with
        {
            Backends = [new WeightedBackend(backend, 1, []) { UsesHttp2 = usesHttp2 }],
        });
        RecordFailures();

        await SendRawAsync(Get);

        Assert.Equal(expected, await GetReportAsync(requests: 1));
    }

    [Fact]
    public async Task Rate_limit_with_status_503_is_no_failure()
    {
        var limit = new RateLimitRule(1, TimeSpan.FromHours(1), 1, new LimitKey(StatusCode: 503));
        await ServeAsync(new ProxyPolicy { RateLimits = [limit] });

        await SendRawAsync(Get);
        for (var i = 0; i < FailingRouteView.MinFailures; i++)
            Assert.StartsWith("HTTP/1.1 503 ", await SendRawAsync(Get), StringComparison.Ordinal);

        Assert.Null(await GetReportAsync(requests: FailingRouteView.MinFailures + 1));
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Client_that_disconnects_before_the_response_is_no_success(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var received = new TaskCompletionSource();
        await rig.ServeAsync(async connection =>
        {
            received.TrySetResult();
            await connection.DiscardAsync();
        });
        RecordFailures(rig.Statistics);

        using (await rig.SendRawAsync(Get))
            await received.Task.WaitAsync(UpstreamRig.WaitTimeout, Cancellation);

        Assert.Equal(Unchanged, await GetReportAsync(rig.Statistics, rig.Logs, requests: 1));
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Client_that_gives_up_on_a_hanging_endpoint_is_a_failure(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var received = new TaskCompletionSource();
        await rig.ServeAsync(async connection =>
        {
            received.TrySetResult();
            await connection.DiscardAsync();
        });
        RecordFailures(rig.Statistics);

        using (await rig.SendRawAsync(Get))
        {
            await received.Task.WaitAsync(UpstreamRig.WaitTimeout, Cancellation);
            await Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System, Cancellation);
        }

        Assert.Equal("4/4", await GetReportAsync(rig.Statistics, rig.Logs, requests: 1));
        Assert.Equal(FailureCause.NoResponse, rig.Statistics.FailingRoutes.Find()[0].Cause);
    }

    [Theory]
    [InlineData("Location: /", "4/4")]
    [InlineData("Location: http://a/", "4/4")]
    [InlineData("Location: https://a/", "3/4")]
    [InlineData("Location: http://ab/", "3/4")]
    [InlineData("Location: /?page=1", "3/4")]
    [InlineData("Location: /\r\nSet-Cookie: a=b", "3/4")]
    public async Task Redirect_is_a_failure_if_a_browser_would_repeat_the_request(string headers, string expected)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await rig.ServeAsync(
            connection => connection.SendRawAsync($"HTTP/1.1 302 Found\r\n{headers}\r\nContent-Length: 0\r\n\r\n"));
        RecordFailures(rig.Statistics);

        using var client = await rig.SendRawAsync(Get);

        Assert.Equal(expected, await GetReportAsync(rig.Statistics, rig.Logs, requests: 1));
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\nHost: a\r\n\r\n", "4/4")]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nx", Unchanged)]
    public async Task Route_timeout_is_a_failure_unless_the_client_can_delay_the_request(
        string request, string expected)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        rig.Rule = rig.Rule with { Timeout = TimeSpan.FromMilliseconds(200) };
        await rig.ServeAsync(connection => connection.DiscardAsync());
        RecordFailures(rig.Statistics);

        using var client = await rig.SendRawAsync(request);

        Assert.StartsWith("HTTP/1.1 504 ", await client.ReadLineAsync(Cancellation), StringComparison.Ordinal);
        Assert.Equal(expected, await GetReportAsync(rig.Statistics, rig.Logs, requests: 1));
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\nHost: a\r\n\r\n", "4/4")]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nx", Unchanged)]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nxy", "4/4")]
    [InlineData("GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n", Unchanged)]
    public async Task Closed_connection_is_a_failure_unless_the_endpoint_may_have_rejected_a_body_or_an_upgrade(
        string request, string expected)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await rig.ServeAsync(connection => connection.ResetAsync());
        RecordFailures(rig.Statistics);

        using var client = await rig.SendRawAsync(request);

        Assert.StartsWith("HTTP/1.1 502 ", await client.ReadLineAsync(Cancellation), StringComparison.Ordinal);
        Assert.Equal(expected, await GetReportAsync(rig.Statistics, rig.Logs, requests: 1));
    }

    /// <summary>Makes the route's report visible, so that it shows the effect of the next request.</summary>
    private static void RecordFailures(RequestStatistics statistics)
    {
        for (var i = 0; i < FailingRouteView.MinFailures; i++)
            statistics.FailingRoutes.RecordFailure(new SiteRoute("HTTPRoute", "a/www", "*"), Failure.InvalidBackend);
    }

    /// <summary>Waits for the access log, which is written after the result, and returns FAILURES/TOTAL.</summary>
    private static async Task<string?> GetReportAsync(RequestStatistics statistics, TestLogs logs, int requests)
    {
        await Eventually.WaitUntilAsync(
            $"{requests} requests are logged", UpstreamRig.WaitTimeout,
            _ => Task.FromResult(logs.Lines.Count(line => AccessLogEntry().IsMatch(line))),
            count => count == requests, Cancellation);
        return statistics.FailingRoutes.Find().Select(route => $"{route.Failures}/{route.Total}").SingleOrDefault();
    }

    [GeneratedRegex(@" \d{3} in ")]
    private static partial Regex AccessLogEntry();

    private void RecordFailures() => RecordFailures(Statistics);

    private Task<string?> GetReportAsync(int requests) => GetReportAsync(Statistics, Logs, requests);
}
