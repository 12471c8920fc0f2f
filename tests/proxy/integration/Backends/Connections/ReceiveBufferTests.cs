using System.Net.Sockets;
using System.Text;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests how much data the kernel holds for the proxy while a client downloads.</summary>
public sealed class ReceiveBufferTests
{
    private const int PeerBufferBytes = 16 * 1024;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null)]
    [InlineData(PortProtocol.Tcp)]
    public async Task Slow_download_parks_little_data_in_the_proxy(PortProtocol? protocol)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1) { StreamProtocol = protocol };
        long sentBytes = 0;
        using var endpoint = StartEndlessDownload(length => Interlocked.Add(ref sentBytes, length));
        await rig.SetEndpointsAsync(endpoint.Endpoint);
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = PeerBufferBytes };
        await client.ConnectAsync(rig.ProxyAddress, Cancellation);
        await client.SendAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray(), Cancellation);

        var buffer = new byte[PeerBufferBytes];
        for (long receivedBytes = 0; receivedBytes < 400_000;)
        {
            var length = await client.ReceiveAsync(buffer, Cancellation);
            Assert.NotEqual(0, length);
            receivedBytes += length;
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Cancellation);
            Assert.InRange(Interlocked.Read(ref sentBytes) - receivedBytes, -PeerBufferBytes, 640 * 1024);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Buffer_grows_for_a_reader_that_keeps_up(bool readsLikeSslStream)
    {
        using var listener = StartEndlessDownload(_ => { });
        var pool = new EndpointPool();
        pool.SetAddresses([listener.Endpoint], TimeProvider.System);
        await using var socket = await EndpointConnector.ConnectAsync(pool.Endpoints[0], true, Cancellation);
        var initialBytes = socket.Socket.ReceiveBufferSize;
        using var timeout = new CancellationTokenSource(UpstreamRig.WaitTimeout);
        await socket.WriteAsync(new byte[1], timeout.Token);

        // Only the kernel's own sizing goes beyond the first step.
        var buffer = new byte[1024 * 1024];
        await using var library = new LibraryStream(socket);
        while (socket.Socket.ReceiveBufferSize <= 4 * initialBytes)
        {
            if (readsLikeSslStream)
                Assert.Equal(0, await library.ReadAsync(Memory<byte>.Empty, timeout.Token));
            Stream stream = readsLikeSslStream ? library : socket;
            Assert.NotEqual(0, await stream.ReadAsync(buffer, timeout.Token));
        }
    }

    private static LoopbackListener StartEndlessDownload(Action<int> onSent) => new(async socket =>
    {
        using (socket)
        {
            socket.SendBufferSize = 4 * PeerBufferBytes;
            var data = new byte[PeerBufferBytes];
            try
            {
                await socket.ReceiveAsync(data);
                await socket.SendAsync(Encoding.ASCII.GetBytes("HTTP/1.1 200 OK\r\n\r\n"));
                while (true)
                    onSent(await socket.SendAsync(data));
            }
            catch (SocketException)
            {
                // The test has ended.
            }
        }
    });
}
