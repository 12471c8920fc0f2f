using System.IO.Pipelines;
using System.Net;
using System.Net.WebSockets;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests that stalled requests end, and that slow uploads and quiet streams do not.</summary>
public sealed class DeadlineTests : ManualTimeProxyTest
{
    private static readonly TimeSpan LongPause = TimeSpan.FromMinutes(40);

    private readonly Pipe upload = new();

    private Uri Url => new($"http://127.0.0.1:{Port}/");

    [Theory]
    [InlineData("pod", "text/plain", null)]
    [InlineData("pod", "application/grpc", null)]
    [InlineData("http2", "text/plain", null)]
    [InlineData("pod", "text/plain", 300)]
    public async Task Silent_upload_gets_408(string backend, string contentType, int? timeoutSeconds)
    {
        var timeout = TimeSpan.FromSeconds(timeoutSeconds ?? 60);
        var policy = new ProxyPolicy { BodyTimeout = timeoutSeconds is null ? null : timeout };
        await ServeAsync(policy, CreateRule(backend));
        var request = UploadAsync(contentType);
        await SendByteAsync(1);

        await ExpireAsync(request, timeout);

        Assert.Equal(HttpStatusCode.RequestTimeout, await request);
    }

    [Theory]
    [InlineData("pod", false, "text/plain", 25)]
    [InlineData("pod", true, "text/plain", 25)]
    [InlineData("http2", true, "application/grpc", 1_000)]
    public async Task Steady_upload_and_quiet_gRPC_stream_outlast_the_timeouts(
        string backend, bool buffersBody, string contentType, int pauseSeconds)
    {
        var policy = buffersBody ? new ProxyPolicy() : StreamsBodies;
        await ServeAsync(policy, CreateRule(backend) with { BuffersBody = buffersBody });
        var request = UploadAsync(contentType);

        for (var length = 1; length <= 5; length++)
        {
            await SendByteAsync(length);
            Time.Advance(TimeSpan.FromSeconds(pauseSeconds));
        }

        await upload.Writer.CompleteAsync();
        Assert.Equal(HttpStatusCode.OK, await request);
    }

    [Theory]
    [InlineData("pod")]
    [InlineData("http2")]
    public async Task Quiet_WebSocket_outlasts_the_timeouts(string backend)
    {
        await ServeAsync(CreateRule(backend) with { BuffersBody = true });
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{Port}/"), Cancellation);

        for (var i = 0; i < 3; i++)
        {
            Time.Advance(LongPause);
            await socket.SendAsync(new byte[1], WebSocketMessageType.Binary, true, Cancellation);
            Assert.Equal(1, (await socket.ReceiveAsync(new byte[1], Cancellation)).Count);
        }
    }

