using System.Net.WebSockets;
using System.Text.RegularExpressions;
using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// Starts components with a soft limit of 1,024 open files. The JIT runtime raises that limit by itself, so these tests
/// detect a regression only if <c>CLARION_EXECUTABLE</c> selects a native build.
/// </summary>
[NeedsTools]
public sealed class OpenFileLimitTests(EmbeddedApiServerFixture api) : IDisposable
{
    private readonly List<ClientWebSocket> sockets = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("controller")]
    [InlineData("gateway-controller")]
    [InlineData("speaker --node-name=n1")]
    public async Task Component_raises_the_soft_limit_to_the_hard_limit(string command)
    {
        var ports = FreePorts.Take(2);
        // The kubeconfig has a closed port, so that the component keeps waiting for the API server.
        using var kubeconfig = TemporaryKubeconfig.Create(await api.GetServerAsync(), ports[0]);
        await using var process = Command.Bash(
            $"exec prlimit --nofile=1024:4000 '{SourceTree.Program}' {command} --kubeconfig={kubeconfig.Path} "
            + $"--port=0 --health-probe-port={ports[1]}").Start();

        await Eventually.WaitUntilAsync(
            "the soft limit equals the hard limit", TimeSpan.FromSeconds(30),
            token => File.ReadAllTextAsync($"/proc/{process.Id}/limits", token),
            limits => Regex.IsMatch(limits, "Max open files +4000 +4000 "), Cancellation);
    }

    [Fact]
    public async Task Proxy_holds_1000_WebSockets()
    {
        await using var backend = await TestBackend.StartAsync();
        await using var rig = new DistributionRig();
        var replica = rig.StartReplica(isLeader: true);
        var port = FreePorts.Take(1)[0];
        var rule = new HttpRule("chat/site", ["chat"], [new HttpRouteMatch()], [], [new WeightedBackend("web", 1, [])]);
        replica.Source.Publish(PartitionedSnapshot.Create(new RoutingSnapshot(
            [new GatewayPort("shared/front", port, port, [new GatewayListener("http", "", [rule])])],
            new Dictionary<string, IReadOnlyList<string>> { ["web"] = [backend.Endpoint] })));
        await using var proxy = new ProxyProcess(replica.Port, rig.Folder);
        using var probe = LoopbackClient.CreateHttpClient("127.0.0.2", port);
        await Eventually.WaitUntilAsync(
            "the proxy serves the site", TimeSpan.FromMinutes(2),
            async token => (await probe.GetAsync("http://chat/", token)).IsSuccessStatusCode, Cancellation);

        for (var i = 0; i < 1000; i++)
        {
            using var client = LoopbackClient.CreateHttpClient($"127.0.{1 + (i / 250)}.{1 + (i % 250)}", port);
            sockets.Add(new ClientWebSocket());
            await sockets[i].ConnectAsync(new Uri("ws://chat/"), client, Cancellation);
        }

        foreach (var socket in sockets)
        {
            await socket.SendAsync("x"u8.ToArray(), WebSocketMessageType.Text, true, Cancellation);
            Assert.Equal(1, (await socket.ReceiveAsync(new byte[1], Cancellation)).Count);
        }
    }

    public void Dispose() => sockets.ForEach(socket => socket.Dispose());
}
