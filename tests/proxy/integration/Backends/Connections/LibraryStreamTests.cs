using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests what SslStream and the HTTP client expect from the connection to an endpoint.</summary>
public sealed class LibraryStreamTests : IDisposable
{
    private readonly Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly BackendEndpoint endpoint;

    public LibraryStreamTests()
    {
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        endpoint = new BackendEndpoint($"{listener.LocalEndPoint}", EndpointPool.Empty, TimeProvider.System);
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => listener.Dispose();

    [Fact]
    public async Task Overlapping_writes_arrive_in_order()
    {
        const int Length = 8 << 20;
        await using var stream = new LibraryStream(await EndpointConnector.ConnectAsync(endpoint, true, Cancellation));
        await using var peer = new NetworkStream(await listener.AcceptAsync(Cancellation), ownsSocket: true);

        var first = stream.WriteAsync(new byte[Length], Cancellation);
        var second = stream.WriteAsync("!"u8.ToArray(), Cancellation);
        var received = new byte[Length + 1];
        await peer.ReadExactlyAsync(received, Cancellation);

        await first;
        await second;
        Assert.Equal(Length, Array.IndexOf(received, (byte)'!'));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Failed_write_leaves_the_end_of_an_HTTP2_connection_to_the_reader(bool isHttp2)
    {
        var socket = await EndpointConnector.ConnectAsync(endpoint, true, Cancellation);
        await using var stream = new LibraryStream(socket) { IgnoresWriteErrors = isHttp2 };
        using var peer = await listener.AcceptAsync(Cancellation);
        await peer.SendAsync("!"u8.ToArray(), Cancellation);
        peer.Close(timeout: 0);

        // The write exceeds all buffers, so it cannot end before the reset has arrived.
        var error = await Record.ExceptionAsync(() => stream.WriteAsync(new byte[8 << 20], Cancellation).AsTask());

        Assert.Equal(isHttp2 ? null : typeof(IOException), error?.GetType());
        Assert.Equal(1, await stream.ReadAsync(new byte[2], Cancellation));
        Assert.Equal(0, await stream.ReadAsync(new byte[2], Cancellation));
    }

    /// <summary>An unsolicited 200 from an authorization server would be the verdict for the next client.</summary>
    [Fact]
    public async Task HTTP_client_does_not_take_an_unsolicited_response_for_the_next_request()
    {
        var upstream = new Upstream(null, null);
        var denial = "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"u8.ToArray();
        for (var i = 0; i < 20; i++)
        {
            using var request = new EndpointRequest(HttpMethod.Get, upstream, endpoint, "/");
            var sending = upstream.Http.SendAsync(request, Cancellation);
            var accepting = listener.AcceptAsync(Cancellation).AsTask();
            Assert.Same(accepting, await Task.WhenAny(sending, accepting));
            using var server = await accepting;
            await server.ReceiveAsync(new byte[4_096], Cancellation);
            await server.SendAsync(denial, Cancellation);
            (await sending).Dispose();
            server.NoDelay = true;
            await server.SendAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), Cancellation);
            await Task.Yield();
        }

        upstream.CloseConnections();
    }

    [Fact]
    public async Task Reads_of_a_handshake_and_of_a_flood_leave_the_loop()
    {
        await using var stream = new LibraryStream(await EndpointConnector.ConnectAsync(endpoint, true, Cancellation));
        using var peer = await listener.AcceptAsync(Cancellation);
        await peer.SendAsync(new byte[20_000], Cancellation);

        foreach (var isInHandshake in (bool[])[false, true])
        {
            stream.IsInTlsHandshake = isInHandshake;
            // A turn can end before the caller awaits it. The caller then continues on its own thread.
            for (var i = 0; i < 10_000 && Thread.CurrentThread.Name != "Fair scheduler"; i++)
                Assert.Equal(1, await stream.ReadAsync(new byte[1], Cancellation));
            var name = Thread.CurrentThread.Name;
            await Task.Yield();
            Assert.Equal("Fair scheduler", name);
        }
    }
}
