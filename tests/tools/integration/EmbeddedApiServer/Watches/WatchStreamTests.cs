using System.Text;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer;
using Clarion.EmbeddedApiServer.Access;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Watches;
using Clarion.Tests.Integration.EmbeddedApiServer.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Watches;

public sealed class WatchStreamTests : IDisposable
{
    private readonly WritePathFixture server = new();
    private readonly CancellationTokenSource abortSource = new();

    public void Dispose() => abortSource.Dispose();

    [Fact]
    public async Task Bookmarks_are_sent_every_minute_and_shortly_before_the_timeout()
    {
        var lines = await WatchAsync("?allowWatchBookmarks=true&timeoutSeconds=150&resourceVersion=101", 60, 60, 28, 2);
        Assert.Equal(["BOOKMARK 101", "BOOKMARK 101", "BOOKMARK 101"], lines);
    }

    [Fact]
    public async Task Bookmarks_are_not_sent_unless_requested() =>
        Assert.Empty(await WatchAsync("?timeoutSeconds=150&resourceVersion=101", 150));

    [Fact]
    public async Task Bookmark_has_the_latest_resourceVersion_of_the_store()
    {
        server.Create(CoreKinds.Secret, "s");
        var lines = await WatchAsync("?allowWatchBookmarks=true&timeoutSeconds=61&resourceVersion=101", 59, 2);
        Assert.Equal(["BOOKMARK 102"], lines);
    }

    [Fact]
    public async Task Expired_resourceVersion_produces_an_error_event()
    {
        var lines = await WatchAsync("?timeoutSeconds=150&resourceVersion=99");
        Assert.Equal(["ERROR 410 too old resource version: 99 (100)"], lines);
    }

    [Fact]
    public async Task Changes_after_the_resourceVersion_are_sent_once_and_in_order()
    {
        server.Create(CoreKinds.ConfigMap, "a");
        server.Create(CoreKinds.Secret, "s");
        server.Create(CoreKinds.ConfigMap, "b");
        server.Delete(CoreKinds.ConfigMap, "a");
        var lines = await WatchAsync("?timeoutSeconds=2&resourceVersion=102", 2);
        Assert.Equal(["ADDED 104", "DELETED 105"], lines);
    }

    [Fact]
    public async Task Initial_events_are_flushed_in_small_chunks()
    {
        for (var i = 0; i < 32; i++)
        {
            server.Create(CoreKinds.ConfigMap, $"m{i}", body => body["data"] = new JsonObject
            {
                ["k"] = new string('x', 16 * 1024),
            });
        }

        using var body = new FlushTrackingStream();
        var watchTask = CreateStream("?timeoutSeconds=1", body).RunAsync(TestContext.Current.CancellationToken);
        await server.Time.WaitForTimerAsync(
            remaining => remaining == TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        server.Time.Advance(TimeSpan.FromSeconds(1));
        await watchTask;
        Assert.InRange(body.MaxUnflushedBytes, 1, ApiServerLimits.MaxBufferedBytes + (20 * 1024));
    }

    [Fact]
    public async Task Stalled_client_is_disconnected_after_the_watch_times_out()
    {
        server.Create(CoreKinds.ConfigMap, "a");
        using var body = new StalledStream();
        var watchTask = CreateStream("?timeoutSeconds=60", body)
            .RunAsync(TestContext.Current.CancellationToken);
        server.Time.Advance(TimeSpan.FromSeconds(64));
        Assert.False(watchTask.IsCompleted);
        server.Time.Advance(TimeSpan.FromSeconds(1));
        await watchTask;
        Assert.True(abortSource.IsCancellationRequested);
    }

    /// <summary>Runs a watch until it ends and returns a summary of each event.</summary>
    /// <param name="query">The query string of the watch request.</param>
    /// <param name="seconds">
    /// The delays, in seconds, that the watch is expected to wait for. The clock is advanced by each delay in turn.
    /// </param>
    private async Task<IReadOnlyList<string>> WatchAsync(string query, params int[] seconds)
    {
        var cancellation = TestContext.Current.CancellationToken;
        using var body = new MemoryStream();
        var watchTask = CreateStream(query, body).RunAsync(cancellation);
        foreach (var delay in seconds.Select(second => TimeSpan.FromSeconds(second)))
        {
            await server.Time.WaitForTimerAsync(remaining => remaining == delay, cancellation);
            server.Time.Advance(delay);
        }

        await watchTask;
        var lines = Encoding.UTF8.GetString(body.ToArray()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. lines.Select(Summarize)];
    }

    private WatchStream CreateStream(string query, Stream body)
    {
        var context = new DefaultHttpContext { Request = { QueryString = new(query) }, Response = { Body = body } };
        context.Features.Set<IHttpRequestLifetimeFeature>(new FakeRequestLifetime(abortSource));
        var path = ResourcePath.Parse("/api/v1/namespaces/t/configmaps")!;
        var request = new ResourceRequest(context, CoreKinds.ConfigMap, path, ApiUser.Admin);
        Assert.True(WatchQuery.Parse(request).TryGetValue(out var parsed, out var failure), failure?.Message);
        Assert.True(request.Format.TryGetValue(out var format, out failure), failure?.Message);
        return new WatchStream(
            server.Store, CoreKinds.ConfigMap, parsed, new WatchEventWriter(request, format, server.Time), server.Time);
    }

    private static string Summarize(string line)
    {
        var change = JsonNode.Parse(line)!;
        var value = change["object"]!;
        return (string)change["type"]! == "ERROR"
            ? $"ERROR {value["code"]} {value["message"]}"
            : $"{change["type"]} {value["metadata"]!["resourceVersion"]}";
    }
}
