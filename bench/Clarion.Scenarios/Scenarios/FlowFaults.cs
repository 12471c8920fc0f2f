using Clarion.Scenarios.Measuring;
using Clarion.Testing.Clusters;

namespace Clarion.Scenarios.Scenarios;

/// <summary>
/// Injects the stable flow faults that <see cref="FlowScenarios"/> runs only once. The cluster is unusable afterward.
/// </summary>
internal sealed class FlowFaults(LabCluster cluster, StableFlowsSetup setup, CancellationToken cancellation)
{
    private const string GetServiceCommand = "kubectl get -n default svc/stable -o json";

    private readonly Installation installation = new(cluster);

    public async Task<List<BenchmarkResult>> MeasureAsync(int connectionCount)
    {
        List<BenchmarkResult> results = [await RejectRulesAsync(connectionCount)];
        await using var openConnections = await setup.OpenAsync(StableFlowsSetup.StableAddress, connectionCount);
        foreach (var (label, injectFault) in new (string, Func<Task>)[]
        {
            ("all speakers replaced, without graceful restart",
                () => setup.RollOutAsync("kubectl rollout restart -n metallb-system ds/speaker")),
            ("each node moved to a separate subnet, which requires tunnels", SplitSubnetAsync),
            ("API server stopped and a carrier node's speaker killed", StopApiServerAsync),
        })
        {
            await injectFault();
            // Count twice, because a broken connection is detected only when the client sends an ACK.
            await openConnections.CountBrokenAsync(cancellation);
            results.Add(
                new BenchmarkResult(
                    $"{label}: connections broken", $"{await openConnections.CountBrokenAsync(cancellation)}", "0"));
            await Console.Error.WriteLineAsync($"{results[^1]}");
        }

        await installation.UninstallAsync(cancellation);
        results.Add(
            new BenchmarkResult("uninstalled: tables left",
                await cluster.RunShellAsync(StableFlowsSetup.CountTablesCommand, cancellation), "0"));
        return results;
    }

    /// <summary>
    /// Makes the kernel reject a speaker's rules. An nftables table with the <c>owner</c> flag can be changed only by
    /// the process that created it, and is deleted when that process exits.
    /// </summary>
    private async Task<BenchmarkResult> RejectRulesAsync(int connectionCount)
    {
        int brokenCount;
        await using (cluster.Nodes[2].CreateCommand("bash", "-c",
            "exec nft -i < <(echo 'delete table ip clarion; add table ip clarion { flags owner; }'; sleep 90)").Start())
        {
            await setup.WaitForOutputAsync(GetServiceCommand, "RulesRejected");
            await using var openConnections = await setup.OpenAsync(StableFlowsSetup.StableAddress, connectionCount);
            brokenCount = await openConnections.CountBrokenAsync(cancellation);
        }

        await setup.WaitForOutputAsync(GetServiceCommand, "Flows are stable and carried by n1, n2.");
        return new BenchmarkResult(
            "kernel rejects the rules, as reported in the condition: new connections broken", $"{brokenCount}", "0");
    }

    /// <summary>Gives each node a /32 address and an on-link route, as some cloud providers do.</summary>
    private async Task SplitSubnetAsync()
    {
        foreach (var (i, node) in cluster.Nodes.Index())
            await node.CreateCommand("sh", "-ec",
                $"ip address add 10.89.0.{11 + i}/32 dev eth0; ip route append 10.89.0.0/24 dev eth0 metric 1; "
                + $"ip address delete 10.89.0.{11 + i}/24 dev eth0").RunOrThrowAsync(cancellation);
        foreach (var node in cluster.Nodes)
            await setup.WaitForOutputAsync($"ip -n {LabFolder.Prefix}{node.Name} link show up type vxlan", "clarion4");
        await (await setup.OpenAsync(StableFlowsSetup.StableAddress, 100)).DisposeAsync();
    }

    private async Task StopApiServerAsync()
    {
        var speaker = await installation.GetSpeakerAsync(cluster.Nodes[0], cancellation);
        await cluster.ApiServer.StopAsync(cancellation);
        await LabCluster.KillContainerAsync(speaker.ContainerId, cancellation);
        await Task.Delay(TimeSpan.FromSeconds(10), TimeProvider.System, cancellation);
        await cluster.ApiServer.StartAsync(cancellation);
        await installation.WaitUntilReadyAsync(cancellation);
    }
}
