using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Routing.Snapshots;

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

    [Fact]
    public async Task Spoofed_datagrams_do_not_evict_an_active_UDP_session()
    {
        using var backend = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        backend.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var listener = new GatewayListener("udp", "", [])
        {
            Streams = [new StreamRule("a/stream", [""], [new WeightedBackend("pod", 1, [])])],
        };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Udp)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [$"{backend.LocalEndPoint}"] }));
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        await client.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        var sessionSource = await RoundTripAsync(client, backend);
        Assert.Equal(sessionSource, await RoundTripAsync(client, backend));
        for (var i = 0; i < 20; i++)
        {
            using var spoofer = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            // Use a distinct address, because the socket may get the same port as an earlier one.
            spoofer.Bind(new IPEndPoint(IPAddress.Parse($"127.0.1.{i + 1}"), 0));
            await spoofer.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
            await RoundTripAsync(spoofer, backend);
        }

        // The session has survived: the backend still sees the same source port.
        Assert.Equal(sessionSource, await RoundTripAsync(client, backend));
        Assert.Equal(20 - 4, Statistics.Errors["too_many_sessions"]);
    }

    /// <summary>Sends a datagram to the backend and echoes it back.</summary>
    /// <returns>The source of the datagram as the backend sees it.</returns>
    private static async Task<EndPoint> RoundTripAsync(Socket client, Socket backend)
    {
        var buffer = new byte[10];
        await client.SendAsync("hello"u8.ToArray(), Cancellation);
        var received = await backend.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0), Cancellation);
        await backend.SendToAsync(buffer.AsMemory(0, received.ReceivedBytes), received.RemoteEndPoint, Cancellation);
        Assert.Equal("hello", Encoding.ASCII.GetString(buffer, 0, await client.ReceiveAsync(buffer, Cancellation)));
        return received.RemoteEndPoint;
    }
}
