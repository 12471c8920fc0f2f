using System.Net;
using System.Net.Sockets;
using Clarion.Hosting.Http;

namespace Clarion.Tests.Integration.Health;

public sealed class SimpleHttpServerTests
{
    private const int Port = 17472;

    /// <summary>Shorter than Kestrel's 30s timeout for an incomplete request.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(10);

    private static readonly IPAddress Address = IPAddress.Parse("127.77.0.2");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_stops_promptly_when_a_request_is_incomplete()
    {
        var server = await SimpleHttpServer.StartAsync(
            options => options.Listen(Address, Port), _ => Task.CompletedTask, Cancellation);
        using var client = new TcpClient();
        await client.ConnectAsync(Address, Port, Cancellation);
        var stream = client.GetStream();
        await stream.WriteAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\nHost"u8.ToArray(), Cancellation);
        Assert.NotEqual(0, await stream.ReadAsync(new byte[1], Cancellation));

        await server.DisposeAsync().AsTask().WaitAsync(ShutdownTimeout, Cancellation);
    }
}
