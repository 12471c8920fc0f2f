using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Kubernetes.Client;

/// <summary>Verifies which requests the client retries, after what delay and for how long.</summary>
public sealed class RequestRetryTests : IDisposable
{
    private const string TooManyRequestsJson =
        """{"kind":"Status","message":"wait","reason":"TooManyRequests","code":429}""";
    private static readonly string ConfigMapJson = ScriptedStream.CreateConfigMapJson("a", 7, "x");

    private readonly ManualTime time = new();
    private readonly ScriptedServer server = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Read_is_retried_when_the_connection_fails()
    {
        await using var client = server.ThenConnectionFailure().Then(200, ConfigMapJson).CreateClient(time);
        var readTask = client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Cancellation);
        await time.WaitForTimerAsync(span => span <= TimeSpan.FromMilliseconds(100), Cancellation);
        time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.Equal("7", (await readTask).ValueOrThrow.Metadata.ResourceVersion);
        Assert.Equal(
            ["GET /api/v1/namespaces/t/configmaps/a", "GET /api/v1/namespaces/t/configmaps/a"], server.Requests);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reads_and_writes_honor_Retry_After_in_a_429_response(bool isWrite)
    {
        await using var client = server.Then(429, TooManyRequestsJson, retryAfterSeconds: 3).Then(200, ConfigMapJson)
            .CreateClient(time);
        var requestTask = isWrite
            ? client.PatchAsync(
                Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Patch.Merge("{}"u8.ToArray()), Cancellation)
            : client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Cancellation);
        var retryAfter = TimeSpan.FromSeconds(3);
        await time.WaitForTimerAsync(
            span => span > retryAfter && span <= retryAfter + ClientLimits.RetryBackoff.InitialDelay, Cancellation);
        time.Advance(retryAfter);
        Assert.Single(server.Requests);
        time.Advance(ClientLimits.RetryBackoff.InitialDelay);
        Assert.True((await requestTask).IsSuccess);
        Assert.Equal(2, server.Requests.Count);
    }

    [Fact]
    public async Task Write_fails_immediately_when_Retry_After_exceeds_its_timeout()
    {
        await using var client = server.Then(429, TooManyRequestsJson, retryAfterSeconds: 3).CreateClient(time);
        var result = await client.PatchAsync(
            Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Patch.Merge("{}"u8.ToArray()), TimeSpan.FromSeconds(2),
            Cancellation);
        Assert.Equal(ApiErrorReason.TooManyRequests, result.Error!.Reason);
        Assert.Equal(TimeSpan.FromSeconds(3), result.Error.RetryAfter);
    }

    [Theory]
    [InlineData(500)]
    [InlineData(503)]
    [InlineData(504)]
    public async Task Write_is_not_retried_when_it_may_have_been_applied(int code)
    {
        await using var client = server.Then(code, "{}").CreateClient(time);
        var result = await client.CreateAsync(
            Kinds.ConfigMap, new ConfigMap { Metadata = new Api.Meta.ObjectMeta() { Name = "a" } }, Cancellation);
        Assert.True(result.Error!.IsTransient);
        Assert.Single(server.Requests);
    }

    [Theory]
    [InlineData(404, ApiErrorReason.KindNotServed)]
    [InlineData(403, ApiErrorReason.Forbidden)]
    [InlineData(400, ApiErrorReason.BadRequest)]
    [InlineData(410, ApiErrorReason.Expired)]
    public async Task Read_is_not_retried_after_a_permanent_error(int code, ApiErrorReason reason)
    {
        await using var client = server.Then(code, "not a Status object").CreateClient(time);
        var result = await client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Cancellation);
        Assert.Equal((reason, code), (result.Error!.Reason, result.Error.Code));
        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task ResourceVersionTooLarge_is_distinguished_from_other_timeouts()
    {
        const string VersionTooLargeJson =
            """
            {"message":"m","reason":"Timeout","details":{"causes":[{"reason":"ResourceVersionTooLarge"}]},"code":504}
            """;
        await using var client = server.Then(504, VersionTooLargeJson).CreateClient(time);
        var result = await client.ListAsync(Kinds.ConfigMap, ListQuery.All, Cancellation);
        Assert.Equal(ApiErrorReason.VersionTooLarge, result.Error!.Reason);
    }

    [Fact]
    public async Task List_restarts_when_its_continue_token_expires()
    {
        const string FirstPageJson = """{"metadata":{"resourceVersion":"5","continue":"more"},"items":[]}""";
        const string ExpiredJson = """{"message":"too old","reason":"Expired","code":410}""";
        const string RestartedListJson = """{"metadata":{"resourceVersion":"9"},"items":[]}""";
        await using var client = server.Then(200, FirstPageJson).Then(410, ExpiredJson).Then(200, RestartedListJson)
            .CreateClient(time);
        var list = (await client.ListAsync(Kinds.ConfigMap, ListQuery.All, Cancellation)).ValueOrThrow;
        Assert.Equal("9", list.Metadata.ResourceVersion);
        Assert.Equal("GET /api/v1/configmaps?limit=500", server.Requests[2]);
    }

    [Fact]
    public async Task Write_fails_at_the_given_timeout_when_there_is_no_response()
    {
        await using var client = server.CreateClient(time);
        var patch = Patch.Merge("{}"u8.ToArray()) with { Subresource = "status" };
        var writeTask = client.PatchAsync(
            Kinds.Service, new Api.Meta.ObjectKey("t", "web"), patch, TimeSpan.FromSeconds(2), Cancellation);
        await server.WaitForRequestAsync(Cancellation);
        time.Advance(TimeSpan.FromSeconds(2) - TimeSpan.FromTicks(1));
        Assert.False(writeTask.IsCompleted);
        time.Advance(TimeSpan.FromTicks(1));
        var error = (await writeTask).Error!;
        Assert.Equal(ApiErrorReason.Timeout, error.Reason);
        Assert.Equal("cannot patch services/status t/web: no response within 2 s", error.Message);
        Assert.Equal(["PATCH /api/v1/namespaces/t/services/web/status?timeout=2s"], server.Requests);
    }

    [Fact]
    public async Task Read_is_retried_within_its_timeout_when_there_is_no_response()
    {
        await using var client = server.CreateClient(time);
        var readTask = client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Cancellation);
        await server.WaitForRequestAsync(Cancellation);
        server.Then(200, ConfigMapJson);
        time.Advance(TimeSpan.FromSeconds(8));
        await time.WaitForTimerAsync(span => span <= TimeSpan.FromMilliseconds(100), Cancellation);
        time.Advance(TimeSpan.FromMilliseconds(100));
        Assert.True((await readTask).IsSuccess);
    }

    [Fact]
    public async Task Read_succeeds_when_every_response_takes_nine_seconds()
    {
        var latency = TimeSpan.FromSeconds(9);
        await using var client = server.ThenAfter(time, latency, 200, ConfigMapJson)
            .ThenAfter(time, latency, 200, ConfigMapJson).CreateClient(time);
        var readTask = client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Cancellation);
        await time.AdvanceUntilAsync(readTask, ClientLimits.RetryBackoff.InitialDelay, Cancellation);
        Assert.Null((await readTask).Error);
    }

    [Fact]
    public async Task Write_and_watch_succeed_after_the_longest_wait_in_the_queue_of_the_API_server()
    {
        var latency = TimeSpan.FromSeconds(15);
        await using var client = server.ThenAfter(time, latency, 200, ConfigMapJson).ThenAfter(time, latency, 200, "")
            .CreateClient(time);
        var watch = new ApiRequest(ApiOperation.Create("watch", Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "")));

        Assert.Null((await client.CreateAsync(Kinds.ConfigMap, new ConfigMap(), Cancellation)).Error);
        (await client.RequestSender.OpenWatchAsync(watch, Cancellation)).ValueOrThrow.Dispose();
    }

    [Fact]
    public async Task Read_fails_after_six_attempts()
    {
        for (var attempt = 0; attempt < 6; attempt++)
            server.ThenConnectionFailure();
        await using var client = server.CreateClient(time);
        var readTask = client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Cancellation);
        await time.AdvanceUntilAsync(readTask, TimeSpan.FromSeconds(2), Cancellation);
        var error = (await readTask).Error!;
        Assert.Equal(ApiErrorReason.Unreachable, error.Reason);
        Assert.Equal(
            "cannot get configmaps t/a: no connection to https://scripted/: connection refused", error.Message);
        Assert.Equal(6, server.Requests.Count);
    }

    [Fact]
    public async Task Response_is_reported_as_unreadable_when_it_is_not_JSON()
    {
        await using var client = server.Then(200, "<html>").CreateClient(time);
        var error = (await client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Cancellation)).Error!;
        Assert.Equal(ApiErrorReason.Unreadable, error.Reason);
        Assert.StartsWith(
            "cannot get configmaps t/a: invalid response: '<'", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(502, ApiErrorReason.ServiceUnavailable)]
    [InlineData(200, ApiErrorReason.Unreadable)]
    public async Task Response_with_invalid_gzip_data_returns_an_error_instead_of_throwing(
        int code, ApiErrorReason reason)
    {
        await using var client = server.ThenInvalidGzip(code).CreateClient(time);
        var patch = Patch.Merge("{}"u8.ToArray());
        var error = (await client.PatchAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), patch, Cancellation))
            .Error!;
        Assert.Equal((reason, code), (error.Reason, error.Code));
    }

    [Fact]
    public async Task Request_throws_when_it_is_canceled()
    {
        await using var client = server.CreateClient(time);
        using var stop = new CancellationTokenSource();
        var readTask = client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), stop.Token);
        await server.WaitForRequestAsync(Cancellation);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => readTask);
    }

    [Fact]
    public async Task Request_is_retried_with_a_reloaded_token_after_a_401_response()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "old", Cancellation);
        var sentTokens = new List<string>();
        HttpResponseMessage Respond(HttpRequestMessage request)
        {
            sentTokens.Add(request.Headers.Authorization!.Parameter!);
            File.WriteAllText(file, "new");
            return new HttpResponseMessage(
                sentTokens.Count == 1 ? System.Net.HttpStatusCode.Unauthorized : System.Net.HttpStatusCode.OK)
            {
                Content = new StringContent(ConfigMapJson),
            };
        }

        await using var client = server.Then(Respond).Then(Respond)
            .CreateClient(time, Clarion.Kubernetes.Credentials.BearerToken.FromFile(file));
        Assert.True((await client.GetAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey("t", "a"), Cancellation)).IsSuccess);
        Assert.Equal(["old", "new"], sentTokens);
        File.Delete(file);
    }

    public void Dispose() => server.Dispose();
}