    /// <summary>A pause of three hours needs a rule that disables its timeout.</summary>
    [Theory]
    [InlineData(40, false)]
    [InlineData(180, true)]
    public async Task Quiet_event_stream_outlasts_the_timeouts(int pauseMinutes, bool disablesTimeout)
    {
        var events = new Pipe();
        await using var backend = await TestBackend.StartAsync(
            context => events.Reader.CopyToAsync(context.Response.BodyWriter, context.RequestAborted));
        var rule = CreateRule() with { BuffersBody = true, Timeout = disablesTimeout ? TimeSpan.Zero : null };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(rule)], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] }));
        var line = "data: 1\n"u8.ToArray();
        await events.Writer.WriteAsync(line, Cancellation);
        using var reader = new StreamReader(await Client.GetStreamAsync(Url, Cancellation));

        for (var i = 0; i < 4; i++)
        {
            Assert.Equal("data: 1", await reader.ReadLineAsync(Cancellation));
            Time.Advance(TimeSpan.FromMinutes(pauseMinutes));
            await events.Writer.WriteAsync(line, Cancellation);
        }

        await events.Writer.CompleteAsync();
    }

    [Theory]
    [InlineData(null)]
    [InlineData(6_000)]
    public async Task Paused_download_is_reset_after_the_send_timeout(int? timeoutSeconds)
    {
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            while (!context.RequestAborted.IsCancellationRequested)
                await context.Response.Body.WriteAsync(new byte[64 * 1024], context.RequestAborted);
        });
        var timeout = TimeSpan.FromSeconds(timeoutSeconds ?? 60);
        var policy = new ProxyPolicy { SendTimeout = timeoutSeconds is null ? null : timeout };
        var endpoints = new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] };
        await Proxy.ApplySnapshotAsync(
            new RoutingSnapshot([CreatePort(CreateRule() with { Policies = ["p"] })], endpoints)
            {
                Policies = new Dictionary<string, ProxyPolicy> { ["p"] = policy },
            });
        await using var download = await Client.GetStreamAsync(Url, Cancellation);
        await WaitForRequestAsync(exchange => exchange.Transfer.IsBlocked);
        var exchange = (Exchange)Proxy.Capacity.Connections.All.SelectMany(client => client.GetRequests()).Single();

        Time.Advance(timeout - TimeSpan.FromSeconds(1));
        Assert.False(exchange.IsAborted);

        // The socket buffers can take more data at first, which restarts the timeout.
        await Eventually.WaitUntilAsync(
            "the request is reset",
            TimeSpan.FromMinutes(1),
            _ =>
            {
                if (exchange.Transfer.IsBlocked)
                    Time.Advance(timeout);
                return Task.FromResult(exchange.IsAborted);
            },
            Cancellation);
        Assert.Equal(LocalReplyReason.SendTimeout, exchange.Reason);
    }

    [Fact]
    public async Task Request_to_a_hung_backend_is_reset_after_the_idle_timeout()
    {
        await ServeAsync(CreateRule());
        var request = UploadAsync("text/plain", action: "never");
        await SendByteAsync(1);
        await upload.Writer.CompleteAsync();
        await WaitForRequestAsync(exchange => exchange.State == HolderState.Busy);

        await ExpireAsync(request, ClientConnections.IdleTimeout);

        await Assert.ThrowsAsync<HttpRequestException>(() => request);
        await Eventually.WaitUntilAsync(
            "the failure is recorded",
            TimeSpan.FromMinutes(1),
            _ => Task.FromResult(Statistics.Failures.Measure().Count > 0),
            Cancellation);
    }

    private static HttpRule CreateRule(string backend) =>
        CreateRule() with { Backends = [new WeightedBackend(backend, 1, [], backend == "http2")] };

    /// <summary>Streams the upload over HTTP/2. By default, the backend responds after the end of the body.</summary>
    private async Task<HttpStatusCode> UploadAsync(string contentType, string action = "later")
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Url)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "x-action", action } },
            Content = new PipeContent(upload.Reader) { Headers = { { "Content-Type", contentType } } },
        };
        using var response = await Client.SendAsync(request, Cancellation);
        return response.StatusCode;
    }

    /// <summary>Sends a byte, and waits until the proxy has read the given total.</summary>
    private async Task SendByteAsync(int totalLength)
    {
        await upload.Writer.WriteAsync(new byte[1], Cancellation);
        await WaitForRequestAsync(exchange => exchange.BodyBytesRead == totalLength);
    }

    private Task<bool> WaitForRequestAsync(Func<Exchange, bool> condition) => Eventually.WaitUntilAsync(
        "the proxy has read the data",
        TimeSpan.FromMinutes(1),
        _ => Task.FromResult(Proxy.Capacity.Connections.All
            .SelectMany(connection => connection.GetRequests()).Cast<Exchange>().Any(condition)),
        Cancellation);

    /// <summary>Content that is flushed after each write, unlike <see cref="StreamContent"/>.</summary>
    private sealed class PipeContent(PipeReader reader) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            reader.CopyToAsync(PipeWriter.Create(stream), Cancellation);

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
