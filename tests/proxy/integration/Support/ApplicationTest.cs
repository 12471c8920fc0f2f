using System.Net;
using System.Net.Sockets;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>The base class for tests that run a real client and a real server with the proxy between them.</summary>
public abstract class ApplicationTest : ProxyTest
{
    /// <summary>A temporary folder that is deleted after the test.</summary>
    protected string Folder { get; } = Directory.CreateTempSubdirectory("clarion-application-").FullName;

    protected string ProxyUrl => $"http://127.0.0.1:{Port}";

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Creates reproducible data that cannot be compressed.</summary>
    protected static byte[] CreateData(int length)
    {
        var data = new byte[length];
        new Random(7).NextBytes(data);
        return data;
    }

    protected Task RouteToAsync(string endpoint) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [CreatePort(CreateRule())], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint] }));

    /// <summary>Waits until a server process listens on a loopback port, and routes all requests to it.</summary>
    protected async Task RouteToAsync(RunningCommand server, int port)
    {
        await Eventually.WaitUntilAsync(
            "the server listens", TimeSpan.FromSeconds(60),
            async token =>
            {
                using var client = new TcpClient();
                var error = await Record.ExceptionAsync(
                    () => client.ConnectAsync(IPAddress.Loopback, port, token).AsTask());
                return error is null ? null : $"{error.Message}\n{server.Output}{server.Error}";
            },
            error => error is null, Cancellation);
        await RouteToAsync($"127.0.0.1:{port}");
    }
}
