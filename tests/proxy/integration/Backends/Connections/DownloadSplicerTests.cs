using System.Net;
using System.Net.Sockets;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests bulk downloads through a TCP route, which all connections of a loop pass through one pipe.</summary>
public sealed class DownloadSplicerTests : ProxyTest
{
    private const int Length = 4_000_000;

    [Fact]
    public async Task Each_client_gets_its_own_data_while_others_stall_or_reset()
    {
        using var backend = await ServeAsync((socket, data) => new NetworkStream(socket).WriteAsync(data).AsTask());
        using var stalled = await ConnectAsync(seed: 0);

        await Task.WhenAll(Enumerable.Range(1, 16).Select(async seed =>
        {
            using var client = await ConnectAsync((byte)seed);
            if (seed % 2 == 0)
            {
                await AssertDownloadAsync(client, CreateData(seed));
                return;
            }

            await new NetworkStream(client).ReadExactlyAsync(new byte[seed * 100_000], Cancellation);
            client.Close(timeout: 0);
        }));

        await AssertDownloadAsync(stalled, CreateData(seed: 0));
    }

    [Fact]
    public async Task Urgent_data_does_not_end_or_stall_a_download()
    {
        using var backend = await ServeAsync(async (socket, data) =>
        {
            var stream = new NetworkStream(socket);
            await stream.WriteAsync(data.AsMemory(..(Length / 2)));
            await socket.SendAsync(new byte[1], SocketFlags.OutOfBand);
            await stream.WriteAsync(data.AsMemory((Length / 2)..));
        });

        using var client = await ConnectAsync(seed: 1);

        await AssertDownloadAsync(client, CreateData(seed: 1));
    }

    [Fact]
    public async Task Reset_during_a_download_reaches_the_client_as_a_reset()
    {
        using var backend = await ServeAsync(async (socket, data) =>
        {
            await new NetworkStream(socket).WriteAsync(data);
            socket.Close(timeout: 0);
        });

        using var client = await ConnectAsync(seed: 1);

        await Assert.ThrowsAsync<IOException>(() => new NetworkStream(client).CopyToAsync(Stream.Null, Cancellation));
    }

    private static byte[] CreateData(int seed)
    {
        var data = new byte[Length];
        new Random(seed).NextBytes(data);
        return data;
    }

    private static async Task AssertDownloadAsync(Socket client, byte[] expected)
    {
        using var received = new MemoryStream();
        await new NetworkStream(client).CopyToAsync(received, Cancellation);
        Assert.Equal(expected.Length, received.Length);
        Assert.True(expected.AsSpan().SequenceEqual(received.ToArray()), "The data differs.");
    }

    /// <summary>Starts a backend that derives its data from the client's first byte, and then closes.</summary>
    private async Task<LoopbackListener> ServeAsync(Func<Socket, byte[], Task> send)
    {
        var backend = new LoopbackListener(async socket =>
        {
            using (socket)
            {
                var seed = new byte[1];
                await socket.ReceiveAsync(seed);
                await Record.ExceptionAsync(() => send(socket, CreateData(seed[0])));
            }
        });
        var rule = new StreamRule("a/stream", [""], [new WeightedBackend("tcp", 1, [])]);
        var listener = new GatewayListener("tcp", "", []) { Streams = [rule] };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Tcp)],
            new Dictionary<string, IReadOnlyList<string>> { ["tcp"] = [backend.Endpoint] }));
        return backend;
    }

    private async Task<Socket> ConnectAsync(byte seed)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await socket.SendAsync(new[] { seed }, Cancellation);
        return socket;
    }
}
