using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Hosting;
using Clarion.Hosting.Http;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Hosting.Http;

public sealed class HealthServerTests
{
    /// <summary>Much shorter than Kestrel's own idle timeout of 130s, which would also close the connection.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(20);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_closes_the_oldest_connection_and_responds_to_new_probes_at_the_limit()
    {
        var port = FreePorts.Take(1)[0];
        using var stop = new CancellationTokenSource();
        var serverTask = new HealthServer(() => null, () => null, NullLogger.Instance)
            .RunAsync(IPAddress.Loopback, port, "", stop.Token);
        var connections = Enumerable.Range(0, HealthServer.MaxConnections + 1).Select(_ => new TcpClient()).ToList();
        try
        {
            foreach (var connection in connections)
            {
                await connection.ConnectAsync(IPAddress.Loopback, port, Cancellation);
                await AssertProbeSucceedsAsync(connection);
            }

            Assert.Equal("", await ReadAsync(connections[0]).WaitAsync(CloseTimeout, Cancellation));
            await AssertProbeSucceedsAsync(connections[1]);
        }
        finally
        {
            connections.ForEach(connection => connection.Dispose());
            await stop.CancelAsync();
            await serverTask;
        }
    }

    [Fact]
    public async Task Unix_socket_keeps_working_after_a_client_with_a_long_address()
    {
        var port = FreePorts.Take(1)[0];
        var pod = $"pod-{port}";
        using var stop = new CancellationTokenSource();
        var serverTask = new HealthServer(() => null, () => null, NullLogger.Instance)
            .RunAsync(IPAddress.Loopback, port, pod, stop.Token);
        await Eventually.WaitUntilAsync(
            "the probe succeeds", CloseTimeout, async token => await HealthServer.ProbePodAsync(pod, token) is null,
            Cancellation);
        using var address = new LongUnixAddress();

        using var client = await address.ConnectAsync(UnixSocket.CreateAddress($"clarion/{pod}"), Cancellation);

        Assert.Null(await HealthServer.ProbePodAsync(pod, Cancellation).WaitAsync(CloseTimeout, Cancellation));
        await stop.CancelAsync();
        await serverTask;
    }

    private static async Task AssertProbeSucceedsAsync(TcpClient connection)
    {
        await connection.GetStream().WriteAsync("HEAD /readyz HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray(), Cancellation);
        Assert.StartsWith("HTTP/1.1 200", await ReadAsync(connection), StringComparison.Ordinal);
    }

    /// <summary>Returns the next received data, or an empty string if the server closed the connection.</summary>
    private static async Task<string> ReadAsync(TcpClient connection)
    {
        var bytes = new byte[1024];
        try
        {
            return Encoding.ASCII.GetString(bytes, 0, await connection.Client.ReceiveAsync(bytes, Cancellation));
        }
        catch (SocketException)
        {
            return "";
        }
    }
}
