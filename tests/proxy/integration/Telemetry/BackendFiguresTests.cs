using System.Globalization;
using System.Net.Sockets;
using Clarion.Api.Views;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests the measurements of a site's backends, which advance the proxy's clock.</summary>
public sealed class BackendFiguresTests : ManualTimeProxyTest
{
    [Theory]
    [InlineData("/?before=6", 6.0)]
    [InlineData("/?before=30&status=404", 30.0)]
    [InlineData("/?before=1&during=5&length=2", 6.0)]
    [InlineData("/events?before=0&during=30", 0.0)]
    [InlineData("/?before=30", null)]
    [InlineData("/page?before=30&timeout=1", 30.0)]
    [InlineData("/socket.io/?transport=polling&before=6", null)]
    [InlineData("/sync?timeout=30000&before=6", null)]
    public async Task Time_counts_for_the_backend_unless_it_is_a_long_poll_or_a_stream(string target, double? seconds)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            int? Read(string name) =>
                context.Request.Query[name] is [{ } text] ? int.Parse(text, CultureInfo.InvariantCulture) : null;
            Time.Advance(TimeSpan.FromSeconds(Read("before") ?? 0));
            context.Response.StatusCode = Read("status") ?? 200;
            context.Response.ContentLength = Read("length");
            await context.Response.WriteAsync("a", Cancellation);
            await started.Task;
            Time.Advance(TimeSpan.FromSeconds(Read("during") ?? 0));
            await context.Response.WriteAsync("b", Cancellation);
        });
        await ServeAsync(CreateRule(), backend);

        Client.DefaultRequestHeaders.Accept.ParseAdd(target is ['/', 'p', ..] ? "text/html" : "*/*");
        using var response = await Client.GetAsync(
            $"http://127.0.0.1:{Port}{target}", HttpCompletionOption.ResponseHeadersRead, Cancellation);
        await (await response.Content.ReadAsStreamAsync(Cancellation)).ReadExactlyAsync(new byte[1], Cancellation);
        started.SetResult();

        var figures = Assert.Single(await WaitForRequestsAsync(1));
        Assert.Equal(seconds is null ? 0 : 1, figures.Latencies.Sum());
        Assert.Equal((seconds ?? 0, 0, 0), (figures.BackendSeconds, figures.ClientSeconds, figures.LoginSeconds));
    }

    [Fact]
    public async Task Slow_upload_counts_for_the_client()
    {
        await ServeAsync(CreateRule());
        using var client = new TcpClient("127.0.0.1", Port);
        await client.GetStream().WriteAsync(
            "POST / HTTP/1.1\r\nHost: a\r\nx-action: later\r\nContent-Length: 1\r\nExpect: 100-continue\r\n\r\n"u8
                .ToArray(),
            Cancellation);
        await client.GetStream().ReadExactlyAsync(new byte[1], Cancellation);

        Time.Advance(TimeSpan.FromSeconds(4));
        await client.GetStream().WriteAsync("x"u8.ToArray(), Cancellation);

        var figures = Assert.Single(await WaitForRequestsAsync(1));
        Assert.Equal((4, 0), (figures.ClientSeconds, figures.BackendSeconds));
    }

    [Fact]
    public async Task Failures_count_for_their_backend_until_two_periods_have_passed()
    {
        var port = CreatePort(CreateRule() with { Backends = [new("pod", 1, []), new("dead", 1, [])] });
        await ServeAsync(port);
        var failures = 0;
        for (var i = 0; i < 40; i++)
        {
            using var response = await GetAsync("/");
            failures += response.IsSuccessStatusCode ? 0 : 1;
        }

        var figures = (await WaitForRequestsAsync(40)).ToDictionary(backend => backend.Backend.Text);
        Assert.Equal((40 - failures, 0), (figures["pod"].Requests, figures["pod"].Failures));
        Assert.Equal((failures, "ConnectionRefused"), (figures["dead"].Failures, figures["dead"].LastFailure!.Cause));
        var report = Assert.Single(Statistics.FailingRoutes.Find());
        Assert.Equal(("dead", figures["dead"].LastFailure!.Endpoint), (report.Backend!.Text, report.Endpoint));
        Assert.Equal((0, false), (report.Successes, report.HasSeveralBackends));
        Assert.Single(Statistics.Sites.GetHistoriesWithFailingBackends());

        foreach (var remaining in new[] { 2, 0 })
        {
            Time.Advance(BackendFigures.PeriodLength);
            Statistics.Sites.Sample([port]);
            Assert.Equal(remaining, Assert.Single(Statistics.Sites.GetHistories("*")).Backends!.Count);
        }
    }

    private Task ServeAsync(HttpRule rule, TestBackend backend) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [CreatePort(rule)], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] }));

    private Task<List<BackendTrafficView>> WaitForRequestsAsync(int count) => Eventually.WaitUntilAsync(
        "the requests are recorded", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(Statistics.Sites.GetHistories().SelectMany(site => site.Backends!).ToList()),
        backends => backends.Sum(backend => backend.Requests) == count, Cancellation);
}
