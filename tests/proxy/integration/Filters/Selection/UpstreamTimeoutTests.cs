using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Filters.Selection;

/// <summary>Tests the timeouts of <see cref="UpstreamRule"/>.</summary>
public sealed class UpstreamTimeoutTests : ManualTimeProxyTest
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    private Uri Url => new($"http://127.0.0.1:{Port}/");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Silence_before_the_response_causes_504(bool usesHttp2)
    {
        await ServeAsync(new UpstreamRule { ReadTimeout = Limit }, Backend, usesHttp2);
        Client.DefaultRequestHeaders.Add("x-action", "never");

        var request = GetAsync("/");
        await ExpireAsync(request, Limit);
        using var response = await request;

        Assert.Equal(HttpStatusCode.GatewayTimeout, response.StatusCode);
        await WaitForCauseAsync("ReadTimeout");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Silence_during_the_response_aborts_it(bool usesHttp2)
    {
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            await context.Response.WriteAsync("start", context.RequestAborted);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        });
        await ServeAsync(new UpstreamRule { ReadTimeout = Limit }, backend, usesHttp2);

        using var response = await Client.GetAsync(Url, HttpCompletionOption.ResponseHeadersRead, Cancellation);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var body = response.Content.ReadAsStringAsync(Cancellation);
        await ExpireAsync(body, Limit);
        await Assert.ThrowsAsync<HttpRequestException>(() => body);
        await WaitForCauseAsync("ReadTimeout");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backend_that_does_not_read_the_upload_causes_504(bool usesHttp2)
    {
        await ServeAsync(new UpstreamRule { SendTimeout = Limit }, Backend, usesHttp2);
        using var client = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await SendAsync(client, "POST / HTTP/1.1\r\nHost: a\r\nx-action: never\r\nContent-Length: 25000000\r\n\r\n");

        _ = client.SendAsync(new byte[25_000_000], Cancellation).AsTask();

        var status = ReceiveStatusAsync(client);
        await ExpireAsync(status, Limit);
        Assert.Equal("HTTP/1.1 504", await status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Slow_upload_triggers_no_timeout(bool usesHttp2)
    {
        var hasFirstByte = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            await context.Request.Body.ReadExactlyAsync(new byte[1], context.RequestAborted);
            hasFirstByte.SetResult();
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
        });
        await ServeAsync(new UpstreamRule { ReadTimeout = Limit, SendTimeout = Limit * 3 }, backend, usesHttp2);
        using var client = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await SendAsync(client, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\na");

        // The proxy may not have finished its write yet, so the pause stays below the send timeout.
        await hasFirstByte.Task.WaitAsync(UpstreamRig.WaitTimeout, Cancellation);
        Time.Advance(Limit * 2);
        await SendAsync(client, "b");

        Assert.Equal("HTTP/1.1 200", await ReceiveStatusAsync(client));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Idle_WebSocket_is_closed(bool usesHttp2)
    {
        await ServeAsync(new UpstreamRule { ReadTimeout = Limit }, Backend, usesHttp2);
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{Port}/"), Cancellation);
        await socket.SendAsync(new byte[1], WebSocketMessageType.Binary, true, Cancellation);
        Assert.Equal(1, (await socket.ReceiveAsync(new byte[1], Cancellation)).Count);

        var receiving = socket.ReceiveAsync(new byte[1], Cancellation);
        await ExpireAsync(receiving, Limit);
        await Assert.ThrowsAsync<WebSocketException>(() => receiving);

        await WaitForCauseAsync("ReadTimeout");
    }

    [Fact]
    public async Task Timeouts_do_not_count_a_pause_in_the_upload()
    {
        using var timer = new TransferTimer(
            new UpstreamRule { ReadTimeout = Limit, SendTimeout = Limit }, () => { }, Time).Watch();
        timer.SetUploading(true);
        await timer.MeasureWriteAsync(ValueTask.CompletedTask);

        Time.Advance(Limit * 10);

        Assert.Null(timer.Failure);
    }

    [Fact]
    public async Task Timeouts_count_neither_the_whole_response_nor_a_slow_client()
    {
        var time = new ManualTime();
        var settings = new UpstreamRule { ReadTimeout = Limit, SendTimeout = Limit * 100 };
        using var timer = new TransferTimer(settings, () => { }, time).Watch();
        for (var i = 0; i < 10; i++)
        {
            var read = new TaskCompletionSource<int>();
            var measured = timer.MeasureReadAsync(new ValueTask<int>(read.Task));
            time.Advance(Limit * 0.9);
            read.SetResult(1);
            await measured;
        }

        // The client does not accept the last data, and the blocked endpoint does not accept the upload.
        _ = timer.MeasureWriteAsync(new ValueTask(new TaskCompletionSource().Task)).AsTask();
        time.Advance(Limit * 1_000);
        timer.Resume();
        time.Advance(Limit * 99);
        Assert.Null(timer.Failure);

        time.Advance(Limit * 2);
        Assert.Equal("SendTimeout", timer.Failure?.Cause);
    }

    [Theory]
    [NeedsTools]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Unanswered_SYN_causes_504(bool usesHttp2)
    {
        using var listener = CreateSilentListener();
        await ServeAsync(new UpstreamRule { ConnectTimeout = Limit }, $"{listener.LocalEndPoint}", usesHttp2);

        var request = GetAsync("/");
        await ExpireAsync(request, Limit);
        using var response = await request;

        Assert.Equal(HttpStatusCode.GatewayTimeout, response.StatusCode);
        await WaitForCauseAsync("ConnectTimeout");
    }

    [Theory]
    [NeedsTools]
    [InlineData(1, false)]
    [InlineData(250, true)]
    public async Task Tiny_connect_timeout_does_not_eject_the_endpoint_for_other_routes(int millis, bool isEjected)
    {
        using var listener = CreateSilentListener();
        var endpoint = new BackendEndpoint($"{listener.LocalEndPoint}", EndpointPool.Empty, Time);
        var timeout = TimeSpan.FromMilliseconds(millis);

        var connecting = EndpointConnector.ConnectAsync(endpoint, true, Cancellation, timeout);
        Time.Advance(timeout);
        await Assert.ThrowsAsync<UpstreamException>(() => connecting);

        Assert.Equal(isEjected, endpoint.LastConnectFailure is not null);
    }

    [Fact]
    [NeedsTools]
    public async Task Connect_timeout_applies_to_a_TCP_route()
    {
        using var silent = CreateSilentListener();
        var timeout = TimeSpan.FromMilliseconds(1);
        var settings = new UpstreamRule { ConnectTimeout = timeout };
        var rule = new StreamRule("a/www", [""], [new WeightedBackend("pod", 1, [])])
        {
            Policies = AddPolicy(new ProxyPolicy { Upstream = settings }),
        };
        var listener = new GatewayListener("tcp", "", []) { Streams = [rule] };
        var port = new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Tcp);
        var endpoints = new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [$"{silent.LocalEndPoint}"] };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot([port], endpoints) { Policies = Policies });

        var relay = SendRawAsync("");
        await Time.WaitForTimerAsync(due => due == timeout, Cancellation);
        Time.Advance(timeout);
        Assert.True(await Record.ExceptionAsync(() => relay) is null or IOException);

        var failure = Assert.Single(Statistics.Failures.GetRecent(["TCPRoute/a/www"]).Failures!);
        Assert.Equal("ConnectTimeout", failure.Cause);
        // The default timeout would have ejected the endpoint.
        Assert.Null(Proxy.GetSnapshot().GetEndpoints("pod").Endpoints[0].LastConnectFailure);
    }

    private static Socket CreateSilentListener()
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        PacketFilter.DropAll(listener);
        return listener;
    }

    private static async Task SendAsync(Socket client, string text) =>
        await client.SendAsync(Encoding.ASCII.GetBytes(text), Cancellation);

    private static async Task<string> ReceiveStatusAsync(Socket client)
    {
        await using var stream = new NetworkStream(client);
        var status = new byte["HTTP/1.1 200".Length];
        await stream.ReadExactlyAsync(status, Cancellation);
        return Encoding.ASCII.GetString(status);
    }

    private Task ServeAsync(UpstreamRule settings, TestBackend backend, bool usesHttp2) =>
        ServeAsync(settings, usesHttp2 ? backend.Http2Endpoint : backend.Endpoint, usesHttp2);

    private Task ServeAsync(UpstreamRule settings, string endpoint, bool usesHttp2)
    {
        var rule = CreateRule() with { Backends = [new WeightedBackend("pod", 1, [], usesHttp2)], Policies = ["a/p"] };
        var endpoints = new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint] };
        Policies["a/p"] = new ProxyPolicy { Upstream = settings };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot([CreatePort(rule)], endpoints) { Policies = Policies });
    }

    private Task<bool> WaitForCauseAsync(string cause) => Eventually.WaitUntilAsync(
        $"the route reports {cause}", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(
            Statistics.Failures.GetRecent(["HTTPRoute/a/www"]).Failures!.Any(failure => failure.Cause == cause)),
        Cancellation);
}
