using System.Net;
using System.Net.Sockets;
using Clarion.Hosting.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Tests.Integration.Hosting.Http;

public sealed class SimpleHttpServerTests
{
    /// <summary>Shorter than Kestrel's 30s timeout for an incomplete request.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(10);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_stops_promptly_when_a_request_is_incomplete()
    {
        ListenOptions? listener = null;
        var server = await SimpleHttpServer.StartAsync(
            options => options.Listen(IPAddress.Loopback, 0, endpoint => listener = endpoint), _ => Task.CompletedTask,
            Cancellation);
        using var client = new TcpClient();
        await client.ConnectAsync(listener!.IPEndPoint!, Cancellation);
        var stream = client.GetStream();
        await stream.WriteAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost"u8.ToArray(), Cancellation);
        Assert.NotEqual(0, await stream.ReadAsync(new byte[1], Cancellation));

        await server.DisposeAsync().AsTask().WaitAsync(ShutdownTimeout, Cancellation);
    }
}
