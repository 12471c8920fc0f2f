using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Clarion.Proxy;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Listeners;

/// <summary>Tests for how long a terminating proxy accepts connections, and for how it closes them.</summary>
public sealed class DrainTests : ManualTimeProxyTest
{
    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte Settings = 4;
    private const byte GoAway = 7;

    private const byte Ack = 1;
    private const byte EndStream = 1;
    private const byte EndHeaders = 4;

    [Fact]
    public async Task Drain_continues_until_no_connection_has_arrived_for_the_quiet_period()
    {
        await ServeAsync(CreateRule());
        var drain = Proxy.DrainAsync();

        for (var period = 0; period < 3; period++)
        {
            await ConnectAndEndQuietPeriodAsync();
            await WaitForNextQuietPeriodAsync(drain);
        }

        Time.Advance(ProxyServer.QuietPeriod);
        await drain.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    [Fact]
    public async Task New_UDP_session_extends_the_drain()
    {
        using var endpoint = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var rule = new StreamRule("a/dns", [""], [new WeightedBackend("dns", 1, [])]);
        var listener = new GatewayListener("udp", "", []) { Streams = [rule] };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Udp)],
            new Dictionary<string, IReadOnlyList<string>> { ["dns"] = [$"{endpoint.Client.LocalEndPoint}"] }));
        var drain = Proxy.DrainAsync();

        using var client = new UdpClient();
        await client.SendAsync(new byte[1], new IPEndPoint(IPAddress.Loopback, Port), Cancellation);
        await endpoint.ReceiveAsync(Cancellation);
        Time.Advance(ProxyServer.QuietPeriod);
        await WaitForNextQuietPeriodAsync(drain);

        Time.Advance(ProxyServer.QuietPeriod);
        await drain.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    [Fact]
    public async Task Clients_cannot_extend_the_drain_beyond_its_limit()
    {
        await ServeAsync(CreateRule());
        var drain = Proxy.DrainAsync();

        for (var period = 1; period < ProxyServer.MaxDrainDelay / ProxyServer.QuietPeriod; period++)
        {
            await ConnectAndEndQuietPeriodAsync();
            await WaitForNextQuietPeriodAsync(drain);
        }

        await ConnectAndEndQuietPeriodAsync();
        await drain.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    [Fact]
    public async Task Http2_request_completes_after_GOAWAY()
    {
        var hasArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var echo = await TestBackend.StartAsync(context =>
        {
            hasArrived.SetResult();
            return context.Request.Body.CopyToAsync(context.Response.Body, Cancellation);
        });
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule() with { Policies = AddPolicy(StreamsBodies) })],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [echo.Endpoint] })
        {
            Policies = Policies,
        });
        using var socket = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        // The static table has :method POST, :scheme http, :path / and the name :authority (RFC 7541, appendix A).
        var request = Http2Frames.Encode(Headers, EndHeaders, 1, [0x83, 0x86, 0x84, 1, 1, (byte)'a']);
        await socket.SendAsync((byte[])[.. Http2Frames.Preface, .. request], Cancellation);
        await hasArrived.Task.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);

        var stop = Proxy.StopAsync(Cancellation);
        await ReceiveAsync(socket, EncodeGoAway(lastStream: int.MaxValue));
        await socket.SendAsync(Http2Frames.Encode(Data, EndStream, 1, [.. "body"u8]), Cancellation);

        await ReceiveAsync(socket, [.. "body"u8]);
        socket.Close();
        await stop.WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
    }

    /// <summary>The last stream ID tells a client which requests to send again (RFC 9113, section 6.8).</summary>
    [Fact]
    public async Task Idle_Http2_connection_ends_with_GOAWAY()
    {
        await ServeAsync(CreateRule());
        using var socket = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await socket.SendAsync(Http2Frames.Preface, Cancellation);
        await ReceiveAsync(socket, Http2Frames.Encode(Settings, Ack, 0, []));

        await Proxy.StopAsync(Cancellation).WaitAsync(TimeSpan.FromMinutes(1), Cancellation);

        await ReceiveAsync(socket, EncodeGoAway(lastStream: 0));
    }

    /// <summary>Encodes a GOAWAY frame with the error code NO_ERROR.</summary>
    private static byte[] EncodeGoAway(int lastStream)
    {
        var payload = new byte[8];
        BinaryPrimitives.WriteInt32BigEndian(payload, lastStream);
        return Http2Frames.Encode(GoAway, 0, 0, payload);
    }

    /// <summary>Reads until the expected bytes have arrived, and fails if the connection ends before that.</summary>
    private static async Task ReceiveAsync(Socket socket, byte[] expected)
    {
        await using var stream = new NetworkStream(socket);
        var received = new List<byte>();
        var next = new byte[1];
        while (!received.TakeLast(expected.Length).SequenceEqual(expected))
        {
            await stream.ReadExactlyAsync(next, Cancellation).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Cancellation);
            received.Add(next[0]);
        }
    }

    private async Task ConnectAndEndQuietPeriodAsync()
    {
        var response = await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Time.Advance(ProxyServer.QuietPeriod);
    }

    private async Task WaitForNextQuietPeriodAsync(Task drain)
    {
        await Task.WhenAny(drain, Time.WaitForTimerAsync(delay => delay == ProxyServer.QuietPeriod, Cancellation));
        Assert.False(drain.IsCompleted);
    }
}
