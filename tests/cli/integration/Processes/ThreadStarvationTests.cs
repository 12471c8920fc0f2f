using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// Tests that an endless stream of input does not keep the socket thread from other clients. The proxy process has a
/// single socket thread, so every request competes with the flood.
/// </summary>
[NeedsTools]
public sealed class ThreadStarvationTests
{
    private const string Request = "GET / HTTP/1.1\r\nHost: noisy\r\n\r\n";

    /// <summary>Several floods run at once, so that one of them always has data waiting.</summary>
    private const int FloodCount = 4;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("tiny chunks from the backend")]
    [InlineData("empty lines from the client")]
    public async Task Other_clients_are_served_during_a_flood(string flood)
    {
        var isBackendFlood = flood == "tiny chunks from the backend";
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        await using var backend = await TestBackend.StartAsync();
        using var hostileBackend = new LoopbackListener(socket => FloodAsync(
            socket, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", "1\r\na\r\n", stopSource.Token));
        await using var rig = new DistributionRig();
        var replica = rig.StartReplica(isLeader: true);
        var port = FreePorts.Take(1)[0];
        var listener = new GatewayListener("http", "", [CreateRule("quiet"), CreateRule("noisy")]);
        replica.Source.Publish(PartitionedSnapshot.Create(new RoutingSnapshot(
            [new GatewayPort("shared/front", port, port, [listener])],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["quiet"] = [backend.Endpoint],
                ["noisy"] = [isBackendFlood ? hostileBackend.Endpoint : backend.Endpoint],
            })));
        await using var proxy = new ProxyProcess(replica.Port, rig.Folder, processorCount: 1);
        using var client = LoopbackClient.CreateHttpClient("127.0.0.2", port);
        await Eventually.WaitUntilAsync(
            "the proxy serves the site", TimeSpan.FromMinutes(2),
            async token => (await client.GetAsync("http://quiet/", token)).IsSuccessStatusCode, Cancellation);

        var floods = new List<Task>();
        for (var i = 0; i < FloodCount; i++)
        {
            var socket = await LoopbackClient.ConnectAsync("127.0.0.3", port);
            await socket.SendAsync(Encoding.ASCII.GetBytes(Request), Cancellation);
            var statusLine = new byte["HTTP/1.1 200".Length];
            await socket.ReceiveAsync(statusLine, Cancellation).AsTask()
                .WaitAsync(TimeSpan.FromSeconds(100), TimeProvider.System, Cancellation);
            Assert.Equal("HTTP/1.1 200", Encoding.ASCII.GetString(statusLine));
            floods.Add(FloodAsync(socket, "", isBackendFlood ? "" : "\r\n", stopSource.Token));
        }

        for (var i = 0; i < 50; i++)
            Assert.Equal(HttpStatusCode.OK, (await client.GetAsync("http://quiet/", Cancellation)).StatusCode);

        Assert.DoesNotContain(floods, task => task.IsCompleted);
        await stopSource.CancelAsync();
        await Task.WhenAll(floods);
    }

    /// <summary>Sends a prefix, repeats some text until it is stopped, and discards everything that arrives.</summary>
    private static async Task FloodAsync(Socket socket, string prefix, string repeated, CancellationToken stop)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        var bytes = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(repeated, 100_000)));
        var discard = Task.Run(() => stream.CopyToAsync(Stream.Null, stop), stop);
        var send = Task.Run(
            async () =>
            {
                await stream.WriteAsync(Encoding.ASCII.GetBytes(prefix), stop);
                while (bytes.Length > 0)
                    await stream.WriteAsync(bytes, stop);
            },
            stop);
        await Task.WhenAll(discard, send).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static HttpRule CreateRule(string name) =>
        new HttpRule($"{name}/site", [name], [new HttpRouteMatch()], [], [new WeightedBackend(name, 1, [])]);
}
