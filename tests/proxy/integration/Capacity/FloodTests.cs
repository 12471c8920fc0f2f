using System.Net;
using System.Net.Sockets;

namespace Clarion.Tests.Integration.Proxy.Capacity;

/// <summary>Tests that one client cannot affect others by exhausting a limit.</summary>
public sealed class FloodTests() : ProxyTest(maxConnections: 50)
{
    private const int FloodSize = 300;

    [Fact]
    public async Task Proxy_closes_idle_connections_of_the_client_with_the_most_connections()
    {
        await ServeAsync(CreateRule());
        // Closed connections do not count toward the limit.
        for (var i = 0; i < 100; i++)
            await SendRawAsync("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        Assert.DoesNotContain("too_many_connections", Statistics.Errors.Keys);
        using var otherClient = await LoopbackClient.ConnectAsync("127.0.0.2", Port);
        await otherClient.SendAsync(
            "GET / HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\n"u8.ToArray(), Cancellation);
        var flood = new List<Socket>();
        for (var i = 0; i < FloodSize; i++)
            flood.Add(await LoopbackClient.ConnectAsync("127.0.0.3", Port));
        // Connections are accepted in order, so this response proves that the flood has been processed.
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/")).StatusCode);
        Assert.InRange(Statistics.Errors["too_many_connections"], FloodSize - 50, FloodSize);
        await otherClient.SendAsync("\r\n"u8.ToArray(), Cancellation);
        await using var stream = new NetworkStream(otherClient);
        using var reader = new StreamReader(stream);
        Assert.StartsWith("HTTP/1.1 200", await reader.ReadToEndAsync(Cancellation), StringComparison.Ordinal);
        flood.ForEach(socket => socket.Dispose());
    }
}
