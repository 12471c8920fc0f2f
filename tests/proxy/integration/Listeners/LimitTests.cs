using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Listeners;

/// <summary>Tests the limits for oversized requests and slow clients.</summary>
public sealed class LimitTests : ProxyTest
{
    private const string PostHeaders = "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nx-action: later\r\n";
    private const string ChunkedBody = "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n2\r\nde\r\n0\r\n\r\n";

    [Theory]
    [InlineData(null, "pod", "Content-Length: 4\r\n\r\nabcd", 200)]
    [InlineData(null, "pod", "Content-Length: 5\r\n\r\nabcde", 413)]
    [InlineData(null, "pod", ChunkedBody, 413)]
    [InlineData(null, "http2", ChunkedBody, 413)]
    [InlineData(5, "pod", ChunkedBody, 413)]
    [InlineData(3, "pod", "Content-Length: 4\r\n\r\nabcd", 413)]
    public async Task Smallest_body_limit_of_the_route_and_the_Gateway_applies(
        int? routeLimit, string backend, string body, int status)
    {
        var rule = CreateRule() with
        {
            Policies = AddPolicy(StreamsBodies with { MaxBodyBytes = routeLimit }),
            Backends = [new Routing.Snapshots.WeightedBackend(backend, 1, [], backend == "http2")],
        };
        var gatewayPolicy = new Routing.Snapshots.ProxyPolicy { MaxBodyBytes = 4 };
        await ServeAsync(CreatePort(rule) with { Policies = AddPolicy(gatewayPolicy, "a/gateway") });
        Assert.StartsWith($"HTTP/1.1 {status} ", await SendRawAsync(PostHeaders + body), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(8 * 1024, 9_000, 431)]
    [InlineData(256 * 1024, 250_000, 200)]
    public async Task Header_size_is_limited_by_the_Gateway_setting(int limit, int length, int status)
    {
        await ServeAsync(CreateRule());
        await ServeAsync(CreatePort(CreateRule()) with { MaxHeaderBytes = limit });
        Client.DefaultRequestHeaders.Add("X-Long", new string('x', length));
        using var response = await GetAsync("/");
        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    [Slow]
    public async Task Slow_clients_neither_block_other_clients_nor_exhaust_memory()
    {
        const int ChunkLength = 64 * 1024;
        var bytesWritten = 0L;
        await using var endlessBackend = await TestBackend.StartAsync(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            while (context.Request.Path == "/endless" && !context.RequestAborted.IsCancellationRequested)
            {
                await context.Response.Body.WriteAsync(new byte[ChunkLength], context.RequestAborted);
                Interlocked.Add(ref bytesWritten, ChunkLength);
            }
        });
        await Proxy.ApplySnapshotAsync(new Routing.Snapshots.RoutingSnapshot(
            [CreatePort(CreateRule())],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endlessBackend.Endpoint] }));
        using var stalledReader = await ConnectAndSendAsync("GET /endless HTTP/1.1\r\nHost: a\r\n\r\n");
        using var stalledWriter = await ConnectAndSendAsync(PostHeaders + "Content-Length: 100\r\n\r\nx");
        var slowClientResponse = SendRawAsync("GET / HTTP/1.1\r\nHost: a\r\nX-Slow: ");

        using var otherResponse = await GetAsync("/");
        Assert.Equal(HttpStatusCode.OK, otherResponse.StatusCode);
        Assert.StartsWith("HTTP/1.1 408 ", await slowClientResponse, StringComparison.Ordinal);
        // Backpressure has limited the backend to what the buffers of the four sockets can hold.
        Assert.InRange(Volatile.Read(ref bytesWritten), ChunkLength, 80 << 20);
    }

    private async Task<Socket> ConnectAndSendAsync(string request)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await socket.SendAsync(Encoding.ASCII.GetBytes(request), Cancellation);
        return socket;
    }
}
