using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Testing.Clocks;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

/// <summary>
/// Verifies how an informer recovers from each kind of watch failure, using a scripted server and virtual time.
/// </summary>
public sealed class ScriptedInformerTests : IAsyncDisposable
{
    private const int WatchFailedEventId = 1010;
    private const int WatchRecoveredEventId = 1011;
    private const int UnreadableObjectEventId = 1013;
    private const int ListFallbackEventId = 1015;
    private const string WatchListQuery = "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan";

    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(10);

    private readonly ManualTime time = new();
    private readonly ScriptedServer server = new();
    private readonly CapturingLogger log = new();
    private readonly CancellationTokenSource stop = new();
    private KubernetesClient? client;
    private Task runTask = Task.CompletedTask;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Informer_is_synced_when_a_streaming_list_reaches_its_end_bookmark()
    {
        var stream = new ScriptedStream().WriteEvent("ADDED", "a", 5).WriteEvent("ADDED", "b", 6);
        server.Then(stream);
        var informer = StartInformer();
        using var feed = new InformerFeed<ConfigMap>(informer);
        await feed.WaitUntilAsync(f => f.View.Count == 2, Cancellation);
        Assert.False(informer.IsSynced);

        stream.WriteInitialEventsEnd(9);
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        await informer.WaitForSyncAsync(Cancellation);
        stream.WriteEvent("MODIFIED", "a", 10);
        await feed.WaitUntilAsync(f => f.Changes.Count == 3, Cancellation);
        Assert.Equal("10", feed.View[new Api.Meta.ObjectKey("t", "a")].Metadata.ResourceVersion);
        Assert.EndsWith(WatchListQuery, server.Requests[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_uses_a_paginated_list_and_a_watch_if_the_server_cannot_stream()
    {
        server
            .Then(422, """{"message":"sendInitialEvents is forbidden","reason":"Invalid","code":422}""")
            .Then(200, CreatePage("a", 5, "next", 20))
            .Then(200, CreatePage("b", 6, "", 20))
            .Then(new ScriptedStream().WriteEvent("ADDED", "c", 21));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await AdvanceUntilAsync(feed.WaitUntilAsync(f => f.View.Count == 3, Cancellation));
        Assert.True(feed.IsSynced);
        Assert.Equal("GET /api/v1/configmaps?limit=500", server.Requests[1]);
        Assert.Equal("GET /api/v1/configmaps?limit=500&continue=next", server.Requests[2]);
        Assert.EndsWith("&resourceVersion=20", server.Requests[3], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(403)]
    [InlineData(404)]
    [InlineData(410)]
    [InlineData(429)]
    [InlineData(500)]
    [InlineData(503)]
    [InlineData(504)]
    public async Task Informer_falls_back_to_list_after_an_http_error(int code)
    {
        server.Then(code, """{"message":"no streaming"}""");
        await AssertFallbackAsync();
    }

    [Theory]
    [InlineData(500, "InternalError")]
    [InlineData(410, "Expired")]
    [InlineData(504, "Timeout")]
    public async Task Informer_falls_back_to_list_after_an_error_event_and_stays_healthy(int code, string reason)
    {
        server.Then(new ScriptedStream().WriteEvent("ADDED", "deleted", 4).WriteError(code, reason));
        await AssertFallbackAsync();
        Assert.Empty(log.GetMessages(WatchFailedEventId));
        Assert.Contains("watch failed", Assert.Single(log.GetMessages(ListFallbackEventId)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ends early")]
    [InlineData("is reset")]
    [InlineData("has an invalid line")]
    public async Task Informer_falls_back_to_list_if_the_stream_stops_before_the_end_bookmark(string failure)
    {
        var stream = new ScriptedStream().WriteEvent("ADDED", "deleted", 4).WriteBookmark(5);
        if (failure == "ends early")
            stream.End();
        else if (failure == "is reset")
            stream.Break();
        else
            stream.Write("<html>\n");
        server.Then(stream);
        await AssertFallbackAsync();
    }

    [Fact]
    public async Task Informer_falls_back_to_list_if_the_request_is_reset()
    {
        server.ThenConnectionFailure();
        await AssertFallbackAsync();
    }

    [Fact]
    public async Task Informer_falls_back_to_list_if_a_busy_server_ignores_the_streaming_parameter()
    {
        var stream = new ScriptedStream().WriteEvent("ADDED", "0", 1);
        server.Then(stream).Then(200, CreatePage("a", 5, "", 20));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        // An event arrives every 10 s for 70 s, so the stream is never idle.
        for (var count = 1; count <= 7; count++)
        {
            await feed.WaitUntilAsync(f => f.View.Count == count, Cancellation);
            Assert.Single(server.Requests);
            time.Advance(TimeSpan.FromSeconds(10));
            stream.WriteEvent("ADDED", $"{count}", count + 1);
        }

        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        Assert.Equal("GET /api/v1/configmaps?limit=500", server.Requests[1]);
    }

    [Fact]
    public async Task Informer_tries_streaming_again_at_the_next_relist()
    {
        server.Then(new ScriptedStream().WriteError(500, "InternalError"))
            .Then(200, CreatePage("a", 5, "", 20))
            .Then(new ScriptedStream().WriteError(410, "Expired"))
            .Then(new ScriptedStream().WriteEvent("ADDED", "b", 30).WriteInitialEventsEnd(31));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await AdvanceUntilAsync(
            feed.WaitUntilAsync(f => f.View.ContainsKey(new Api.Meta.ObjectKey("t", "b")), Cancellation));
        Assert.EndsWith(WatchListQuery, server.Requests[3], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_resumes_from_the_last_resource_version_when_a_watch_ends_normally()
    {
        var stream = CreateSyncedStream().WriteBookmark(30);
        server.Then(stream).Then(new ScriptedStream().WriteEvent("DELETED", "a", 31));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        time.Advance(TimeSpan.FromMinutes(1));
        stream.End();
        await AdvanceUntilAsync(feed.WaitUntilAsync(f => f.View.Count == 0, Cancellation));
        Assert.EndsWith("&resourceVersion=30", server.Requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_resumes_from_the_last_complete_event_when_a_watch_breaks_mid_line()
    {
        var stream = CreateSyncedStream().WriteEvent("MODIFIED", "a", 11)
            .Write("""{"type":"MODIFIED","object":{"metadata":{"name":"b",""");
        server.Then(stream).Then(new ScriptedStream().WriteEvent("MODIFIED", "b", 12));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(
            f => f.Changes.Count >= 1 && f.View[new Api.Meta.ObjectKey("t", "a")].Metadata.ResourceVersion == "11",
            Cancellation);
        stream.Break();
        await AdvanceUntilAsync(feed.WaitUntilAsync(f => f.View.Count == 2, Cancellation));
        Assert.EndsWith("&resourceVersion=11", server.Requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_relists_when_a_watch_breaks_after_being_idle()
    {
        var stream = CreateSyncedStream();
        server.Then(stream).Then(new ScriptedStream().WriteEvent("ADDED", "b", 3).WriteInitialEventsEnd(4));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        time.Advance(TimeSpan.FromSeconds(6));
        stream.Break();
        await AdvanceUntilAsync(
            feed.WaitUntilAsync(
                f => f.View.ContainsKey(new Api.Meta.ObjectKey("t", "b"))
                    && !f.View.ContainsKey(new Api.Meta.ObjectKey("t", "a")), Cancellation));
        Assert.EndsWith(WatchListQuery, server.Requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_relists_after_a_backoff_in_which_the_server_can_be_replaced()
    {
        var first = CreateSyncedStream();
        var second = new ScriptedStream().WriteEvent("ADDED", "b", 11);
        server.Then(first).Then(second).Then(new ScriptedStream().WriteEvent("ADDED", "c", 3).WriteInitialEventsEnd(4));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        first.Break();
        await AdvanceUntilAsync(feed.WaitUntilAsync(f => f.View.Count == 2, Cancellation));

        second.Break();
        await AdvanceUntilAsync(
            feed.WaitUntilAsync(f => f.View.ContainsKey(new Api.Meta.ObjectKey("t", "c")), Cancellation));

        Assert.EndsWith("&resourceVersion=10", server.Requests[1], StringComparison.Ordinal);
        Assert.EndsWith(WatchListQuery, server.Requests[2], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_relists_after_a_single_failed_connection_attempt()
    {
        var stream = CreateSyncedStream();
        server.Then(stream).ThenConnectionFailure().Then(new ScriptedStream().WriteInitialEventsEnd(4));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        stream.Break();
        await AdvanceUntilAsync(feed.WaitUntilAsync(f => f.View.Count == 0, Cancellation));
        Assert.EndsWith("&resourceVersion=10", server.Requests[1], StringComparison.Ordinal);
        Assert.EndsWith(WatchListQuery, server.Requests[2], StringComparison.Ordinal);
        Assert.Single(log.GetMessages(WatchFailedEventId));
        Assert.Equal(["Watching configmaps again"], log.GetMessages(WatchRecoveredEventId));
    }

    [Theory]
    [InlineData(410, "Expired")]
    [InlineData(504, "Timeout")]
    [InlineData(500, "InternalError")]
    public async Task Informer_relists_and_detects_missed_deletions_after_an_error_event(int code, string reason)
    {
        server.Then(CreateSyncedStream().WriteError(code, reason)).Then(
            new ScriptedStream().WriteEvent("ADDED", "b", 50).WriteInitialEventsEnd(60));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        await AdvanceUntilAsync(
            feed.WaitUntilAsync(
                f => f.View.Count == 1 && f.View.ContainsKey(new Api.Meta.ObjectKey("t", "b")), Cancellation));
        Assert.EndsWith(WatchListQuery, server.Requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_moves_its_watch_when_the_client_opens_a_new_connection()
    {
        server.Then(CreateSyncedStream()).Then(new ScriptedStream().WriteEvent("MODIFIED", "a", 11));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        server.Reconnect();
        await AdvanceUntilAsync(
            feed.WaitUntilAsync(
                f => f.View[new Api.Meta.ObjectKey("t", "a")].Metadata.ResourceVersion == "11", Cancellation));
        Assert.EndsWith("&resourceVersion=10", server.Requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_relists_when_a_watch_is_idle_for_ninety_seconds()
    {
        server.Then(CreateSyncedStream()).Then(
            new ScriptedStream().WriteEvent("ADDED", "b", 3).WriteInitialEventsEnd(4));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        await AdvanceIdleAsync(TimeSpan.FromSeconds(90));
        Assert.Single(server.Requests);
        await AdvanceIdleAsync(TimeSpan.FromSeconds(5));
        await AdvanceUntilAsync(
            feed.WaitUntilAsync(f => f.View.ContainsKey(new Api.Meta.ObjectKey("t", "b")), Cancellation));
        Assert.EndsWith(WatchListQuery, server.Requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Informer_falls_back_to_list_if_the_end_bookmark_never_arrives()
    {
        server.Then(new ScriptedStream().WriteEvent("ADDED", "a", 5)).Then(200, CreatePage("a", 5, "", 20));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.View.Count == 1, Cancellation);
        await AdvanceIdleAsync(TimeSpan.FromSeconds(20));
        await AdvanceUntilAsync(feed.WaitUntilAsync(f => f.IsSynced, Cancellation));
        Assert.Equal("GET /api/v1/configmaps?limit=500", server.Requests[1]);
    }

    [Fact]
    public async Task Informer_caps_Retry_After_at_thirty_seconds()
    {
        server.Then(429, """{"reason":"TooManyRequests","code":429}""", retryAfterSeconds: 3600)
            .Then(200, CreatePage("a", 5, "", 20));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await server.WaitForRequestAsync(Cancellation);
        await time.WaitForTimerAsync(
            span => span > ClientLimits.HeartbeatInterval && span != OpenTimeout, Cancellation);
        time.Advance(TimeSpan.FromSeconds(30));
        Assert.Single(server.Requests);
        await AdvanceUntilAsync(feed.WaitUntilAsync(f => f.IsSynced, Cancellation));
    }

    [Fact]
    public async Task Informer_keeps_the_valid_part_of_an_invalid_object_and_logs_it_once()
    {
        const string InvalidObjectEvent =
            """
            {"type":"MODIFIED","object":{"metadata":{"namespace":"t","name":"a","resourceVersion":"11"},"data":5}}
            """;
        server.Then(CreateSyncedStream().Write(InvalidObjectEvent + "\n").WriteError(410, "Expired"))
            .Then(
                new ScriptedStream().Write(InvalidObjectEvent + "\n").WriteEvent("ADDED", "b", 12)
                    .WriteInitialEventsEnd(13));
        using var feed = new InformerFeed<ConfigMap>(StartInformer());
        await feed.WaitUntilAsync(f => f.IsSynced, Cancellation);
        await AdvanceUntilAsync(feed.WaitUntilAsync(f => f.View.Count == 2, Cancellation));
        var metadata = feed.View[new Api.Meta.ObjectKey("t", "a")].Metadata;
        Assert.Equal(("11", "data"), (metadata.ResourceVersion, metadata.Unreadable));
        var message = Assert.Single(log.GetMessages(UnreadableObjectEventId));
        Assert.Equal(
            "Ignoring part of configmaps t/a: data is invalid. Correct the field", message);
    }

    [Fact]
    public async Task Informer_loop_keeps_iterating_while_the_watch_is_idle()
    {
        server.Then(CreateSyncedStream());
        var informer = StartInformer();
        await informer.WaitForSyncAsync(Cancellation);
        var before = informer.LastIteration;
        await AdvanceIdleAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(TimeSpan.FromSeconds(30), informer.LastIteration - before);
    }

    [Fact]
    public async Task Informer_sends_its_namespace_and_selectors_in_the_request()
    {
        client = server.Then(CreateSyncedStream()).CreateClient(time);
        var scope = new InformerScope("metallb-system", "app=metallb,component in (speaker)", "metadata.name=config");
        var informer = new Informer<ConfigMap>(client, Kinds.ConfigMap, scope, time, log);
        runTask = informer.RunAsync(stop.Token);
        await informer.WaitForSyncAsync(Cancellation);
        Assert.StartsWith(
            "GET /api/v1/namespaces/metallb-system/configmaps?watch=true",
            server.Requests[0],
            StringComparison.Ordinal);
        Assert.Contains(
            "&labelSelector=app%3Dmetallb%2Ccomponent%20in%20%28speaker%29&fieldSelector=metadata.name%3Dconfig&",
            server.Requests[0],
            StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await runTask;
        stop.Dispose();
        if (client is not null)
            await client.DisposeAsync();
        server.Dispose();
        log.Dispose();
    }

    /// <summary>
    /// Creates a watch stream with object <c>a</c> at resourceVersion 5 and the end bookmark at resourceVersion 10.
    /// </summary>
    private static ScriptedStream CreateSyncedStream() =>
        new ScriptedStream().WriteEvent("ADDED", "a", 5).WriteInitialEventsEnd(10);

    private static string CreatePage(string name, int version, string continueToken, int listVersion) =>
        "{\"metadata\":{\"resourceVersion\":\"" + listVersion + "\",\"continue\":\"" + continueToken + "\"},\"items\":["
        + ScriptedStream.CreateConfigMapJson(name, version, "x") + "]}";

    /// <summary>Asserts that the informer falls back to LIST and WATCH after the scripted failure.</summary>
    private async Task AssertFallbackAsync()
    {
        server.Then(200, CreatePage("a", 5, "", 20)).Then(new ScriptedStream().WriteEvent("ADDED", "b", 21));
        var informer = StartInformer();
        using var feed = new InformerFeed<ConfigMap>(informer);
        await server.WaitForRequestAsync(Cancellation);
        await AdvanceUntilAsync(server.WaitForRequestAsync(Cancellation));
        Assert.Equal("GET /api/v1/configmaps?limit=500", server.Requests[1]);

        await feed.WaitUntilAsync(
            f => f.IsSynced && f.View.ContainsKey(new Api.Meta.ObjectKey("t", "b")), Cancellation);
        Assert.Equal(["a", "b"], feed.View.Keys.Select(key => key.Name).Order());
        Assert.EndsWith("&resourceVersion=20", server.Requests[2], StringComparison.Ordinal);
        Assert.Null(informer.Error);
        Assert.False(informer.IsCrdMissing);
    }

    private Informer<ConfigMap> StartInformer()
    {
        client = server.CreateClient(time);
        var informer = new Informer<ConfigMap>(client, Kinds.ConfigMap, InformerScope.All, time, log);
        runTask = informer.RunAsync(stop.Token);
        return informer;
    }

    /// <summary>Advances the clock through the informer's short delays until a task completes.</summary>
    private Task AdvanceUntilAsync(Task task) => time.AdvanceUntilAsync(task, TimeSpan.FromSeconds(1), Cancellation);

    /// <summary>Advances the clock without any events, one heartbeat interval at a time.</summary>
    private async Task AdvanceIdleAsync(TimeSpan span)
    {
        for (var elapsed = TimeSpan.Zero; elapsed < span; elapsed += ClientLimits.HeartbeatInterval)
        {
            await time.WaitForTimerAsync(due => due == ClientLimits.HeartbeatInterval, Cancellation);
            time.Advance(ClientLimits.HeartbeatInterval);
        }
    }
}
