using System.Net;
using System.Net.Sockets;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Integration.Proxy.Http2Frames;

namespace Clarion.Tests.Integration.Proxy;

public sealed class LingeringCloseTests : ProxyTest
{
    /// <summary>A size that fits in the initial HTTP/2 window and in the proxy's socket buffer.</summary>
    private const int BodyBytes = 30_000;

    [Fact]
    public async Task Shutdown_lets_a_slow_HTTP2_client_receive_the_end_of_its_response()
    {
        await using var backend = await TestBackend.StartAsync(
            async context => await context.Response.Body.WriteAsync(new byte[BodyBytes]));
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule())],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] }));
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await using var stream = new NetworkStream(socket);
        var request = Encode(HeadersFrame, EndStreamFlag | EndHeadersFlag, 1, [0x82, 0x86, 0x84, 1, 1, (byte)'a']);
        await stream.WriteAsync((byte[])[.. Preface, .. request], Cancellation);
        while ((await ReadAsync(stream, Cancellation)).Type != HeadersFrame)
            continue;

        var stop = Proxy.StopAsync(Cancellation);
        await Task.WhenAny(stop, Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Cancellation));

        var receivedBytes = 0;
        while (receivedBytes < BodyBytes)
        {
            await stream.WriteAsync(Encode(WindowUpdateFrame, 0, 0, [0, 0, 0, 1]), Cancellation);
            if (await ReadAsync(stream, Cancellation) is (DataFrame, _, var payload))
                receivedBytes += payload.Length;
        }

        Assert.Equal(BodyBytes, receivedBytes);
        socket.Close();
        await stop;
    }
}
