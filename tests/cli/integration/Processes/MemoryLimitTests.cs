using System.Net;
using Clarion.Api.Gateways;
using Clarion.Output;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy;

namespace Clarion.Tests.Integration.Processes;

/// <summary>Tests the real proxy process under a memory limit.</summary>
public sealed class MemoryLimitTests
{
    /// <summary>Without limits, each of the first four attacks would need more memory than the proxy has.</summary>
    private static readonly (Attack Attack, int Connections)[] Attacks =
    [
        (Attack.CompressedHeaders, 25),
        (Attack.RejectedStreams, 25),
        (Attack.CompressedTrailers, 25),
        (Attack.IncompleteHeaderBlock, 1_000),
        (Attack.UnreadBodies, 2),
    ];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Proxy_stays_below_its_memory_limit_and_serves_other_clients_during_attacks()
    {
        await using var backend = await TestBackend.StartAsync();
        using var stalled = new StalledBackend();
        await using var rig = new DistributionRig();
        var replica = rig.StartReplica(isLeader: true);
        var port = FreePorts.Take(1)[0];
        var listener = new GatewayListener("http", "", [CreateRule("quiet"), CreateRule("noisy")]);
        replica.Source.Publish(PartitionedSnapshot.Create(new RoutingSnapshot(
            [new GatewayPort("shared/front", port, port, [listener])],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["quiet"] = [backend.Endpoint],
                ["noisy"] = [stalled.Endpoint],
            })));
        await using var proxy = new ProxyProcess(replica.Port, rig.Folder);
        using var client = LoopbackClient.CreateHttpClient("127.0.0.2", port);
        await Eventually.WaitUntilAsync(
            "the proxy serves the site", TimeSpan.FromMinutes(2),
            async token => (await client.GetAsync("http://quiet/", token)).IsSuccessStatusCode, Cancellation);
        proxy.RecordIdleMemory();

        using var traffic = new HostileTraffic();
        foreach (var (attack, connections) in Attacks)
        {
            await traffic.SendAsync(attack, "127.0.0.3", port, "noisy", connections);
            using var newClient = LoopbackClient.CreateHttpClient("127.0.0.2", port);
            Assert.Equal(HttpStatusCode.OK, (await newClient.GetAsync("http://quiet/", Cancellation)).StatusCode);
        }

        await proxy.WaitForSheddingAsync("out_of_memory");
        proxy.AssertWithinMemoryLimit();
    }

    private static HttpRule CreateRule(string name) =>
        new($"{name}/site", [name], [new HttpRouteMatch()], [], [new WeightedBackend(name, 1, [])]);
}
